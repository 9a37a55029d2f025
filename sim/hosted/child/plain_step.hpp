// Reads the usual result of a step without building a JSON tree: no spaces, only ASCII, keys in the
// order of the manual, and no `violations`. Any other answer is left to the general reader, which
// also reports all errors.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/hosted/machine.hpp"

namespace lockstep::child {

// The views point into the line.
struct PlainStep {
  std::string_view role, state;
  std::uint64_t term = 0, commit = 0;
  std::optional<std::uint64_t> released;
  bool has_liveness = false;  // the answer has the key `unsettled`
  std::optional<std::string_view> unsettled_rule;
  std::string_view unsettled_text;
};

// `records` counts those that the machine has persisted in earlier steps.
// Appends the effects, with timers that have no epoch yet. If the answer is not plain, returns
// nothing and leaves `effects` as it was.
[[nodiscard]] std::optional<PlainStep> read_plain_step(std::string_view line, std::uint32_t nodes,
                                                       std::uint64_t records,
                                                       hosted::Effects& effects);

}  // namespace lockstep::child
