// The figures of an emergency room, as a scenario gives them and as an order carries them.
#pragma once

#include <string_view>

#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

// All six; what is left out is 0. Refuses more free beds or doctors than there are.
[[nodiscard]] Json read_hospital_figures(const Value& value);

// The verb of a Tell is this and the figures.
inline constexpr std::string_view hospital_verb = "hospital ";

}  // namespace lockstep::sim
