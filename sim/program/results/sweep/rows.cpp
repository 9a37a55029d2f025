#include "sim/program/results/sweep/rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "core/text/parse_number.hpp"
#include "sim/base/stats/quantiles.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"
#include "sim/search/twins/twins_space.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

// A value of an axis is JSON; a text of one line stands in the table without its quotes.
std::string axis_field(const std::string& value) {
  const auto parsed = nlohmann::json::parse(value, nullptr, false);
  if (!parsed.is_string() || parsed.get_ref<const std::string&>().find('\n') != std::string::npos)
    return csv_field(value);
  return csv_field(parsed.get_ref<const std::string&>());
}

std::vector<std::string> lines_of(const std::string& table) {
  auto lines = csv_lines(table);
  if (lines.empty() || !lines.front().starts_with("run,point,")) {
    throw std::runtime_error("not a runs.csv: its first line does not start with run,point");
  }
  return lines;
}

template <class Number>
Number number_in(const std::string& field, std::size_t line) {
  if (const auto value = text::parse_number<Number>(field)) return *value;
  throw std::runtime_error(fmt::format("line {}: '{}' is not a number", line, field));
}

// One line of UTF-8, whatever a reason quotes of the clients' values.
std::string list_field(const std::vector<std::string>& names) {
  std::string text = fmt::format("{}", fmt::join(names, "; "));
  if (std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) >= 0x80; }))
    text = nlohmann::json::parse(json_text(text)).get<std::string>();
  std::replace_if(
      text.begin(), text.end(), [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return csv_field(text);
}

std::vector<std::string> judged_checks(const CheckList& checks) {
  std::vector<std::string> names;
  for (const auto& [name, entry] : checks.entries()) {
    if (entry.judged > 0) names.push_back(name);
  }
  return names;
}

// Every rule once, in the order in which they broke first.
std::vector<std::string> what_broke(const Outcome& outcome) {
  std::vector<std::string> rules;
  for (const Violation& violation : outcome.violations) {
    if (std::find(rules.begin(), rules.end(), violation.rule) == rules.end())
      rules.push_back(violation.rule);
  }
  if (rules.empty() && outcome.verdict != RunVerdict::pass && !outcome.reasons.empty())
    rules.push_back(outcome.reasons.front());
  return rules;
}

std::string number(double value) { return std::isnan(value) ? "" : fmt::format("{}", value); }

std::string summary_row(std::uint64_t point, const std::string& figure,
                        std::vector<double>& values) {
  std::sort(values.begin(), values.end());
  double sum = 0;
  for (const double value : values) sum += value;
  std::string row = fmt::format("{},{},{},{:.6g}", point, csv_field(figure), values.size(),
                                sum / static_cast<double>(values.size()));
  for (const double q : {0.01, 0.1, 0.5, 0.9, 0.99, 1.0})
    row += fmt::format(",{:.6g}", quantile_of_sorted(values, q));
  return row;
}

}  // namespace

std::uint64_t sweep_size(const Scenario& scenario) {
  std::uint64_t points = 1;
  for (const SweepAxis& axis : scenario.sweep.axes) points *= axis.follows ? 1 : axis.values.size();
  if (scenario.sweep.twins) points *= TwinsSpace(*scenario.sweep.twins).selected();
  return points * scenario.sweep.repeat;
}

SweepRun sweep_run(const Scenario& scenario, std::uint64_t number, std::uint64_t variants) {
  const std::uint64_t repeat = scenario.sweep.repeat, place = number / repeat;
  return {number, place / variants, scenario.seed + number % repeat, place % variants};
}

std::string runs_header(const Scenario& scenario, const Outcome& sample) {
  std::string header = "run,point";
  for (const SweepAxis& axis : scenario.sweep.axes)
    header += "," + csv_field(axis.path == "seed" ? "first_seed" : axis.path);
  header +=
      fmt::format(",seed,verdict,broke,{},{},digest", lower_bounds_column, checks_judged_column);
  for (const auto& [name, value] : sample.figures) header += "," + csv_field(name);
  return header + "\n";
}

std::string runs_row(const Scenario& scenario, const SweepRun& run, const Overrides& point,
                     const Outcome& outcome) {
  std::string row = fmt::format("{},{}", run.number, run.point);
  for (std::size_t i = 0; i < scenario.sweep.axes.size(); ++i)
    row += "," + axis_field(point[i].second);
  row += fmt::format(",{},{},{},{},{},{}", run.seed, name_of(outcome.verdict),
                     list_field(what_broke(outcome)), list_field(outcome.lower_bounds),
                     list_field(judged_checks(outcome.checks)), digest_text(outcome.digest));
  for (const auto& [name, value] : outcome.figures) row += "," + number(value);
  return row + "\n";
}

// The names of the axes, or a run's values on them.
std::string axes_of(const std::vector<std::string>& fields, std::size_t end) {
  std::string text;
  for (std::size_t i = 2; i < end; ++i) text += "," + csv_field(fields[i]);
  return text;
}

std::string points_table(const std::string& runs) {
  const auto lines = lines_of(runs);
  const auto names = csv_fields(lines.front());
  const auto digest = std::find(names.begin(), names.end(), "digest");
  if (digest == names.end()) throw std::runtime_error("not a runs.csv: it has no column digest");
  const auto first = static_cast<std::size_t>(digest - names.begin()) + 1;
  const auto place_of = [&](const char* name) {
    return static_cast<std::size_t>(std::find(names.begin(), digest, name) - names.begin());
  };
  const std::size_t seed = place_of("seed"), verdict = place_of("verdict");
  const std::size_t bounds = place_of(lower_bounds_column);
  const std::size_t axes_end = seed < first - 1 ? seed : 2;
  const bool has_counts = bounds < first - 1;
  struct PointRuns {
    std::string axes;
    std::uint64_t runs = 0, not_passed = 0;
  };
  struct FigureValues {
    std::vector<double> values;
    std::uint64_t lower_bounds = 0;
  };
  std::map<std::pair<std::uint64_t, std::size_t>, FigureValues> samples;
  std::map<std::uint64_t, PointRuns> points;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto fields = csv_fields(lines[i]);
    if (fields.size() != names.size())
      throw std::runtime_error(
          fmt::format("line {}: {} fields, expected {}", i + 1, fields.size(), names.size()));
    const auto number = number_in<std::uint64_t>(fields[1], i + 1);
    PointRuns& point = points[number];
    if (point.runs++ == 0) point.axes = axes_of(fields, axes_end);
    if (fields[verdict] != name_of(RunVerdict::pass)) ++point.not_passed;
    const bool has_bounds = has_counts && !fields[bounds].empty();
    for (std::size_t f = first; f < fields.size(); ++f) {
      if (fields[f].empty()) continue;
      FigureValues& figure = samples[{number, f}];
      figure.values.push_back(number_in<double>(fields[f], i + 1));
      if (has_bounds && cell_lists(fields[bounds], names[f])) ++figure.lower_bounds;
    }
  }
  std::string table = "point,figure,n,mean,p1,p10,p50,p90,p99,max" + axes_of(names, axes_end) +
                      (has_counts ? ",n_runs,n_not_passed,n_lower_bounds\n" : "\n");
  for (auto& [key, figure] : samples) {
    const PointRuns& point = points[key.first];
    table += summary_row(key.first, names[key.second], figure.values) + point.axes;
    if (has_counts)
      table += fmt::format(",{},{},{}", point.runs, point.not_passed, figure.lower_bounds);
    table += "\n";
  }
  return table;
}

std::string merge_runs(const std::vector<std::string>& tables) {
  std::map<std::uint64_t, std::string> rows;
  std::string header;
  for (const auto& table : tables) {
    const auto lines = lines_of(table);
    if (!header.empty() && lines.front() != header)
      throw std::runtime_error(
          "the tables have different columns, so they are not from the same sweep");
    header = lines.front();
    for (std::size_t i = 1; i < lines.size(); ++i) {
      const auto run = number_in<std::uint64_t>(lines[i].substr(0, lines[i].find(',')), i + 1);
      if (!rows.emplace(run, lines[i]).second)
        throw std::runtime_error(fmt::format("run {} appears twice", run));
    }
  }
  std::string merged = header + "\n";
  for (const auto& [run, row] : rows) merged += row + "\n";
  return merged;
}

}  // namespace lockstep::sim
