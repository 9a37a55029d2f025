// "extends": a scenario that says only what is different from another file.
//
// Objects are merged key by key; lists and all else are replaced. "without" names keys of the other
// file that are left out. An error names the file in which the wrong value stands.
#pragma once

#include "sim/scenario/reader.hpp"

namespace lockstep::sim {

// The whole scenario, which names no other. Refuses a chain of more than 16 files, and so a circle.
[[nodiscard]] Document extended(Document document);

// `base` with what `changes` says instead.
[[nodiscard]] Document merged(const Value& base, const Value& changes);

}  // namespace lockstep::sim
