#include "sim/hosted/programs/server.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr Duration restart_delay = seconds(1);
constexpr Duration first_moments = milliseconds(100);  // an exit in this time is a failed start
constexpr std::uint32_t most_exits_in_calm = 3;

// The usual line, followed by the command and the end of its log.
class FailedStart final : public ScenarioError {
 public:
  FailedStart(const ScenarioError& error, const std::string& lines)
      : ScenarioError(error), text_(error.what() + lines) {}
  [[nodiscard]] const char* what() const noexcept override { return text_.c_str(); }

 private:
  std::string text_;
};

}  // namespace

Server::Server(const Site& site, NodeId id)
    : site_(site),
      id_(id),
      settings_(site.settings.node(id)),
      computer_(site, id, &settings_.program) {}

void Server::step(Instant clock, const Event<NodeAlphabet>& event, Effects<NodeAlphabet>& effects) {
  clock_ = clock;
  computer_.begin_step(clock);
  if (std::holds_alternative<Started<Nothing>>(event)) {
    obey({"start"});
  } else if (const auto* received = std::get_if<Received<Message>>(&event)) {
    computer_.deliver(received->from, received->message);
  } else if (const auto* asked = std::get_if<Requested<Message>>(&event)) {
    const std::uint32_t client = RunState::client_of(asked->id);
    if (const auto* order = std::get_if<Order>(&asked->request)) {
      obey(*order);
    } else {
      computer_.deliver(NodeId(client_base + 1 + client), asked->request);
    }
  }
  // The order of a kill may wait behind other events.
  if (site_.run.faults.is(id_.value() - 1, condition::killed)) end_programs();
  run_programs();
  for (auto& [to, message] : computer_.take_packets()) {
    if (is_client(to)) {
      const RequestId client = RunState::request_id(to.value() - client_base - 1, 0);
      effects.emplace_back(Answer<Message>{client, std::move(message)});
    } else {
      effects.emplace_back(Send<Message>{to, std::move(message)});
    }
  }
  if (const auto time = computer_.new_timer(start_due_))
    effects.emplace_back(SetTimer<MachineTimer>{MachineTimer::wake, TimerEpoch(), *time});
}

void Server::obey(const Order& order) {
  if (order.verb == kill_verb) end_programs();
  if (order.verb != "start" || computer_.is_running()) return;
  // Programs that seed their random numbers with the time must not start at the same instant.
  Random random(site_.run.seed_for(Purpose::machine, id_.value(), std::uint64_t{0},
                                   static_cast<std::uint64_t>(clock_.ns())));
  start_due_ = clock_ + random.between(microseconds(100), milliseconds(2));
  started_at_ = site_.run.now;
  has_finished_ = false;
  ++orders_to_start_;
}

// A preparation that was cut short starts over in a new folder.
void Server::end_programs() {
  const bool was_preparing = !is_prepared() && (prepared_ > 0 || computer_.is_running());
  computer_.stop();
  if (was_preparing) wipe();
  start_due_.reset();
  is_ready_ = false;
}

bool Server::power_failure(bool torn) {
  const bool lost = computer_.power_failure(site_.simulator.clock(id_.value() - 1), torn);
  if (!is_prepared()) wipe();
  start_due_.reset();
  is_ready_ = false;
  return lost;
}

void Server::wipe() {
  computer_.wipe();
  prepared_ = 0;
}

void Server::start_next() {
  start_due_.reset();
  if (!is_prepared()) return computer_.start({computer_.launch().prepare[prepared_]}, true);
  computer_.start(computer_.launch().commands);
}

void Server::run_programs() {
  if (start_due_ && *start_due_ <= clock_) start_next();
  if (!computer_.is_running()) return;
  const supervisor::Step step = computer_.run({});
  if (step.state != supervisor::Step::State::running) return judge_end(step);
  if (is_ready_ || !looks_ready()) return;
  is_ready_ = was_ever_ready_ = true;
  ready_since_ = site_.run.now;
}

bool Server::looks_ready() const {
  if (!is_prepared()) return false;
  if (!settings_.ready.empty()) return computer_.has_logged_ready();
  return settings_.ports.empty() || computer_.open_ports().contains(settings_.ports[0].number);
}

bool Server::has_met_no_fault() const {
  const Scenario& scenario = site_.scenario;
  return site_.run.faults.strike_number() == 0 && scenario.down.empty() &&
         scenario.network.loss.never();
}

void Server::judge_end(const supervisor::Step& step) {
  const Instant now = site_.run.now;
  const bool was_preparing = !is_prepared();
  const bool was_starting = !is_ready_ || now - started_at_ < first_moments;
  is_ready_ = false;
  if (has_succeeded(step) && was_preparing) {
    ++prepared_;
    computer_.make_durable();
    start_due_ = clock_;
    return;
  }
  has_finished_ = has_succeeded(step) && settings_.on_exit == NodeSettings::OnExit::stay_down;
  if (has_finished_) return;

  const bool is_stuck = step.state == supervisor::Step::State::stuck;
  const bool is_allowed = settings_.on_exit == NodeSettings::OnExit::restart && !is_stuck;
  const std::string line = computer_.log().telling_line(now);
  const std::string log = line.empty() ? "" : "; its log has '" + line + "'";
  const std::string what = fmt::format("{} at {}{}", step.reason, to_text(now), log);
  if (site_.run.faults.strike_number() == 0 && was_starting && (!is_allowed || was_preparing)) {
    refuse(was_preparing ? "prepare" : "command", step.reason + log,
           has_succeeded(step)
               ? "a server must keep running; if it is meant to end, set on_exit to \"stay_down\""
               : "correct its command or its files");
  }
  const bool has_signal = step.reason.find("killed by signal") != std::string::npos;
  const bool has_crashed = has_signal || computer_.log().shows_stack_trace(now);
  // A server may call abort() on purpose. A start that fails during faults may succeed after them.
  const bool may_be_meant = !has_signal || step.reason.find("signal 6 ") != std::string::npos;
  const bool is_excused =
      is_allowed || (may_be_meant && (computer_.has_disk_trouble() || was_starting));
  if (is_stuck) {
    violate(stuck_rule, step.reason);
  } else if (calm_since_ && ++exits_in_calm_ == most_exits_in_calm) {
    violate(restart_rule,
            fmt::format("ended {} times after the end of all faults; the last time it {}",
                        most_exits_in_calm, what));
  } else if (!is_excused && (has_crashed || has_met_no_fault())) {
    violate(has_crashed ? crashed_rule : exited_rule, what);
  } else if (exits_++ == 0) {
    first_exit_ = what;
  }
  if (was_preparing) wipe();
  start_due_ = clock_ + restart_delay;
  if (was_ever_ready_) started_at_ = now + restart_delay;
}

std::string Server::awaited_sign() const {
  if (!is_prepared()) return "has not finished 'prepare'";
  if (!settings_.ready.empty()) return "has not logged " + in_quotes(settings_.ready);
  if (settings_.ports.empty()) return "is not running";
  const std::set<std::uint16_t> open = computer_.open_ports();
  return fmt::format("does not listen on port {}{}", settings_.ports[0].number,
                     open.empty() ? "" : fmt::format(" (only on {})", fmt::join(open, ", ")));
}

void Server::check_start(std::optional<Instant> calm_since) {
  calm_since_ = calm_since;
  had_fair_start_ =
      had_fair_start_ || (has_met_no_fault() && site_.run.now >= Instant() + seconds(1));
  const Instant since = std::max(started_at_, calm_since.value_or(Instant()));
  if (is_ready() || site_.run.now - since <= settings_.start_timeout) return;
  if (!calm_since && !has_met_no_fault()) return;
  if (!site_.run.faults.world().is_up(id_.value() - 1)) return;
  const std::string problem = awaited_sign() + " after " + to_text(settings_.start_timeout);
  // Faults are not to blame if they came late, or never ended the server.
  if (!was_ever_ready_ && (had_fair_start_ || (orders_to_start_ == 1 && exits_ == 0))) {
    refuse(settings_.ready.empty() ? "ports" : "ready", problem,
           "make the command agree with this key, or raise start_timeout");
  }
  const std::string line = computer_.log().telling_line(site_.run.now);
  violate(restart_rule,
          problem + " without faults" + (line.empty() ? "" : "; its log has '" + line + "'"));
}

void Server::refuse(const char* key, const std::string& problem, const std::string& remedy) const {
  const Launch& launch = computer_.launch();
  const Arguments& command = is_prepared() ? launch.commands.front() : launch.prepare[prepared_];
  const std::string unmodelled = site_.recorder.unmodelled_text();
  throw FailedStart(
      {site_.scenario.file,
       {},
       std::string("config.") + key,
       fmt::format("the program on {} {}; {}", display_name(id_), problem, remedy)},
      fmt::format("{}\n  command: {}{}", unmodelled.empty() ? "" : "\n  note: " + unmodelled,
                  text::one_line(fmt::format("{}", fmt::join(command, " "))),
                  computer_.log().last_lines()));
}

// The run goes on only if the scenario accepts the violation and the server can start again.
void Server::violate(const char* rule, const std::string& predicate) {
  if (has_given_up_) return;
  RunState& run = site_.run;
  const auto& allowed = site_.scenario.expect.may_violate;
  const bool is_accepted =
      is_ignored(site_.scenario, rule) || std::ranges::count(allowed, rule) > 0;
  has_given_up_ = !is_accepted || rule == std::string_view(stuck_rule) ||
                  rule == std::string_view(restart_rule);
  run.faults.world().at(
      run.now, [&run, stops = has_given_up_,
                violation = Violation{rule, display_name(id_) + " " + predicate, id_, run.now}] {
        run.report(violation);
        run.stopped = run.stopped || stops;
      });
}

std::string Server::exits_note() const {
  if (exits_ == 0) return {};
  return fmt::format("note: {} was started again after {}, when it {}", display_name(id_),
                     exits_ == 1 ? "one exit" : fmt::format("{} exits, first", exits_),
                     first_exit_);
}

}  // namespace lockstep::sim::programs
