#include "sim/world/stalls.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <string_view>

#include "core/text/to_text.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/unanswered.hpp"

namespace lockstep::sim {
namespace {

// The time between two successes, and the operations that were open in it.
struct SuccessGap {
  Instant begin, end;
  std::optional<Instant> first = {};  // when a client first waited
  Instant last = {};                  // until when one waited
  Duration waiting = {};              // in which at least one waited
  std::uint32_t unsuccessful = 0;

  // REQUIRES: `from` does not decrease from call to call.
  void add(Instant from, Instant until, bool succeeded) {
    from = std::max(from, begin);
    until = std::min(until, end);
    if (!first) first = last = from;
    if (until > std::max(from, last)) waiting = waiting + (until - std::max(from, last));
    last = std::max(last, until);
    if (!succeeded) ++unsuccessful;
  }
};

struct OperationKind {
  std::vector<Instant> successes = {};  // of all operations, also those invoked before `since`
  double ended = 0, unsuccessful = 0;   // of the later ones
};

std::vector<SuccessGap> long_gaps(std::vector<Instant>& successes, Instant since, Instant ended,
                                  Duration limit) {
  std::sort(successes.begin(), successes.end());
  std::vector<SuccessGap> gaps;
  for (const Instant at : successes) {
    if (at - since > limit) gaps.push_back({since, at});
    since = std::max(since, at);
  }
  if (ended - since > limit) gaps.push_back({since, ended});
  return gaps;
}

// Whether so many failures in a row are too unlikely for the failure rate of the other kinds.
bool exceeds_chance(std::uint32_t failures, const OperationKind& own, const OperationKind& all) {
  const double rate = (all.unsuccessful - own.unsuccessful) / std::max(1.0, all.ended - own.ended);
  return failures >= 3 && std::pow(rate, failures) < 1e-6;
}

// How long a correct service can seem stalled to a client that retries: the client loses one
// attempt and tries again, or tries every node twice.
Duration retry_allowance(const Scenario& scenario, bool nodes_missing) {
  const Workload& load = scenario.workload;
  const Duration attempt = std::min(load.attempt_timeout + load.backoff.high, scenario.duration);
  const std::int64_t most = scenario.duration.ns() / std::max<std::int64_t>(attempt.ns(), 1) + 1;
  const Duration retries =
      attempt * std::min<std::int64_t>(nodes_missing ? 2 * scenario.nodes : 2, most);
  // A protocol's own client may have no retries, and then waits for its timeout.
  const auto* service = scenario.format ? hosted::service_of(*scenario.format) : nullptr;
  return service != nullptr && service->open_clients ? retries + load.timeout : retries;
}

// A built-in protocol states which lasting faults it survives, and how long that may take.
bool outlasts_promise(const Scenario& scenario, const Stall& stall) {
  if (!stall.lasts || !is_built_in(scenario.protocol)) return false;
  const std::optional<Duration> owed = owed_within(scenario);
  return owed && stall.length > *owed;
}

const Stall& longest_stall(const std::vector<Stall>& stalls) {
  return *std::ranges::max_element(stalls, {}, &Stall::length);
}

void warn_about_stalls(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                       const FinalConditions& conditions, Outcome& outcome) {
  const Duration allowance = retry_allowance(scenario, conditions.nodes_missing);
  const Duration half = conditions.ended.since_start() / 2;
  // A stall that lasts to the end counts even if it began before the last fault.
  const Duration limit = std::min(allowance, std::max(half, scenario.workload.attempt_timeout));
  std::vector<Stall> stalls = find_stalls(scenario, history, Instant(), conditions.ended, limit);
  std::erase_if(stalls, [&](const Stall& stall) {
    if (stall.lasts) return false;
    return stall.from + stall.length - std::max(stall.from, conditions.calm_since) <= allowance;
  });
  if (stalls.empty()) return;
  outcome.checks.skipped("recovery", longest_stall(stalls).text() + ", but there is no deadline",
                         "set expect.recovers_within to require progress");
}

}  // namespace

std::string Stall::text() const {
  return fmt::format("no {} succeeded for {} from {} while clients waited",
                     verb.empty() ? "operation" : "'" + verb + "'", to_text(length), to_text(from));
}

std::vector<Stall> find_stalls(const Scenario& scenario,
                               const std::vector<HistoryOperation>& history, Instant since,
                               Instant ended, Duration limit) {
  if (ended - since <= limit) return {};
  std::map<std::string_view, OperationKind> kinds;  // the empty verb stands for all kinds
  OperationKind& all = kinds[""];
  for (const HistoryOperation& operation : history) {
    for (OperationKind* kind : {&all, &kinds[operation.verb]}) {
      if (has_succeeded(operation)) kind->successes.push_back(operation.returned);
      if (operation.invoked < since || is_still_open(operation)) continue;
      ++kind->ended;
      if (!has_succeeded(operation)) ++kind->unsuccessful;
    }
  }
  std::vector<Stall> stalls;
  for (auto& [verb, kind] : kinds) {
    std::vector<SuccessGap> gaps = long_gaps(kind.successes, since, ended, limit);
    if (gaps.empty()) continue;
    for (const HistoryOperation& one : history) {
      if (one.invoked < since || !(verb.empty() || one.is(verb)) || may_fail(scenario, one))
        continue;
      const Instant until = is_still_open(one) ? ended : one.returned;
      auto gap = std::ranges::upper_bound(gaps, one.invoked, {}, &SuccessGap::end);
      for (; gap != gaps.end() && gap->begin <= until; ++gap) {
        // The success that begins a gap is no part of the gap.
        if (gap->begin < until || !has_succeeded(one))
          gap->add(one.invoked, until, has_succeeded(one));
      }
    }
    for (const SuccessGap& gap : gaps) {
      if (!gap.first) continue;
      // Operations that fail at once keep nobody waiting. Too many of them to be a client's search
      // for a working node count from the first to the last.
      const bool fails_steadily = gap.unsuccessful >= 2 * scenario.nodes + 4;
      const Duration length = fails_steadily ? gap.last - *gap.first : gap.waiting;
      if (length <= limit) continue;
      stalls.push_back({std::string(verb), *gap.first, length, gap.end == ended,
                        kind.successes.empty() || kind.successes.front() > *gap.first,
                        verb.empty() || exceeds_chance(gap.unsuccessful, kind, all)});
    }
  }
  return stalls;
}

void judge_stalls(const Scenario& scenario, const std::vector<HistoryOperation>& history,
                  const FinalConditions& conditions, std::vector<Violation>& violations,
                  Outcome& outcome) {
  const auto& bound = scenario.expect.recovers_within;
  if (history.empty()) return;
  remark_on_failed_operations(scenario, history, conditions, outcome.remarks);
  if (!bound) return warn_about_stalls(scenario, history, conditions, outcome);
  if (std::ranges::count(violations, "recovery", &Violation::rule) > 0) return;
  const std::vector<Stall> stalls =
      find_stalls(scenario, history, conditions.calm_since, conditions.ended, *bound);
  if (stalls.empty())
    return judge_unanswered(scenario, history, conditions, violations, outcome.remarks);

  const Duration limit = std::max(*bound, retry_allowance(scenario, conditions.nodes_missing));
  const Instant quiet_since = std::max(conditions.calm_since, conditions.last_loss);
  std::vector<Stall> certain = find_stalls(scenario, history, quiet_since, conditions.ended, limit);
  std::erase_if(certain, [&](const Stall& one) {
    return !one.is_systematic || (conditions.faults_remain && !outlasts_promise(scenario, one));
  });
  if (certain.empty()) {
    const bool by_faults = conditions.faults_remain || quiet_since > conditions.calm_since;
    outcome.checks.skipped(
        "recovery",
        longest_stall(stalls).text() + (by_faults ? ", which faults or message loss may explain"
                                                  : ", which their retries may explain"),
        by_faults ? "end all faults with 'heal'"
                  : "make the run longer, or lower workload.attempt_timeout and workload.backoff");
    return;
  }
  // A kind that never works, even without faults, may be one that the service does not offer.
  const auto never_worked = [&](const Stall& one) {
    return one.from_start && one.lasts && conditions.calm_since == Instant();
  };
  const bool is_expected = scenario.expect.violates == "recovery";
  if (!is_expected && !certain.front().verb.empty() && std::ranges::any_of(certain, never_worked)) {
    const std::string reason =
        "no '" + std::ranges::find_if(certain, never_worked)->verb + "' ever succeeded";
    const char* const remedy = "check that the nodes reply to it, or remove it from workload.mix";
    outcome.checks.skipped("recovery", reason, remedy);
    outcome.verdict = RunVerdict::undecided;
    outcome.reasons.push_back(not_checked_text({"recovery"}, reason, remedy));
    return;
  }
  const Stall& stall = certain.front();
  violations.push_back({"recovery",
                        fmt::format("{}, after all faults had started or ended; the limit is {}",
                                    stall.text(), to_text(*bound)),
                        nobody, conditions.ended});
}

}  // namespace lockstep::sim
