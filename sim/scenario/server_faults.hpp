// The faults that only unmodified servers have, and the keys of `fuzz` that only they have.
//
// A user's protocol may have requests with the names of these faults. So fault_traits() does not
// know their rows, and code that handles servers asks traits_for_servers().
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/fault_type.hpp"

namespace lockstep::sim {

class Reader;

// These three are defined in fault_traits.cpp.
[[nodiscard]] std::span<const FaultTraits> server_fault_table();
[[nodiscard]] const FaultTraits& traits_for_servers(std::string_view key);
// The kinds that a campaign on servers generates only if `fuzz.faults` names them.
[[nodiscard]] std::vector<std::string> optional_server_faults();

// Whether the fault destroys durable data, so that only a minority of the nodes may suffer it.
[[nodiscard]] inline bool destroys_data(FaultType kind) {
  return kind->keeps_victims && kind->family != FaultTraits::Family::byzantine;
}

// Such a fault is a Tell, whose verb also serves as the order to the node.
struct ServerOrder {
  std::string key;
  std::string option;  // a grace period, a process's name, a task or a pattern; may be empty

  // The part of the verb after the key. The arguments of a user's request are JSON, so they differ.
  [[nodiscard]] std::string arguments() const;
  [[nodiscard]] static std::optional<ServerOrder> of_verb(std::string_view verb);
};

struct CountRange {
  std::uint32_t low = 1, high = 1;
};

struct ServerFuzzing {
  std::vector<std::string> tasks, processes, files;  // empty if the key is absent
  std::optional<CountRange> keys, clients, rate;     // the rate is in operations per second
};

// Takes only these keys. Throws ScenarioError.
[[nodiscard]] ServerFuzzing read_server_fuzzing(Reader& fuzz);

}  // namespace lockstep::sim
