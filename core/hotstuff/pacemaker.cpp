// The pacemaker keeps the replicas in the same round, and ends rounds that make no progress.
#include <algorithm>
#include <utility>

#include "core/hotstuff/replica.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// Adopts the certificates of a message, if they prove that the message's round has begun.
bool Replica::accept_certificates(Round round, const QuorumCertificate& qc,
                                  const TimeoutCertificate& tc) {
  if (round != std::max(qc.block.round, round_of(tc)) + 1) return false;
  if (qc != safety_.high_qc && !is_valid(qc, committee_, config_.quorum)) return false;
  if (!tc.empty() && tc != safety_.high_tc && !is_valid(tc, committee_, config_.quorum))
    return false;
  // A leader could not use a TC that reports a higher QC than the leader can show.
  if (highest_qc_round(tc) > std::max(qc.block.round, safety_.high_qc.block.round)) return false;
  if (round_of(tc) >= round_) safety_.high_tc = tc;
  adopt(qc);
  return true;
}

void Replica::adopt(const QuorumCertificate& qc) {
  safety_.locked = std::max(safety_.locked, lock_for(config_.commit_rule, qc.block));
  if (qc.block.round > safety_.high_qc.block.round) safety_.high_qc = qc;
  if (qc.block.round >= round_of(safety_.high_tc)) safety_.high_tc.clear();
}

// Acts on the highest certificates: enters the round after them, and commits what they allow.
void Replica::advance(Out& out) {
  const Round previous = round_;
  round_ = std::max(safety_.high_qc.block.round, round_of(safety_.high_tc)) + 1;
  commit_blocks(out);
  if (round_ == previous) return;
  const bool doubles = config_.timeout_growth == TimeoutGrowth::doubling;
  if (serves_ || doubles) {
    const Duration took = now_ - std::exchange(round_began_, now_);
    if (const Block* const voted = serves_ && vote_ ? blocks_.find(vote_->block) : nullptr)
      batch_limit_.observe(bytes_of(*voted), took);
    if (doubles) adapt_timeout(took);
  }
  ++rounds_without_commit_;
  timed_out_ = false;
  vote_.reset();
  timeouts_.clear();
  held_.clear();
  set(Timer::round, round_duration(), out);
  propose(out);
}

// Doubles the timeout if the round that has just ended timed out. Unlike in the paper, a fast round
// with a commit halves it again, so that an outage does not slow down all later changes of leader.
void Replica::adapt_timeout(Duration took) {
  constexpr Duration year = seconds(365 * 24 * 3600);  // keeps deadlines from overflowing
  if (timed_out_ || !safety_.high_tc.empty())
    doubled_timeout_ = std::min(doubled_timeout_ * 2, year);
  else if (rounds_without_commit_ == 0 && took < doubled_timeout_ / 8)
    doubled_timeout_ = std::max(doubled_timeout_ / 2, config_.round_timeout);
}

// A bounded timeout grows by a fifth with each round beyond those that a commit needs, to about
// nine times the base.
Duration Replica::round_duration() const {
  if (config_.timeout_growth == TimeoutGrowth::doubling) return doubled_timeout_;
  constexpr std::uint32_t first_longer = 5, last_longer = 16;
  Duration duration = config_.round_timeout;
  for (std::uint32_t n = first_longer; n <= std::min(rounds_without_commit_, last_longer); ++n)
    duration = duration + duration / 5;
  return duration;
}

// Repeats until the round ends, because timeouts can be lost.
void Replica::time_out(Out& out) {
  set(Timer::round, round_duration(), out);
  const Timeout timeout{committee_.sign(TimeoutVote{round_, safety_.high_qc.block.round}),
                        safety_.high_qc, safety_.high_tc, vote_};
  if (!timed_out_) {
    timed_out_ = true;
    safety_.last_voted = round_;
    persist({}, out);
    held_.push_back({written_, timeout});
  } else if (held_.empty()) {
    send(timeout, out);
  }
}

void Replica::receive(NodeId from, const Timeout& timeout, Out& out) {
  const TimeoutVote& expired = timeout.expired;
  if (expired.round < round_ || expired.qc_round != timeout.qc.block.round) return;
  if (!committee_.verify(expired)) return;
  if (!accept_certificates(expired.round, timeout.qc, timeout.tc)) return;
  advance(out);
  if (timeout.vote) receive(from, *timeout.vote, out);
  if (expired.round != round_) return;
  timeouts_.emplace(expired.signer, expired);
  if (timeouts_.size() >= config_.quorum) {
    safety_.high_tc.clear();
    for (const auto& entry : timeouts_) safety_.high_tc.push_back(entry.second);
    advance(out);
  } else if (timeouts_.size() > committee_.f() && !timed_out_) {
    time_out(out);  // An honest replica has given up, so there is no point in waiting.
  }
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
