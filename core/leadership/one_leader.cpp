#include "core/leadership/one_leader.hpp"

#include <algorithm>
#include <utility>

#include "core/leadership/token_agent.hpp"

namespace lockstep::leadership {

Leaders leaders_of(Instant now, const kv::Replica& store, const fencing::Token& token) {
  const raft::Raft& raft = store.raft();
  const raft::Configuration& is = raft.configuration();
  const bool stays =
      is.wanted.empty() || std::binary_search(is.wanted.begin(), is.wanted.end(), raft.self());
  return {.self = raft.self(),
          .store = raft.leader(),
          .office = fence_of(store, token) ? token.epoch : Epoch(),
          .may_lead = is.counts({raft.self(), raft.folder()}) && !is.is_joint() && stays &&
                      !raft.is_left_behind(now),
          .all_elect = store.store().guarded().taken_over().ended};
}

bool OneLeader::claims_store(Instant now, const Leaders& seen) {
  if (seen.office == Epoch()) return false;
  if (std::exchange(office_, seen.office) != seen.office) {
    next_claim_ = now;
    pause_ = 0;
  }
  if (seen.store == seen.self) {
    // Whatever takes the store from it, an operator or its own disk, is not undone at once.
    if (pause_ == 0 || now >= claimed_ + election_ * longest_pause) pause_ = shortest_pause;
    next_claim_ = now + election_ * pause_;
    return false;
  }
  if (seen.store == nobody || !seen.may_lead || now < next_claim_) return false;
  pause_ = std::clamp(pause_ * 2, shortest_pause, longest_pause);
  claimed_ = now;
  next_claim_ = now + election_ * pause_;
  return true;
}

bool OneLeader::announces(Instant now, const Leaders& seen) {
  if (!seen.all_elect || seen.store != seen.self || now < next_announcement_) return false;
  next_announcement_ = now + log_silence_ / 5;
  return true;
}

std::optional<NodeId> OneLeader::appointed(Instant now, const Leaders& seen) {
  if (!seen.all_elect) return std::nullopt;
  if (seen.store != nobody) {
    led_ = now;
    if (std::exchange(nominee_, seen.store) != seen.store) log_heard_ = now;
  }
  const bool is_silent = nominee_ != seen.self && now >= log_heard_ + log_silence_;
  // While the store elects, the Bully's choice would be one more change of leader.
  if (nominee_ == nobody || is_silent || now >= led_ + election_ * 2) return std::nullopt;
  return nominee_;
}

}  // namespace lockstep::leadership
