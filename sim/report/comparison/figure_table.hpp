// The numbers of a figure, as lockstep plot leaves them beside it, made into a table that a paper
// has room for: distribution functions become their quantiles, of other long tables rows at equal
// distances stay, and the note says so. Fractions are rounded, columns without a value left out.
#pragma once

#include "sim/report/comparison/overview.hpp"

namespace lockstep::sim {

// REQUIRES: all rows are as long as the first, which names the columns.
// Without `intervals` the columns low and high go: for a paper whose other tables have the
// bootstrap's, which would be a second value of the same thing.
[[nodiscard]] Overview::Table table_of_figure(Overview::Table numbers, bool intervals = true);

// As every table of a paper has a number, or both of "1.5 to 2.5": four digits, and all before the
// point. An availability keeps its nines. Other texts stay.
[[nodiscard]] std::string rounded_cell(const std::string& cell);

}  // namespace lockstep::sim
