// The rules of a Lamport log, looked at from outside: of clocks, stamps, what is said to be held,
// what is acknowledged, and what logs show in the end.
//
// A rule believes no machine: what a node holds durably is counted from the records it was told are
// durable, and causes are known from vector clocks (causes.hpp).
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/lamport/alphabet.hpp"
#include "core/lamport/config.hpp"
#include "core/lamport/log.hpp"
#include "sim/protocols/lamport/causes.hpp"
#include "sim/check/history.hpp"

namespace lockstep::sim {

class LamportRules {
 public:
  // Nodes are 1 .. nodes; clients are the processes behind them.
  LamportRules(std::uint32_t nodes, std::uint32_t clients, lamport::Mode mode);

  [[nodiscard]] lamport::Mode mode() const { return mode_; }
  Causes& causes() { return causes_; }

  void started(NodeId node, const std::vector<lamport::Record>& durable, FolderId folder = {});
  // Some node is told it. What was acknowledged has to be with its voters by then.
  void told(Instant now, NodeId node, const Roster& roster);
  // Whether that node is to show what the others do.
  [[nodiscard]] bool takes_part(NodeId node) const;
  [[nodiscard]] bool are_all_voters(const std::vector<NodeId>& nodes) const;  // among these
  [[nodiscard]] bool is_majority(const std::vector<NodeId>& nodes) const;  // of the voters
  [[nodiscard]] bool has_dropped() const { return !dropped_.empty(); }
  // Whether the post that got this stamp was acknowledged, under any of its stamps.
  [[nodiscard]] bool is_acknowledged(lamport::Stamp stamp) const {
    const auto found = stamps_.find(stamp);
    return found != stamps_.end() && acknowledged_.contains(found->second.first);
  }
  void told_durable(NodeId node, RecordSeq upto);
  void persisted(Instant now, NodeId node, const lamport::Record& record);
  // What a node says in one step, each with the time it says it at.
  void said(Instant now, NodeId node, lamport::LamportTime time, const lamport::Message& message);
  void said(Instant now, NodeId node, lamport::LamportTime time);
  void step_ends(NodeId node);
  void heard(Instant now, NodeId node, lamport::LamportTime told, lamport::LamportTime after);
  void stamped(Instant now, NodeId node, lamport::Stamp stamp);
  void shown(Instant now, NodeId node, lamport::Stamp stamp);
  void acknowledged(Instant now, NodeId node, lamport::Origin origin);

  // Of the nodes that reach one another, what each shows.
  struct Group {
    std::vector<std::pair<NodeId, const lamport::Log*>> logs;
  };
  // In quiet times. What a group shows at one such look, all of it shows at one that is `patience`
  // later, as equals; and where a majority is, all that was acknowledged is there.
  void judge_quiet(Instant now, const std::vector<Group>& groups, Duration patience);
  // At the end of a run, quiet or not. If every voter has every message, the logs are compared.
  void judge_end(Instant now, const std::vector<Group>& groups);
  void disturbed() {
    quiet_.reset();
    has_compared_ = false;
  }
  // Whether the logs of some group were compared after the last disturbance.
  [[nodiscard]] bool has_compared() const { return has_compared_; }
  void forget_shown(NodeId node) { at(node).shown = 0; }
  // At any time: a running node keeps what it showed.
  void judge_shown(Instant now, NodeId node, const lamport::Log& log);

  // Reports the first violation of each rule.
  void broke(const char* rule, std::string text, NodeId node, Instant now);
  [[nodiscard]] std::vector<Violation>& violations() { return violations_; }

  void append_to(std::string& key) const;  // history.cpp

 private:
  struct Write {
    RecordSeq record;
    NodeId stream;  // nobody: a bound
    lamport::Number number;
    lamport::Stamp stamp;
    std::shared_ptr<const Causes::Clock> known;  // by the node, when it wrote
    bool first = false;                          // of all nodes
  };
  struct Node {
    lamport::LamportTime told;       // the latest time it said
    lamport::LamportTime this_step;  // 0: nothing said
    RecordSeq issued;
    std::deque<Write> writes;              // not known to be durable
    FolderId folder;
    lamport::Counts durable;               // or passed over
    lamport::Counts lost_tail;             // was durable, until the disk lost it
    std::size_t delivered = 0;             // multicast: in this life
    std::size_t shown = 0;                 // replicated: in this life
  };
  struct Quiet {
    Instant at;
    std::vector<std::set<lamport::Origin>> shown;  // by any of a group
    std::set<lamport::Origin> acknowledged;
  };

  Node& at(NodeId node) { return nodes_[node.value() - 1]; }
  [[nodiscard]] bool holds(const lamport::Counts& counts, lamport::Origin origin) const;
  [[nodiscard]] std::size_t copies(const Seats& of, lamport::Origin origin) const;
  [[nodiscard]] const Roster& roster() const { return rosters_.rbegin()->second; }
  [[nodiscard]] Quiet look(Instant now, const std::vector<Group>& groups) const;
  [[nodiscard]] std::set<lamport::Origin> beyond_retention(const lamport::Log& log) const;
  void judge_group(Instant now, const Group& group, const std::set<lamport::Origin>& expected);

  lamport::Mode mode_;
  Causes causes_;
  std::vector<Node> nodes_;
  std::map<RosterNumber, Roster> rosters_;
  std::map<Seat, lamport::Counts> lost_;  // what folders held that are gone
  lamport::Counts dropped_;               // by anybody
  std::map<lamport::Stamp, std::pair<lamport::Origin, lamport::Number>> stamps_;
  std::map<lamport::Origin, std::vector<std::pair<NodeId, lamport::Number>>> places_;
  std::vector<lamport::Stamp> delivered_;  // multicast: by whoever was first
  std::set<lamport::Origin> acknowledged_;
  std::optional<Quiet> quiet_;
  std::set<std::string> broken_;  // rules that were reported
  bool has_compared_ = false;
  std::vector<Violation> violations_;
};

}  // namespace lockstep::sim
