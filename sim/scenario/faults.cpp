#include "sim/scenario/faults.hpp"

#include <type_traits>

namespace lockstep::sim {

static void for_each_target_list(const FaultAction& action, const auto& visit) {
  std::visit(
      [&]<class Action>(const Action& a) {
        if constexpr (requires { a.groups; }) {
          for (const std::vector<Target>& group : a.groups) visit(group);
        } else if constexpr (requires { a.from; }) {
          visit(a.from);
          visit(a.to);
        } else if constexpr (requires { a.who; }) {
          visit(a.who);
          if constexpr (requires { a.second; }) visit(a.second);
        } else {
          static_assert(std::is_empty_v<Action>, "whom it hits stands in members of these names");
        }
      },
      action);
}

std::vector<std::vector<Target>> target_lists(const FaultAction& action) {
  std::vector<std::vector<Target>> lists;
  lists.reserve(2);
  for_each_target_list(action, [&](const std::vector<Target>& list) { lists.push_back(list); });
  return lists;
}

std::vector<NodeId> copies_named(const FaultAction& action) {
  std::vector<NodeId> nodes;
  for_each_target_list(action, [&](const std::vector<Target>& list) {
    for (const Target& target : list) {
      if (target.second) nodes.push_back(target.id);
    }
  });
  return nodes;
}

bool fires_timer(const FaultAction& action) {
  const auto* tell = std::get_if<Tell>(&action);
  return tell != nullptr && !tell->timer.empty();
}

bool can_hit_copies(const FaultAction& action) {
  if (const auto* crashes = std::get_if<Crash>(&action)) return crashes->again == 0;
  if (const auto* request = std::get_if<Tell>(&action))
    return request->second.empty() && request->timer.empty();
  return std::holds_alternative<Wipe>(action) || std::holds_alternative<Restart>(action);
}

}  // namespace lockstep::sim
