// Runs a Python protocol in the process of a campaign's worker. A step then costs a function call
// instead of two switches between processes.
//
// The worker loads the shared library of the user's interpreter, and starts it exactly as the child
// process was started. Nothing protects the worker from the protocol, so it ends at once when a
// step takes long or breaks the step protocol. Its WorkerPool then repeats the run in a worker that
// has a child process, and only that worker reports the failure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::child {

struct InterpreterLaunch {
  std::string program;  // the protocol's file
  std::string library;  // libpython
  std::string version;
  std::vector<std::string> arguments, environment;
  // A shared library may be slower than the interpreter's own program. If a command takes longer
  // than this on average, a child process is faster.
  Duration break_even;
};

// Asks a child process how it was started. Returns nothing if the program needs its own process.
[[nodiscard]] std::optional<InterpreterLaunch> find_launch(const std::string& program);

// Calls `work` from within the interpreter, or directly if that cannot be loaded. It may end the
// process, so call it only in a worker, and only once.
void work_within_interpreter(const InterpreterLaunch& launch, const std::function<void()>& work);

// Exclusive use of the interpreter within which this process works.
class OwnInterpreter {
 public:
  // Null if there is none for this program, if it is in use, or if it is too slow.
  [[nodiscard]] static std::unique_ptr<OwnInterpreter> borrow(const std::string& program);
  ~OwnInterpreter();
  OwnInterpreter(const OwnInterpreter&) = delete;
  OwnInterpreter& operator=(const OwnInterpreter&) = delete;

  using CallHandler = std::function<std::string(std::string_view call)>;
  // The answer is valid until the next command. Ends the process if `handle` throws, or before the
  // timeout is reached.
  [[nodiscard]] std::string_view ask(std::string_view command, Duration timeout,
                                     const CallHandler& handle);

 private:
  OwnInterpreter() = default;
};

}  // namespace lockstep::child
