#include "core/hotstuff/block.hpp"

#include <algorithm>

#include "core/base/sha256.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

BlockInfo info_of(const Block& block) {
  std::string bytes;
  wire::encode(block, bytes);
  return {block.round, block.parent.round, block.parent.height + 1, sha256(bytes)};
}

std::size_t bytes_of(const Block& block) {
  std::size_t bytes = 0;
  for (const std::string& command : block.commands) bytes += command.size();
  return bytes;
}

bool is_valid(const QuorumCertificate& qc, const quorum::Committee& committee,
              std::uint32_t quorum) {
  if (qc == QuorumCertificate{}) return true;
  NodeId previous;
  for (const auto& [voter, signature] : qc.votes) {
    if (voter <= previous || !committee.verify(Vote{qc.block, voter, signature})) return false;
    previous = voter;
  }
  return qc.votes.size() >= quorum;
}

bool is_valid(const TimeoutCertificate& tc, const quorum::Committee& committee,
              std::uint32_t quorum) {
  NodeId previous;
  for (const TimeoutVote& vote : tc) {
    if (vote.signer <= previous || vote.round != round_of(tc) || !committee.verify(vote))
      return false;
    previous = vote.signer;
  }
  return tc.size() >= quorum;
}

Round round_of(const TimeoutCertificate& tc) { return tc.empty() ? 0 : tc.front().round; }

Round highest_qc_round(const TimeoutCertificate& tc) {
  Round highest = 0;
  for (const TimeoutVote& vote : tc) highest = std::max(highest, vote.qc_round);
  return highest;
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
