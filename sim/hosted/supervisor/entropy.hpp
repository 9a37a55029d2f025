// Random bytes, and instructions whose results differ between runs.
#pragma once
#ifdef __x86_64__

#include <array>
#include <map>
#include <string>
#include <utility>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Entropy {
 public:
  explicit Entropy(Jobs& jobs);

  long fill_randomly(const Thread& thread, Address buffer, std::size_t size);
  void rewrite_auxiliary_vector(Thread& thread);
  bool emulate_instruction(Thread& thread);
  void hide_random_instructions(Thread& thread);
  bool end_cpuid_trap(Thread& thread);
  [[nodiscard]] Random& random() { return entropy_; }

 private:
  void identify_processor(Registers& registers);
  bool links_random_device(const Thread& thread);

  Jobs& jobs_;
  Random entropy_;
  std::map<std::pair<unsigned, unsigned>, std::array<unsigned, 4>> processor_leaves_;
  std::map<std::string, bool> file_has_random_device_;
};

}  // namespace lockstep::sim::supervisor

#endif
