// HotStuff's own invariants. They are the steps of its safety proof, so they expose a bug long
// before two replicas disagree. Each examines the latest step, which must be an honest replica's,
// and returns a description of the violation or an empty string.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/hotstuff/replica.hpp"
#include "sim/hosted/author/lockstep.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

using Replicas = Cluster<Replica>;

// A replica sends its votes in increasing rounds, and none after a timeout of the same round. With
// three-chains, neither its lock nor a vote's parent is below the grandparent of an earlier vote.
class VotingRules {
 public:
  std::string operator()(const Replicas& cluster);

 private:
  struct Promises {
    Round closed = 0, locked = 0;
  };
  std::map<NodeId, Promises> promises_;
};

// A proposal, vote or timeout is sent only after a record of its round has become durable.
class DurableVotes {
 public:
  std::string operator()(const Replicas& cluster);

 private:
  struct Disk {
    std::deque<Round> written;  // and not yet durable
    Round durable = 0;
    RecordSeq synced = {};
  };
  std::map<NodeId, Disk> disks_;
};

// A replica's highest QC names a quorum, whose honest members did vote for the block.
class GenuineCertificates {
 public:
  std::string operator()(const Replicas& cluster);

 private:
  std::map<Round, std::map<std::pair<Hash, NodeId>, BlockInfo>> cast_;
  Round forgotten_ = 0;  // the votes up to this round are no longer in cast_
  std::map<NodeId, Round> checked_;
};

// Each committed block is a child of the block that was committed at the previous height.
class CommittedChain {
 public:
  std::string operator()(const Replicas& cluster);

 private:
  std::map<Height, Hash> committed_;  // the latest heights
};

// The checkpoints of all replicas at one height have the same digest.
class EqualState {
 public:
  std::string operator()(const Replicas& cluster);

 private:
  std::map<Height, Hash> digests_;  // the latest checkpoints
};

// Under the two correct rules, the highest committed block begins a certified chain of consecutive
// rounds.
[[nodiscard]] std::string justified_commit(const Replicas& cluster);

// The voting rule never stops a replica from voting for an honest leader.
[[nodiscard]] std::string responsiveness(const Replicas& cluster);

// The round that a message belongs to, or 0 for a CheckpointVote.
[[nodiscard]] Round message_round(const Message& message);

// Null unless the effect is a notice of this type.
template <class T>
[[nodiscard]] const T* notice_in(const Effect<Alphabet>& effect) {
  const auto* notify = std::get_if<Notify<Notice>>(&effect);
  return notify == nullptr ? nullptr : std::get_if<T>(&notify->notice);
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
