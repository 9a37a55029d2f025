#include "sim/base/debugger.hpp"

#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <exception>
#include <iostream>
#include <utility>

#include "core/text/saved_text.hpp"
#include "sim/base/json_tree.hpp"

namespace lockstep::sim {
namespace {

// True for a terminal, a pipe and a file with content, but not for /dev/null.
bool stdin_may_have_commands() {
  struct stat input {};
  if (fstat(STDIN_FILENO, &input) != 0) return false;
  return isatty(STDIN_FILENO) != 0 || S_ISFIFO(input.st_mode) || input.st_size > 0;
}

// Returns an empty string at the end of the input.
std::string read_debugger_command() {
  std::cin.clear();  // a terminal goes on after Ctrl-D
  std::clearerr(stdin);
  for (std::string line; std::getline(std::cin, line);) {
    if (text::is_utf8(line)) return line + "\n";
    fmt::print(stderr, "lockstep: that line is not UTF-8; type it again\n");
  }
  return {};
}

}  // namespace

Debugger::Debugger(std::optional<std::uint64_t> break_at)
    : break_at_(break_at), may_stop_(break_at || stdin_may_have_commands()) {
  current = this;
}

Debugger::~Debugger() {
  current = nullptr;
  if (break_at_ > stopped_in_ && std::uncaught_exceptions() == 0)
    std::cerr << "warning: --break-at: no handler ran from step " << *break_at_
              << " on; choose an earlier step\n";
}

void Debugger::begin_step(std::uint64_t number) {
  if (number < std::exchange(step_, number)) may_stop_ = false;
}

bool Debugger::take_break() {
  return break_at_ && step_ >= *break_at_ && !std::exchange(break_taken_, true);
}

std::optional<std::string> Debugger::answer(std::string_view call) {
  if (call == "quit" && current != nullptr) throw DebuggerQuit();
  if (call == "input" && current != nullptr)
    return R"({"result":)" + hosted::json_string(read_debugger_command()) + "}";
  if (call != "debug") return std::nullopt;
  static bool warned = false;
  if (current == nullptr && !std::exchange(warned, true))
    fmt::print(stderr,
               "warning: skipped a breakpoint; to stop there, run or replay one scenario\n");
  if (current == nullptr || !current->may_stop_) return R"({"result":false})";
  current->stopped_in_ = current->step_;
  std::fflush(stdout);  // the steps that --trace has printed
  fmt::print(stderr, "stopped in step {}\n", current->step_);
  return R"({"result":true})";
}

}  // namespace lockstep::sim
