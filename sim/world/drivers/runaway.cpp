#include "sim/world/drivers/runaway.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "sim/scenario/document.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/workload_size.hpp"

namespace lockstep::sim {
namespace {

// If only the rarest kind of operation takes time, each place in a pipeline makes about `rarity`
// operations before it waits. The limit is far above the sum over all places.
std::uint64_t most_operations_at_an_instant(const Workload& load) {
  std::uint64_t total = 0, lightest = UINT64_MAX;
  for (const auto& [verb, weight] : load.mix) {
    total += weight;
    if (weight > 0) lightest = std::min<std::uint64_t>(lightest, weight);
  }
  const std::uint64_t rarity = total / lightest + 1;
  const std::uint64_t places = std::uint64_t{load.clients} * load.pipeline;
  return 20'000 + load.script.size() + (2 * places + 30) * rarity;
}

bool is_unbounded_closed_loop(const Workload& load) {
  const auto operations = static_cast<double>(load.operations.value_or(UINT64_MAX));
  return !load.rate && operations * operation_bytes > most_history_bytes;
}

}  // namespace

RunawayCheck::RunawayCheck(const Scenario& scenario, const Agenda& agenda)
    : scenario_(scenario),
      agenda_(agenda),
      most_instant_operations_(most_operations_at_an_instant(scenario.workload)) {}

// A large cluster has many simultaneous events, but their chains and their number are bounded by
// its size.
void RunawayCheck::watch_long_instant(const Agenda::Due& due) {
  if (watched_order_ != first_order_) {
    watched_order_ = first_order_;
    rounds_ = 0;
  }
  if (due.order < next_round_) return;
  next_round_ = agenda_.next_order();
  const Workload& load = scenario_.workload;
  const double nodes = scenario_.nodes;
  const double outstanding =
      1 + (load.rate ? 0 : static_cast<double>(load.clients) * load.pipeline);
  const bool loops = ++rounds_ > 1000 + 16 * std::uint64_t{scenario_.nodes};
  const bool multiplies = rounds_ > 1 && static_cast<double>(agenda_.size()) >
                                             4 * (usual_events + nodes * nodes * outstanding);
  if (!loops && !multiplies) return;
  throw ScenarioError(
      scenario_.file, {}, "protocol",
      fmt::format("the clock has stopped at {}: over {} events have caused one another without a "
                  "delay; look for a timer of 0 s, or for messages or writes in an endless loop, "
                  "and give them a delay, a network.latency, a disk.latency or 'processors'",
                  to_text(due.at), usual_events));
}

void RunawayCheck::answered(const HistoryOperation& operation) {
  first_order_ = agenda_.next_order();
  ++answered_;
  const Workload& load = scenario_.workload;
  if (load.rate) return;
  if (operation.invoked == operation.returned && is_unbounded_closed_loop(load))
    count_instant_operation(operation.returned);
  if (answered_ > load.script.size()) project_history(operation);
}

void RunawayCheck::count_instant_operation(Instant now) {
  if (now != latest_instant_) {
    latest_instant_ = now;
    instant_operations_ = 0;
  }
  if (++instant_operations_ <= most_instant_operations_) return;
  throw ScenarioError(
      scenario_.file, {}, "workload",
      fmt::format("the closed loop never advances the clock: {} operations have begun and ended "
                  "at {}; set network.latency, workload.think or 'processors', or limit "
                  "workload.operations",
                  most_instant_operations_, to_text(now)));
}

// Faults and `until` can end the growth, so only the history of a steady run is projected.
void RunawayCheck::project_history(const HistoryOperation& operation) {
  constexpr std::uint64_t sample_bytes = 128 << 20;
  const Instant now = operation.returned;
  if (!first_success_ && operation.outcome == HistoryOperation::Outcome::ok) first_success_ = now;
  if (!first_success_ || operation.invoked < *first_success_) return;
  history_bytes_ +=
      operation_bytes + operation.value.size() + (operation.found ? operation.found->size() : 0);
  if (history_bytes_ < sample_bytes || now == *first_success_) return;
  if (!scenario_.faults.empty() || scenario_.until.recovered_for ||
      scenario_.until.leader_stable_for)
    return;
  const Workload& load = scenario_.workload;
  const Instant end = Instant() + scenario_.duration;
  const Duration length = std::min(load.stop.value_or(end), end) - *first_success_;
  const double growth = std::min(
      length.seconds() / (now - *first_success_).seconds(),
      static_cast<double>(load.operations.value_or(UINT64_MAX)) / static_cast<double>(answered_));
  const double bytes = static_cast<double>(history_bytes_) * growth;
  if (bytes <= most_history_bytes) return;
  throw ScenarioError(
      scenario_.file, {}, "workload",
      fmt::format("after {} operations in {}, the history is growing towards {}, and the limit is "
                  "{}; lower 'clients', 'pipeline', 'value_bytes' or the duration, or set 'think' "
                  "or 'operations'",
                  answered_, to_text(now), gibibytes(bytes), gibibytes(most_history_bytes)));
}

}  // namespace lockstep::sim
