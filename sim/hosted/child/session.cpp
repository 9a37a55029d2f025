#include "sim/hosted/child/session.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <span>
#include <variant>

#include "sim/check/remote_checks.hpp"
#include "sim/hosted/child/child_session.hpp"

namespace lockstep::child {

class ChildMachine final : public hosted::Machine {
 public:
  ChildMachine(ChildSession& session, NodeId node, const Random& choices)
      : session_(session), number_(++session.machines_), node_(node), choices_(choices) {}
  ~ChildMachine() override {
    if (session_.crashed_ == number_) return;
    session_.defer(fmt::format(R"({{"op":"destroy","machine":{}}})", number_));
  }
  ChildMachine(const ChildMachine&) = delete;
  ChildMachine& operator=(const ChildMachine&) = delete;

  void step(Instant now, const hosted::Event& event, hosted::Effects& effects) override {
    if (std::holds_alternative<Sampled>(event) || is_outdated(event) ||
        session_.is_unreadable(event))
      return;
    saved_.reset();
    const std::size_t first = effects.size();
    const auto result = session_.step(number_, node_, now, event, choices_,
                                      static_cast<std::uint64_t>(state_.records), effects);
    if (const auto* plain = std::get_if<PlainStep>(&result)) {
      for (hosted::Effect& effect : std::span(effects).subspan(first)) track(now, effect);
      return take_state(*plain);
    }
    const JsonTree& answer = std::get<JsonTree>(result);
    for (const JsonTree& effect : list_at(answer, "effects"))
      track(now, effects.emplace_back(read_effect(effect, session_.nodes_)));
    state_.status = {.term = static_cast<std::uint64_t>(integer_at(answer, "term", 0)),
                     .commit = static_cast<std::uint64_t>(integer_at(answer, "commit", 0))};
    if (const std::string role = text_at(answer, "role"); !role.empty())
      state_.status.role = declared(role, session_.description_.roles, "roles");
    state_.line = text::one_line(text_at(answer, "state"));
    state_.released = integer_at(answer, "released", state_.released, state_.records);
  }

  [[nodiscard]] hosted::Status status() const override { return state_.status; }
  [[nodiscard]] std::string state_text() const override {
    if (!session_.is_replay_ || !session_.client_.is_library())
      return is_copy_ ? saved() : state_.line;
    return text_at(session_.ask(fmt::format(R"({{"op":"checked","machine":{}}})", number_)),
                   "state");
  }
  [[nodiscard]] std::uint64_t number() const { return number_; }
  [[nodiscard]] RecordSeq released() const override {
    return RecordSeq(static_cast<std::uint64_t>(state_.released));
  }

  [[nodiscard]] std::string field(const std::string& name) const override {
    const JsonTree answer = session_.ask(
        fmt::format(R"({{"op":"inspect","machine":{},"field":{}}})", number_, json_string(name)));
    return read_field(answer, name, session_.description_.state);
  }

  [[nodiscard]] std::unique_ptr<Machine> clone() const override {
    const JsonTree answer = session_.ask_for_search(
        fmt::format(R"({{"op":"copy","machine":{},"to":{}}})", number_, session_.machines_ + 1));
    if (!boolean_at(answer, "copied", false)) return nullptr;
    auto copy = std::make_unique<ChildMachine>(session_, node_, choices_);
    copy->state_ = state_;
    copy->is_copy_ = true;
    if (session_.scenario_ != nullptr) session_.counts_epochs_ = false;
    return copy;
  }
  [[nodiscard]] bool equals(const Machine& other) const override {
    const auto& second = static_cast<const ChildMachine&>(other);
    if (session_.counts_epochs_ && state_.timers != second.state_.timers) return false;
    if (!saved().empty()) return saved() == second.saved();
    const JsonTree answer = session_.ask(
        fmt::format(R"({{"op":"compare","machine":{},"with":{}}})", number_, second.number_));
    return boolean_at(answer, "equal", this == &other);
  }

 private:
  // Epochs are counted here, so a program never sees a timer that it has replaced or cancelled.
  struct TimerState {
    TimerEpoch epoch;
    bool pending = false;
    friend bool operator==(const TimerState&, const TimerState&) = default;
  };
  struct State {
    std::map<std::string, TimerState> timers;
    hosted::Status status;
    std::string line;
    std::int64_t records = 0, released = 0;
  };

  // Identifies the machine's state. Empty if the program can only compare machines.
  const std::string& saved() const {
    if (saved_) return *saved_;
    const std::string command = fmt::format(R"({{"op":"save","machine":{}}})", number_);
    const JsonTree answer = session_.ask_for_search(command);
    if (boolean_at(answer, "drew", false)) hosted::ChoiceScope::note(hosted::RandomUse::drawn);
    return saved_.emplace(text_at(answer, "saved"));
  }

  void take_state(const PlainStep& step) {
    const std::string_view role = state_.status.role;
    state_.status = {.term = step.term, .commit = step.commit};
    if (!step.role.empty()) {
      const bool is_known = step.role == role && role != state_.status.role;
      state_.status.role =
          is_known ? role : declared(std::string(step.role), session_.description_.roles, "roles");
    }
    state_.line = step.state;
    if (step.released) state_.released = static_cast<std::int64_t>(*step.released);
  }

  // Counts a record, or notes a message or a timer. A timer that is set gets its epoch.
  void track(Instant now, hosted::Effect& effect) {
    if (session_.sent_) session_.note_sent(node_, effect);
    if (std::holds_alternative<Persist<Payload>>(effect)) ++state_.records;
    if (const auto* cancel = std::get_if<CancelTimer<Timer>>(&effect))
      state_.timers[cancel->timer.label].pending = false;
    if (auto* set = std::get_if<SetTimer<Timer>>(&effect)) {
      session_.timer_delays_.add(set->timer.label, set->at - now);
      TimerState& timer = state_.timers[set->timer.label];
      set->epoch = session_.counts_epochs_ ? timer.epoch.next() : TimerEpoch(1);
      timer = {.epoch = set->epoch, .pending = true};
    }
  }

  bool is_outdated(const hosted::Event& event) {
    const auto* fired = std::get_if<TimerFired<Timer>>(&event);
    if (fired == nullptr) return false;
    TimerState& timer = state_.timers[fired->timer.label];
    return timer.epoch != fired->epoch || !std::exchange(timer.pending, false);
  }

  ChildSession& session_;
  std::uint64_t number_;
  NodeId node_;
  Random choices_;
  State state_;
  bool is_copy_ = false;
  mutable std::optional<std::string> saved_;
};

// Checks a cluster of copies. The program keeps nothing for a fork: each command names the machines
// that have replaced the run's own, and the copies whose steps emitted notices.
class ForkedSession final : public hosted::Session, private sim::RemoteChecks {
 public:
  ForkedSession(ChildSession& session, const JsonTree& answer)
      : session_(session),
        at_end_(texts_at(answer, "at_end")),
        monitors_(text_at(answer, "monitors")) {
    covered = texts_at(answer, "covered");
    for (const std::string& one : session.observed_) machines_.push_back(one == "null" ? down : 0);
  }

  std::unique_ptr<hosted::Machine> make(const hosted::MachineOptions& options) override {
    return session_.make(options);
  }
  std::unique_ptr<Session> fork() override { return std::make_unique<ForkedSession>(*this); }
  sim::CheckedRules checked_rules() const override {
    using Inputs = sim::CheckedRules::Inputs;
    const bool has_monitors = session_.description_.has_monitors;
    sim::CheckedRules rules{.inputs = has_monitors ? Inputs::cluster_and_step : Inputs::cluster,
                            .always = session_.description_.invariants,
                            .at_end = session_.description_.liveness,
                            .ignores_idle_steps = !has_monitors};
    for (const std::string& rule : at_end_)
      std::erase(rules.always, rules.at_end.emplace_back(rule));
    return rules;
  }
  [[nodiscard]] std::string history() const override { return monitors_; }
  sim::RemoteChecks* remote_checks() override { return has_step_checks() ? this : nullptr; }

  void stepped(Instant now, NodeId node, const hosted::Machine& machine, const hosted::Event& event,
               const hosted::Effects& effects) override {
    const std::uint64_t number = static_cast<const ChildMachine&>(machine).number();
    machines_[node.value() - 1] = number;
    const auto is_notice = [](const auto& one) {
      return std::holds_alternative<Notify<Payload>>(one);
    };
    if (std::any_of(effects.begin(), effects.end(), is_notice)) noticed_.push_back(number);
    if (session_.description_.has_monitors) show_monitors(now, node, number, event, effects);
    judge_step(now, node);
  }
  void crashed(Instant now, NodeId node, const hosted::Machine&) override {
    machines_[node.value() - 1] = down;
    try {
      judge_step(now, node);
    } catch (const hosted::MachineFailed&) {
      // A check may assume that some node runs. If the program has ended, the next command fails.
      if (std::count(machines_.begin(), machines_.end(), down) < std::ssize(machines_)) throw;
    }
  }
  void finished(Instant now, const hosted::ClusterView& cluster) override {
    now_ = now;
    node_ = nobody;
    judge("," + groups_member(cluster.groups));
  }
  void judge_liveness(Instant now, const hosted::ClusterView& cluster) override {
    const auto& rules = session_.description_.liveness;
    if (rules.empty()) return;
    now_ = now;
    node_ = nobody;
    names_first_only_ = false;
    judge(R"(,"only_liveness":true,)" + groups_member(cluster.groups));
    if (!names_first_only_) return;
    const auto first = std::ranges::find(rules, violations.back().rule);
    for (auto later = first; later != rules.end(); ++later) {
      if (later != first) violations.push_back({*later, "", nobody, now});
    }
  }

 private:
  static constexpr std::uint64_t down = UINT64_MAX;

  void skip_next() override { skips_ = true; }
  [[nodiscard]] bool can_judge_together() const override { return session_.client_.is_library(); }
  // Each cluster is one list: its machines, and then the copies that emitted notices. The answer
  // leaves out the clusters for which there is nothing to report.
  void judge_together(std::span<sim::RemoteChecks* const> copies,
                      const std::set<std::string>& known) override {
    const auto fork_at = [&](std::size_t i) { return static_cast<ForkedSession*>(copies[i]); };
    std::string command = R"({"op":"judge_all","known":[)";
    for (const std::string& name : known) append_item(command, json_string(name));
    command += R"(],"clusters":[)";
    for (std::size_t i = 0; i < copies.size(); ++i) {
      append_item(command, "[");
      append_machines(command, fork_at(i)->machines_);
      append_machines(command, fork_at(i)->noticed_);
      command += ']';
    }
    const JsonTree answer =
        session_.ask_for_search(command + "]" + session_.time_member(now_) + "}");
    if (need_integer(answer, "judged") != std::ssize(copies))
      bad_answer("the answer to 'judge_all' must cover every cluster");
    for (const JsonTree& item : list_at(answer, "answers")) {
      const std::int64_t index = need_integer(item, "cluster", 0, std::ssize(copies) - 1);
      fork_at(static_cast<std::size_t>(index))->take_judgement(item);
    }
  }

  static void append_item(std::string& list, std::string_view item) {
    if (list.back() != '[') list += ',';
    list += item;
  }
  static void append_machines(std::string& list, const std::vector<std::uint64_t>& numbers) {
    for (const std::uint64_t number : numbers) {
      const fmt::format_int digits(number);
      append_item(list, number == down ? "null" : std::string_view(digits.data(), digits.size()));
    }
  }

  // Equal machines share a copy, so the command has to say which step has led to this one.
  void show_monitors(Instant now, NodeId node, std::uint64_t machine, const hosted::Event& event,
                     const hosted::Effects& effects) {
    if (std::holds_alternative<Sampled>(event)) return;
    const JsonTree answer = session_.ask_for_search(fmt::format(
        R"({{"op":"monitor","monitors":{},"machine":{}{},{},{}}})", json_string(monitors_), machine,
        session_.time_member(now), event_members(event), effects_member(effects)));
    monitors_ = need_text(answer, "monitors");
    for (const JsonTree& item : list_at(answer, "violations"))
      violations.push_back({need_text(item, "rule"), need_text(item, "text"), node, now});
  }

  // The library runs only the checks that it has declared.
  [[nodiscard]] bool has_step_checks() const {
    return !session_.client_.is_library() || !session_.description_.invariants.empty() ||
           !session_.description_.coverage.empty();
  }
  void judge_step(Instant now, NodeId node) {
    now_ = now;
    node_ = node;
    if (!std::exchange(skips_, false) && has_step_checks()) judge("");
  }
  void judge(const std::string& more) {
    std::string command = R"({"op":"judge","machines":[)";
    append_machines(command, machines_);
    command += R"(],"noticed":[)";
    append_machines(command, noticed_);
    const JsonTree answer =
        session_.ask_for_search(command + "]" + more + session_.time_member(now_) + "}");
    if (answer.find("violations") == nullptr)
      bad_answer("the answer to 'judge' needs 'violations'");
    refuse_misspelt_keys(answer, {"violations", "unsettled", "covered"});
    take_judgement(answer);
  }
  void take_judgement(const JsonTree& answer) {
    for (const JsonTree& item : list_at(answer, "violations"))
      violations.push_back({need_text(item, "rule"), need_text(item, "text"), node_, now_});
    if (const JsonTree* item = member(answer, "unsettled", JsonTree::Kind::object)) {
      violations.push_back({need_text(*item, "rule"), need_text(*item, "text"), node_, now_});
      names_first_only_ = true;
    }
    covered = texts_at(answer, "covered");
  }

  ChildSession& session_;
  std::vector<std::string> at_end_;
  std::string monitors_;                 // identifies their state
  std::vector<std::uint64_t> machines_;  // by node; 0 is the run's own
  std::vector<std::uint64_t> noticed_;
  Instant now_;  // of the latest step
  NodeId node_;
  bool skips_ = false;
  bool names_first_only_ = false;  // the answer had `unsettled`, which hides the later conditions
};

void ChildSession::crashed(Instant now, NodeId node, const hosted::Machine& machine) {
  crashed_ = static_cast<const ChildMachine&>(machine).number();
  observed_[node.value() - 1] = "null";
  liveness_.known = liveness_.wanted = false;
  const JsonTree answer = ask(fmt::format(R"({{"op":"destroy","machine":{},"crashed":true{}}})",
                                          crashed_, time_member(now)));
  if (answer.find("violations") != nullptr) return note_violations(answer, node, now);
  const auto is_report = [](const JsonTree& item) { return !item.items.empty(); };
  if (std::any_of(answer.items.begin(), answer.items.end(), is_report))
    allow_keys(answer, {"violations"});
  // The search judges every crash, so a schedule must do so even if `destroy` runs no checks.
  if (const auto judge = directed_ ? fork() : nullptr) {
    judge->crashed(now, node, machine);
    violations.insert(violations.end(), judge->violations.begin(), judge->violations.end());
  }
}

std::unique_ptr<hosted::Session> ChildSession::fork() {
  const JsonTree answer = ask_for_search(R"({"op":"fork"})");
  if (!boolean_at(answer, "forked", false)) return nullptr;
  observations_.read(answer);
  return std::make_unique<ForkedSession>(*this, answer);
}

std::unique_ptr<hosted::Machine> ChildSession::make(const hosted::MachineOptions& options) {
  add_keyring(options.node);
  auto machine =
      std::make_unique<ChildMachine>(*this, options.node, Random(mix_seed(options.seed, 1)));
  const std::uint64_t seed = options.seed >> 11;  // 53 bits are exact in every language
  const std::string folder =
      options.folder.empty() ? "" : R"(,"folder":)" + json_string(options.folder);
  defer(fmt::format(R"({{"op":"create","machine":{},"node":{},"seed":{},"config":{}{}{}}})",
                    machines_, options.node.value(), seed, options.config, folder,
                    place_members(layout_, options.node)));
  return machine;
}

std::unique_ptr<hosted::Session> open_session(const std::string& program,
                                              const hosted::Description& description,
                                              const hosted::SessionOptions& options) {
  return std::make_unique<ChildSession>(program, description, options);
}

std::vector<std::string> close_replay(hosted::Session& session, bool wants_names) {
  return static_cast<ChildSession&>(session).close_replay(wants_names);
}

}  // namespace lockstep::child
