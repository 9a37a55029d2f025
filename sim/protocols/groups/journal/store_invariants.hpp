// The invariants of Raft that can be checked on any part of any nodes' histories.
//
// The simulator's RaftRules must see a cluster from its first step, which the journal of a
// long-running node no longer holds. These checks stay valid when steps or nodes are missing, and
// when the steps of different nodes are out of order. Each is reported once for each node.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/raft/configuration.hpp"
#include "core/raft/log.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim {

class StoreInvariants {
 public:
  // A node after a step.
  struct View {
    raft::ClusterId cluster;  // 0 until the log names the members
    raft::Term term;
    bool leads = false;
    raft::LogIndex commit;
    const raft::Log* log = nullptr;
    std::vector<std::pair<raft::Term, NodeId>> votes = {};  // granted in this step
  };

  // The node's next step does not continue its previous one.
  void started(NodeId node, raft::FolderId folder);
  [[nodiscard]] std::vector<Violation> stepped(Instant at, NodeId node, const View& view);

  // True if the node has never been in the same cluster as another node.
  [[nodiscard]] bool is_foreign(NodeId node) const;

 private:
  using Position = std::pair<raft::LogIndex, raft::Term>;
  struct Node {
    raft::FolderId folder;
    View view;  // after the previous step; its log is not valid
    Position last;
    std::map<std::pair<raft::ClusterId, raft::Term>, NodeId> votes;
    std::set<raft::ClusterId> clusters;
    std::set<std::string> reported;
  };
  struct Cluster {
    std::map<raft::Term, NodeId> leaders;
    std::map<raft::Term, Position> commits;  // the highest that a node in this term has known
    std::map<std::uint64_t, std::vector<std::uint64_t>> entries;  // digests, in blocks; 0: unknown
  };

  void check_leader(const View& view, Cluster& cluster);
  void check_commit(const View& view, raft::LogIndex before, Cluster& cluster);
  void report(const char* rule, const std::string& text);

  std::map<NodeId, Node> nodes_;
  std::map<raft::ClusterId, Cluster> clusters_;
  Instant at_;
  NodeId node_;
  std::vector<Violation> found_;
};

}  // namespace lockstep::sim
