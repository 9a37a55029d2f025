// The operator of a hosted protocol (sim/world/console.hpp), which stops the nodes that have been
// removed from the cluster.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>

#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/run.hpp"
#include "sim/world/console.hpp"

namespace lockstep::hosted {

class Operator {
 public:
  Operator(sim::Console<MachineValue>& console, const sim::Scenario& scenario,
           const RunConfig& config)
      : console_(console), scenario_(scenario), run_(*config.run) {}

  void begin() {}
  bool takes(std::uint32_t /*node*/, std::string_view verb) {
    if (verb != stop_removed || !run_.removed_nodes) return false;
    run_.members_changed = [this] { console_.at(console_.now(), [this] { follow_members(); }); };
    follow_members();
    return true;
  }
  void hears(std::uint32_t /*node*/, const Payload& /*reply*/) {}

 private:
  // A change that was still in progress may need a stopped node again.
  void follow_members() {
    const std::set<NodeId> needed = run_.removed_nodes->needed();
    for (std::uint32_t node = 0; node < scenario_.nodes && !needed.empty(); ++node) {
      if (needed.contains(NodeId(node + 1))) {
        if (stopped_.erase(node) > 0) console_.start_node(node);
      } else if (console_.machine(node) != nullptr) {
        stopped_.insert(node);
        console_.stop_node(node, false);
      }
    }
  }

  sim::Console<MachineValue>& console_;
  const sim::Scenario& scenario_;
  Run& run_;
  std::set<std::uint32_t> stopped_;
};

}  // namespace lockstep::hosted
