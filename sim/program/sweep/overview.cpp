#include "sim/program/sweep/overview.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/text/one_line.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t most_metrics = 4, most_points = 50, axis_width = 40;

using TableRow = std::vector<std::string>;

struct MetricMean {
  std::string mean;
  std::uint64_t runs = 0;  // that have a value
  bool is_lower_bound = false;
};

struct PointSummary {
  TableRow axes;
  std::uint64_t runs = 0, passed = 0;
  std::map<std::string, MetricMean> means;  // by metric
};
using PointSummaries = std::map<std::uint64_t, PointSummary>;

PointSummaries summarise_points(const std::vector<std::string>& runs, const std::string& points,
                                std::size_t axes) {
  PointSummaries summaries;
  for (std::size_t i = 1; i < runs.size(); ++i) {
    const TableRow cells = csv_fields(runs[i]);  // run, point, the axes, seed, verdict
    PointSummary& point = summaries[std::stoull(cells.at(1))];
    for (std::size_t axis = point.axes.size(); axis < axes; ++axis) {
      const std::string value = text::one_line(cells.at(2 + axis));
      point.axes.push_back(value.size() <= axis_width
                               ? value
                               : std::string(text::beginning_of(value, axis_width - 1)) + "…");
    }
    ++point.runs;
    if (cells.at(3 + axes) == "pass") ++point.passed;
  }
  const std::vector<std::string> lines = csv_lines(points);
  const bool has_bounds = lines.at(0).ends_with(lower_bounds_column);
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const TableRow cells = csv_fields(lines[i]);  // point, metric, runs, mean, …, lower bounds
    summaries[std::stoull(cells.at(0))].means[cells.at(1)] = {cells.at(3), std::stoull(cells.at(2)),
                                                              has_bounds && cells.back() != "0"};
  }
  return summaries;
}

std::string mean_at(const PointSummary& point, const std::string& metric) {
  const auto found = point.means.find(metric);
  if (found == point.means.end()) return no_value_text;
  const auto& [mean, runs, is_lower_bound] = found->second;
  return at_least(is_lower_bound, mean) +
         (runs < point.runs ? fmt::format(" ({} runs)", covered_runs(runs, point.runs)) : "");
}

// Whether some run has only a lower bound of the metric, or lacks a value that others have.
bool is_incomplete(const std::string& metric, const PointSummaries& points) {
  std::uint64_t runs = 0, with_value = 0;
  for (const auto& [number, point] : points) {
    runs += point.runs;
    const auto found = point.means.find(metric);
    if (found == point.means.end()) continue;
    if (found->second.is_lower_bound) return true;
    with_value += found->second.runs;
  }
  return with_value > 0 && with_value < runs;
}

// The asserted metrics, the protocol's own and the clients' come first, even if no run has a
// value, and then the times of recovery. Any other must differ between the points, and must not
// repeat a chosen one under another name.
TableRow chosen_metrics(const Scenario& scenario, const TableRow& all,
                        const PointSummaries& points) {
  TableRow chosen;
  std::set<TableRow> columns;
  const auto offer = [&](const std::string& metric, bool must_differ) {
    TableRow column;
    for (const auto& entry : points) column.push_back(mean_at(entry.second, metric));
    const std::set<std::string> values(column.begin(), column.end());
    if (chosen.size() == most_metrics || std::ranges::count(all, metric) == 0 ||
        std::ranges::count(chosen, metric) > 0 ||
        (must_differ && values == std::set<std::string>{no_value_text}))
      return;
    const bool is_new = columns.insert(column).second;
    if (!must_differ || (is_new && (values.size() > 1 || points.size() == 1)))
      chosen.push_back(metric);
  };
  for (const SweepClaim& claim : scenario.sweep.claims) offer(claim.column, false);
  if (const auto& definition = scenario.format->definition) {
    for (const auto& metric : definition->description().metrics) offer(metric.first, false);
  }
  const std::string window =
      std::ranges::count(all, "window_throughput_per_s") > 0 ? "window_" : "";
  for (const char* metric : {"throughput_per_s", "latency_p50_ms", "latency_p99_ms"})
    offer(window + metric, false);
  offer("failover_ms", !is_incomplete("failover_ms", points));
  // After a fault, runs without a time of recovery are what the reader has to see.
  const bool never_recovers =
      !scenario.faults.empty() && std::ranges::none_of(points, [](const auto& entry) {
        return entry.second.means.contains("recovery_ms");
      });
  offer("recovery_ms", !never_recovers && !is_incomplete("recovery_ms", points));
  for (const std::string& metric : all) {
    if (!metric.starts_with("judged_")) offer(metric, true);
  }
  return chosen;
}

TableRow metrics_in_header(const std::string& header) {
  TableRow names = csv_fields(header);
  names.erase(names.begin(), std::find(names.rbegin(), names.rend(), "digest").base());
  return names;
}

// The first `names` columns are aligned to the left.
std::string aligned_rows(const std::vector<TableRow>& rows, std::size_t names) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const TableRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string table;
  for (const TableRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      table += i < names ? fmt::format("{:<{}}", row[i], widths[i])
                         : fmt::format("{:>{}}", row[i], widths[i]);
      table += i + 1 < row.size() ? "  " : "\n";
    }
  }
  return table;
}

}  // namespace

std::string sweep_overview(const Scenario& scenario, const std::string& runs,
                           const std::string& points) {
  const std::vector<std::string> lines = csv_lines(runs);
  const std::size_t axes = scenario.sweep.axes.size();
  const PointSummaries summaries = summarise_points(lines, points, axes);
  const TableRow metrics = chosen_metrics(scenario, metrics_in_header(lines.at(0)), summaries);
  std::vector<TableRow> rows(1);
  for (const SweepAxis& axis : scenario.sweep.axes) rows[0].push_back(axis.path);
  rows[0].emplace_back("passed");
  rows[0].insert(rows[0].end(), metrics.begin(), metrics.end());
  for (const auto& [number, point] : summaries) {
    if (rows.size() > most_points) break;
    TableRow& row = rows.emplace_back(point.axes);
    row.push_back(fmt::format("{}/{}", point.passed, point.runs));
    for (const std::string& metric : metrics) row.push_back(mean_at(point, metric));
  }
  std::string text = aligned_rows(rows, axes);
  if (summaries.size() > most_points)
    text += fmt::format("and {} more points\n", summaries.size() - most_points);
  if (metrics.empty()) return text;
  return text + "the table shows means; points.csv and --verbose have all metrics\n";
}

std::string metrics_without_values(const Scenario& scenario, const std::string& runs,
                                   const std::string& points) {
  const std::vector<std::string> lines = csv_lines(runs);
  const TableRow metrics = metrics_in_header(lines.at(0));
  const std::size_t axes = scenario.sweep.axes.size();
  std::string text;
  for (const auto& [number, point] : summarise_points(lines, points, axes)) {
    TableRow lacking;
    for (const std::string& metric : metrics) {
      if (!point.means.contains(metric)) lacking.push_back(metric);
    }
    if (!lacking.empty())
      text += fmt::format("point {}: no run has a value of {}\n", number, fmt::join(lacking, ", "));
  }
  return text;
}

}  // namespace lockstep::sim
