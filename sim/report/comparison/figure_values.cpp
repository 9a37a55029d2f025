#include "sim/report/comparison/figure_values.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include "core/text/parse_number.hpp"
#include "sim/report/comparison/figure_table.hpp"
#include "sim/report/comparison/stored_marks.hpp"

namespace lockstep::sim {
namespace {

using PlotRow = std::vector<std::string>;

constexpr std::size_t most_value_columns = 9, most_value_rows = 12;

// " (ms)" of "latency (ms)".
std::string unit_of_label(const std::string& label) {
  const auto at = label.rfind(" (");
  return at != label.npos && label.ends_with(')') ? label.substr(at) : "";
}

// "latency p50 (ms)" of "latency_p50_ms".
std::string column_in_words(std::string name) {
  for (const auto& [suffix, unit] :
       {std::pair("_per_s", " (1/s)"), std::pair("_ms", " (ms)"), std::pair("_s", " (s)")}) {
    if (!name.ends_with(suffix)) continue;
    name = name.substr(0, name.rfind(suffix)) + unit;
    break;
  }
  std::ranges::replace(name, '_', ' ');
  return name;
}

bool has_column(const PlotRow& header, const char* name) {
  return std::ranges::find(header, name) != header.end();
}

std::string heading_of_column(const std::string& name, const PlotRow& header,
                              const PlotLabels& labels) {
  // The values of a distribution function and of a histogram lie along x.
  const bool along_x = has_column(header, "p50") || has_column(header, "share");
  const std::string unit = unit_of_label(along_x ? labels.x : labels.y);
  const std::map<std::string, std::string> known{
      {"series", labels.legend},
      {"x", labels.x},
      {"y", labels.y},
      {"box", labels.x},
      {"row", labels.y},
      {"column", labels.x},
      {"value", has_column(header, "row") ? labels.colours : ""},
      {"throughput", labels.x},
      {"throughput_low", "error bar from" + unit_of_label(labels.x)},
      {"throughput_high", "error bar to" + unit_of_label(labels.x)},
      {"latency", labels.y},
      {"low", "error bar from" + unit},
      {"high", "error bar to" + unit},
      {"n", "values"},
      {"n_total", "out of"},
      {"n_lower_bounds", "lower bounds"},
      {"n_not_passed", "runs not passed"}};
  if (const auto found = known.find(name); found != known.end() && !found->second.empty())
    return found->second;
  if (const auto q =
          text::parse_number<double>(name.substr(name.starts_with('q') ? 1 : name.size())))
    return fmt::format("p{:g}{}", 100 * *q, unit);
  for (const char* value : {"mean", "min", "p50", "p90", "p99", "max", "from", "to"}) {
    if (name == value) return name + unit;
  }
  if (name.starts_with("formula_")) return column_in_words(name) + unit;
  return column_in_words(name);
}

// A row of a plot's CSV file, read by the names of its columns.
class PlotPoint {
 public:
  PlotPoint(const PlotRow& header, const PlotRow& row) : header_(header), row_(row) {}

  std::string operator[](const std::string& name) const {
    const auto place = static_cast<std::size_t>(std::ranges::find(header_, name) - header_.begin());
    return place < row_.size() ? row_[place] : "";
  }
  [[nodiscard]] std::string series() const {
    const std::string panel = (*this)["panel"], name = (*this)["series"];
    return panel + (panel.empty() || name.empty() ? "" : ", ") + name;
  }
  [[nodiscard]] std::string marked(const std::string& column) const {
    const std::string value = (*this)[column];
    const bool is_partial = !value.empty() && count("n") < count("n_total");
    return fmt::format(
        "{}{}{}{}", !value.empty() && count("n_lower_bounds") > 0 ? bounded_mark.sign : "",
        value.empty() ? no_value_text : rounded_cell(value), is_partial ? partial_mark.sign : "",
        count("n_not_passed") > 0 ? not_passed_mark.sign : "");
  }

 private:
  [[nodiscard]] double count(const char* name) const {
    return text::parse_number<double>((*this)[name]).value_or(0);
  }
  const PlotRow& header_;
  const PlotRow& row_;
};

// "150–300" of "150..300 ms", where the label has that unit.
std::string place_in_words(std::string x, const std::string& label) {
  if (const std::string unit = unit_of_label(label); unit.size() > 3) {
    const std::string written = " " + unit.substr(2, unit.size() - 3);
    if (x.ends_with(written)) x.resize(x.size() - written.size());
  }
  if (const auto at = x.find(".."); at != x.npos) return x.replace(at, 2, "–");
  return rounded_cell(x);
}

Overview::Table values_along_x(const std::vector<PlotRow>& points, const PlotLabels& labels) {
  PlotRow header{labels.x.empty() ? "x" : labels.x};
  std::vector<PlotRow> rows;
  for (std::size_t r = 1; r < points.size(); ++r) {
    const PlotPoint point(points[0], points[r]);
    const std::string x = place_in_words(point["x"], labels.x), series = point.series();
    const auto column =
        static_cast<std::size_t>(std::find(header.begin() + 1, header.end(), x) - header.begin());
    if (column == header.size()) header.push_back(x);
    auto row = std::ranges::find_if(rows, [&](const PlotRow& own) { return own[0] == series; });
    if (row == rows.end()) row = rows.insert(rows.end(), PlotRow{series});
    row->resize(std::max(row->size(), column + 1));
    (*row)[column] = point.marked("y");
  }
  for (PlotRow& row : rows) row.resize(header.size());
  rows.insert(rows.begin(), header);
  return {labels.y, rows, ""};
}

Overview::Table values_of_quantiles(const std::vector<PlotRow>& curves, const PlotLabels& labels) {
  std::vector<PlotRow> rows{{"quantile", "min", "p50", "p90", "p99", "max"}};
  for (std::size_t r = 1; r < curves.size(); ++r) {
    const PlotPoint curve(curves[0], curves[r]);
    PlotRow row{curve.series()};
    for (std::size_t c = 1; c < rows[0].size(); ++c) row.push_back(curve.marked(rows[0][c]));
    rows.push_back(std::move(row));
  }
  return {labels.x, rows, ""};
}

}  // namespace

Overview::Table with_plot_headings(Overview::Table table, const PlotLabels& labels) {
  if (table.rows.empty()) return table;
  const PlotRow header = table.rows[0];
  for (std::string& name : table.rows[0]) name = heading_of_column(name, header, labels);
  return table;
}

Overview::Table values_of_plot(const Overview::Table& numbers, const PlotLabels& labels) {
  if (numbers.rows.size() < 2 || !has_column(numbers.rows[0], "x")) return {};
  Overview::Table table;
  if (has_column(numbers.rows[0], "y"))
    table = values_along_x(numbers.rows, labels);
  else if (has_column(numbers.rows[0], "share"))
    table = values_of_quantiles(table_of_figure(numbers).rows, labels);
  if (table.rows.size() < 2 || table.rows.size() > most_value_rows + 1 ||
      table.rows[0].size() > most_value_columns + 1)
    return {};
  // The values of a series that are plain numbers need the name of their column.
  for (std::size_t r = 1; r < table.rows.size(); ++r) {
    std::string& name = table.rows[r][0];
    if (!labels.legend.empty() && name.find_first_of("0123456789") == 0)
      name = fmt::format("{} {}", labels.legend, name);
  }
  return table;
}

}  // namespace lockstep::sim
