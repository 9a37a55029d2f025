// Replays the steps of the groups in the journals of lockstepd (core/journal/groups_event.hpp), and
// checks Raft's invariants in each group. The calls correspond to those of ReplayedCluster.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/groups/node.hpp"
#include "core/journal/groups_event.hpp"
#include "sim/protocols/groups/journal/store_invariants.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

class ReplayedGroups {
 public:
  // REQUIRES: the event has a marker.
  [[nodiscard]] bool decode(std::string_view event);
  [[nodiscard]] bool is_omitted() const { return marker_ == journal::GroupsMarker::omitted; }
  [[nodiscard]] bool can_step(NodeId node) const;
  [[nodiscard]] std::uint64_t step(NodeId node, Instant now);
  void stop(NodeId node) { members_.erase(node); }
  // `cluster` is that of the node's store. A restored cluster uses the same group ids again.
  [[nodiscard]] std::vector<Violation> check_step(const TracedStep& step, raft::ClusterId cluster);

  void trace_input(TracedStep& step) const;
  void trace_effects(TracedStep& step) const;
  // A suffix for the state of the node's store; empty if the groups are not running.
  [[nodiscard]] std::string state_text(NodeId node) const;

 private:
  struct Member {
    groups::Node machine;
    std::map<groups::GroupId, FolderId> replicas = {};  // that the invariants have seen
  };

  std::map<NodeId, Member> members_;
  std::map<groups::GroupId, StoreInvariants> invariants_;
  journal::GroupsMarker marker_ = journal::GroupsMarker::omitted;
  std::optional<journal::GroupsSetup> setup_;  // if the event starts the groups
  Event<groups::Alphabet> event_;
  Effects<groups::Alphabet> effects_;
};

}  // namespace lockstep::sim
