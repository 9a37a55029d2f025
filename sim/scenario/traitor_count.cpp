#include "sim/scenario/traitor_count.hpp"

#include <string>
#include <variant>

namespace lockstep::sim {

std::optional<std::vector<NodeId>> read_traitor_count(const Value& value, std::uint32_t nodes) {
  const Json& number = value.json();
  if (!number.is_number()) return std::nullopt;
  if (!number.is_number_integer() || number < 0 || number > nodes) {
    value.fail("the cluster has " + std::to_string(nodes) +
               " nodes; write a whole number from 0 to " + std::to_string(nodes));
  }
  std::vector<NodeId> traitors;
  for (std::uint32_t n = 1; n <= number.get<std::uint32_t>(); ++n) traitors.emplace_back(n);
  return traitors;
}

bool corrupts_nobody(const FaultAction& action) {
  const auto* const traitor = std::get_if<Traitor>(&action);
  const auto* const twins = std::get_if<Twins>(&action);
  return (traitor != nullptr && traitor->who.empty()) || (twins != nullptr && twins->who.empty());
}

}  // namespace lockstep::sim
