// Blocks, and the votes and certificates that refer to them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/fields.hpp"
#include "core/base/hash.hpp"
#include "core/quorum/committee.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

using Round = std::uint64_t;   // The first proposal belongs to round 1.
using Height = std::uint64_t;  // A block's position in its chain.

// What a vote says about a block. The default value stands for the genesis block.
struct BlockInfo {
  Round round = 0;
  Round parent_round = 0;
  Height height = 0;
  Hash id;
  LOCKSTEP_FIELDS(BlockInfo, round, parent_round, height, id);
};

struct Block {
  Round round = 0;
  BlockInfo parent;
  NodeId proposer;
  std::uint32_t nonce = 0;  // Random, so that two proposals differ even without commands.
  std::vector<std::string> commands;
  LOCKSTEP_FIELDS(Block, round, parent, proposer, nonce, commands);
};

// The ID is the SHA-256 hash of the block, and so covers all of its ancestors.
[[nodiscard]] BlockInfo info_of(const Block& block);

// The total size of the commands.
[[nodiscard]] std::size_t bytes_of(const Block& block);

struct Vote {
  BlockInfo block;
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(Vote, block, signer, signature);
};

// A vote within a certificate, which names the block only once.
struct Endorsement {
  NodeId voter;
  quorum::Signature signature;
  LOCKSTEP_FIELDS(Endorsement, voter, signature);
};

// A QC: the votes of a quorum for one block. The genesis block needs no votes.
struct QuorumCertificate {
  BlockInfo block;
  std::vector<Endorsement> votes;  // in ascending order of voters
  LOCKSTEP_FIELDS(QuorumCertificate, block, votes);
};

// The signer will cast no further vote in this round.
struct TimeoutVote {
  Round round = 0;
  Round qc_round = 0;  // the round of the signer's highest QC
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(TimeoutVote, round, qc_round, signer, signature);
};

// A TC: the timeouts of a quorum for one round, in ascending order of signers. Empty means none.
using TimeoutCertificate = std::vector<TimeoutVote>;

[[nodiscard]] bool is_valid(const QuorumCertificate& qc, const quorum::Committee& committee,
                            std::uint32_t quorum);
[[nodiscard]] bool is_valid(const TimeoutCertificate& tc, const quorum::Committee& committee,
                            std::uint32_t quorum);

// Both return 0 for an empty TC.
[[nodiscard]] Round round_of(const TimeoutCertificate& tc);
[[nodiscard]] Round highest_qc_round(const TimeoutCertificate& tc);

}  // namespace built_in
}  // namespace lockstep::hotstuff
