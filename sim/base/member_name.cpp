#include "sim/base/member_name.hpp"

#include <algorithm>

namespace lockstep::sim {

std::string name_of_endpoint(NodeId id) {
  return is_client(id) ? "c" + std::to_string(id.value() - client_base)
                       : "n" + std::to_string(id.value());
}

std::string nodes_field(std::vector<NodeId> nodes) {
  std::erase(nodes, nobody);
  std::sort(nodes.begin(), nodes.end());
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : " ") + member_name(node);
  return text.empty() ? "none" : text;
}

}  // namespace lockstep::sim
