#include "sim/scenario/faults.hpp"

#include <type_traits>

#include "sim/scenario/fault_spec.hpp"

namespace lockstep::sim {

const FaultSpec& spec_of(const FaultAction& action) {
  return std::visit(
      []<class Action>(const Action& a) -> const FaultSpec& {
        if constexpr (requires { Action::specs; }) {
          return Action::specs[static_cast<std::size_t>(a.kind)];
        } else {
          return Action::spec;
        }
      },
      action);
}

const std::vector<const FaultSpec*>& fault_specs() {
  static const auto specs = []<class... Actions>(const std::variant<Actions...>*) {
    std::vector<const FaultSpec*> list;
    const auto add = [&]<class Action>(const Action*) {
      if constexpr (requires { Action::specs; }) {
        for (const FaultSpec& spec : Action::specs) list.push_back(&spec);
      } else if constexpr (!std::is_same_v<Action, Tell>) {
        list.push_back(&Action::spec);
      }
    };
    (add(static_cast<const Actions*>(nullptr)), ...);
    return list;
  }(static_cast<const FaultAction*>(nullptr));
  return specs;
}

const FaultSpec* find_fault_spec(std::string_view key) {
  for (const FaultSpec* spec : fault_specs()) {
    if (spec->key == key) return spec;
  }
  return nullptr;
}

std::string key_of(const FaultAction& action) {
  const auto* tell = std::get_if<Tell>(&action);
  return tell != nullptr ? tell->verb.substr(0, tell->verb.find(' '))
                         : std::string(spec_of(action).key);
}

std::vector<std::vector<Target>> target_lists(const FaultAction& action) {
  using Lists = std::vector<std::vector<Target>>;
  return std::visit(
      []<class Action>(const Action& a) {
        if constexpr (requires { a.groups; }) {
          return a.groups;
        } else if constexpr (requires { a.from; }) {
          return Lists{a.from, a.to};
        } else if constexpr (requires { a.second; }) {
          return Lists{a.who, a.second};
        } else if constexpr (requires { a.who; }) {
          return Lists{a.who};
        } else {
          static_assert(std::is_empty_v<Action>, "whom it hits stands in members of these names");
          return Lists{};
        }
      },
      action);
}

std::vector<NodeId> copies_named(const FaultAction& action) {
  std::vector<NodeId> nodes;
  for (const auto& list : target_lists(action)) {
    for (const Target& target : list) {
      if (target.second) nodes.push_back(target.id);
    }
  }
  return nodes;
}

bool can_hit_copies(const FaultAction& action) {
  if (const auto* crashes = std::get_if<Crash>(&action)) return crashes->again == 0;
  if (const auto* request = std::get_if<Tell>(&action)) return request->second.empty();
  return std::holds_alternative<Wipe>(action) || std::holds_alternative<Restart>(action);
}

}  // namespace lockstep::sim
