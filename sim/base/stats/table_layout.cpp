#include "sim/base/stats/table_layout.hpp"

#include <algorithm>
#include <initializer_list>

#include "sim/base/stats/decomposed.hpp"
#include "sim/base/stats/quantity.hpp"

namespace lockstep::sim::table_layout {
namespace {

bool is_among(std::string_view key, std::initializer_list<std::string_view> keys) {
  return std::find(keys.begin(), keys.end(), key) != keys.end();
}
bool is_total(std::string_view key) { return is_among(key, {"total", "totals", "grand_total"}); }
bool is_aggregate(std::string_view key) {
  return is_total(key) || is_among(key, {"sum", "average", "avg", "mean"});
}

bool is_number(const std::string& cell) {
  return quantity_of(cell, true).kind == Quantity::Kind::number;
}
bool has_number(const Row& row) {
  return std::any_of(row.cells.begin(), row.cells.end(), is_number);
}

bool is_unit(const std::string& cell) {
  const std::string key = name_key(cell);
  return (key.starts_with('(') && key.ends_with(')')) ||
         (key.starts_with('[') && key.ends_with(']')) ||
         (key.ends_with("/s") && !is_number(cell)) ||
         is_among(key, {"",    "_",     "#",       "%",       "unit",         "units",   "count",
                        "ops", "ratio", "percent", "ns",      "us",           "\u00b5s", "\u03bcs",
                        "ms",  "s",     "sec",     "seconds", "milliseconds", "min",     "h",
                        "b",   "bytes", "kb",      "mb",      "gb",           "kib",     "mib",
                        "gib", "mbps"});
}
bool has_only_units(const Row& row) {
  return std::all_of(row.cells.begin(), row.cells.end(), is_unit);
}

// Spreadsheets pad short rows with empty cells, which do not count.
std::size_t width(const Row& row) {
  std::size_t cells = row.cells.size();
  while (cells > 0 && row.cells[cells - 1].empty()) --cells;
  return cells;
}

// The first column may be an index without a name.
bool has_only_names(const Row& row) {
  for (std::size_t i = row.cells.front().empty() ? 1 : 0; i < width(row); ++i)
    if (quantity_of(row.cells[i], true).kind != Quantity::Kind::text) return false;
  return true;
}

}  // namespace

std::string name_key(std::string_view name) {
  std::string key = decomposed(name);
  for (char& c : key) {
    if ('A' <= c && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    if (c == ' ' || c == '-') c = '_';
  }
  return key;
}

std::vector<std::string>::const_iterator find_column(const std::vector<std::string>& names,
                                                     const std::string& name) {
  const auto exact = std::find(names.begin(), names.end(), name);
  const auto alike = [key = name_key(name)](const auto& other) { return name_key(other) == key; };
  if (exact != names.end() || std::count_if(names.begin(), names.end(), alike) != 1) return exact;
  return std::find_if(names.begin(), names.end(), alike);
}

// A header is wider than the rows above it, or as wide and set apart by an empty line. Either way,
// a row below it must confirm that width with numbers.
std::size_t count_titles(const std::vector<Row>& top) {
  std::size_t titles = 0, widest = 0;
  bool numbers_above = false;
  for (std::size_t i = 1; i + 1 < top.size(); ++i) {
    const Row& row = top[i];
    widest = std::max(widest, width(top[i - 1]));
    numbers_above = numbers_above || has_number(top[i - 1]);
    const bool apart =
        !numbers_above && row.line > top[i - 1].line + 1 && top[i + 1].line == row.line + 1;
    const std::size_t needed = apart ? widest : widest + 1;
    if (width(row) < needed || !has_only_names(row)) continue;
    for (std::size_t k = i + 1; k < top.size(); ++k)
      if (top[k].cells.size() == row.cells.size() && width(top[k]) >= needed && has_number(top[k]))
        titles = i;
  }
  return titles;
}

bool starts_with_units(const std::vector<Row>& rows) {
  if (rows.empty() || !has_only_units(rows.front())) return false;
  const std::vector<std::string>& units = rows.front().cells;
  for (const Row& row : rows)
    for (std::size_t i = 0; i < std::min(units.size(), row.cells.size()); ++i)
      if (!units[i].empty() && is_number(row.cells[i])) return true;
  return false;
}

std::string summary_label(const std::vector<std::string>& cells) {
  const auto first =
      std::find_if(cells.begin(), cells.end(), [](const auto& cell) { return !cell.empty(); });
  if (first == cells.end()) return "";
  std::string key = name_key(*first);
  if (key.ends_with(':')) key.pop_back();
  const bool known = is_aggregate(key) || key.ends_with("_total") ||
                     is_among(key, {"subtotal", "median", "min", "max", "count", "stdev"});
  return known ? key : "";
}

Summaries find_summaries(const std::map<std::size_t, std::string>& labels, std::size_t rows) {
  Summaries found;
  if (labels.size() == rows) return found;
  std::map<std::string, std::size_t> uses;
  for (const auto& entry : labels) ++uses[entry.second];
  // Words such as "max" can also name a measurement, so they count only in a footer.
  std::size_t footer = rows;
  bool has_footer = false;
  while (labels.contains(footer - 1) && uses[labels.at(footer - 1)] == 1)
    has_footer = is_aggregate(labels.at(--footer)) || has_footer;
  for (const auto& [row, label] : labels) {
    if (is_total(label))
      (uses[label] == 1 ? found.skipped : found.doubtful).push_back(row);
    else if (label.ends_with("_total") ? uses.contains("grand_total")
                                       : label == "subtotal" || (has_footer && row >= footer))
      found.skipped.push_back(row);
  }
  return found;
}

}  // namespace lockstep::sim::table_layout
