#include "sim/hosted/programs/clients/message_checks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/check/operations.hpp"
#include "sim/hosted/programs/clients/log_check.hpp"
#include "sim/hosted/programs/clients/message_verbs.hpp"
#include "sim/hosted/programs/clients/queue_check.hpp"
#include "sim/hosted/programs/clients/read_violation.hpp"
#include "sim/scenario/ignored_rules.hpp"

namespace lockstep::sim::programs {
namespace {

constexpr RemarkKind duplicate_deliveries{"duplicate_deliveries", Severity::note};
constexpr RemarkKind unaccounted_messages{"unaccounted_messages"};

constexpr const char* name_the_message =
    "make the client name the message of a dequeue that ends as 'unknown', or report 'fail'";

class MessageJudge {
 public:
  MessageJudge(const ClientContext& context, const ClientHistory& history,
               std::vector<Violation>& violations, Outcome& outcome)
      : context_(context), history_(history), violations_(violations), outcome_(outcome) {}

  void judge_queue() {
    const QueueFindings found = check_queue(history_.operations, history_.first_final);
    if (found.unwritten != nullptr) report_unwritten(*found.unwritten);
    if (found.duplicate != nullptr) {
      outcome_.remarks.add(
          duplicate_deliveries,
          fmt::format("{} of {} deliveries repeated a message; the first was {}", found.duplicates,
                      found.deliveries, delivery_text(*found.duplicate)));
    }
    if (!has_all_reads_ || found.acknowledged == 0) return;
    std::size_t missing = 0;
    bool is_explained = true;
    for (const auto& [key, one] : found.missing) missing += one.enqueues.size();
    for (const auto& [key, one] : found.missing) {
      if (one.is_loss()) return report_loss(key, one, missing, found.acknowledged);
      is_explained = is_explained && one.is_explained_by_workload();
    }
    if (!is_explained)
      return leave_undecided("the final drain may have removed messages unseen", name_the_message);
    if (found.deliveries == 0) {
      outcome_.checks.remove("unwritten value");
      return leave_undecided("no dequeue delivered a message", "check the client");
    }
    if (missing == 0 || is_ignored(context_.scenario, "lost write")) return;
    outcome_.remarks.add(unaccounted_messages,
                         fmt::format("{} of {} acknowledged messages were never delivered, but "
                                     "dequeues of unknown outcome may have removed them; {}",
                                     missing, found.acknowledged, name_the_message));
  }

  void judge_log() {
    const LogFindings found = check_log(context_, history_.operations, history_.first_final);
    violations_.insert(violations_.end(), found.violations.begin(), found.violations.end());
    std::vector<std::string> rules = rules_of_logs();
    rules.emplace_back(duplicate_rule);
    const bool has_polled = std::ranges::any_of(
        history_.operations, [](const auto& one) { return one.is(poll_verb) && one.found; });
    for (const std::string& rule : rules) {
      if (has_polled) {
        outcome_.checks.judged(rule);
      } else {
        outcome_.checks.skipped(rule, "no poll returned a message", "check the client");
      }
    }
    if (!has_all_reads_ || found.is_read_to_end) return;
    const char* const reason = "the final polls did not return the whole log";
    if (found.violations.empty())
      return leave_undecided(reason, "raise config.recovery_timeout if the nodes need longer");
    outcome_.checks.skipped("lost write", reason, "correct the violation");
  }

 private:
  [[nodiscard]] NodeId node_of(const HistoryOperation& one) const {
    return context_.asked.at(one.id);
  }
  [[nodiscard]] std::string delivery_text(const HistoryOperation& dequeue) const {
    return fmt::format("the dequeue #{} of {} from {} through {}", dequeue.id,
                       in_quotes(dequeue.found.value()), dequeue.key,
                       display_name(node_of(dequeue)));
  }

  void leave_undecided(const std::string& reason, const std::string& remedy) {
    outcome_.checks.skipped("lost write", reason, remedy);
    if (is_ignored(context_.scenario, "lost write")) return;
    if (outcome_.verdict == RunVerdict::pass) outcome_.verdict = RunVerdict::undecided;
    outcome_.reasons.push_back(not_checked_text({"lost write"}, reason, remedy));
  }

  void report_unwritten(const HistoryOperation& dequeue) {
    const HistoryOperation* failed = nullptr;
    for (const HistoryOperation& one : history_.operations) {
      if (one.is(enqueue_verb) && one.key == dequeue.key && one.value == dequeue.found &&
          one.outcome == HistoryOperation::Outcome::failed)
        failed = &one;
    }
    const std::string cause = failed == nullptr
                                  ? "that no client had enqueued there"
                                  : fmt::format("although {} was reported as failed ({})",
                                                named(*failed), failed->reason);
    violations_.push_back(violation_at(
        context_, dequeue, "unwritten value",
        fmt::format("{} returned a message {}", delivery_text(dequeue), cause), failed));
  }

  void report_loss(const std::string& key, const QueueFindings::Missing& missing,
                   std::size_t missing_in_all, std::size_t acknowledged) {
    const HistoryOperation& enqueue = *missing.enqueues.front();
    std::size_t last = 0;
    for (const auto& [server, place] : history_.endings.back().reads().at(key))
      last = std::max(last, place);
    const HistoryOperation& dequeue = history_.operations[last];
    const std::size_t blind = missing.blind_dequeues + missing.blind_final_dequeues;
    violations_.push_back(violation_at(
        context_, dequeue, "lost write",
        fmt::format(
            "{} {} through {} was acknowledged at {}, but the final dequeue #{} found the "
            "queue empty, and none had returned it; {} of {} acknowledged messages "
            "missing{}",
            named(enqueue), in_quotes(enqueue.value), display_name(node_of(enqueue)),
            to_text(enqueue.returned), dequeue.id, missing_in_all, acknowledged,
            blind == 0
                ? ""
                : fmt::format(", of which dequeues of unknown outcome explain {} in this queue",
                              blind)),
        &enqueue));
  }

  const ClientContext& context_;
  const ClientHistory& history_;
  std::vector<Violation>& violations_;
  Outcome& outcome_;
  const bool has_all_reads_ = history_.endings.back().has_all_reads();
};

}  // namespace

void judge_messages(const ClientContext& context, const ClientHistory& history,
                    std::vector<Violation>& violations, Outcome& outcome) {
  MessageJudge judge(context, history, violations, outcome);
  context.key_type == KeyType::queue ? judge.judge_queue() : judge.judge_log();
}

}  // namespace lockstep::sim::programs
