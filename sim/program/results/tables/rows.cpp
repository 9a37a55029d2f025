#include "sim/program/results/tables/rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/base/stats/decomposed.hpp"
#include "sim/base/stats/ecdf.hpp"
#include "sim/base/stats/table_layout.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"

namespace lockstep::sim {
namespace {

using Json = nlohmann::ordered_json;
using Samples = std::vector<double>;

// The samples of one run depend on each other, so the interval of several runs resamples whole
// runs. Each run stands for its influence on the mean, and these values have the same mean.
Samples independent_samples(const Group& group, std::size_t column, const Summary& summary) {
  if (group.by_column.empty() || group.by_column[column].runs.size() < 2)
    return group.samples[column];
  const auto& runs = group.by_column[column].runs;
  const double usual_count = static_cast<double>(summary.n) / static_cast<double>(runs.size());
  Samples values;
  for (const auto& [run, totals] : runs)
    values.push_back(summary.mean + (totals.first - totals.second * summary.mean) / usual_count);
  return values;
}

StatsRow stats_row(const Grouped& of, const Group& group, std::size_t column,
                   const Bootstrap& how) {
  const Samples& samples = group.samples[column];
  StatsRow row{of.result, group.key, of.columns[column], summarize(samples), 0, 0, 0, {}, {}};
  if (of.of_operations)
    row.unanswered = of.of_samples ? group.by_column[column].unanswered : group.unanswered;
  row.runs = group.runs;
  row.not_passed = group.not_passed;
  if (samples.empty()) return row;
  row.min = *std::min_element(samples.begin(), samples.end());
  if (column < group.lower_bounds.size() && !group.lower_bounds[column].empty()) {
    row.lower_bounds = group.lower_bounds[column].size();
    Samples raised = samples;
    for (const std::size_t place : group.lower_bounds[column]) raised[place] = beyond_any_value;
    row.highest_min = *std::min_element(raised.begin(), raised.end());
    row.highest = summarize(std::move(raised));
  }
  const MeanInterval interval = mean_interval(independent_samples(group, column, row.summary), how);
  row.low = of.of_samples ? std::max(interval.low, row.min) : interval.low;
  row.high = of.of_samples ? std::min(interval.high, row.summary.max) : interval.high;
  return row;
}

bool read_alike(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::ranges::equal(a, b, {}, decomposed, decomposed);
}

const Samples* samples_in(const Grouped& of, const std::vector<std::string>& key,
                          const std::string& column) {
  const auto place = table_layout::find_column(of.columns, column);
  const auto group = std::find_if(of.groups.begin(), of.groups.end(),
                                  [&](const Group& one) { return read_alike(one.key, key); });
  if (place == of.columns.end() || group == of.groups.end()) return nullptr;
  return &group->samples[static_cast<std::size_t>(place - of.columns.begin())];
}

std::string shown_number(double value, int digits) {
  return digits == 0 ? fmt::format("{}", value) : fmt::format("{:.{}g}", value, digits);
}

// Of people's tables: one column for both ends of the interval.
bool for_people(int digits) { return digits != 0; }

// A table for programs keeps its numbers plain, and counts the lower bounds in a column.
std::string statistic_cell(const StatsRow& row, double value, double highest, int digits) {
  if (row.summary.n == 0) return "";
  return at_least(for_people(digits) && row.lower_bounds > 0 && highest > value,
                  shown_number(value, digits));
}

std::string interval_cell(const StatsRow& row, int digits) {
  if (row.summary.n == 0) return "";
  if (row.lower_bounds > 0) return at_least(true, shown_number(row.low, digits));
  return shown_number(row.low, digits).append(interval_mark) + shown_number(row.high, digits);
}

void append_count(TextTable& cells, const char* name, const StatsTable& table,
                  std::size_t StatsRow::*count) {
  cells[0].emplace_back(name);
  for (std::size_t i = 1; i < cells.size(); ++i)
    cells[i].push_back(std::to_string(table.rows[i - 1].*count));
}

bool has_failed_runs(const StatsTable& table) {
  return std::ranges::any_of(table.rows, [](const StatsRow& row) { return row.not_passed > 0; });
}

void insert_p999(TextTable& cells, std::ptrdiff_t place, const StatsTable& table, int digits) {
  cells[0].insert(cells[0].begin() + place, for_people(digits) ? "p99.9" : "p999");
  for (std::size_t i = 1; i < cells.size(); ++i) {
    const StatsRow& row = table.rows[i - 1];
    cells[i].insert(cells[i].begin() + place,
                    statistic_cell(row, row.summary.p999, row.highest.p999, digits));
  }
}

}  // namespace

StatsTable stats_of(const std::vector<Grouped>& results, const Bootstrap& how) {
  StatsTable table;
  table.how = how;
  if (!results.empty()) table.by = results.front().by;
  for (const Grouped& of : results) {
    if (!read_alike(of.by, table.by))
      throw BrokenRun(fmt::format(
          "{}: grouped by '{}', not by '{}' like {}; use --by to name columns that both have",
          of.file, fmt::join(of.by, ","), fmt::join(table.by, ","), results.front().file));
    table.sources.push_back({of.result, of.file, of.rows, of.not_passed});
    table.has_tails = table.has_tails || of.of_operations || of.of_samples;
    for (const Group& group : of.groups) {
      for (std::size_t c = 0; c < of.columns.size(); ++c) {
        const Samples& samples = group.samples[c];
        table.rows.push_back(stats_row(of, group, c, how));
        if (results.size() != 2 || &of == &results[0] || samples.empty()) continue;
        const Samples* other = samples_in(results[0], group.key, of.columns[c]);
        if (other != nullptr && !other->empty())
          table.rows.back().ks = ks_distance(ecdf_of(*other), ecdf_of(samples));
      }
    }
  }
  return table;
}

TextTable text_table(const StatsTable& table, int digits) {
  const bool several = table.sources.size() > 1, two = table.sources.size() == 2;
  TextTable out(1);
  auto& header = out[0];
  if (several) header.push_back("result");
  header.insert(header.end(), table.by.begin(), table.by.end());
  header.insert(header.end(), {"column", "n", "mean"});
  if (for_people(digits))
    header.push_back(fmt::format("{:g} % interval", table.how.confidence * 100));
  else
    header.insert(header.end(), {"mean_low", "mean_high"});
  header.insert(header.end(), {"p50", "p90", "p99", "min", "max"});
  if (two) header.push_back("ks");
  const bool of_operations =
      std::any_of(table.rows.begin(), table.rows.end(),
                  [](const StatsRow& row) { return row.unanswered.has_value(); });
  if (of_operations) header.push_back("unanswered");
  for (const StatsRow& row : table.rows) {
    std::vector<std::string> fields;
    const auto add = [&](double value, double highest) {
      fields.push_back(statistic_cell(row, value, highest, digits));
    };
    if (several) fields.push_back(row.result);
    fields.insert(fields.end(), row.key.begin(), row.key.end());
    fields.push_back(row.column);
    const Summary& found = row.summary;
    fields.push_back(covered_runs(found.n, for_people(digits) ? row.runs : found.n));
    add(found.mean, row.highest.mean);
    if (for_people(digits)) {
      if (found.n == 0) fields.back() = no_value_text;
      fields.push_back(interval_cell(row, digits));
    } else {
      add(row.low, row.low);
      add(row.high, row.high);
    }
    add(found.p50, row.highest.p50);
    add(found.p90, row.highest.p90);
    add(found.p99, row.highest.p99);
    add(row.min, row.highest_min);
    add(found.max, row.highest.max);
    if (two) fields.push_back(row.ks ? shown_number(*row.ks, digits) : "");
    if (of_operations)
      fields.push_back(row.unanswered ? std::to_string(*row.unanswered) : std::string());
    out.push_back(std::move(fields));
  }
  if (for_people(digits) && has_failed_runs(table))
    append_count(out, "not passed", table, &StatsRow::not_passed);
  return out;
}

std::string stats_for_people(const StatsTable& table) {
  TextTable cells = text_table(table, 6);
  const std::size_t words = (table.sources.size() > 1) + table.by.size() + 1;
  if (table.has_tails)
    insert_p999(cells,
                std::find(cells[0].rbegin(), cells[0].rend(), "p99").base() - cells[0].begin(),
                table, 6);
  std::vector<std::size_t> widths(cells[0].size());
  for (const auto& row : cells)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  std::string out;
  for (const auto& row : cells) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i)
      line += i < words ? fmt::format("{:<{}}  ", row[i], widths[i])
                        : fmt::format("{:>{}}  ", row[i], widths[i]);
    out += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  }
  for (const auto& source : table.sources)
    if (source.not_passed > 0)
      out += fmt::format("{}: {} of {} runs did not pass; they are included in the statistics\n",
                         source.file, source.not_passed, source.rows);
  return out + fmt::format("interval of the mean: bootstrap, {} resamples, seed {}\n",
                           table.how.resamples, table.how.seed);
}

std::string stats_csv(const StatsTable& table) {
  TextTable cells = text_table(table, 0);
  if (table.has_tails) insert_p999(cells, std::ssize(cells[0]), table, 0);
  const auto is_incomplete = [](const StatsRow& row) {
    return row.summary.n < row.runs || row.lower_bounds > 0;
  };
  if (has_failed_runs(table) || std::ranges::any_of(table.rows, is_incomplete)) {
    if (!table.has_tails) append_count(cells, "n_runs", table, &StatsRow::runs);
    append_count(cells, "n_not_passed", table, &StatsRow::not_passed);
    append_count(cells, "n_lower_bounds", table, &StatsRow::lower_bounds);
  }
  std::string out;
  for (const auto& row : cells) {
    for (std::size_t i = 0; i < row.size(); ++i) out += (i == 0 ? "" : ",") + csv_field(row[i]);
    out += "\n";
  }
  return out;
}

Json stats_json(const StatsTable& table) {
  Json sources = Json::array(), rows = Json::array();
  for (const auto& source : table.sources)
    sources.push_back({{"result", source.result},
                       {"file", source.file},
                       {"rows", source.rows},
                       {"not_passed", source.not_passed}});
  for (const StatsRow& row : table.rows) {
    const auto value = [&](double number) {
      return row.summary.n == 0 ? Json(nullptr) : Json(number);
    };
    Json group = Json::object();
    for (std::size_t i = 0; i < row.key.size(); ++i) group[table.by[i]] = row.key[i];
    rows.push_back({{"result", row.result},
                    {"group", group},
                    {"column", row.column},
                    {"n", row.summary.n},
                    {"mean", value(row.summary.mean)},
                    {"mean_low", value(row.low)},
                    {"mean_high", value(row.high)},
                    {"p50", value(row.summary.p50)},
                    {"p90", value(row.summary.p90)},
                    {"p99", value(row.summary.p99)},
                    {"p999", value(row.summary.p999)},
                    {"min", value(row.min)},
                    {"max", value(row.summary.max)},
                    {"ks", row.ks ? Json(*row.ks) : Json(nullptr)},
                    {"unanswered", row.unanswered ? Json(*row.unanswered) : Json(nullptr)},
                    {"n_runs", row.runs > 0 ? Json(row.runs) : Json(nullptr)},
                    {"n_not_passed", row.not_passed},
                    {"n_lower_bounds", row.lower_bounds}});
  }
  return {{"confidence", table.how.confidence},
          {"resamples", table.how.resamples},
          {"seed", table.how.seed},
          {"results", sources},
          {"rows", rows}};
}

}  // namespace lockstep::sim
