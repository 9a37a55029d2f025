// Puts a new process under supervision.
#pragma once
#ifdef __x86_64__

#include <string>
#include <vector>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class Starter {
 public:
  explicit Starter(Jobs& jobs) : jobs_(jobs) {}

  void start_command(Command command, const std::vector<std::string>& arguments, bool is_last);

 private:
  void install_filter() const;

  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
