// Small scenarios that make the reader reach the keys inside lists and optional objects, so that
// the catalog of keys finds their declarations. A key that none reaches has no description in the
// schema, which fails the test scenario_keys.
#pragma once

#include <string_view>
#include <vector>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {

// For declared_keys().
[[nodiscard]] std::vector<Json> key_samples(std::string_view protocol);

// Whether every scenario of the protocol must name a program.
[[nodiscard]] bool needs_program(std::string_view protocol);

}  // namespace lockstep::sim
