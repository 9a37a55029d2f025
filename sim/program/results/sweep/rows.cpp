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

// Every rule once, in the order in which they broke first.
std::string what_broke(const Outcome& outcome) {
  std::vector<std::string> rules;
  for (const Violation& violation : outcome.violations) {
    if (std::find(rules.begin(), rules.end(), violation.rule) == rules.end())
      rules.push_back(violation.rule);
  }
  if (rules.empty() && outcome.verdict != RunVerdict::pass && !outcome.reasons.empty())
    rules.push_back(outcome.reasons.front());
  std::string text = fmt::format("{}", fmt::join(rules, "; "));
  // One line of UTF-8, whatever a reason quotes of the clients' values.
  text = nlohmann::json::parse(json_text(text)).get<std::string>();
  std::replace_if(
      text.begin(), text.end(), [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return text;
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
  for (const SweepAxis& axis : scenario.sweep.axes) header += "," + csv_field(axis.path);
  header += ",seed,verdict,broke,digest";
  for (const auto& [name, value] : sample.figures) header += "," + csv_field(name);
  return header + "\n";
}

std::string runs_row(const Scenario& scenario, const SweepRun& run, const Overrides& point,
                     const Outcome& outcome) {
  std::string row = fmt::format("{},{}", run.number, run.point);
  for (std::size_t i = 0; i < scenario.sweep.axes.size(); ++i)
    row += "," + axis_field(point[i].second);
  row += fmt::format(",{},{},{},{}", run.seed, name_of(outcome.verdict),
                     csv_field(what_broke(outcome)), digest_text(outcome.digest));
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
  const auto seed =
      static_cast<std::size_t>(std::find(names.begin(), names.end(), "seed") - names.begin());
  const std::size_t axes_end = seed < first ? seed : 2;
  std::map<std::pair<std::uint64_t, std::size_t>, std::vector<double>> samples;
  std::map<std::uint64_t, std::string> axes;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto fields = csv_fields(lines[i]);
    if (fields.size() != names.size())
      throw std::runtime_error(
          fmt::format("line {}: {} fields, expected {}", i + 1, fields.size(), names.size()));
    const auto point = number_in<std::uint64_t>(fields[1], i + 1);
    if (!axes.contains(point)) axes[point] = axes_of(fields, axes_end);
    for (std::size_t f = first; f < fields.size(); ++f) {
      if (!fields[f].empty()) samples[{point, f}].push_back(number_in<double>(fields[f], i + 1));
    }
  }
  std::string table =
      "point,figure,n,mean,p1,p10,p50,p90,p99,max" + axes_of(names, axes_end) + "\n";
  for (auto& [key, values] : samples)
    table += summary_row(key.first, names[key.second], values) + axes[key.first] + "\n";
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
