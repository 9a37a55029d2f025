// Two-phase commit in the model checker SPIN, as the baseline of `bench explore`.
#pragma once

#include <cstdint>
#include <string>

#include "sim/hosted/maelstrom/scratch_directory.hpp"

namespace lockstep::sim {

// Both functions throw std::runtime_error if a tool fails.
class SpinVerifier {
 public:
  // Generates and compiles the verifier. `states` sizes its hash table.
  SpinVerifier(unsigned participants, std::uint64_t states);
  // Returns the number of distinct states.
  [[nodiscard]] std::uint64_t search() const;

 private:
  std::string shell(const std::string& command, const std::string& input = "") const;

  maelstrom::ScratchDirectory directory_;
  std::uint64_t states_;
};

}  // namespace lockstep::sim
