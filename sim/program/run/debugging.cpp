#include "sim/program/run/debugging.hpp"

#include <utility>

#include "sim/scenario/formats.hpp"

namespace lockstep::sim {

void add_break_flag(Word& word, std::optional<std::uint64_t>& break_at) {
  word.flag("--break-at STEP", within(break_at, 1, 1'000'000'000'000),
            "for a Python protocol: open pdb in the handler of this step");
}

std::unique_ptr<Debugger> debugger_for(const Scenario& scenario,
                                       std::optional<std::uint64_t> break_at) {
  if (!scenario.format->program.empty()) return std::make_unique<Debugger>(break_at);
  if (!break_at) return nullptr;
  throw BadUsage("--break-at: the protocol " + scenario.protocol +
                 " is not written in Python; use gdb, or replay with --until");
}

void count_steps(Debugger& debugger, RunOptions& options) {
  options.digest_listener = [&debugger, other = std::move(options.digest_listener)](
                                std::uint64_t digest, const auto& describe) {
    if (other) other(digest, describe);
    debugger.end_step();
  };
}

}  // namespace lockstep::sim
