// The marks that stored tables and plots contain, and that a report must recognise.
#pragma once

#include <string_view>

namespace lockstep::sim {

// In a cell of a table: in place of a number, before a lower bound, and within an interval.
inline constexpr const char* no_value_text = "no value";
inline constexpr std::string_view lower_bound_mark = "at least ";
inline constexpr std::string_view interval_mark = " to ";

// In a plot's description, between the caption and the command (lockstep/_plots/output.py).
inline constexpr const char* plot_command_mark = " Made by: ";

}  // namespace lockstep::sim
