#include "sim/hosted/programs/clients/history_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>

#include "core/text/to_text.hpp"
#include "sim/check/first_contents.hpp"
#include "sim/check/judging/judge.hpp"
#include "sim/check/operations.hpp"
#include "sim/hosted/programs/clients/judged.hpp"
#include "sim/hosted/programs/clients/lost_writes.hpp"
#include "sim/hosted/programs/clients/message_checks.hpp"
#include "sim/hosted/programs/clients/own_rules.hpp"
#include "sim/hosted/programs/clients/read_values.hpp"
#include "sim/hosted/programs/clients/read_violation.hpp"
#include "sim/hosted/programs/clients/result.hpp"
#include "sim/hosted/programs/clients/success_count.hpp"
#include "sim/hosted/programs/clients/transactions.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/world/model_checks.hpp"
#include "sim/world/stalls.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr RemarkKind disagreeing_nodes{"disagreeing_nodes"};
constexpr RemarkKind excused_duplicate{"excused_duplicate"};
constexpr RemarkKind answer_without_server{"answer_without_server"};
constexpr RemarkKind stalled_servers{"stalled_servers"};

constexpr const char* ask_the_server = "make config.client ask the server in every operation";

std::vector<std::size_t> places_of_reads(const FinalPhase& ending) {
  std::vector<std::size_t> places;
  for (const auto& [key, by_server] : ending.reads()) {
    for (const auto& [server, place] : by_server) places.push_back(place);
  }
  return places;
}

class HistoryJudge {
 public:
  HistoryJudge(const ClientContext& context, const ClientHistory& history,
               std::vector<Violation>& violations, Outcome& outcome)
      : context_(context), history_(history), violations_(violations), outcome_(outcome) {
    for (const HistoryOperation& one : std::span(operations_).first(history.first_final)) {
      if (is_first_contents(one) || context.final_places.contains(one.id - 1)) continue;
      const bool is_local = is_answered_locally(one);
      total_.add(one, is_local);
      by_verb_[one.verb].add(one, is_local);
      if (!is_single_write(context_.key_type, one.verb) &&
          std::ranges::none_of(one.parts, &HistoryOperation::Part::writes))
        continue;
      writes_.add(one, is_local);
      if (one.outcome == HistoryOperation::Outcome::ok && (one.swapped || !one.is("cas")))
        has_acknowledged_write_ = true;
    }
  }

  void list_own_rules() { list_exercised_rules(context_, by_verb_, outcome_.checks); }

  // Returns false if the history says nothing about the servers.
  bool check_contact() {
    if (total_.are_all_local()) {
      doubt(rules_of_workload(), "no operation reached a server", ask_the_server, false);
      undecided(
          fmt::format("no operation reached a server, although the client reported {} as "
                      "successful; {}",
                      total_.ok, ask_the_server));
      return false;
    }
    for (const auto& [verb, count] : by_verb_) {
      // An own operation may need the server only now and then, for example to begin a watch.
      if (is_own_operation(verb) ? !count.are_all_local() : count.local == 0) continue;
      outcome_.remarks.add(answer_without_server,
                           fmt::format("{} of {} successful '{}' operations did not reach a "
                                       "server, so they tested only the client; {}",
                                       count.local, count.ok, verb, ask_the_server),
                           verb);
    }
    return true;
  }

  // Corrects the list of checks if the operations that they depend on have not reached a server.
  void check_contact_of_checks() {
    std::vector<std::size_t> reads = places_of_reads(final_);
    std::erase_if(reads, [&](std::size_t one) { return !is_answered_locally(operations_[one]); });
    if (!writes_.are_all_local() && reads.empty()) return;
    const std::string reason = writes_.are_all_local() ? "no write reached a server"
                                                       : "a final read did not reach a server";
    outcome_.checks.remove(duplicate_rule);
    doubt(rules_of_workload(), reason, ask_the_server, false);
    undecided(reason + ", although the client reported it as successful; " + ask_the_server);
  }

  void check_messages() {
    list_final_reads();
    judge_messages(context_, history_, violations_, outcome_);
  }

  void check_final_reads() {
    std::map<std::string_view, std::vector<const HistoryOperation*>> keys;
    const std::vector<HistoryOperation> singles =
        with_single_writes(context_.settings, operations_);
    for (const HistoryOperation& one : singles) keys[one.key].push_back(&one);
    std::map<std::uint64_t, const HistoryOperation*> lost;  // the read that lacks each write
    std::optional<Violation> unwritten;
    for (const FinalPhase& ending : history_.endings) {
      for (const std::size_t place : places_of_reads(ending)) {
        const HistoryOperation& read = operations_[place];
        const std::string& key = read.key;
        const FinalReadFindings findings = check_final_read(keys[key], read, is_set_);
        // The last overwrite would have replaced the writes before it anyway.
        for (auto write = findings.lost.rbegin(); write != findings.lost.rend(); ++write) {
          lost.emplace((*write)->id, &read);
          if (!(*write)->is("add") && !(*write)->is("append")) break;
        }
        if (findings.unwritten && !unwritten)
          unwritten = unwritten_violation(read, key, *findings.unwritten);
      }
    }
    if (unwritten) violations_.push_back(*unwritten);
    if (!lost.empty()) report_loss(lost);
    list_final_reads();
    if (unwritten && !is_set_ && lost.empty())
      doubt({"lost write"}, "a final read returned an unwritten value", "check the client");
  }

  // Call this after the other checks, whose violations say more about the same reads.
  void check_values_of_reads() {
    std::vector<HistoryOperation> operations = operations_;
    for (HistoryOperation& one : operations) {
      if (is_transaction(context_.settings, one.verb) && one.parts.empty())
        add_steps(context_.settings, scenario_, one);  // it is still under way
    }
    const auto was_sent_once = [&](const HistoryOperation& write) {
      return !context_.settings.program || traffic_of(write).requests == 1;
    };
    const ReadValueFindings found =
        context_.key_type == KeyType::transactional_list
            ? check_read_lists(operations)
            : check_read_values(operations, is_set_, context_.repeated, was_sent_once);
    if (found.unwritten && !has_violated("unwritten value")) {
      const auto& [read, key, value] = *found.unwritten;
      violations_.push_back(unwritten_violation(*read, key, value));
    }
    if (found.could_find_duplicate) outcome_.checks.judged(duplicate_rule);
    if (found.duplicate) {
      const HistoryOperation& read = *found.duplicate->read;
      violations_.push_back(violation_at(context_, read, duplicate_rule,
                                         duplicate_text(*found.duplicate, "was sent only once"),
                                         found.duplicate->write));
    } else if (found.excused_duplicate && !is_ignored(scenario_, duplicate_rule)) {
      const bool is_ok = found.excused_duplicate->write->outcome == HistoryOperation::Outcome::ok;
      outcome_.remarks.add(
          excused_duplicate,
          duplicate_text(*found.excused_duplicate, "added it only once") +
              (is_ok ? "; the client program may have sent that write again"
                     : "; the outcome of that write is unknown, so a retry may explain it") +
              "; if the server may keep duplicates, add 'duplicate value' to expect.ignore");
    }
  }

  // Call this after the checks that may find a violation in the disagreement.
  void check_agreement() {
    const std::vector<std::string> disputed = final_.disputed_keys(operations_);
    if (disputed.empty() || has_violated("lost write") || has_violated(convergence_rule) ||
        is_ignored(scenario_, convergence_rule))
      return;
    const auto& reads = final_.reads().at(disputed.front());
    const HistoryOperation& first = operations_[reads.begin()->second];
    const auto other = std::ranges::find_if(
        reads, [&](const auto& entry) { return operations_[entry.second].found != first.found; });
    outcome_.remarks.add(
        disagreeing_nodes,
        fmt::format("the nodes still disagree on the key {} when the run ends; compare {} with {}",
                    disputed.front(), read_text(first), read_text(operations_[other->second])));
    if (!final_.has_all_reads() || !violations_.empty() ||
        outcome_.checks.entries().contains(convergence_rule))
      return;
    const bool applies =
        std::ranges::count(applicable_models(context_.settings, scenario_.workload),
                           convergence_rule) > 0;
    doubt({convergence_rule}, "the scenario does not say whether the nodes must agree in the end",
          fmt::format("add '{}' to expect.consistency, or 'convergence' to expect.ignore",
                      applies ? convergence_rule : "linearizable"),
          false);
  }

  void check_models(std::uint64_t search_steps) {
    judging::JudgedHistory judged = judged_history(context_, history_);
    if (scenario_.expect.consistency.empty() && context_.key_type == KeyType::set) {
      doubt({"linearizability"}, "sets have no consistency model by default",
            R"(put "consistency": "linearizable" or "linearizable": false in expect)", false);
    } else if (operations_.empty()) {
      for (const std::string& model : judged.models)
        doubt({rule_of_model(model)}, "no operation was made", "see the other reasons", false);
    } else if (scenario_.expect.consistency.empty() && judged.operations.empty()) {
      doubt({"linearizability"}, "the workload has no registers",
            "use put or append, or set expect.linearizable to false", false);
    } else if (judged.operations.empty()) {
      for (const std::string& model : judged.models)
        doubt({rule_of_model(model)}, "the workload has no reads or writes", "add some");
    } else {
      report_models(judging::judge_promises(judged, {search_steps}), history_.ended, violations_,
                    outcome_);
    }
    judging::HistoryKeeper::offer(std::move(judged));
  }

  void check_recovery() {
    if (template_lacks_absent()) return doubt_final_phase({"recovery"});
    outcome_.checks.judged("recovery");
    if (const auto& failure = final_.failure()) return report_final_failure(*failure);
    if (!final_.has_ended()) return doubt_final_phase({"recovery"});
    const auto& bound = scenario_.expect.recovers_within;
    // A client may still be waiting for an operation that a fault has swallowed.
    const Duration allowance = scenario_.workload.timeout + scenario_.workload.backoff.high;
    for (const Stall& stall : stalls(Instant(), scenario_.duration / 2)) {
      if (stall.lasts || stall.from + stall.length >= Instant() + scenario_.duration)
        warn_of(stall, "until the end of the workload; end the faults earlier, or read the logs");
    }
    for (const Stall& stall : stalls(history_.healthy_since, bound.value_or(allowance * 2))) {
      if (!bound) {
        warn_of(stall, "although no fault was in effect; set expect.recovers_within to limit that");
        continue;
      }
      if (!stall.is_systematic || stall.length <= *bound + allowance) {
        doubt({"recovery"}, stall.text() + ", which their timeouts may explain",
              "lower workload.timeout and workload.backoff", false);
        continue;
      }
      return violations_.push_back(
          {"recovery",
           fmt::format("{}, although no fault was in effect; the limit is {}", stall.text(),
                       to_text(*bound)),
           nobody, stall.from + *bound});
    }
  }

  void check_evidence() {
    if (const auto reason = total_.shortfall(context_.settings.min_success))
      return undecided(*reason);
    for (const auto& [verb, count] : by_verb_) {
      if (count.sent < 5 || count.ok > 0) continue;
      undecided(
          fmt::format("none of {} '{}' operations succeeded{}; check the client, or remove "
                      "the operation from workload.mix",
                      count.sent, verb, count.usual_error()));
    }
  }

 private:
  [[nodiscard]] OperationTraffic traffic_of(const HistoryOperation& operation) const {
    const auto found = context_.traffic.find(operation.id);
    return found == context_.traffic.end() ? OperationTraffic() : found->second;
  }
  // A client may report a write as successful without waiting for an answer.
  [[nodiscard]] bool is_answered_locally(const HistoryOperation& operation) const {
    const OperationTraffic traffic = traffic_of(operation);
    return operation.outcome == HistoryOperation::Outcome::ok && !traffic.is_answered &&
           (traffic.requests == 0 || operation.is(read_verb_));
  }
  [[nodiscard]] std::vector<std::string> rules_of_workload() const {
    std::vector<std::string> rules{"lost write", "unwritten value", "recovery"};
    for (const std::string& model : models_of_servers(context_.settings, scenario_)) {
      if (std::ranges::count(rules, rule_of_model(model)) == 0)
        rules.push_back(rule_of_model(model));
    }
    return rules;
  }
  [[nodiscard]] bool has_violated(const char* rule) const {
    return std::ranges::count(violations_, rule, &Violation::rule) > 0;
  }

  // Those of the workload, without those of a single own operation.
  [[nodiscard]] std::vector<Stall> stalls(Instant since, Duration limit) const {
    const auto workload = std::span(history_.as_queued).first(history_.first_final);
    std::vector<Stall> found = find_stalls(scenario_, {workload.begin(), workload.end()}, since,
                                           Instant() + scenario_.duration, limit);
    std::erase_if(found, [&](const Stall& stall) {
      return !stall.verb.empty() && is_own_operation(stall.verb);
    });
    return found;
  }
  void warn_of(const Stall& stall, const char* rest) {
    if (stall.is_systematic && !is_ignored(scenario_, "recovery"))
      outcome_.remarks.add(stalled_servers, stall.text() + ", " + rest);
  }

  [[nodiscard]] bool is_own_operation(const std::string& verb) const {
    return context_.settings.is_own(verb);
  }
  [[nodiscard]] bool has_found_a_value() const {
    return std::ranges::any_of(operations_,
                               [&](const auto& one) { return one.is(read_verb_) && one.found; });
  }

  void undecided(std::string reason) {
    if (outcome_.verdict == RunVerdict::pass) outcome_.verdict = RunVerdict::undecided;
    outcome_.reasons.push_back(std::move(reason));
  }

  // If `is_needed`, the run is undecided unless the first rule is switched off.
  void doubt(const std::vector<std::string>& rules, const std::string& reason,
             const std::string& remedy, bool is_needed = true) {
    for (const std::string& rule : rules) outcome_.checks.skipped(rule, reason, remedy);
    // Without any success, check_evidence() has said it all.
    if (is_needed && total_.ok > 0 && !is_ignored(scenario_, rules.front()))
      undecided(not_checked_text(rules, reason, remedy));
  }

  void doubt_final_phase(const std::vector<std::string>& rules) {
    if (total_.ok == 0) return doubt(rules, "no operation succeeded", "check the client");
    if (final_.is_cut_off())
      return doubt(rules, "the final reads never ran out of messages", "check the client");
    const auto& failure = final_.failure();
    if (!failure) return doubt(rules, "the run ended early", "see the other reasons");
    const std::string& reason = operations_[failure->last].reason;
    const char* const remedy =
        !template_lacks_absent() ? "raise config.recovery_timeout if the servers need longer"
        : context_.unexplained_statuses.at(operations_[failure->last].id) == 404
            ? "add \"absent\": 404 to config.client.http.get"
            : "correct 'value' in config.client.http.get, or describe this reply in 'absent'";
    doubt(rules, "a final read kept failing (" + reason + ")", remedy);
  }

  // The server has answered the final read, but the client cannot interpret the answer.
  [[nodiscard]] bool template_lacks_absent() const {
    const auto& failure = final_.failure();
    return failure && context_.unexplained_statuses.contains(operations_[failure->last].id);
  }

  void list_final_reads() {
    std::vector<std::string> rules{"lost write"};
    if (has_found_a_value()) {
      outcome_.checks.judged("unwritten value");
    } else {
      rules.emplace_back("unwritten value");
    }
    const auto is_own = [&](const auto& entry) { return is_own_operation(entry.first); };
    if (!final_.has_all_reads()) {
      doubt_final_phase(rules);
    } else if (writes_.ok == 0) {
      doubt(rules, "no write succeeded" + writes_.usual_error(),
            "add writes to the workload, or make the faults milder",
            writes_.all > 0 || has_messages(context_.key_type) ||
                std::ranges::none_of(by_verb_, is_own));
    } else if (final_.reads().empty()) {
      doubt(rules, "the client does not read", "give it a 'get'");
    } else if (!has_found_a_value() && violations_.empty()) {
      doubt(rules, "no read returned a value",
            by_verb_.contains("delete") ? "use fewer deletes" : "check the client", false);
    } else if (!has_acknowledged_write_) {
      doubt(rules, "no 'cas' swapped", "add 'put' to workload.mix", false);
    } else {
      for (const std::string& rule : rules) outcome_.checks.judged(rule);
    }
  }

  [[nodiscard]] NodeId node_of(const HistoryOperation& operation) const {
    return context_.asked.at(operation.id);
  }
  [[nodiscard]] std::string read_text(const HistoryOperation& read, const std::string& key) const {
    const bool is_final = context_.final_places.contains(read.id - 1);
    return fmt::format("the {}read #{} of {} through {}", is_final ? "final " : "", read.id, key,
                       display_name(node_of(read)));
  }
  [[nodiscard]] std::string read_text(const HistoryOperation& read) const {
    return read_text(read, read.key);
  }
  [[nodiscard]] std::string duplicate_text(const ReadValueFindings::Duplicate& duplicate,
                                           const char* predicate) const {
    return fmt::format("{} found {} {}, although {} {}", read_text(*duplicate.read),
                       in_quotes(duplicate.write->value),
                       duplicate.copies == 2 ? "twice" : fmt::format("{} times", duplicate.copies),
                       named(*duplicate.write), predicate);
  }

  [[nodiscard]] Violation unwritten_violation(const HistoryOperation& read, const std::string& key,
                                              const std::string& value) const {
    std::string cause = "which no client wrote";
    if (!context_.settings.reads_first_contents)
      cause += "; if the store starts with it, set config.client.first_contents to \"read\"";
    const std::vector<HistoryOperation> singles =
        with_single_writes(context_.settings, operations_);
    const HistoryOperation* failed = nullptr;
    for (const HistoryOperation& one : singles) {
      if (one.key != key || one.outcome != HistoryOperation::Outcome::failed || one.value.empty())
        continue;
      if (one.is("append") ? value.find(one.value) != std::string::npos : value == one.value)
        failed = &one;
    }
    if (failed != nullptr)
      cause =
          fmt::format("although {} was reported as failed ({})", named(*failed), failed->reason);
    return violation_at(
        context_, read, "unwritten value",
        fmt::format("{} found {}, {}", read_text(read, key), in_quotes(value), cause), failed);
  }

  void report_loss(const std::map<std::uint64_t, const HistoryOperation*>& lost) {
    const HistoryOperation& write =
        *std::ranges::find(operations_, lost.begin()->first, &HistoryOperation::id);
    const HistoryOperation& read = *lost.begin()->second;
    const std::string found = !read.found ? "found nothing"
                              : is_set_ || write.is("append")
                                  ? "lacks it"
                                  : "found the older " + in_quotes(*read.found);
    const std::string origin =
        is_first_contents(write)
            ? fmt::format("{} held {} at first", write.key, in_quotes(write.value))
            : fmt::format("{} through {} was acknowledged at {}", named(write),
                          display_name(node_of(write)), to_text(write.returned));
    // The writes of the first contents and of earlier rounds' endings can be lost too.
    const auto acknowledged = std::max<std::uint64_t>(writes_.ok, lost.size());
    violations_.push_back(
        violation_at(context_, read, "lost write",
                     fmt::format("{}, but {} {}; {} of {} acknowledged writes lost", origin,
                                 read_text(read), found, lost.size(), acknowledged),
                     is_first_contents(write) ? nullptr : &write));
  }

  // Then the client is the more likely culprit, unless a fault came before the first read.
  [[nodiscard]] bool reads_never_worked() const {
    const auto reads = by_verb_.find(read_verb_);
    const bool were_tried = reads != by_verb_.end() && reads->second.sent >= 5;
    return (were_tried || scenario_.faults.empty()) && !has_found_a_value();
  }

  void report_final_failure(const FinalPhase::Failure& failure) {
    const HistoryOperation& last = operations_[failure.last];
    if (failure.is_read && reads_never_worked()) {
      return doubt({"recovery"}, fmt::format("no '{}' ever returned a value", read_verb_),
                   "check how the client reads the reply");
    }
    const bool others_answer = failure.is_read && context_.settings.reads_each_node &&
                               !final_.reads().empty() && context_.servers.size() > 1;
    violations_.push_back(
        {"recovery",
         fmt::format("the final {} of {} kept failing from {} to {}, after all faults had ended "
                     "(#{}, {}){}",
                     last.verb, last.key, to_text(failure.since), to_text(last.returned), last.id,
                     last.reason,
                     others_answer ? "; if not every node serves reads, set "
                                     "config.client.final_reads to \"any\""
                                   : ""),
         node_of(last), last.returned});
  }

  const ClientContext& context_;
  const ClientHistory& history_;
  std::vector<Violation>& violations_;
  Outcome& outcome_;
  const Scenario& scenario_ = context_.scenario;
  const std::vector<HistoryOperation>& operations_ = history_.operations;
  const FinalPhase& final_ = history_.endings.back();
  const bool is_set_ = has_elements(context_.key_type);  // these checks ignore a list's order
  const char* const read_verb_ = read_verb_of(context_.key_type);
  SuccessCount total_, writes_;  // without the final operations
  std::map<std::string, SuccessCount> by_verb_;
  bool has_acknowledged_write_ = false;
};

}  // namespace

void judge_client_history(const ClientContext& context, const ClientHistory& history,
                          std::uint64_t search_steps, std::vector<Violation>& violations,
                          Outcome& outcome) {
  violations.insert(violations.end(), context.violations.begin(), context.violations.end());
  HistoryJudge judge(context, history, violations, outcome);
  judge.list_own_rules();
  if (!judge.check_contact()) return;
  judge.check_evidence();
  if (has_messages(context.key_type)) {
    judge.check_messages();
    judge.check_recovery();
  } else {
    judge.check_final_reads();
    judge.check_models(search_steps);
    judge.check_recovery();
    judge.check_values_of_reads();
    judge.check_agreement();
  }
  judge.check_contact_of_checks();
}

}  // namespace lockstep::sim::programs
