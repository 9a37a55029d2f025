// Checkpoints of the store. A checkpoint is stable once f + 1 replicas have signed its digest,
// because one of them is honest. Any replica can then pass it on to a peer that has fallen behind.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/hotstuff/block.hpp"
#include "core/hotstuff/store.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

struct CheckpointVote {
  Height height = 0;
  Hash digest;  // of the snapshot after the block at that height
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(CheckpointVote, height, digest, signer, signature);
};

// The first checkpoint of a replica is the empty store, and has no votes.
struct StableCheckpoint {
  Height height = 0;
  StoreSnapshot snapshot = {};
  std::vector<CheckpointVote> votes = {};  // in ascending order of signers
  LOCKSTEP_FIELDS(StableCheckpoint, height, snapshot, votes);
};

[[nodiscard]] Hash digest_of(const StoreSnapshot& snapshot);
[[nodiscard]] bool is_valid(const StableCheckpoint& checkpoint, const quorum::Committee& committee);

// On disk, a checkpoint takes the place of the genesis block: it is a block of round 0.
[[nodiscard]] Block as_genesis(const StableCheckpoint& checkpoint);
// REQUIRES: as_genesis() made the block.
[[nodiscard]] StableCheckpoint checkpoint_in(const Block& genesis);

class Checkpoints {
 public:
  // REQUIRES: interval > 0.
  Checkpoints(Height interval, std::uint32_t votes_needed)
      : interval_(interval), votes_needed_(votes_needed) {}

  [[nodiscard]] const StableCheckpoint& stable() const { return stable_; }
  [[nodiscard]] bool is_due(Height height) const { return height % interval_ == 0; }
  // Whether a vote for this height can still be of use, and is not too far ahead.
  [[nodiscard]] bool wants(Height height, Height committed) const;

  // Adds the replica's own state, and returns its unsigned vote.
  [[nodiscard]] CheckpointVote take(Height height, StoreSnapshot snapshot);
  // REQUIRES: the vote is verified.
  void add(const CheckpointVote& vote);
  void adopt(StableCheckpoint checkpoint);

  friend bool operator==(const Checkpoints&, const Checkpoints&) = default;

 private:
  static constexpr Height window = 4;  // in intervals, to either side of the committed height

  struct Candidate {
    std::optional<StoreSnapshot> snapshot;
    Hash digest;
    std::map<NodeId, CheckpointVote> votes;
    friend bool operator==(const Candidate&, const Candidate&) = default;
  };

  Height interval_;
  std::uint32_t votes_needed_;
  StableCheckpoint stable_;
  std::map<Height, Candidate> candidates_;  // above the stable checkpoint
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
