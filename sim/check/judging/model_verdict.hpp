// What the judge says about one model, and the part of the judge that built-in protocols need.
// That part is separate so that their programs need not compile the checks of the other models.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "sim/check/consistency/consistency.hpp"
#include "sim/check/judging/evidence.hpp"

namespace lockstep::sim::judging {

using consistency::Result;

struct ModelVerdict {
  std::string model;
  Result result = {};
  std::optional<EvidenceGap> gap = {};  // only if the result is valid
  NamedOperations operations = {};      // those that the text of a violation names

  [[nodiscard]] bool is_violated() const { return result.verdict == Result::Verdict::violated; }
  [[nodiscard]] bool is_undecided() const { return result.verdict == Result::Verdict::undecided; }
};

// The result of a search for a linearization that has reached its limit.
[[nodiscard]] Result order_search_gave_up(std::string text);

// REQUIRES: the verbs are get, put, delete, append and cas.
[[nodiscard]] ModelVerdict judge_linearizable_registers(std::span<const HistoryOperation> history,
                                                        std::uint64_t steps);

}  // namespace lockstep::sim::judging
