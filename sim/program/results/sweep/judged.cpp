#include "sim/program/results/sweep/judged.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>

#include "sim/base/stats/quantiles.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

using SamplesByPoint = std::map<std::string, std::vector<double>>;

void require_of_runs(bool holds, const std::string& what) {
  if (!holds) throw OutputError("runs.csv: " + what + "; run the sweep again");
}

double sample_of(const SweepClaim& claim, const std::string& cell) {
  if (!claim.rule.empty())
    return ("; " + cell + ";").find("; " + claim.rule + ";") == std::string::npos ? 0 : 1;
  double number = std::nan("");
  const char* const end = cell.data() + cell.size();
  require_of_runs(std::from_chars(cell.data(), end, number).ptr == end, cell + " is not a number");
  return claim.counts ? static_cast<double>(claim.counts->admits(number)) : number;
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
    for (std::size_t c = 0; c < claims.size(); ++c)
      samples[c][cells[1]].push_back(sample_of(claims[c], cells[columns[claims[c].column]]));
  }
  return samples;
}

void judge_samples(const SweepClaim& claim, const std::string& point, const std::string& where,
                   std::vector<double> samples, JudgedSweep& judged) {
  const std::size_t runs = samples.size();
  const std::size_t lacking = std::erase_if(samples, [](double one) { return std::isnan(one); });
  std::sort(samples.begin(), samples.end());
  double value = std::nan("");
  if (lacking == 0 && runs > 0)
    value = claim.quantile ? quantile_of_sorted(samples, *claim.quantile) : summarize(samples).mean;
  const bool holds = claim.is.admits(value);
  const std::string number = std::isnan(value) ? "" : fmt::format("{:.6g}", value);
  judged.table += fmt::format("{},{},{},{}\n", csv_field(claim.text), point, number, holds);
  ++judged.rows;
  if (holds) return;
  judged.broken.push_back(
      claim.text + where +
      (lacking == 0 ? fmt::format(": it is {} over {} runs", figure_text(value), runs)
                    : fmt::format(": {} of {} runs do not have this metric", lacking, runs)));
}

}  // namespace

JudgedSweep judge_sweep(const Scenario& scenario, const std::string& runs) {
  const std::vector<SweepClaim>& claims = scenario.sweep.claims;
  if (claims.empty()) return {};
  JudgedSweep judged{"claim,point,value,holds\n", {}};
  const auto points = sweep_points(scenario.sweep);
  auto samples = samples_in(runs, claims);
  for (std::size_t c = 0; c < claims.size(); ++c) {
    std::vector<double> pool;
    for (const std::size_t point : claims[c].points) {
      const std::vector<double>& own = samples[c][std::to_string(point)];
      pool.insert(pool.end(), own.begin(), own.end());
      std::string where;
      for (const auto& [path, value] : points[point])
        where += fmt::format(", at {} = {}", path, value);
      if (!claims[c].pooled) judge_samples(claims[c], std::to_string(point), where, own, judged);
    }
    if (claims[c].pooled) judge_samples(claims[c], "", "", std::move(pool), judged);
  }
  return judged;
}

void print_judged(const JudgedSweep& judged, bool quiet) {
  for (const std::string& line : judged.broken) fmt::print("does not hold: {}\n", line);
  if (judged.rows > 0 && !quiet)
    fmt::print("{} of {} assertions about the sweep hold\n", judged.rows - judged.broken.size(),
               judged.rows);
}

}  // namespace lockstep::sim
