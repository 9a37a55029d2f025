#include "sim/scenario/workload_size.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "sim/scenario/reader.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {
namespace {

constexpr double most_outstanding_bytes = 4.0 * (1 << 30);
constexpr double copies_of_outstanding = 2;  // in the history, and in the client or a message

double mean_operation_bytes(const Workload& load) {
  double all = 0, writing = 0;
  for (const auto& [verb, weight] : load.mix) {
    all += weight;
    if (verb != "get" && verb != "delete") writing += weight;
  }
  return operation_bytes + (all == 0 ? 0 : load.value_bytes * writing / all);
}

}  // namespace

std::string gibibytes(double bytes) { return fmt::format("{:.1f} GiB", bytes / (1 << 30)); }

void refuse_oversized_workload(Reader& top, const Scenario& scenario) {
  const Workload& load = scenario.workload;
  if (load.clients == 0) return;
  const auto most = static_cast<double>(load.operations.value_or(UINT64_MAX));
  if (!load.rate) {
    const double count = std::min(most, static_cast<double>(load.clients) * load.pipeline);
    const double bytes = count * mean_operation_bytes(load) * copies_of_outstanding;
    if (bytes <= most_outstanding_bytes) return;
    top.fail(
        "workload",
        fmt::format("{:.0f} outstanding operations with values of {} B need at least {} of "
                    "memory, and the limit is {}; lower 'clients', 'pipeline' or 'value_bytes'",
                    count, load.value_bytes, gibibytes(bytes), gibibytes(most_outstanding_bytes)));
  }
  if (scenario.until.recovered_for || scenario.until.leader_stable_for) return;
  const Instant end = Instant() + scenario.duration;
  const double length = (std::min(load.stop.value_or(end), end) - load.start).seconds();
  const double count = std::min(most, length * load.rate->numerator / load.rate->denominator);
  const double bytes = count * mean_operation_bytes(load);
  if (bytes <= most_history_bytes) return;
  top.fail("workload",
           fmt::format("a history of {:.0f} operations with values of {} B needs at least {} of "
                       "memory, and the limit is {}; lower 'rate', 'value_bytes' or the duration",
                       count, load.value_bytes, gibibytes(bytes), gibibytes(most_history_bytes)));
}

}  // namespace lockstep::sim
