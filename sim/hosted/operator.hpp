// What Lockstep does around the nodes of a hosted protocol: it opens and closes their connections,
// and stops the nodes that have been removed from the cluster. See sim/world/console.hpp.
#pragma once

#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/random.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/run.hpp"
#include "sim/world/console.hpp"

namespace lockstep::hosted {

class Operator {
 public:
  Operator(sim::Console<MachineValue>& console, const sim::Scenario& scenario,
           const RunConfig& config)
      : console_(console), scenario_(scenario), run_(*config.run) {}

  void begin() {
    const auto& settings = run_.definition.description().connections;
    if (!settings) return;
    Connections::Simulator simulator{
        [this](Duration delay, auto what) { console_.at(console_.now() + delay, std::move(what)); },
        [this](std::uint32_t from, std::uint32_t to) { return console_.is_cut(from, to); },
        [this](std::uint32_t node, Payload event) { console_.request(node, std::move(event)); }};
    run_.connections.emplace(*settings, scenario_.nodes, mix_seed(scenario_.seed, 0x636F6E6E),
                             std::move(simulator));
  }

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
