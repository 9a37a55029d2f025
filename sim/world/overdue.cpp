#include "sim/world/overdue.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "sim/base/stats/quantiles.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::sim {
namespace {

bool is_success(const HistoryOperation& operation) {
  return operation.outcome == HistoryOperation::Outcome::ok;
}

Duration latency_of(const HistoryOperation& operation) {
  return operation.returned - operation.invoked;
}

// The 90th percentile. REQUIRES: an operation has succeeded.
Duration slow_latency(const std::vector<HistoryOperation>& history) {
  std::vector<Duration> latencies;
  for (const HistoryOperation& operation : history) {
    if (is_success(operation)) latencies.push_back(latency_of(operation));
  }
  const auto slow = latencies.begin() + (std::ssize(latencies) - 1) * 9 / 10;
  std::nth_element(latencies.begin(), slow, latencies.end());
  return *slow;
}

}  // namespace

OverdueOperations::OverdueOperations(const std::vector<HistoryOperation>& history, Instant ended,
                                     Duration attempt_timeout, bool ends_in_outage)
    : ended_(ended), patience_(attempt_timeout), ends_in_outage_(ends_in_outage) {
  std::optional<Duration> slowest;
  Instant last_success;
  std::map<NodeId, Instant> timed_out;  // the latest time, by client
  for (const HistoryOperation& operation : history) {
    if (is_success(operation)) {
      slowest = std::max(slowest.value_or(Duration()), latency_of(operation));
      last_success = std::max(last_success, operation.returned);
    } else if (!is_pending(operation) && latency_of(operation) >= attempt_timeout) {
      Instant& latest = timed_out[operation.client];
      latest = std::max(latest, operation.returned);
    }
  }
  if (slowest) {
    patience_ = *slowest * 2;
    // The slow successes of an earlier outage must not hide that all clients wait at the end.
    if (patience_ > attempt_timeout && ended - last_success > attempt_timeout) {
      const Duration usual = std::max(attempt_timeout, slow_latency(history) * 2);
      if (ended - last_success > usual) patience_ = usual;
    }
  }
  for (auto one = history.rbegin(); one != history.rend() && !timed_out.empty(); ++one) {
    const auto latest = is_success(*one) ? timed_out.find(one->client) : timed_out.end();
    if (latest != timed_out.end() && one->returned >= latest->second) timed_out.erase(latest);
  }
  for (const auto& [client, at] : timed_out) unserved_.insert(client);
}

Latencies::Latencies(std::vector<std::int64_t> successes_ns, std::vector<std::int64_t> overdue_ns)
    : samples_(std::move(successes_ns)), successes_(samples_.size()) {
  if (samples_.empty()) return;
  if (!overdue_ns.empty()) {
    const std::int64_t slowest = std::ranges::max(samples_);
    for (const std::int64_t wait : overdue_ns) samples_.push_back(std::max(wait, slowest));
  }
  const auto median = samples_.begin() + (std::ssize(samples_) - 1) / 2;
  std::nth_element(samples_.begin(), median, samples_.end());
  std::sort(median, samples_.end());
}

void Latencies::add_quantile(const char* name, double q, Outcome& outcome) const {
  if (samples_.empty()) {
    outcome.figures.emplace_back(name, std::nan(""));
    return;
  }
  outcome.figures.emplace_back(name, quantile_of_sorted(samples_, q) / 1e6);
  if (q * static_cast<double>(samples_.size() - 1) > static_cast<double>(successes_ - 1))
    outcome.lower_bounds.emplace_back(name);
}

void Latencies::add_mean(const char* name, Outcome& outcome) const {
  outcome.figures.emplace_back(name,
                               samples_.empty() ? std::nan("") : summarize(samples_).mean / 1e6);
  if (samples_.size() > successes_) outcome.lower_bounds.emplace_back(name);
}

}  // namespace lockstep::sim
