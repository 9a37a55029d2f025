// Which protocols can be simulated: our own, and those that a program adds.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "sim/protocols/protocol.hpp"

namespace lockstep::sim {

// Our own first, each at the same address for good.
[[nodiscard]] const std::deque<Protocol>& protocols();
// REQUIRES: a name that one of them has, as in every scenario that was read.
[[nodiscard]] const Protocol& protocol_named(std::string_view name);
[[nodiscard]] RunFunction runner_of(std::string_view protocol);
// Runs a scenario that has a `schedule` (sim/explore/replay.hpp). Throws ScenarioError.
[[nodiscard]] Outcome run_scheduled(const Scenario& scenario, const RunOptions& options);

// Before any scenario is read. Throws std::invalid_argument where the record is not whole or
// another protocol has its name.
void add_protocol(Protocol protocol);

// Whether a scenario's `protocol` is the path of a program, such as "ring.py", rather than a name.
[[nodiscard]] inline bool names_program(std::string_view protocol) {
  return protocol.find_first_of("./") != std::string_view::npos;
}
// The protocol that a program implements (sim/child/program.hpp). The first call for a file runs
// the program and registers the protocol under the file's name. Throws std::runtime_error.
[[nodiscard]] const Protocol& protocol_in(const std::string& path);
// From now on protocol_in() runs nothing, and throws this message.
void forbid_programs(std::string reason);

}  // namespace lockstep::sim
