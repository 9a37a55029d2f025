// The specs of the faults in sim/scenario/server_faults.hpp, and of `flip` for servers. A strike
// sends its order to the nodes, and sim/hosted/programs/server_faults.cpp carries the order out.
#pragma once

#include <string>
#include <string_view>

#include "sim/scenario/fault_spec.hpp"

namespace lockstep::sim {

class Reader;

// Null for any other key. These specs are not among fault_specs().
[[nodiscard]] const FaultSpec* find_server_spec(std::string_view key);
// The one option of such a fault, besides `who`.
[[nodiscard]] const char* option_of_server_fault(std::string_view key);
// For ProtocolFormat::read_arguments.
[[nodiscard]] std::string read_server_arguments(const std::string& key, Reader& reader);

namespace condition {
// Together with `killed`: the server must not start, but the node's processes may run to their end.
extern const Condition spared;
extern const Condition failing_write;  // its next write fails
}  // namespace condition

}  // namespace lockstep::sim
