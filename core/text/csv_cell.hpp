// Cells of the CSV files that Lockstep writes.
//
// A spreadsheet evaluates a cell that begins with =, +, - or @, even in quotes. Such a text gets a
// leading apostrophe unless it is a number. plots/csv_cell.py follows the same rule.
#pragma once

#include <string>
#include <string_view>

namespace lockstep::text {

// Adds the apostrophe and the quotes of RFC 4180 where they are needed.
[[nodiscard]] std::string csv_cell(std::string_view text);
// Removes that apostrophe from a cell whose quotes are already removed.
[[nodiscard]] std::string csv_cell_text(std::string cell);

}  // namespace lockstep::text
