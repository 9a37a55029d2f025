// Lends this process's stdin to a debugger in the protocol's child process, and knows the step at
// which to stop. Without a Debugger, as in a campaign, the child process skips its breakpoints.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep::sim {

// Thrown when the user quits the debugger.
struct DebuggerQuit {};

class Debugger {
 public:
  explicit Debugger(std::optional<std::uint64_t> break_at);
  ~Debugger();
  Debugger(const Debugger&) = delete;
  Debugger& operator=(const Debugger&) = delete;

  static inline Debugger* current = nullptr;

  // Steps count from 1, as in traces. A second pass over the same steps skips all breakpoints.
  void begin_step(std::uint64_t number);
  void end_step() { begin_step(step_ + 1); }
  // Returns true once, when the step `break_at` has been reached.
  [[nodiscard]] bool take_break();

  // The answer to a debugging call of the step protocol, or nothing for any other call.
  [[nodiscard]] static std::optional<std::string> answer(std::string_view call);

 private:
  std::optional<std::uint64_t> break_at_;
  std::uint64_t step_ = 1, stopped_in_ = 0;
  bool may_stop_, break_taken_ = false;
};

}  // namespace lockstep::sim
