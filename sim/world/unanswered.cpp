#include "sim/world/unanswered.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <span>
#include <string_view>

#include "core/text/to_text.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {

bool may_fail(const Scenario& scenario, const HistoryOperation& operation) {
  if (has_succeeded(operation)) return false;
  const auto is_about_it = [&](const AnswerClaim& claim) {
    return claim.client == operation.client && claim.at == operation.invoked;
  };
  return operation.reason == "rejected" ||
         std::ranges::any_of(scenario.expect.claims.answers, is_about_it);
}

namespace {

constexpr RemarkKind timed_out_operations{"timed_out_operations"};
constexpr RemarkKind mostly_failed_operations{"mostly_failed_operations"};

using OperationSpan = std::span<const HistoryOperation>;

Duration client_patience(const Scenario& scenario) {
  return std::min(scenario.workload.attempt_timeout, scenario.workload.timeout);
}

bool has_timed_out(const Scenario& scenario, const HistoryOperation& one) {
  return !has_succeeded(one) && !is_still_open(one) &&
         one.returned - one.invoked >= client_patience(scenario) && !may_fail(scenario, one);
}

// The operations that began after the last fault, and after the last slow answer.
OperationSpan quickly_served(const Scenario& scenario, OperationSpan history, Instant since) {
  for (const HistoryOperation& one : history) {
    if (!is_still_open(one) && !has_timed_out(scenario, one) &&
        one.returned - one.invoked > client_patience(scenario) / 2)
      since = std::max(since, one.returned);
  }
  return {std::ranges::lower_bound(history, since, {}, &HistoryOperation::invoked), history.end()};
}

// Neither overload nor contention explains a timeout if no other operation began near that time.
std::size_t count_lone_timeouts(const Scenario& scenario, OperationSpan operations) {
  Duration longest;
  for (const HistoryOperation& one : operations) {
    if (has_succeeded(one)) longest = std::max(longest, one.returned - one.invoked);
  }
  std::size_t count = 0;
  for (std::size_t i = 1; i + 1 < operations.size(); ++i) {
    count += has_timed_out(scenario, operations[i]) &&
             operations[i].invoked - operations[i - 1].invoked > longest &&
             operations[i + 1].invoked - operations[i].invoked > longest;
  }
  return count;
}

// The operations of a custom service may block on purpose, as a lock's do. A traitor may censor.
bool must_answer_everything(const Scenario& scenario) {
  const auto* service = scenario.format ? hosted::service_of(*scenario.format) : nullptr;
  return service != nullptr && service->kind != hosted::Service::Kind::custom &&
         !scenario.format->byzantine && !is_built_in(scenario.protocol);
}

// Whether the timeouts are too unlikely to share their kind or their key by chance.
bool timeouts_are_alike(OperationSpan operations,
                        const std::vector<const HistoryOperation*>& timeouts) {
  const HistoryOperation& first = *timeouts.front();
  const bool same_verb =
      std::ranges::all_of(timeouts, [&](auto* one) { return one->verb == first.verb; });
  const bool same_key =
      std::ranges::all_of(timeouts, [&](auto* one) { return one->key == first.key; });
  const auto alike = std::ranges::count_if(operations, [&](const HistoryOperation& one) {
    return (!same_verb || one.verb == first.verb) && (!same_key || one.key == first.key);
  });
  const double share = static_cast<double>(alike) / static_cast<double>(operations.size());
  return std::pow(share, static_cast<double>(timeouts.size() - 1)) < 1e-6;
}

std::string timeouts_text(const std::vector<const HistoryOperation*>& timeouts) {
  std::map<std::string_view, std::size_t> counts;
  for (const HistoryOperation* one : timeouts) ++counts[one->verb];
  std::string text;
  for (const auto& [verb, count] : counts)
    text += fmt::format("{}{} '{}'", text.empty() ? "" : ", ", count, verb);
  return fmt::format("{} {} timed out from {} on", text,
                     timeouts.size() == 1 ? "operation" : "operations",
                     to_text(timeouts.front()->invoked));
}

void remark_on_timeouts(const std::vector<const HistoryOperation*>& timeouts, Remarks& remarks) {
  remarks.add(timed_out_operations,
              timeouts_text(timeouts) +
                  ", although no fault was active; check that the nodes reply to every request, "
                  "or lower the load");
}

}  // namespace

void remark_on_failed_operations(const Scenario& scenario,
                                 const std::vector<HistoryOperation>& history,
                                 const FinalConditions& conditions, Remarks& remarks) {
  if (conditions.calm_since != Instant() || conditions.last_loss != Instant() ||
      conditions.faults_remain || conditions.nodes_missing)
    return;
  // The nodes may need some time to start. A run without any success has a warning of its own.
  Instant serving_since = conditions.ended;
  for (const HistoryOperation& one : history) {
    if (has_succeeded(one)) serving_since = std::min(serving_since, one.returned);
  }
  std::vector<const HistoryOperation*> timeouts;
  std::size_t ended = 0, failed = 0;
  for (const HistoryOperation& one : history) {
    if (one.invoked < serving_since || is_still_open(one) || may_fail(scenario, one)) continue;
    ++ended;
    failed += !has_succeeded(one);
    if (has_timed_out(scenario, one)) timeouts.push_back(&one);
  }
  if (!timeouts.empty()) remark_on_timeouts(timeouts, remarks);
  if (failed >= 5 && 2 * failed > ended && failed > timeouts.size()) {
    remarks.add(
        mostly_failed_operations,
        fmt::format("{} of the {} operations after the first success failed, although the "
                    "run had no fault; look up their reasons in the history, or lower the load",
                    failed, ended));
  }
}

void judge_unanswered(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                      const FinalConditions& conditions, std::vector<Violation>& violations,
                      Remarks& remarks) {
  constexpr std::size_t least_lone_timeouts = 3;
  if (conditions.faults_remain || conditions.nodes_missing) return;
  const Duration bound = scenario.expect.recovers_within.value();
  const Instant quiet_since = std::max(conditions.calm_since, conditions.last_loss);
  const OperationSpan operations = quickly_served(scenario, history, quiet_since);
  std::vector<const HistoryOperation*> timeouts;
  for (const HistoryOperation& one : operations) {
    if (has_timed_out(scenario, one)) timeouts.push_back(&one);
  }
  if (timeouts.empty() || timeouts.back()->returned - quiet_since <= bound ||
      count_lone_timeouts(scenario, operations) < least_lone_timeouts)
    return;
  if (!must_answer_everything(scenario) || !timeouts_are_alike(operations, timeouts))
    return remark_on_timeouts(timeouts, remarks);
  violations.push_back(
      {"recovery",
       fmt::format("{}, the last at {}, while all other operations were answered quickly and no "
                   "fault was active; the limit is {}",
                   timeouts_text(timeouts), to_text(timeouts.back()->returned), to_text(bound)),
       nobody, conditions.ended});
}

}  // namespace lockstep::sim
