#include "core/hotstuff/checkpoints.hpp"

#include <string>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

Hash digest_of(const StoreSnapshot& snapshot) {
  std::string bytes;
  wire::encode(snapshot, bytes);
  return sha256(bytes);
}

bool is_valid(const StableCheckpoint& checkpoint, const quorum::Committee& committee) {
  const Hash digest = digest_of(checkpoint.snapshot);
  NodeId previous;
  for (const CheckpointVote& vote : checkpoint.votes) {
    if (vote.signer <= previous || vote.height != checkpoint.height) return false;
    if (vote.digest != digest) return false;
    if (!committee.verify(vote)) return false;
    previous = vote.signer;
  }
  return checkpoint.votes.size() > committee.f();
}

// The first command holds all but the keys and values, which follow in turns.
Block as_genesis(const StableCheckpoint& checkpoint) {
  std::string bytes;
  wire::encode(
      StableCheckpoint{checkpoint.height, {{}, checkpoint.snapshot.results}, checkpoint.votes},
      bytes);
  Block genesis;
  genesis.commands.push_back(to_hex(bytes));
  for (const auto& [key, value] : checkpoint.snapshot.values) {
    genesis.commands.push_back(key);
    genesis.commands.push_back(value);
  }
  return genesis;
}

StableCheckpoint checkpoint_in(const Block& genesis) {
  const std::vector<std::string>& commands = genesis.commands;
  check(commands.size() % 2 == 1, "a stored checkpoint has a value for each key");
  StableCheckpoint checkpoint;
  const bool decoded = wire::decode_into(from_hex(commands.front()).value_or(""), checkpoint);
  check(decoded, "a stored checkpoint can be decoded");
  for (std::size_t i = 1; i < commands.size(); i += 2)
    checkpoint.snapshot.values.emplace_back(commands[i], commands[i + 1]);
  return checkpoint;
}

bool Checkpoints::wants(Height height, Height committed) const {
  if (!is_due(height) || height <= stable_.height) return false;
  return height <= committed ? candidates_.contains(height)
                             : height - committed <= window * interval_;
}

CheckpointVote Checkpoints::take(Height height, StoreSnapshot snapshot) {
  if (height > window * interval_)
    candidates_.erase(candidates_.begin(), candidates_.lower_bound(height - window * interval_));
  Candidate& own = candidates_[height];
  own.digest = digest_of(snapshot);
  own.snapshot = std::move(snapshot);
  return {height, own.digest};
}

void Checkpoints::add(const CheckpointVote& vote) {
  Candidate& candidate = candidates_[vote.height];
  candidate.votes.emplace(vote.signer, vote);
  if (!candidate.snapshot) return;
  std::vector<CheckpointVote> votes;
  for (const auto& [signer, known] : candidate.votes) {
    if (known.digest == candidate.digest && votes.size() < votes_needed_) votes.push_back(known);
  }
  if (votes.size() == votes_needed_)
    adopt({vote.height, *std::move(candidate.snapshot), std::move(votes)});
}

void Checkpoints::adopt(StableCheckpoint checkpoint) {
  stable_ = std::move(checkpoint);
  candidates_.erase(candidates_.begin(), candidates_.upper_bound(stable_.height));
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
