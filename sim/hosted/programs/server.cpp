#include "sim/hosted/programs/server.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/step/run_state.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr Duration first_moments = milliseconds(100);  // an exit in this time is a failed start
constexpr std::uint32_t most_exits_in_calm = 3;

bool has_data(const std::pair<NodeId, Message>& packet) {
  return !packet_in(packet.second)->bytes.empty();
}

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
      computer_(site, id, &settings_.program),
      fault_random_(site.run.seed_for(Purpose::targets, id.value())) {}

void Server::step(Instant clock, const Event<NodeAlphabet>& event, Effects<NodeAlphabet>& effects) {
  clock_ = clock + site_.origin;
  computer_.begin_step(clock_);
  if (std::holds_alternative<Started<Nothing>>(event)) {
    if (!std::exchange(is_carried_over_, false)) obey({"start"});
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
  if (is_killed()) end_programs();
  maintain();
  const std::optional<supervisor::Step> ran = run_programs();
  // Before the judgement, which may depend on the traffic and quote the failed look-ups.
  std::vector<std::pair<NodeId, Message>> packets = computer_.take_packets();
  if (damage_.backup && std::ranges::any_of(packets, has_data)) damage_.backup->is_outdated = true;
  if (ran) judge(*ran);
  for (auto& [to, message] : packets) {
    if (is_client(to)) {
      const RequestId client = RunState::request_id(to.value() - client_base - 1, 0);
      effects.emplace_back(Answer<Message>{client, std::move(message)});
    } else {
      effects.emplace_back(Send<Message>{to, std::move(message)});
    }
  }
  // Such a preparation depends on other nodes, so it is left to the start-up.
  if (site_.phase == Phase::preparation && computer_.has_used_network()) end_programs();
  if (const auto time = computer_.new_timer(next_due()))
    effects.emplace_back(
        SetTimer<MachineTimer>{MachineTimer::wake, TimerEpoch(), *time - site_.origin});
}

void Server::begin_phase(Duration later) {
  is_carried_over_ = true;
  started_at_ = started_at_ - later;
  ready_since_ = ready_since_ - later;
  computer_.forget_timer();
}

void Server::load_prepared(const DiskImage& image) {
  computer_.disk().load(image);
  prepared_ = computer_.launch().prepare.size();
}

void Server::follow_once(const std::string& ending, bool has_worked) {
  if (!has_worked)
    refuse("once", "ran a command of 'once' that " + ending + quoted_log(),
           "correct it, or set 'ready' if it came before the servers could answer");
  ++once_done_;
  if (!has_run_once()) obey({once_verb});
}

void Server::obey(const Order& order) {
  if (const auto fault = ServerOrder::of_verb(order.verb)) return suffer(*fault);
  if (order.verb == "start" && maintenance_.kill_due) maintenance_.is_start_awaited = true;
  if (order.verb == once_verb) {
    if (!computer_.is_running())
      refuse("once", "has ended before the commands of 'once'", "keep it running");
    computer_.start_guest(computer_.launch().once[once_done_]);
  }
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
  abandon_maintenance("a fault ended the node's processes");
  computer_.stop();
  if (was_preparing) wipe();
  start_due_.reset();
  is_ready_ = false;
}

bool Server::power_failure(bool torn) {
  abandon_maintenance("a power failure");
  const bool lost =
      computer_.power_failure(site_.simulator.clock(id_.value() - 1) + site_.origin, torn);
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
  if (site_.phase != Phase::preparation) computer_.start(computer_.launch().commands);
}

std::optional<supervisor::Step> Server::run_programs() {
  if (start_due_ && *start_due_ <= clock_) start_next();
  if (!computer_.is_running()) return std::nullopt;
  record_.has_run = true;
  if (site_.phase == Phase::test && has_met_no_fault()) record_.has_run_without_fault = true;
  return computer_.run({});
}

void Server::judge(const supervisor::Step& step) {
  if (meets_limit(step)) return;
  for (std::size_t i = 0; i < step.crashes.size(); ++i)
    judge_crash(step.crashes[i], step.crash_signals.at(i), step.crash_details.at(i).get());
  if (follow_maintenance(step)) return;  // which calls judge_end()
  if (step.guest_ended && !has_run_once()) follow_once(*step.guest_ended, step.guest_succeeded);
  if (is_ready_ || !looks_ready()) return;
  is_ready_ = was_ever_ready_ = true;
  if (!is_in_first_start()) record_.has_restarted = true;
  ready_since_ = site_.run.now;
}

// Ends the run without a verdict if the server has failed because of what Lockstep cannot do. A
// failure before the server was ever ready is left to judge_end(), which refuses the scenario.
bool Server::meets_limit(const supervisor::Step& step) {
  std::string cause;
  for (const std::string& gap : step.gaps) {
    if (!survived_.contains(gap)) cause = text::one_line(gap);
  }
  // A refused call is the more likely cause.
  for (const std::string& predicate : step.unmodelled) {
    if (step.gaps.contains(predicate) && !survived_.contains(predicate)) cause = predicate;
  }
  survived_.insert(step.gaps.begin(), step.gaps.end());
  const bool has_failed =
      step.state != supervisor::Step::State::running ? !has_succeeded(step) : !step.crashes.empty();
  const bool is_refused =
      site_.phase != Phase::test || (!was_ever_ready_ && site_.run.faults.strike_number() == 0);
  if (!has_failed || is_refused || (!step.is_at_limit && cause.empty())) return false;
  limit_met_ = fmt::format(
      "the run has met a limit of Lockstep at {}: {} {}; see docs/reference/program_model.md",
      to_text(site_.run.now), display_name(id_),
      step.is_at_limit ? step.reason : cause + ", and has then failed");
  site_.run.stopped = true;
  return true;
}

std::string Server::quoted_log() const {
  const std::string line = computer_.log().telling_line(site_.machine_time());
  const bool lacks_module = line.find("No module named") != std::string::npos ||
                            line.find("Cannot find ") != std::string::npos;
  const char* const advice =
      lacks_module ? " (if your project has it, add it to config.files)" : "";
  return line.empty() ? "" : "; its log has '" + line + "'" + advice;
}

// Of a process behind a start script, or of a worker. Some programs try instructions in a child.
void Server::judge_crash(const std::string& process, int signal, const supervisor::Crash* crash) {
  const bool is_first_start =
      site_.phase != Phase::test || (!was_ever_ready_ && has_met_no_fault());
  if (is_first_start) survived_.insert(process);
  const bool is_abort = signal == SIGABRT;
  const bool is_excused = is_first_start || settings_.on_exit == NodeSettings::OnExit::restart ||
                          (is_abort && (may_give_up() || !is_ready_)) ||
                          (!is_ready_ && survived_.contains(process));
  const CrashReport report = computer_.report_crash(crash);
  const std::string what = fmt::format("lost its process {} at {}{}{}", text::one_line(process),
                                       to_text(site_.run.now), report.place, quoted_log());
  if (!is_excused) return violate(crashed_rule, what, report.cause);
  const bool is_late = !is_first_start && settings_.on_exit != NodeSettings::OnExit::restart &&
                       is_ready_ && has_stale_excuse();
  (is_late ? record_.late_crashes : record_.lost_processes).add(what);
}

bool Server::looks_ready() const {
  if (!is_prepared()) return false;
  if (!settings_.ready.empty()) return computer_.has_logged_ready();
  return settings_.ports.empty() || computer_.open_ports().contains(settings_.ports[0].number);
}

bool Server::has_met_no_fault() const {
  const Scenario& scenario = site_.scenario;
  return site_.phase != Phase::test || (site_.run.faults.strike_number() == 0 &&
                                        scenario.down.empty() && scenario.network.loss.never());
}

bool Server::is_in_first_start() const {
  return orders_to_start_ == 1 &&
         record_.exits.count + record_.crashed_starts.count + record_.late_crashes.count == 0;
}

void Server::judge_end(const supervisor::Step& step) {
  const Instant now = site_.run.now;
  const bool was_preparing = !is_prepared();
  const bool was_starting =
      site_.phase != Phase::test || !is_ready_ || now - started_at_ < first_moments;
  is_ready_ = false;
  if (site_.phase == Phase::preparation && computer_.has_used_network()) return;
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
  const std::string log = quoted_log();
  last_crash_ = computer_.report_crash(step.fatal_crash.get());
  const std::string what =
      fmt::format("{} at {}{}{}", step.reason, to_text(now), last_crash_.place, log);
  if (site_.run.faults.strike_number() == 0 && was_starting && (!is_allowed || was_preparing)) {
    refuse(was_preparing ? "prepare" : "command", step.reason + log,
           has_succeeded(step)
               ? "a server must keep running; if it is meant to end, set on_exit to \"stay_down\""
               : "correct its command or its files");
  }
  const int signal = step.fatal_crash ? step.fatal_crash->signal : step.exit_signal;
  const bool has_signal = signal != 0;
  const bool has_crashed = has_signal || computer_.log().shows_stack_trace(site_.machine_time());
  // A server may call abort() on purpose. A start that fails during faults may succeed after them.
  const bool may_be_meant = !has_signal || signal == SIGABRT;
  const bool is_excused = is_allowed || (may_be_meant && (may_give_up() || was_starting));
  if (is_stuck) {
    violate(stuck_rule, step.reason);
  } else if (calm_since_ && ++exits_in_calm_ == most_exits_in_calm) {
    violate(restart_rule,
            fmt::format("ended {} times after the end of all faults; the last time it {}",
                        most_exits_in_calm, what),
            last_crash_.cause);
  } else if (!is_excused && (has_crashed || has_met_no_fault())) {
    violate(has_crashed ? crashed_rule : exited_rule, what, last_crash_.cause);
  } else if (has_crashed && !is_allowed && !may_give_up()) {
    record_.crashed_starts.add(what);
  } else if (has_crashed && !is_allowed && !was_starting && has_stale_excuse()) {
    record_.late_crashes.add(what);
  } else {
    record_.exits.add(what);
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

std::string Server::awaited_in_first_start() const {
  const bool is_done = site_.phase == Phase::preparation ? is_prepared() : was_ever_ready_;
  return is_done || !computer_.is_running() ? "" : awaited_sign() + quoted_log();
}

void Server::check_start(std::optional<Instant> calm_since) {
  calm_since_ = calm_since;
  had_fair_start_ =
      had_fair_start_ || (has_met_no_fault() && site_.run.now >= Instant() + seconds(1));
  const Instant since = std::max(started_at_, calm_since.value_or(Instant()));
  if (is_ready() || site_.run.now - since <= settings_.start_timeout) return;
  if (maintenance_.kill_due || maintenance_.is_start_awaited) return;
  if (!calm_since && !has_met_no_fault()) return;
  if (!site_.run.faults.world().is_up(id_.value() - 1)) return;
  const std::string problem = awaited_sign() + " after " + to_text(settings_.start_timeout);
  // Faults are not to blame if they came late, or never ended the server.
  if (site_.phase != Phase::test ||
      (!was_ever_ready_ && (had_fair_start_ || is_in_first_start()))) {
    if (!is_prepared()) refuse("prepare", problem, "correct the command, or raise start_timeout");
    refuse(settings_.ready.empty() ? "ports" : "ready", problem,
           "make the command agree with this key, or raise start_timeout");
  }
  violate(restart_rule, problem + " without faults" + quoted_log());
}

void Server::refuse(const char* key, const std::string& problem, const std::string& remedy) const {
  const Launch& launch = computer_.launch();
  const Arguments& command = key == std::string_view("once") ? launch.once[once_done_]
                             : is_prepared()                 ? launch.commands.front()
                                                             : launch.prepare[prepared_];
  std::string notes = site_.recorder.unmodelled_text();
  if (!notes.empty()) notes.insert(0, "\n  note: ");
  for (const auto& [name, line] : site_.recorder.unknown_name_lines()) notes += "\n  note: " + line;
  if (record_.lost_processes.count > 0) notes += "\n  note: it " + record_.lost_processes.first;
  for (const std::string& line : last_crash_.lines) notes += "\n  " + text::one_line(line);
  throw FailedStart({site_.scenario.file,
                     {},
                     std::string("config.") + key,
                     fmt::format("the program on {} {}; {}", display_name(id_), problem, remedy)},
                    fmt::format("{}\n  command: {}{}", notes,
                                text::one_line(fmt::format("{}", fmt::join(command, " "))),
                                computer_.log().last_lines()));
}

// The run goes on only if the scenario accepts the violation and the server can start again.
void Server::violate(const char* rule, const std::string& predicate, const std::string& cause) {
  if (has_given_up_) return;
  RunState& run = site_.run;
  if (rule == std::string_view(restart_rule) && damage_.is_corrupt &&
      site_.scenario.expect.violates != rule) {
    limit_met_ = fmt::format("a server may refuse damaged files, which may explain this: {} {}",
                             display_name(id_), predicate);
    has_given_up_ = run.stopped = true;
    return;
  }
  const auto& allowed = site_.scenario.expect.may_violate;
  const bool is_accepted =
      is_ignored(site_.scenario, rule) || std::ranges::count(allowed, rule) > 0;
  has_given_up_ = !is_accepted || rule == std::string_view(stuck_rule) ||
                  rule == std::string_view(restart_rule);
  run.faults.world().at(
      run.now, [&run, stops = has_given_up_,
                violation = Violation{
                    rule, display_name(id_) + " " + predicate, id_, run.now, {}, cause, true}] {
        run.report(violation);
        run.stopped = run.stopped || stops;
      });
}

}  // namespace lockstep::sim::programs
