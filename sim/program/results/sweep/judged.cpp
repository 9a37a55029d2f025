#include "sim/program/results/sweep/judged.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>

#include "sim/base/stats/quantiles.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/declared_checks.hpp"

namespace lockstep::sim {
namespace {

// What one run contributes to a claim. Its true value lies from `low` to `high`.
struct ClaimSample {
  double low = 0, high = 0;  // NaN: the run lacks the metric
  bool is_checked = true;    // false: the claim is about a rule that the run did not check
};
using ClaimSamples = std::vector<ClaimSample>;
using SamplesByPoint = std::map<std::string, ClaimSamples>;

void require_of_runs(bool holds, const std::string& what) {
  if (!holds) throw OutputError("runs.csv: " + what + "; run the sweep again");
}

// Whether the limit admits every number from `low` to `high`.
bool admits_range(const Limit& limit, double low, double high) {
  if (limit.negated && !limit.none) return high < limit.low || low > limit.high;
  return limit.admits(low) && limit.admits(high);
}

// 1 if the run meets the condition, 0 if it does not, and both if nobody can tell.
ClaimSample sample_of_condition(const Limit& condition, const std::string& metric,
                                ClaimSample value) {
  if (std::isnan(value.low) && !condition.none) {
    // A time without a value may be one that never ended, but it is certainly not a short one.
    const bool may_meet = !metric.ends_with("_ms") || condition.admits(beyond_any_value);
    return {0, may_meet ? 1.0 : 0.0};
  }
  Limit opposite = condition;
  opposite.negated = !condition.negated;
  return {admits_range(condition, value.low, value.high) ? 1.0 : 0.0,
          admits_range(opposite, value.low, value.high) ? 0.0 : 1.0};
}

ClaimSample sample_of_metric(const SweepClaim& claim, const std::string& cell,
                             bool is_lower_bound) {
  double number = std::nan("");
  const char* const end = cell.data() + cell.size();
  require_of_runs(std::from_chars(cell.data(), end, number).ptr == end, cell + " is not a number");
  const ClaimSample value{number,
                          is_lower_bound && !std::isnan(number) ? beyond_any_value : number};
  return claim.counts ? sample_of_condition(*claim.counts, claim.column, value) : value;
}

ClaimSample sample_of_rule(const std::string& rule, const std::string& broke, bool is_judged) {
  if (cell_lists(broke, rule)) return {1, 1};
  return {0, 0, is_judged || is_guard(rule)};
}

std::vector<SamplesByPoint> samples_in(const std::string& runs,
                                       const std::vector<SweepClaim>& claims) {
  const auto lines = csv_lines(runs);
  require_of_runs(runs.starts_with("run,point,"), "its first line does not start with run,point");
  const auto names = csv_fields(lines.front());
  std::map<std::string, std::size_t> columns;
  for (std::size_t i = 0; i < names.size(); ++i) columns[names[i]] = i;
  for (const SweepClaim& claim : claims)
    require_of_runs(columns.contains(claim.column), "it has no column " + claim.column);
  std::vector<SamplesByPoint> samples(claims.size());
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto cells = csv_fields(lines[i]);
    require_of_runs(cells.size() == names.size(),
                    "a line has a different number of fields than the header");
    const auto lists = [&](const char* column, const std::string& name) -> std::optional<bool> {
      if (!columns.contains(column)) return std::nullopt;
      return cell_lists(cells[columns[column]], name);
    };
    for (std::size_t c = 0; c < claims.size(); ++c) {
      const SweepClaim& claim = claims[c];
      const std::string& cell = cells[columns[claim.column]];
      samples[c][cells[1]].push_back(
          claim.rule.empty()
              ? sample_of_metric(claim, cell,
                                 lists(lower_bounds_column, claim.column).value_or(false))
              : sample_of_rule(claim.rule, cell,
                               lists(checks_judged_column, claim.rule).value_or(true)));
    }
  }
  return samples;
}

// Of one end of the samples; NaN if a run lacks the metric.
double claimed_statistic(const SweepClaim& claim, const ClaimSamples& samples,
                         double ClaimSample::*end) {
  std::vector<double> values;
  for (const ClaimSample& sample : samples) {
    if (std::isnan(sample.*end)) return std::nan("");
    values.push_back(sample.*end);
  }
  if (values.empty()) return std::nan("");
  std::sort(values.begin(), values.end());
  return claim.quantile ? quantile_of_sorted(values, *claim.quantile) : summarize(values).mean;
}

std::string why_not_held(const SweepClaim& claim, const ClaimSamples& samples, double low,
                         double high) {
  const std::size_t runs = samples.size();
  const auto lacking =
      std::ranges::count_if(samples, [](const ClaimSample& one) { return std::isnan(one.low); });
  if (lacking > 0) return fmt::format("{} of {} runs do not have this metric", lacking, runs);
  const std::string value =
      fmt::format("it is {} over {} runs", at_least(low < high, figure_text(low)), runs);
  if (!(low < high)) return value;
  const auto open =
      std::ranges::count_if(samples, [](const ClaimSample& one) { return one.low < one.high; });
  return fmt::format(
      "{}, of which {} have {} of {}; let the runs go on for longer, or exclude their points with "
      "'where'",
      value, open, claim.counts ? "no value or only a lower bound" : "only a lower bound",
      claim.column);
}

void judge_samples(const SweepClaim& claim, const std::string& point, const std::string& where,
                   const ClaimSamples& samples, JudgedSweep& judged) {
  const double low = claimed_statistic(claim, samples, &ClaimSample::low);
  const double high = claimed_statistic(claim, samples, &ClaimSample::high);
  const bool holds = admits_range(claim.is, low, high);
  // A bound that is within the limit would read as if the claim should hold.
  const bool is_unknown = std::isnan(low) || (!holds && claim.is.admits(low));
  const std::string number = is_unknown ? "" : fmt::format("{:.6g}", low);
  judged.table += fmt::format("{},{},{},{}\n", csv_field(claim.text), point, number, holds);
  ++judged.rows;
  if (!holds)
    judged.broken.push_back(claim.text + where + ": " + why_not_held(claim, samples, low, high));
  if (!samples.empty() && std::ranges::none_of(samples, &ClaimSample::is_checked)) {
    judged.warnings.push_back(
        fmt::format("{}{}: no run checked '{}', so this assertion shows nothing; change the "
                    "scenario so that the rule is checked",
                    claim.text, where, claim.rule));
  }
}

}  // namespace

JudgedSweep judge_sweep(const Scenario& scenario, const std::string& runs) {
  const std::vector<SweepClaim>& claims = scenario.sweep.claims;
  if (claims.empty()) return {};
  JudgedSweep judged{"claim,point,value,holds\n", {}};
  const auto points = sweep_points(scenario.sweep);
  auto samples = samples_in(runs, claims);
  for (std::size_t c = 0; c < claims.size(); ++c) {
    ClaimSamples pool;
    for (const std::size_t point : claims[c].points) {
      const ClaimSamples& own = samples[c][std::to_string(point)];
      pool.insert(pool.end(), own.begin(), own.end());
      std::string where;
      for (const auto& [path, value] : points[point])
        where += fmt::format(", at {} = {}", path, value);
      if (!claims[c].pooled) judge_samples(claims[c], std::to_string(point), where, own, judged);
    }
    if (claims[c].pooled) judge_samples(claims[c], "", "", pool, judged);
  }
  return judged;
}

void print_judged(const JudgedSweep& judged, bool quiet) {
  for (const std::string& line : judged.broken) fmt::print("does not hold: {}\n", line);
  for (const std::string& line : judged.warnings) fmt::print("warning: {}\n", line);
  if (judged.rows > 0 && !quiet)
    fmt::print("{} of {} assertions about the sweep hold\n", judged.rows - judged.broken.size(),
               judged.rows);
}

}  // namespace lockstep::sim
