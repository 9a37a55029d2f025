// Reads by lease (dissertation, section 6.4.1): a leader asks nobody while a majority has promised
// to elect no other.
//
// A voter that hears its leader stays silent for its shortest election timeout, and its answers say
// so. It does not know what it promised before a restart, so it starts silent; whoever shortens
// that timeout lets the longer one pass between two incarnations. The leader counts from when it
// sent what was answered, less a margin for clocks that drift. Only its own TimeoutNow ends the
// silence sooner.
//
// Without a lease a read takes a round of ReadIndex, so members may differ in all these settings.
#include <algorithm>
#include <cstdint>

#include "core/raft/raft.hpp"

namespace lockstep::raft {

// A leader that votes has stepped down, and reads no more.
bool Raft::is_silent(Instant now) const {
  if (!config_.leases || std::holds_alternative<Leader>(role_)) return false;
  return now < (was_named_ ? followed_ : started_) + config_.election_timeout_low;
}

Instant Raft::lease_end() const {
  if (!config_.leases || !std::holds_alternative<Leader>(role_)) return {};
  const auto& leader = std::get<Leader>(role_);
  if (leader.renounced || commit_ < leader.term_start) return {};
  return reached([&](std::size_t i) {
    return i == electorate_.own_place() ? Instant(INT64_MAX) : leader.members[i].silent_until;
  });
}

void Raft::begin_lease_round(Instant now) {
  auto& leader = std::get<Leader>(role_);
  std::erase_if(leader.begun, [&](const auto& round) {
    return round.second + config_.election_timeout_low <= now;
  });
  leader.begun.emplace_back(leader.reads.begin_empty_round(), now);
}

// What carries a round left after that round, and all before it, had begun.
void Raft::extend_lease(Progress& member, ReadRound round, Duration promised) const {
  const auto& leader = std::get<Leader>(role_);
  const auto sent = std::find_if(leader.begun.rbegin(), leader.begun.rend(),
                                 [&](const auto& one) { return one.first <= round; });
  if (sent == leader.begun.rend() || round > leader.reads.newest()) return;
  const Duration whole = std::clamp(promised, Duration{}, config_.election_timeout_low);
  const Duration safe = whole / 100 * (100 - config_.lease_margin_percent);
  member.silent_until = std::max(member.silent_until, sent->second + safe);
}

void Raft::on(Turn& turn, NodeId from, const SuccessorVoteRequest& message) {
  vote_on(turn, from, message.request);
}

}  // namespace lockstep::raft
