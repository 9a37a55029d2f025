// WriteOrder checks that a write which finished before another one began has the lower revision.
// The Ledger checks that watches get all changes in the order of revisions. Together they show that
// watches follow real time, and that a watch which starts after a write misses no later write.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "core/groups/node.hpp"
#include "sim/protocols/store/check/findings.hpp"

namespace lockstep::sim::sharded {

class WriteOrder {
 public:
  explicit WriteOrder(store::Findings& findings) : findings_(findings) {}

  // Notes the writes that begin and finish at a coordinator, which knows of that cluster level.
  void stepped(Instant now, NodeId node, std::uint32_t level, const Event<groups::Alphabet>& event,
               const groups::Node::Out& effects);
  // Notes the revision of a plain write, whose reply does not name it.
  void applied(const groups::Call& call, const groups::Outcome& outcome, kv::Revision revision);

 private:
  using WriteId = std::pair<kv::SessionId, kv::Serial>;
  struct Beginning {
    kv::Revision finished;
    std::uint64_t old_steps = 0;
    kv::Revision applied = {};
  };

  store::Findings& findings_;
  std::map<WriteId, Beginning> writes_;  // as of their first attempts
  std::map<std::pair<NodeId, RequestId>, WriteId> attempts_;
  kv::Revision finished_;        // the highest revision of a finished write
  std::uint64_t old_steps_ = 0;  // at a level without the clock, which exempt concurrent writes
};

}  // namespace lockstep::sim::sharded
