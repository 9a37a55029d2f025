#include "sim/world/workload/window.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "sim/world/outcome.hpp"

namespace lockstep::sim {

void add_window_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, const OverdueOperations& overdue, Outcome& outcome) {
  if (!workload.window) return;
  const Instant from = workload.start + workload.warm_up;
  const Instant to = std::min(from + *workload.window, ended);
  const auto in_window = [&](Instant at) { return from <= at && at < to; };

  std::vector<std::int64_t> successes, waits;
  double offered = 0;
  double not_ok = 0;
  for (const HistoryOperation& operation : history) {
    if (in_window(operation.invoked)) ++offered;
    if (is_pending(operation)) {
      const bool was_overdue = to == ended || to - operation.invoked > overdue.patience();
      if (from >= to || !was_overdue || !overdue.contains(operation)) continue;
      waits.push_back((ended - operation.invoked).ns());
      ++not_ok;
    } else if (!in_window(operation.returned)) {
      continue;
    } else if (operation.outcome == HistoryOperation::Outcome::ok) {
      successes.push_back((operation.returned - operation.invoked).ns());
    } else {
      ++not_ok;
    }
  }

  const auto ok = static_cast<double>(successes.size());
  const auto add_rate = [&](const char* name, double count) {
    outcome.figures.emplace_back(name, from < to ? count / (to - from).seconds() : std::nan(""));
  };
  outcome.figures.emplace_back("window_operations_ok", ok);
  outcome.figures.emplace_back("window_operations_not_ok", not_ok);
  add_rate("window_offered_per_s", offered);
  add_rate("window_throughput_per_s", ok);
  const Latencies latencies(std::move(successes), std::move(waits));
  latencies.add_mean("window_latency_mean_ms", outcome);
  latencies.add_quantile("window_latency_p50_ms", 0.5, outcome);
  latencies.add_quantile("window_latency_p90_ms", 0.9, outcome);
  latencies.add_quantile("window_latency_p99_ms", 0.99, outcome);
  latencies.add_quantile("window_latency_p999_ms", 0.999, outcome);
}

void add_window_figures(const Workload& workload, const std::vector<HistoryOperation>& history,
                        Instant ended, std::vector<std::pair<std::string, double>>& figures) {
  Outcome outcome;
  add_window_figures(workload, history, ended, {history, ended, workload.attempt_timeout}, outcome);
  figures.insert(figures.end(), outcome.figures.begin(), outcome.figures.end());
}

}  // namespace lockstep::sim
