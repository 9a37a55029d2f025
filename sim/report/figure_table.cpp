#include "sim/report/figure_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

namespace lockstep::sim {
namespace {

using FigureRows = std::vector<std::vector<std::string>>;

constexpr std::size_t most_figure_rows = 40;

std::optional<double> number_of_cell(const std::string& cell) {
  double value = 0;
  const auto read = std::from_chars(cell.data(), cell.data() + cell.size(), value);
  if (read.ec != std::errc() || read.ptr != cell.data() + cell.size()) return std::nullopt;
  return value;
}

// Four digits, and all before the point. An availability keeps its nines.
std::string rounded_cell(const std::string& cell) {
  const auto value = number_of_cell(cell);
  if (!value || cell.find('.') == cell.npos) return cell;
  if (*value > 0.999 && *value < 1) return fmt::format("{:.7g}", *value);
  return std::abs(*value) >= 1000 ? fmt::format("{:.0f}", *value) : fmt::format("{:.4g}", *value);
}

// Where each distribution function first reaches a share; empty where it never does. The columns
// before x, share and n name a curve. Nothing where the table is of another kind.
std::optional<FigureRows> quantiles_of_curves(const FigureRows& steps) {
  constexpr double shares[] = {0, 0.5, 0.9, 0.99, 1};
  const auto marks = {"x", "share", "n"};
  const auto found = std::search(steps[0].begin(), steps[0].end(), marks.begin(), marks.end());
  if (found == steps[0].end()) return std::nullopt;
  const auto names = found - steps[0].begin();
  FigureRows rows{{steps[0].begin(), found}};
  rows[0].insert(rows[0].end(), {"n", "min", "p50", "p90", "p99", "max"});
  std::size_t reached = 0;
  for (std::size_t r = 1; r < steps.size(); ++r) {
    const auto step = steps[r].begin() + names;
    if (r == 1 || !std::equal(steps[r].begin(), step, rows.back().begin())) {
      rows.emplace_back(steps[r].begin(), step).push_back(step[2]);
      reached = 0;
    }
    for (; reached < std::size(shares) && number_of_cell(step[1]) >= shares[reached]; ++reached)
      rows.back().push_back(step[0]);
  }
  for (auto& row : rows) row.resize(rows[0].size());
  return rows;
}

void drop_empty_columns(FigureRows& rows) {
  for (std::size_t c = rows[0].size(); c-- > 0;) {
    if (std::any_of(rows.begin() + 1, rows.end(), [c](const auto& row) { return !row[c].empty(); }))
      continue;
    for (auto& row : rows) row.erase(row.begin() + static_cast<std::ptrdiff_t>(c));
  }
}

}  // namespace

Overview::Table table_of_figure(Overview::Table numbers) {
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
  drop_empty_columns(rows);
  if (rows[0].empty()) return {};
  for (auto& row : rows) std::transform(row.begin(), row.end(), row.begin(), rounded_cell);
  return numbers;
}

}  // namespace lockstep::sim
