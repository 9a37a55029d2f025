// Writes JSON text. A campaign does that several times for each run, and Json::dump() would take
// longer than a short run.
#pragma once

#include <string>

#include "sim/scenario/document.hpp"

namespace lockstep::sim {

// The same text as json.dump(indent).
[[nodiscard]] std::string write_json(const Json& json, int indent = -1);

}  // namespace lockstep::sim
