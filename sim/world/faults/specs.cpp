// The table of all kinds of faults.
#include <type_traits>

#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/faults.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/faults/server_specs.hpp"

namespace lockstep::sim {

const FaultSpec& spec_of(const FaultAction& action) {
  if (const auto* tell = std::get_if<Tell>(&action)) {
    if (tell->verb == kill_verb) return kill_spec;
    if (const auto order = ServerOrder::of_verb(tell->verb)) {
      if (const FaultSpec* const spec = find_server_spec(order->key)) return *spec;
    }
  }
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

}  // namespace lockstep::sim
