// What the requests in `faults` do, for `lockstep help`, the schema and the manual's tables. The
// faults themselves are described in sim/scenario/fault_traits.cpp.
#pragma once

#include <span>
#include <string_view>

namespace lockstep::sim {

struct RequestDescription {
  std::string_view key;
  // Markdown, as in sim/scenario/key.hpp.
  std::string_view effect;
  std::string_view example = {};
};

[[nodiscard]] std::span<const RequestDescription> request_descriptions();

}  // namespace lockstep::sim
