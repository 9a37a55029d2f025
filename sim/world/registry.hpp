// Which protocols can be simulated: our own, and those that a program adds.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "sim/scenario/format_lookup.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim {

// How the registry reaches the layers above it. sim/cmd/registration.cpp registers this table
// before main() and before the constructors of static objects.
struct LinkedProtocols {
  std::deque<Protocol> (*built_in)() = nullptr;
  Protocol (*load)(const std::string& absolute_path) = nullptr;
  Outcome (*run_scheduled)(const Scenario&, const RunOptions&) = nullptr;
};
void register_linked_protocols(const LinkedProtocols& linked);
// Throws std::logic_error if the program was linked without the registration.
[[nodiscard]] const LinkedProtocols& linked_protocols();

// Our own first, each at the same address for good. In a partial program (sim/cmd/partial.cmake),
// a protocol that is not linked has a name but no `run`.
[[nodiscard]] const std::deque<Protocol>& protocols();
// REQUIRES: a name that one of them has, as in every scenario that was read.
[[nodiscard]] const Protocol& protocol_named(std::string_view name);
[[nodiscard]] RunFunction runner_of(std::string_view protocol);
// Runs a scenario that has a `schedule` (sim/search/explore/replay.hpp). Throws ScenarioError.
[[nodiscard]] Outcome run_scheduled(const Scenario& scenario, const RunOptions& options);

// Call this before any scenario is read. The protocol replaces a built-in one of the same name.
// Throws std::invalid_argument if the record is incomplete, or if the name was added before.
void add_protocol(Protocol protocol);
// For a built-in protocol that only some programs link. Does nothing if the name is in use.
void add_built_in(Protocol protocol);
// Whether the name means a built-in protocol that no outside protocol has replaced.
[[nodiscard]] bool is_built_in(std::string_view name);

// The protocol that a program implements (sim/hosted/child/program.hpp). The first call for a file
// runs the program and registers the protocol under the file's name. Throws std::runtime_error.
[[nodiscard]] const Protocol& protocol_in(const std::string& path);
// From now on protocol_in() runs nothing, and throws this message.
void forbid_programs(std::string reason);

// The entries of LinkedProtocols, with run_scheduled. sim/protocols/built_in.cpp defines all three,
// unless a program does so itself in order to link fewer protocols.
namespace detail {
[[nodiscard]] std::deque<Protocol> built_in_protocols();
[[nodiscard]] Protocol load_protocol(const std::string& absolute_path);
}  // namespace detail

}  // namespace lockstep::sim
