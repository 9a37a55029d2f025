// Nodes: those of a run, by place, with what faults have made of each. Behind them stand the second
// copies that a fault adds: each has its original's name and links, and exchanges messages with
// some of the endpoints alone.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/machine.hpp"
#include "core/base/random.hpp"
#include "sim/world/alarms.hpp"
#include "sim/world/disk.hpp"
#include "sim/world/faults/adversary.hpp"
#include "sim/world/faults/clock.hpp"
#include "sim/world/faults/links.hpp"
#include "sim/world/pause_queue.hpp"

namespace lockstep::sim {

// What a protocol's watch may look at: every node's machine, none for those that are down.
template <class Machine>
struct Cluster {
  std::vector<const Machine*> machines;  // by place; null while down
  std::vector<EndpointSet> groups;       // of the live nodes, by who reaches whom
  const Links* links = nullptr;          // null: every node reaches the others of its group
};

template <class Machine>
struct SimulatedNode {
  using Alphabet = typename Machine::Alphabet;

  std::optional<Machine> machine;  // none while down
  Incarnation incarnation;
  PauseQueue pause;
  NodeClock clock;
  Alarms<typename Alphabet::Timer> alarms;
  NodeDisk<typename Alphabet::Record> disk;
  std::optional<Adversary<typename Alphabet::Message>> adversary;

  std::uint32_t copy = 0;           // place of its second copy; 0: none
  std::vector<bool> copy_talks_to;  // by endpoint; empty: both talk to all
  std::uint32_t original = 0;       // of a second copy: whose

  std::uint64_t last_obsolete_message = 0;  // messages up to this one no longer reach the node

  // Moved where the list of nodes grows, never copied.
  SimulatedNode() = default;
  SimulatedNode(SimulatedNode&&) noexcept = default;

  // The machine is gone, and what was not durable with it; of a write under way a part may be there
  // (torn). True when records were lost.
  bool crash(bool torn, Random& random) {
    const bool lost = torn ? disk.crash_torn(random) : disk.crash();
    disk.faults.waits.reset();
    machine.reset();
    alarms.clear();
    return lost;
  }
};

template <class Machine>
class Nodes {
 public:
  using Node = SimulatedNode<Machine>;

  explicit Nodes(Endpoints endpoints) : endpoints_(endpoints), nodes_(endpoints.nodes) {}

  [[nodiscard]] Node& operator[](std::uint32_t n) { return nodes_[n]; }
  [[nodiscard]] const Node& operator[](std::uint32_t n) const { return nodes_[n]; }

  [[nodiscard]] bool have_copies() const { return have_copies_; }
  [[nodiscard]] bool is_copy(std::uint32_t n) const { return n >= endpoints_.nodes; }
  [[nodiscard]] std::uint32_t endpoint_of(std::uint32_t n) const {
    return is_copy(n) ? nodes_[n].original : n;
  }
  // Whether this one of two copies, or the only one, exchanges messages with the endpoint.
  [[nodiscard]] bool talk(std::uint32_t n, std::uint32_t endpoint) const {
    if (!have_copies()) return true;
    const Node& original = nodes_[endpoint_of(n)];
    return original.copy_talks_to.empty() || original.copy_talks_to[endpoint] == is_copy(n);
  }

  // With what is on the disk of `n`, but not what waits for it. Returns the copy's place; it is
  // down. It talks to these endpoints, and the original to the others; nobody named: both to all.
  std::uint32_t add_copy(std::uint32_t n, const EndpointSet& talks_to) {
    const auto place = static_cast<std::uint32_t>(nodes_.size());
    Node& copy = nodes_.emplace_back();
    Node& node = nodes_[n];
    have_copies_ = true;
    copy.original = n;
    copy.disk = node.disk;
    copy.disk.faults = {};
    copy.disk.faults.latency = node.disk.faults.latency;
    (void)copy.disk.crash();
    node.copy = place;
    node.copy_talks_to.clear();
    if (!talks_to.empty()) node.copy_talks_to.resize(endpoints_.size());
    for (const auto endpoint : talks_to) node.copy_talks_to[endpoint] = true;
    return place;
  }
  // For good: its place stays empty.
  void end_copy(std::uint32_t n) {
    Node& copy = nodes_[nodes_[n].copy];
    copy.machine.reset();
    copy.alarms.clear();
    (void)copy.disk.crash();
    nodes_[n].copy = 0;
    nodes_[n].copy_talks_to.clear();
  }

  // Second copies are nobody's to look at.
  [[nodiscard]] Cluster<Machine> cluster(const Links& links) const {
    Cluster<Machine> view;
    EndpointSet live;
    view.machines.reserve(endpoints_.nodes);
    live.reserve(endpoints_.nodes);
    for (std::uint32_t n = 0; n < endpoints_.nodes; ++n) {
      const bool up = nodes_[n].machine.has_value() && !nodes_[n].pause.is_on();
      view.machines.push_back(up ? &*nodes_[n].machine : nullptr);
      if (up) live.push_back(n);
    }
    view.groups = links.groups_of(live);
    view.links = &links;
    return view;
  }

 private:
  Endpoints endpoints_;
  bool have_copies_ = false;
  std::vector<Node> nodes_;
};

}  // namespace lockstep::sim
