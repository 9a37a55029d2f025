// When a replica may vote, and when a block is committed.
#pragma once

#include <cstdint>

#include "core/hotstuff/block.hpp"
#include "core/hotstuff/config.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// Must be durable before a proposal, vote or timeout leaves the replica.
struct SafetyState {
  Round last_voted = 0;  // also advanced by a timeout
  Round locked = 0;      // DiemBFT's "preferred round"; at most the round of high_qc
  QuorumCertificate high_qc;
  TimeoutCertificate high_tc;  // empty unless its round is above that of high_qc
  LOCKSTEP_FIELDS(SafetyState, last_voted, locked, high_qc, high_tc);
};

// The round on which a replica locks when it sees a QC for this block.
[[nodiscard]] inline Round lock_for(CommitRule rule, const BlockInfo& certified) {
  return rule == CommitRule::two_phase ? certified.round : certified.parent_round;
}

// Whether a replica may vote for a child of `parent`. The TC is that of the previous round, or
// empty if the parent belongs to the previous round.
[[nodiscard]] inline bool may_extend(CommitRule rule, const SafetyState& state,
                                     const BlockInfo& parent, const TimeoutCertificate& tc) {
  // Jolteon has no lock. The leader proves instead that no member of a quorum had a higher QC.
  if (rule == CommitRule::two_chain || rule == CommitRule::two_chain_with_gaps)
    return parent.round >= highest_qc_round(tc);
  return parent.round >= state.locked;
}

// A block is committed when it is the first of this many certified blocks that form a chain.
[[nodiscard]] constexpr std::uint32_t chain_length(CommitRule rule) {
  return rule == CommitRule::three_chain || rule == CommitRule::three_chain_with_gaps ? 3 : 2;
}

// Whether a block and its parent count as part of such a chain.
[[nodiscard]] inline bool continues_chain(CommitRule rule, const BlockInfo& block) {
  return block.round == block.parent_round + 1 || rule == CommitRule::three_chain_with_gaps ||
         rule == CommitRule::two_chain_with_gaps;
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
