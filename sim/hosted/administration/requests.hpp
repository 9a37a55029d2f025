// The standard requests with which an operator administers a cluster
// (docs/reference/libraries.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/scenario/protocol_description.hpp"

namespace lockstep::hosted {

// Lockstep carries out this action itself. See RemovedNodes.
inline constexpr const char* stop_removed = "stop_removed";
// The optional setting by which only the first nodes are voters at the start.
inline constexpr const char* initial_voters = "initial_voters";

// Each is also the name by which `fuzz --without` switches its requests off.
inline constexpr std::string_view membership = "membership";
inline constexpr std::string_view transfers = "transfers";
inline constexpr std::string_view compaction = "compaction";
// One of the three, or "" if the request is not a standard one.
[[nodiscard]] std::string_view administration_kind(std::string_view request);

[[nodiscard]] bool changes_voters(const Description& description);
[[nodiscard]] bool has_initial_voters(const Description& description);

// Validates the declarations for a library's adapter, and removes the standard requests and events
// from Description::requests. Throws std::invalid_argument.
void complete_administration(Description& description);
// Lets scenarios use the declared requests. The format then refers to the description.
void add_administration(const Description& description, sim::ProtocolFormat& format);

}  // namespace lockstep::hosted
