// ReplicationWatch: heartbeats, how far followers lag, and how long a change of leader took, as
// this member sees them. It only looks on.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/raft/raft.hpp"
#include "node/telemetry/exposition.hpp"
#include "node/telemetry/histogram.hpp"
#include "node/telemetry/timeline.hpp"

namespace lockstep::node {

class ReplicationWatch {
 public:
  void sent(NodeId to, const raft::Message& message);
  void heard(NodeId from, const raft::Message& message, Instant now);
  // After each burst.
  void look_at(const raft::Raft& raft, Instant now);

  void add_metrics(Exposition& out, const raft::Raft& raft, Instant now) const;

 private:
  struct Heartbeats {
    std::uint64_t sent = 0, received = 0;
  };
  [[nodiscard]] Heartbeats heartbeats_of(NodeId peer) const;

  std::map<NodeId, Heartbeats> heartbeats_;
  raft::Term term_;             // the latest with a known leader
  std::optional<Instant> led_;  // that leader's latest sign of life
  Instant began_;               // when it became known
  Histogram failovers_;
  Timeline appended_;    // in this term, as its leader; what was there before counts from its start
  raft::LogIndex last_;  // in appended_
};

}  // namespace lockstep::node
