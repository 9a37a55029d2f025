#include "sim/report/comparison/figure_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>

#include "core/text/parse_number.hpp"
#include "sim/report/comparison/stored_marks.hpp"

namespace lockstep::sim {
namespace {

using FigureRows = std::vector<std::vector<std::string>>;

constexpr std::size_t most_figure_rows = 40;

// Of the steps of one curve, whose x, share and n stand from `column` on; empty where it does not
// get there. Between two ranks as in sim/base/stats/quantiles.hpp, so that statistics say the same.
std::string quantile_of_curve(std::span<const std::vector<std::string>> steps, std::size_t column,
                              double q) {
  const double n = text::parse_number<double>(steps[0][column + 2]).value_or(1), rank = q * (n - 1);
  const auto at = [&](double whole_rank) -> std::optional<double> {
    for (const auto& step : steps) {
      if (text::parse_number<double>(step[column + 1]) > (whole_rank + 0.5) / n)
        return text::parse_number<double>(step[column]);
    }
    return std::nullopt;
  };
  const auto low = at(std::floor(rank)), high = at(std::ceil(rank));
  if (!low || !high) return "";
  return fmt::format("{:.10g}", *low + (rank - std::floor(rank)) * (*high - *low));
}

// The columns before x, share and n name a curve. Nothing where the table is of another kind.
std::optional<FigureRows> quantiles_of_curves(const FigureRows& steps) {
  const auto marks = {"x", "share", "n"};
  const auto found = std::search(steps[0].begin(), steps[0].end(), marks.begin(), marks.end());
  if (found == steps[0].end()) return std::nullopt;
  const auto names = found - steps[0].begin();
  const auto column = static_cast<std::size_t>(names);
  FigureRows rows{{steps[0].begin(), found}};
  rows[0].insert(rows[0].end(), {"n", "min", "p50", "p90", "p99", "max"});
  // From this column on, a figure counts the runs that lack a value or did not pass.
  const auto counts = std::find(found, steps[0].end(), "n_total") - steps[0].begin();
  rows[0].insert(rows[0].end(), steps[0].begin() + counts, steps[0].end());
  for (auto first = steps.begin() + 1; first != steps.end();) {
    auto& row = rows.emplace_back(first->begin(), first->begin() + names);
    const auto end = std::find_if(first, steps.end(), [&](const auto& step) {
      return !std::equal(row.begin(), row.end(), step.begin());
    });
    row.push_back((*first)[column + 2]);
    for (const double q : {0.0, 0.5, 0.9, 0.99, 1.0})
      row.push_back(quantile_of_curve({first, end}, column, q));
    row.insert(row.end(), first->begin() + counts, first->end());
    first = end;
  }
  return rows;
}

void drop_columns(FigureRows& rows, bool intervals) {
  for (std::size_t c = rows[0].size(); c-- > 0;) {
    const bool wanted = intervals || (rows[0][c] != "low" && rows[0][c] != "high");
    if (wanted &&
        std::any_of(rows.begin() + 1, rows.end(), [c](const auto& row) { return !row[c].empty(); }))
      continue;
    for (auto& row : rows) row.erase(row.begin() + static_cast<std::ptrdiff_t>(c));
  }
}

}  // namespace

std::string rounded_cell(const std::string& cell) {
  if (const auto to = cell.find(interval_mark); to != cell.npos) {
    return rounded_cell(cell.substr(0, to)).append(interval_mark) +
           rounded_cell(cell.substr(to + interval_mark.size()));
  }
  if (cell.starts_with(lower_bound_mark))
    return std::string(lower_bound_mark) + rounded_cell(cell.substr(lower_bound_mark.size()));
  const auto value = text::parse_number<double>(cell);
  if (!value || cell.find('.') == cell.npos) return cell;
  if (*value > 0.999 && *value < 1) return fmt::format("{:.7g}", *value);
  return std::abs(*value) >= 1000 ? fmt::format("{:.0f}", *value) : fmt::format("{:.4g}", *value);
}

Overview::Table table_of_figure(Overview::Table numbers, bool intervals) {
  FigureRows& rows = numbers.rows;
  if (rows.size() < 2) return {};
  if (auto quantiles = quantiles_of_curves(rows)) {
    rows = std::move(*quantiles);
    numbers.note = "quantiles, read off its curves";
  }
  if (const std::size_t all = rows.size() - 1; all > most_figure_rows) {
    const std::size_t step = (all + most_figure_rows - 1) / most_figure_rows;
    FigureRows some{rows[0]};
    for (std::size_t r = 1; r <= all; r += step) some.push_back(rows[r]);
    rows = std::move(some);
    numbers.note +=
        fmt::format("{}one in {} of its {} rows", numbers.note.empty() ? "" : "; ", step, all);
  }
  drop_columns(rows, intervals);
  if (rows[0].empty()) return {};
  for (auto& row : rows) std::transform(row.begin(), row.end(), row.begin(), rounded_cell);
  return numbers;
}

}  // namespace lockstep::sim
