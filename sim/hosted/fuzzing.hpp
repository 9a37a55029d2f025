// The fuzzer's settings for a hosted protocol, derived from its description.
#pragma once

#include "sim/hosted/definition.hpp"
#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::hosted {

// The result refers to the description. Throws std::invalid_argument.
[[nodiscard]] sim::Attacks attacks_of(const Description& description);

// Whether a fault can name the role as its target.
[[nodiscard]] inline bool is_target(std::string_view role) {
  return role == "leader" || role == "follower" || role == "candidate" || role == "coordinator";
}

// The name of an argument for which the fuzzer cannot generate values, or null.
[[nodiscard]] inline const std::string* argument_without_values(const PayloadType& request) {
  for (const Field& field : request.fields) {
    if (field.kind == Field::Kind::any && field.examples.empty() && field.otherwise.empty())
      return &field.name;
  }
  return nullptr;
}

}  // namespace lockstep::hosted
