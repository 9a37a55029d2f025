// The rules of an election whose members change and whose records are released.
//
// Configuration safety: only a folder that the roster names votes; the epochs of later lists are
// higher; who is elected by two lists has what was acknowledged before, unless it says that it
// lacks values; and where clocks keep time nobody is elected while a lease of earlier lists holds,
// nor votes while it may for all that the voter knows. Released too early: a start without the
// released records comes to the same as one with them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/advanced_bully/advanced_bully.hpp"
#include "sim/check/history.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

class AdvancedBullyChanges {
 public:
  using Alphabet = advanced_bully::Alphabet;

  explicit AdvancedBullyChanges(const Scenario& scenario);

  void exempt(NodeId node) { exempt_.insert(node); }
  // True when it is another member than at its last start.
  bool started(NodeId node, const std::vector<advanced_bully::Record>& durable,
               std::uint32_t wiped);
  void crashed(NodeId node) { nodes_[node.value() - 1].lease.reset(); }
  // Adds what it finds.
  void stepped(Instant now, const advanced_bully::AdvancedBully& machine,
               const Event<Alphabet>& event, const Effects<Alphabet>& effects,
               std::vector<Violation>& found);

  [[nodiscard]] bool has_rosters() const { return named_; }
  [[nodiscard]] const Roster& roster() const { return newest_; }  // that anybody goes by
  [[nodiscard]] bool has_vote(NodeId node, const Roster& by) const;
  [[nodiscard]] bool has_released() const { return released_; }
  // Leases across a change of members are judged only with true clocks.
  [[nodiscard]] bool judges_fully() const { return !named_ || true_clocks_; }

 private:
  struct Node {
    FolderId folder;
    Roster roster;
    std::optional<Instant> lease;
    std::vector<advanced_bully::Record> records;  // those of its start, and all since
    std::size_t found = 0;                        // at its start
    RecordSeq released;
  };
  [[nodiscard]] std::string flaw_of_election(Instant now, const Roster& roster, Epoch epoch);
  [[nodiscard]] std::string flaw_of_vote(Instant now, NodeId voter) const;
  [[nodiscard]] bool starts_alike(NodeId node, RecordSeq durable) const;

  advanced_bully::Config config_;
  bool named_, true_clocks_, checkpoints_ = false, released_ = false;
  std::vector<Node> nodes_;
  std::set<NodeId> exempt_;
  struct Grant {
    Instant until;
    Roster under;
  };
  std::map<NodeId, std::map<NodeId, Grant>> grants_;  // by voter, over its restarts, and holder
  std::map<NodeId, RosterNumber> furthest_;           // that each ever went by
  Roster newest_;
  FlatMap<RosterNumber, fencing::Token> acknowledged_;  // the highest under each
  std::map<Epoch, Roster> elections_;                   // by which each was won
};

}  // namespace lockstep::sim
