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
  void list_processes(Thread& thread);  // process_lists.cpp; leaves other folders to the kernel

 private:
  // The real path of an open folder of /proc. Empty for any other descriptor.
  [[nodiscard]] std::string proc_folder(const Thread& thread, int descriptor) const;
  void call_with_path(Thread& thread, int index, const std::string& path);
  void open_invented_file(Thread& thread, const std::string& content, Address flags);
  std::optional<std::string> machine_file(const std::string& path);
  std::optional<std::string> process_file(const Thread& owner, const std::string& name) const;

  Jobs& jobs_;
  bool has_opened_proc_folder_ = false;
};

}  // namespace lockstep::sim::supervisor

#endif
