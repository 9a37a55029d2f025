// Hands system calls to the simulated network and disk.
#pragma once
#ifdef __x86_64__

#include <bitset>
#include <cstdint>
#include <optional>
#include <vector>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Extensions {
 public:
  struct Installed {
    Extension* extension;
    std::bitset<512> calls;
  };

  explicit Extensions(Jobs& jobs);

  bool offer_to_extensions(Thread& thread);
  bool settle_extensions();
  [[nodiscard]] const std::vector<Installed>& installed() const { return extensions_; }
  void begin_step();

 private:
  Jobs& jobs_;
  class HandedCall;
  std::vector<Installed> extensions_;
  std::optional<std::uint64_t> settled_at_;  // a value of the counter of changes
};

}  // namespace lockstep::sim::supervisor

#endif
