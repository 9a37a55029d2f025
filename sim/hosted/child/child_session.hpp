// The conversation with a program in a child process during one run. session.cpp has the machines
// and the forks that use it.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/text/one_line.hpp"
#include "sim/base/debugger.hpp"
#include "sim/base/file_extension.hpp"
#include "sim/hosted/child/adversary.hpp"
#include "sim/hosted/child/answer.hpp"
#include "sim/hosted/child/check_observations.hpp"
#include "sim/hosted/child/client.hpp"
#include "sim/hosted/child/encoding.hpp"
#include "sim/hosted/child/plain_step.hpp"
#include "sim/hosted/child/sent_messages.hpp"
#include "sim/hosted/child/short_durations.hpp"
#include "sim/hosted/child/signatures.hpp"
#include "sim/hosted/choices.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/world/byzantine/keys.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/processor/signatures.hpp"

namespace lockstep::child {

using hosted::json_string;
using hosted::Payload;
using hosted::Timer;

// The library resets the protocol's variables for each run. Other programs may not.
inline Client::Process process_for(const std::string& program,
                                   const hosted::SessionOptions& options) {
  const bool needs_unused =
      options.is_replay || (options.is_recorded && !sim::has_extension(program, ".py"));
  return needs_unused ? Client::Process::unused : Client::Process::reused;
}

class ChildMachine;
class ForkedSession;

class ChildSession final : public hosted::Session {
 public:
  ChildSession(const std::string& program, const hosted::Description& description,
               const hosted::SessionOptions& options)
      : description_(description),
        scenario_(options.scenario),
        nodes_(options.nodes),
        layout_(scenario_, nodes_),
        reads_time_(description.reads_time && options.checks),
        is_replay_(options.is_replay),
        client_(program, is_replay_ || (options.checks && !options.real_time),
                process_for(program, options)),
        directed_(options.is_directed),
        sent_(SentMessages::of(options)) {
    defer(fmt::format(R"({{"op":"open","nodes":{},"checks":{},"traced":{}{}{}{}{}}})",
                      options.nodes, options.checks, options.traced, guard_member(options),
                      kinds_member(layout_.kinds()), reads_time_ ? R"(,"timed":true)" : "",
                      options.clients ? R"(,"clients":true)"
                      : directed_     ? R"(,"search":true)"
                                      : ""));
    if (client_.is_library() && scenario_ != nullptr && scenario_->processors && !options.clients)
      defer(R"({"op":"charge"})");
    if (!ignored_.empty()) defer(sim::Json{{"op", "ignore"}, {"rules", ignored_}}.dump());
  }

  std::unique_ptr<hosted::Machine> make(const hosted::MachineOptions& options) override;
  std::unique_ptr<Session> fork() override;

  void started(Instant, NodeId node, const std::vector<Payload>&) override {
    observed_[node.value() - 1] = "0";
    defer(fmt::format(R"({{"op":"observe","machine":{}}})", machines_));
  }
  void crashed(Instant now, NodeId node, const hosted::Machine& machine) override;
  void stopped(Instant, NodeId, const hosted::Machine&) override {}
  void corrupted(NodeId node) override {
    faulty_.insert(node);
    defer(fmt::format(R"({{"op":"corrupted","node":{}}})", node.value()));
  }
  void stepped(Instant now, NodeId, const hosted::Machine&, const hosted::Event&,
               const hosted::Effects&) override {
    for (sim::Violation& violation : violations) violation.at = now;
  }

  std::optional<sim::Violation> unsettled(Instant now,
                                          const hosted::ClusterView& cluster) override {
    if (liveness_.member.empty() || cluster.groups != liveness_.groups)
      liveness_ = {.groups = cluster.groups, .member = groups_member(cluster.groups)};
    if (!liveness_.known || (reads_time_ && now != step_time)) {
      const JsonTree answer = ask(R"({"op":"check",)" + liveness_.member + time_member(now) + "}");
      if (answer.find("unsettled") == nullptr) allow_keys(answer, {"unsettled", "violations"});
      note_violations(answer, nobody, now);
      note_liveness(answer);
    }
    liveness_.wanted = true;
    if (liveness_.result) liveness_.result->at = now;
    return liveness_.result;
  }

  void finished(Instant now, const hosted::ClusterView& cluster) override {
    const JsonTree answer =
        ask(R"({"op":"finish",)" + groups_member(cluster.groups) + time_member(now) + "}");
    allow_keys(answer,
               {"violations", "covered", "metrics", "distributions", "changes", "missing_notices"});
    observations_.read(answer);
    for (const auto& [name, meaning] : description_.distributions)
      distributions.emplace_back(name, read_samples(answer, name));
    note_violations(answer, nobody, now);
    for (const std::string& name : texts_at(answer, "covered"))
      covered.push_back(declared(name, description_.coverage, "coverage"));
    const JsonTree* values = member(answer, "metrics", JsonTree::Kind::object);
    if (values != nullptr) warn_of_undeclared(*values, description_.metrics);
    if (const JsonTree* lists = member(answer, "distributions", JsonTree::Kind::object))
      warn_of_undeclared(*lists, description_.distributions);
    for (const auto& [name, meaning] : description_.metrics) {
      const JsonTree* value = values ? member(*values, name, JsonTree::Kind::number) : nullptr;
      metrics.emplace_back(name, value ? std::strtod(value->scalar.c_str(), nullptr) : NAN);
    }
  }

  void amend(sim::Outcome& outcome) override {
    if (answers_check_.value_or(true) || !scenario_->expect.recovers_within ||
        outcome.verdict != sim::RunVerdict::pass)
      return;
    outcome.verdict = sim::RunVerdict::undecided;
    for (const std::string& rule : description_.liveness)
      outcome.checks.skipped(rule, "the program never answered for it", "correct the program");
    outcome.reasons.emplace_back(
        "the program declares liveness conditions, but no answer to 'check' had the key "
        "'unsettled'; set it to null if the conditions hold");
  }

  void add_warnings(std::vector<std::string>& warnings) const override {
    warnings.insert(warnings.end(), warnings_.begin(), warnings_.end());
  }
  void add_remarks(sim::Remarks& remarks) const override {
    remarks += undeclared_metrics_;
    timer_delays_.add_remarks(description_.name, warnings_, remarks);
    observations_.add_remarks(remarks);
  }
  [[nodiscard]] std::vector<hosted::NodeChange> node_changes() const override {
    return observations_.changes();
  }

  std::vector<std::string> close_replay(bool wants_names) {
    if (client_.is_library())
      return texts_at(ask(fmt::format(R"({{"op":"close","names":{}}})", wants_names)), "changed");
    for (std::string& command : std::exchange(deferred_, {})) client_.ask(std::move(command));
    return {};
  }

 private:
  friend class ChildMachine;
  friend class ForkedSession;

  static constexpr sim::RemarkKind undeclared_metric{"undeclared_metric"};
  static constexpr std::size_t records_in_part = 1000;

  // While the simulator asks about liveness after every step, the question is sent along with the
  // step. That saves half of the round trips.
  struct Liveness {
    Groups groups;
    std::string member;  // the groups as JSON
    bool wanted = false, known = false;
    std::optional<sim::Violation> result = {};
  };

  // Sends the command before the next one, whose caller is able to report a failure.
  void defer(std::string command) {
    deferred_.push_back(std::move(command));
    liveness_.known = liveness_.wanted = false;  // a node has started or crashed
  }
  // The program can sign and choose only for the machine that is `stepping`.
  JsonTree ask(std::string command, NodeId stepping = nobody, Random* choices = nullptr,
               const Client::LineReader& read = {}) {
    if (!deferred_.empty() && client_.is_library()) {
      command =
          fmt::format(R"({{"op":"batch","commands":[{},{}]}})", fmt::join(deferred_, ","), command);
      deferred_.clear();
    }
    for (std::string& earlier : std::exchange(deferred_, {}))
      client_.ask(std::move(earlier), [&](const JsonTree& call) { return nearest(call); });
    const auto handle = [&](const JsonTree& call) {
      const std::string name = text_at(call, "call");
      if (name == "nearest") return nearest(call);
      return name == "choose" ? result_of_choice(call, choices) : result_of(call, stepping);
    };
    JsonTree answer = client_.ask(std::move(command), std::cref(handle), read);
    if (answer.find("warnings") != nullptr) take_warnings(answer);
    return answer;
  }
  [[nodiscard]] std::string nearest(const JsonTree& call) const {
    if (text_at(call, "call") != "nearest") bad_answer("this call is allowed only during a step");
    allow_keys(call, {"call", "node"});
    const NodeId self(static_cast<std::uint32_t>(need_integer(call, "node", 1, UINT32_MAX)));
    return R"({"result":)" + list_of_nodes(layout_.nearest(self)) + "}";
  }
  [[nodiscard]] std::string time_member(Instant now) const {
    return reads_time_ ? fmt::format(R"(,"time":{})", now.ns()) : "";
  }
  void take_warnings(JsonTree& answer) {
    constexpr std::size_t max_warnings = 20;
    for (const std::string& warning : texts_at(answer, "warnings")) {
      if (warnings_.size() < max_warnings) warnings_.insert(text::one_line(warning));
    }
    std::erase_if(answer.items, [](const JsonTree& item) { return item.key == "warnings"; });
  }

  void note_sent(NodeId node, const hosted::Effect& effect) {
    if (const auto* reply = std::get_if<Answer<Payload>>(&effect)) note_sent(node, reply->reply);
    if (const auto* send = std::get_if<Send<Payload>>(&effect)) note_sent(node, send->message);
  }
  void note_sent(NodeId node, const Payload& message) {
    sent_->add(node, message);
    if (checks_forms()) sent_->add_form(message);
  }
  [[nodiscard]] bool is_altered(const hosted::Event& event) const {
    const auto* received = sent_ ? std::get_if<Received<Payload>>(&event) : nullptr;
    return received != nullptr && !sent_->contains(received->from, received->message);
  }
  // A Byzantine program has to tolerate any body only from a faulty node. The library knows the
  // types of its messages, and so decides for itself.
  [[nodiscard]] bool checks_forms() const {
    return description_.byzantine && !client_.is_library();
  }
  [[nodiscard]] bool is_unreadable(const hosted::Event& event) const {
    if (!checks_forms() || !is_altered(event)) return false;
    const auto& received = std::get<Received<Payload>>(event);
    return !faulty_.contains(received.from) && !sent_->knows_form(received.message);
  }

  // For the commands of a search, which a program refuses if its state cannot be saved.
  JsonTree ask_for_search(std::string command) {
    JsonTree answer = ask(std::move(command));
    const std::string reason = text::one_line(text_at(answer, "refused"));
    if (reason.empty()) return answer;
    throw sim::ScenarioError(scenario_ ? scenario_->file : description_.name, {}, "protocol",
                             reason);
  }

  void add_keyring(NodeId node) {
    if (!description_.byzantine || keyrings_.contains(node)) return;
    check(scenario_ != nullptr, "a Byzantine protocol gets its keys from a scenario");
    quorum::Committee committee = byzantine::committee_of(*scenario_, node);
    if (keyrings_.empty()) defer(leaders_command(committee.leaders));
    if (keyrings_.empty() && description_.byzantine->has_coin)
      defer(fmt::format(R"({{"op":"coin","secret":{}}})", coin_secret(*scenario_)));
    keyrings_.emplace(node, std::move(committee.keys));
  }
  [[nodiscard]] std::string result_of(const JsonTree& call, NodeId stepping) const {
    const std::string& name = need_text(call, "call");
    // Only the library makes the call "check", when an invariant verifies a signature.
    const bool is_free = name == "check" && client_.is_library();
    if (name != "sign" && name != "verify" && !is_free)
      bad_answer("unknown call " + sim::in_quotes(name) + "; use choose, nearest, sign or verify");
    if (keyrings_.empty()) bad_answer("a call needs the key 'byzantine' in the description");
    const sim::SignatureCounts before = sim::signature_counts;
    const auto keys_of = [&](NodeId signer) -> const quorum::Keyring& {
      if (signer != stepping)
        bad_answer("a machine can sign only during its own step, with its node as 'signer'");
      return keyrings_.at(stepping);
    };
    std::string result = result_of_signature_call(call, keyrings_.begin()->second, keys_of);
    if (is_free) sim::signature_counts = before;
    return result;
  }

  [[nodiscard]] std::string step_command(std::uint64_t machine, Instant now, bool with_liveness,
                                         const hosted::Event& event) const {
    const bool altered = is_altered(event);
    const bool may_connect =
        description_.connections && std::holds_alternative<Requested<Payload>>(event);
    // After a short step, the library takes the node's clock for the time of the run.
    const bool checks_need_more = description_.has_monitors || (reads_time_ && now != step_time);
    if (client_.is_library() && !directed_ && !altered && !may_connect && !checks_need_more) {
      if (std::string line = short_step(machine, now, with_liveness, event); !line.empty())
        return line;
    }
    return fmt::format(R"({{"op":"step","machine":{},"now":{}{},{}{}{}}})", machine, now.ns(),
                       time_member(step_time), event_members(event, description_),
                       altered ? R"(,"altered":true)" : "",
                       with_liveness ? "," + liveness_.member : "");
  }

  // The library takes a long log in parts. It then holds only one part as JSON at a time, and each
  // part has its own timeout. Returns the command that starts the machine.
  std::string recover_in_parts(std::uint64_t machine, NodeId node, Instant now,
                               std::span<const Payload> records, Random& choices) {
    for (std::size_t done = 0; done < records.size(); done += records_in_part) {
      const auto part = records.subspan(done, std::min(records_in_part, records.size() - done));
      ask(fmt::format(R"({{"op":"recover","machine":{},"now":{},"first":{},{}}})", machine,
                      now.ns(), done == 0, records_member(part)),
          node, &choices);
    }
    return fmt::format(R"({{"op":"step","machine":{},"now":{}{},"event":"recovered"}})", machine,
                       now.ns(), time_member(step_time));
  }

  // The effects of a PlainStep are appended to `effects`.
  std::variant<PlainStep, JsonTree> step(std::uint64_t machine, NodeId node, Instant now,
                                         const hosted::Event& event, Random& choices,
                                         std::uint64_t records, hosted::Effects& effects) {
    if (sim::Debugger::current && sim::Debugger::current->take_break()) ask(R"({"op":"break"})");
    // A disk without latency completes a write before the simulator asks about the writing step.
    const bool with_liveness = std::exchange(liveness_.wanted, false) ||
                               (liveness_.known && std::holds_alternative<Persisted>(event));
    liveness_.known = false;
    std::optional<PlainStep> plain;
    const std::size_t first = effects.size();
    const auto read = [&](std::string_view line) {
      plain = read_plain_step(line, nodes_, records, effects);
      // The general reader validates a rule when it first appears.
      if (plain && plain->unsettled_rule &&
          (!liveness_.result || liveness_.result->rule != plain->unsettled_rule)) {
        effects.resize(first);
        plain.reset();
      }
      return plain.has_value();
    };
    const auto* started = std::get_if<Started<Payload>>(&event);
    const bool is_long = started != nullptr && started->records.size() > records_in_part &&
                         client_.is_library() && !directed_ && !description_.has_monitors;
    JsonTree answer = ask(is_long ? recover_in_parts(machine, node, now, started->records, choices)
                                  : step_command(machine, now, with_liveness, event),
                          node, &choices, std::cref(read));
    if (plain && with_liveness && plain->has_liveness) note_plain_liveness(*plain);
    if (plain) return *plain;
    allow_keys(answer, {"effects", "role", "term", "commit", "state", "released", "violations",
                        "unsettled"});
    note_violations(answer, node, now);
    if (with_liveness && answer.find("unsettled") != nullptr) note_liveness(answer);
    return answer;
  }

  void warn_of_undeclared(const JsonTree& values,
                          const std::vector<std::pair<std::string, std::string>>& known) {
    std::vector<std::string> names;
    for (const auto& metric : known) names.push_back(metric.first);
    for (const JsonTree& value : values.items) {
      if (std::ranges::count(names, value.key) > 0) continue;
      undeclared_metrics_.add(
          undeclared_metric,
          fmt::format("the metric {} is not declared, and so is dropped; {}",
                      sim::in_quotes(value.key), sim::suggestion(value.key, names)),
          value.key);
    }
  }

  void note_plain_liveness(const PlainStep& step) {
    answers_check_ = liveness_.known = true;
    if (!step.unsettled_rule) return liveness_.result.reset();
    liveness_.result->text = step.unsettled_text;
    liveness_.result->notices.emplace();
  }

  void note_violations(const JsonTree& answer, NodeId node, Instant now) {
    for (const JsonTree& item : list_at(answer, "violations")) {
      violations.push_back(
          {declared(need_text(item, "rule"), description_.invariants, "invariants"),
           need_text(item, "text"), node, now, named_notices(item)});
    }
  }
  static std::vector<sim::NamedNotice> named_notices(const JsonTree& violation) {
    std::vector<sim::NamedNotice> named;
    for (const JsonTree& item : list_at(violation, "notices")) {
      allow_keys(item, {"node", "type", "later"});
      named.push_back(
          {NodeId(static_cast<std::uint32_t>(need_integer(item, "node", 1, UINT32_MAX))),
           need_text(item, "type"), static_cast<std::uint64_t>(integer_at(item, "later", 0))});
    }
    return named;
  }
  void note_liveness(const JsonTree& answer) {
    answers_check_ = answers_check_.value_or(false) || answer.find("unsettled") != nullptr;
    liveness_.known = true;
    liveness_.result.reset();
    if (const JsonTree* item = member(answer, "unsettled", JsonTree::Kind::object)) {
      liveness_.result = {declared(need_text(*item, "rule"), description_.liveness, "liveness"),
                          need_text(*item, "text"), nobody, Instant(), named_notices(*item)};
      if (std::count(ignored_.begin(), ignored_.end(), liveness_.result->rule) > 0)
        bad_answer("an ignored rule in 'unsettled' hides the others; handle the command 'ignore'");
    }
  }

  const hosted::Description& description_;
  const sim::Scenario* scenario_;
  std::vector<std::string> ignored_ =
      scenario_ ? sim::ignored_rules(*scenario_) : std::vector<std::string>();
  std::map<NodeId, quorum::Keyring> keyrings_;  // of the nodes whose machines were made here
  std::uint32_t nodes_;
  hosted::ClusterLayout layout_;
  bool reads_time_;
  bool is_replay_;
  Client client_;
  std::vector<std::string> deferred_;
  std::uint64_t machines_ = 0;  // the number of the latest one
  std::uint64_t crashed_ = 0;   // the machine that crashed() has already destroyed
  std::vector<std::string> observed_{nodes_, "null"};  // by node, as in the command `judge`
  bool directed_;                                      // by a search or a schedule
  Liveness liveness_;
  std::optional<bool> answers_check_;  // nothing until the program has been asked
  // In a search or a schedule no timer fires late, so epochs would only keep equal states apart.
  bool counts_epochs_ = true;
  std::shared_ptr<SentMessages> sent_;
  std::set<NodeId> faulty_;
  std::set<std::string> warnings_;
  sim::Remarks undeclared_metrics_;
  TimerDelays timer_delays_;
  CheckObservations observations_;
};

}  // namespace lockstep::child
