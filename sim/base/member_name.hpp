// How a violation calls a node: "n3", "nobody".
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/strong.hpp"

namespace lockstep::sim {

[[nodiscard]] inline std::string member_name(NodeId node) {
  return node == nobody ? "nobody" : "n" + std::to_string(node.value());
}

// "n3" or "c1".
[[nodiscard]] std::string name_of_endpoint(NodeId id);
[[nodiscard]] std::optional<NodeId> parse_endpoint_name(const std::string& name);
// "n1 n3", or "none".
[[nodiscard]] std::string nodes_field(std::vector<NodeId> nodes);

}  // namespace lockstep::sim
