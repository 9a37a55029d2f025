// Recognises the rows of a spreadsheet that are not measurements: titles, units and summaries.
// lockstep/_plots/table_layout.py follows the same rules; see docs/reference/statistics.md.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim::table_layout {

struct Row {
  std::size_t line = 0;
  std::vector<std::string> cells;
};

// How many rows at the top of a table are searched for the header.
inline constexpr std::size_t top_rows = 30;

// Equal for names that differ only in ASCII letter case, in spaces and hyphens for underscores,
// or in how their accents are encoded.
[[nodiscard]] std::string name_key(std::string_view name);
// The column with exactly this name, or else the only one with the same key; otherwise end().
[[nodiscard]] std::vector<std::string>::const_iterator find_column(
    const std::vector<std::string>& names, const std::string& name);

// The number of title rows above the header. `top` holds the first rows that are not empty.
[[nodiscard]] std::size_t count_titles(const std::vector<Row>& top);
// Whether the first of these rows holds only units, for numbers in the rows below it.
[[nodiscard]] bool starts_with_units(const std::vector<Row>& rows);

// The key of the row's first filled cell if that reads like "Total" or "Average"; otherwise empty.
[[nodiscard]] std::string summary_label(const std::vector<std::string>& cells);

struct Summaries {
  std::vector<std::size_t> skipped;   // ascending
  std::vector<std::size_t> doubtful;  // several rows called "Total", which may be a category
};
// `labels` holds the summary labels of a table with `rows` rows, by row.
[[nodiscard]] Summaries find_summaries(const std::map<std::size_t, std::string>& labels,
                                       std::size_t rows);

}  // namespace lockstep::sim::table_layout
