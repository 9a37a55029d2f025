// Looks into the processes of a server: the stack of a crash, and core files.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::sim::supervisor {

class Process;

struct Frame {
  std::string function;        // empty if there is no symbol
  std::string source = {};     // "file.c:12"; empty without debug information
  std::string module = {};     // the name of the program's or library's file, if there is one
  std::uint64_t offset = 0;    // in the module, as addr2line takes it
  bool is_of_runtime = false;  // its source belongs to the language's own library
};

struct Crash {
  // The first signal. The program's handler may then have ended the process in another way.
  int signal = 0;
  std::string process;                        // its name
  std::optional<std::uint64_t> address = {};  // that could not be accessed
  std::vector<Frame> frames = {};             // the innermost first
  bool is_stack_overflow = false;
  std::string problem = {};  // why there are no frames, and what to do
};

// A process whose threads are all stopped. It is valid until the program runs again.
struct StoppedProcess {
  // Gives the path at which a debugger will find a mapped file.
  using Relocation = std::function<std::string(const std::string&)>;

  std::string name;
  int id = 0;  // as the program sees it
  std::size_t threads = 0;
  std::string program;                  // the real path
  std::vector<std::string> code_files;  // the real paths of the program and its libraries
  // Throws std::system_error.
  std::function<void(const std::string& path, const Relocation&)> write_core;
};

// Each of these is optional.
struct Hooks {
  // Is asked while a thread computes. If it returns true, the step ends as stuck.
  std::function<bool()> is_cancelled;
  // Is called just before a crashed process ends.
  std::function<void(const StoppedProcess&)> on_crash;
};

// REQUIRES, for both: the program runs in virtual time, and is between two steps.
void set_hooks(Process& program, Hooks hooks);
[[nodiscard]] std::vector<StoppedProcess> stopped_processes_of(Process& program);

}  // namespace lockstep::sim::supervisor
