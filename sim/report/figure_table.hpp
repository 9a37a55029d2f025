// The numbers of a figure, as lockstep plot leaves them beside it, made into a table that a paper
// has room for: distribution functions become their quantiles, of other long tables rows at equal
// distances stay, and the note says so. Fractions are rounded, columns without a value left out.
#pragma once

#include "sim/report/overview.hpp"

namespace lockstep::sim {

// REQUIRES: all rows are as long as the first, which names the columns.
[[nodiscard]] Overview::Table table_of_figure(Overview::Table numbers);

}  // namespace lockstep::sim
