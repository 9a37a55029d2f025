// The files through which a program would learn about the host.
#pragma once
#ifdef __x86_64__

#include <optional>
#include <string>

#include "sim/hosted/supervisor/program_state.hpp"

namespace lockstep::sim::supervisor {

class MachineFiles {
 public:
  explicit MachineFiles(Jobs& jobs) : jobs_(jobs) {}

  bool redirect_path(Thread& thread);

 private:
  void open_invented_file(Thread& thread, const std::string& content, Address flags);
  std::optional<std::string> machine_file(const std::string& path);
  std::optional<std::string> process_file(const Thread& owner, const std::string& name) const;

  Jobs& jobs_;
};

}  // namespace lockstep::sim::supervisor

#endif
