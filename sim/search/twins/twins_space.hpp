// Numbers all scenarios of a Twins search, so that any one can be built from its index alone.
// Counts and indices are decimal strings, because they soon exceed 64 bits.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/scenario/document.hpp"
#include "sim/scenario/twins_sweep.hpp"

namespace lockstep::sim {

class TwinsSpace {
 public:
  // REQUIRES: settings that the scenario parser accepts.
  explicit TwinsSpace(const TwinsSweep& settings);

  [[nodiscard]] std::string partitions() const;  // of the nodes and their copies
  [[nodiscard]] std::string per_round() const;   // combinations of partitions and a leader
  [[nodiscard]] std::string scenarios() const;
  // Whether the text is a decimal number below scenarios().
  [[nodiscard]] bool contains(const std::string& index) const;

  // The number of scenarios that a sweep runs: the sample, or all. Saturates at UINT64_MAX.
  [[nodiscard]] std::uint64_t selected() const;
  // The index of one of those. A sample is uniform, depends on the seed, and has no duplicates
  // (beyond 2^64 scenarios, they are merely improbable).
  // REQUIRES: place < selected().
  [[nodiscard]] std::string index_of(std::uint64_t place, std::uint64_t seed) const;

  // Adds the twins to `base`, and appends the rounds. REQUIRES: contains(index).
  [[nodiscard]] Json scenario(Json base, const std::string& index) const;

 private:
  struct Numbering;
  std::shared_ptr<const Numbering> numbering_;
};

}  // namespace lockstep::sim
