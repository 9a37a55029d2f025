// What must hold of actions under fencing tokens and of reads at followers, judged from what their
// askers are told and what the stores show.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/kv/store.hpp"
#include "sim/check/history.hpp"
#include "sim/protocols/one_leader/joint.hpp"

namespace lockstep::sim::one_leader {

class ActionRules {
 public:
  // A node's store, after each entry that it has applied, or several.
  void applied(Instant now, NodeId node, raft::LogIndex index, const kv::Store& store);
  // `in_store`: or on the members' own resources.
  void begun(const ActionBegun& action, bool in_store);
  void done(Instant now, NodeId node, const ActionDone& action);
  // By indexes: a history shows an old state only where a client had heard of a newer one.
  void read(Instant now, NodeId node, const ReadAtFollower& word, raft::LogIndex applied);

  [[nodiscard]] bool has_taken_over() const { return has_taken_over_; }
  [[nodiscard]] std::vector<Violation>& violations() { return violations_; }

 private:
  struct Begun {
    ActionBegun action;
    fencing::Token granted;  // before that
    bool in_store = false;
  };
  struct Acknowledged {
    fencing::Token token;
    raft::LogIndex by;  // in the store by this index; 0: when all is taken over
  };

  fencing::Token granted_;  // the newest that any store has shown
  raft::LogIndex applied_;  // likewise
  std::map<RequestId, Begun> begun_;
  std::map<kv::Ticket, raft::LogIndex> reads_;  // what was applied anywhere when each began
  std::map<std::string, Acknowledged> acknowledged_;
  bool has_taken_over_ = false;
  std::vector<Violation> violations_;
};

}  // namespace lockstep::sim::one_leader
