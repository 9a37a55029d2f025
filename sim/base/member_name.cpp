#include "sim/base/member_name.hpp"

#include <algorithm>

#include "core/text/parse_number.hpp"

namespace lockstep::sim {

std::string name_of_endpoint(NodeId id) {
  return is_client(id) ? "c" + std::to_string(id.value() - client_base)
                       : "n" + std::to_string(id.value());
}

std::optional<NodeId> parse_endpoint_name(const std::string& name) {
  if (!name.starts_with('c') && !name.starts_with('n')) return std::nullopt;
  const auto number = text::parse_number<std::uint32_t>(name.substr(1));
  if (!number || *number >= client_base) return std::nullopt;
  return NodeId(name[0] == 'c' ? client_base + *number : *number);
}

std::string nodes_field(std::vector<NodeId> nodes) {
  std::erase(nodes, nobody);
  std::sort(nodes.begin(), nodes.end());
  std::string text;
  for (const NodeId node : nodes) text += (text.empty() ? "" : " ") + member_name(node);
  return text.empty() ? "none" : text;
}

}  // namespace lockstep::sim
