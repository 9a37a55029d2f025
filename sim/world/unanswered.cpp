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
  // A redirect may cost a backoff.
  const Duration patience = client_patience(scenario);
  const Duration slow = std::min(patience, patience / 2 + scenario.workload.backoff.high);
  for (const HistoryOperation& one : history) {
    if (!is_still_open(one) && !has_timed_out(scenario, one) && one.returned - one.invoked >= slow)
      since = std::max(since, one.returned);
  }
  return {std::ranges::lower_bound(history, since, {}, &HistoryOperation::invoked), history.end()};
}

std::vector<Duration> sorted_latencies(OperationSpan operations) {
  std::vector<Duration> latencies;
  for (const HistoryOperation& one : operations) {
    if (has_succeeded(one)) latencies.push_back(one.returned - one.invoked);
  }
  std::ranges::sort(latencies);
  return latencies;
}

// Neither overload nor contention explains a timeout if no other operation was being served during
// the time that an operation usually takes.
std::size_t count_lone_timeouts(const Scenario& scenario, OperationSpan operations) {
  const std::vector<Duration> latencies = sorted_latencies(operations);
  if (latencies.empty()) return 0;
  const Duration usual = latencies[latencies.size() / 2];
  std::size_t count = 0;
  Instant busy_until;
  for (std::size_t i = 0; i + 1 < operations.size(); ++i) {
    const HistoryOperation& one = operations[i];
    count += has_timed_out(scenario, one) && busy_until <= one.invoked &&
             one.invoked + usual <= operations[i + 1].invoked;
    busy_until = std::max(busy_until, has_succeeded(one) ? one.returned : one.invoked + usual);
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

// Whether most timeouts were followed by a success of the same kind and key before the next one.
// The service had then recovered, and still ignored operations.
bool alternate_with_successes(const std::vector<const HistoryOperation*>& timeouts) {
  std::size_t followed = 0;
  for (std::size_t i = 1; i < timeouts.size(); ++i) {
    const HistoryOperation& failed = *timeouts[i - 1];
    followed += std::any_of(&failed, timeouts[i], [&](const HistoryOperation& one) {
      return has_succeeded(one) && one.verb == failed.verb && one.key == failed.key;
    });
  }
  return 2 * followed > timeouts.size();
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

void remark_on_timeouts(const std::vector<const HistoryOperation*>& timeouts, const char* clause,
                        Remarks& remarks) {
  remarks.add(timed_out_operations,
              fmt::format("{}, {}; check that the nodes reply to every request, or lower the load",
                          timeouts_text(timeouts), clause));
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
  if (!timeouts.empty()) remark_on_timeouts(timeouts, "although no fault was active", remarks);
  if (failed >= 5 && 2 * failed > ended && failed > timeouts.size()) {
    remarks.add(
        mostly_failed_operations,
        fmt::format("{} of the {} operations after the first success failed, although the "
                    "run had no fault; look up their reasons in the history, or lower the load",
                    failed, ended));
  }
}

bool may_ignore_operations(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                           Instant calm_since, Instant now) {
  if (!must_answer_everything(scenario)) return false;
  const OperationSpan operations = quickly_served(scenario, history, calm_since);
  const std::vector<Duration> latencies = sorted_latencies(operations);
  if (latencies.empty()) return false;
  const Duration recently =
      std::max(scenario.expect.recovers_within.value() / 4, client_patience(scenario) * 4);
  const auto first = std::ranges::find_if(operations, has_succeeded);
  const auto last = std::ranges::find_if(operations.rbegin(), operations.rend(), has_succeeded);
  return std::any_of(first, last.base(), [&](const HistoryOperation& one) {
    const Duration age = now - one.invoked;
    return one.invoked >= first->returned && age <= recently &&
           (is_still_open(one) ? age > latencies.back() * 4 : has_timed_out(scenario, one));
  });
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
  if (count_lone_timeouts(scenario, operations) < least_lone_timeouts) return;
  const bool is_late = timeouts.back()->returned - quiet_since > bound;
  if (!must_answer_everything(scenario) || !timeouts_are_alike(operations, timeouts) ||
      !(is_late || alternate_with_successes(timeouts))) {
    if (is_late) remark_on_timeouts(timeouts, "even after the deadline for recovery", remarks);
    return;
  }
  violations.push_back(
      {"recovery",
       fmt::format("{}, the last at {}, while all other operations were answered quickly and no "
                   "fault was active",
                   timeouts_text(timeouts), to_text(timeouts.back()->returned)),
       nobody, conditions.ended});
}

}  // namespace lockstep::sim
