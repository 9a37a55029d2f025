// FaultInjection: what the links between nodes and the nodes themselves should be like, in the
// words of the fault shim of each node (POST /v1/admin/faults), and what of that a node has not
// been told yet.
//
// Both ends of a cut are told, so that it holds while one of them restarts. Delay, loss and
// duplication are the sender's.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/scenario/scenario.hpp"
#include "sim/world/fabric/layout.hpp"
#include "sim/world/faults/links.hpp"

namespace lockstep::processes {

class FaultInjection {
 public:
  // The links are those of the scenario before any fault.
  explicit FaultInjection(const sim::Scenario& scenario);

  // What the links are from here on. `calm`: loss and duplication are over (a heal ends them).
  void set_links(const sim::Links& links, bool calm);
  // Of the node itself: a key and its value; 0 means none.
  void set(std::uint32_t node, const std::string& key, double value);
  // The bodies to send to a node that has been told of everything before.
  [[nodiscard]] std::vector<std::string> take_untold(std::uint32_t node);
  void forget(std::uint32_t node);  // it starts anew, and knows of nothing

 private:
  struct Link {
    bool cut = false;
    Duration delay;
    Ratio drop, duplicate;
    friend bool operator==(const Link&, const Link&) = default;
  };
  using Key = std::pair<std::uint32_t, bool>;  // peer's place, outgoing
  struct Node {
    std::map<Key, Link> links;             // those that are not perfect
    std::map<std::string, double> values;  // those that are not 0
  };
  [[nodiscard]] static std::string body_of(const Key& key, const Link& link);

  Link usual_;
  sim::Layout layout_;
  std::vector<Node> wanted_, told_;
};

}  // namespace lockstep::processes
