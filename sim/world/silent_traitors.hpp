// The traitors that drop every message to some or all other nodes. Their own state says nothing of
// that, so the timeline of serving.hpp takes such a link for cut, and a node that sends to nobody
// for down.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/scenario/treason.hpp"
#include "sim/world/faults/links.hpp"

namespace lockstep::sim {

class SilentTraitors {
 public:
  explicit SilentTraitors(std::uint32_t nodes) : nodes_(nodes) {}

  // `does` is null when the node is honest again. Nodes are counted from 0.
  void note(std::uint32_t node, const std::vector<Treason>* does);

  [[nodiscard]] bool none() const { return ignored_.empty(); }
  [[nodiscard]] bool sends_nothing(std::uint32_t node) const;
  // The links with a further cut wherever a traitor that sends to some nodes ignores another.
  [[nodiscard]] Links with_cuts(Links links) const;

 private:
  std::uint32_t nodes_;
  std::map<std::uint32_t, EndpointSet> ignored_;  // by traitor: the other nodes that hear nothing
};

}  // namespace lockstep::sim
