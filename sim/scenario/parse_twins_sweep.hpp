// Reads `sweep.twins`.
#pragma once

#include <memory>

#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim {

// False for a list of values or an object of named cases, which is an ordinary axis called "twins".
[[nodiscard]] bool is_twins_search(const Value& twins);
// Null if the sweep has no Twins search.
[[nodiscard]] std::shared_ptr<const TwinsSweep> read_twins_sweep(Reader sweep,
                                                                 const ParseContext& context);

}  // namespace lockstep::sim
