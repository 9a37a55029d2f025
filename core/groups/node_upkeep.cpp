// Node: what it looks after with each heartbeat. Errands that are left, where the leaders sit, and
// the length of the log.
#include <algorithm>

#include "core/groups/node.hpp"

namespace lockstep::groups {
namespace {

// What a Touch and the beginning of a snapshot take, generously. Without it the snapshots of many
// small groups would call for one another without end.
constexpr std::uint64_t bytes_to_renew = 1024;
constexpr std::uint32_t most_doublings = 6;

}  // namespace

void Node::keep_up(Turn& turn) {
  for (auto& [group, hosted] : hosted_) {
    mark_locks(turn.now, hosted);
    if (hosted.replica.leads()) begin_errands(turn, group);
    if (config_.spreads_leaders) spread(turn, group, hosted);
  }
  if (!leaving_.empty()) hand_over(turn);
  shorten_log(turn);
}

void Node::mark_locks(Instant now, Hosted& hosted) const {
  if (now < hosted.locks_marked + config_.attempt_timeout()) return;
  hosted.locks_marked = now;
  hosted.old_locks =
      std::exchange(hosted.newer_locks, hosted.replica.state().shards().tables().revision);
}

// A seat that cannot keep the office gets it ever more rarely: each try holds writes up.
void Node::spread(Turn& turn, GroupId group, Hosted& hosted) {
  const raft::Raft& raft = hosted.replica.raft();
  const NodeId seat = hosted.replica.state().seat();
  const raft::LogIndex commit = std::exchange(hosted.commit, raft.commit());
  if (turn.now < hosted.hands_over_from || seat == nobody) return;
  if (raft.leader() == seat) hosted.hand_overs = 0;
  if (!hosted.replica.leads() || seat == self_.node || raft.successor() != nobody) return;
  const auto place = std::find(raft.members().begin(), raft.members().end(), seat);
  if (place == raft.members().end()) return;
  const raft::Progress& progress =
      raft.progress()[static_cast<std::size_t>(place - raft.members().begin())];
  if (progress.match < std::max(commit, raft::LogIndex(1)) ||
      progress.heard + config_.raft.heartbeat * 2 < turn.now)
    return;
  const std::int64_t times = std::int64_t{1} << std::min(hosted.hand_overs++, most_doublings);
  hosted.hands_over_from = turn.now + config_.patience() * times;
  hosted.replica.order(turn.now, raft::TransferLeadership{seat}, turn.said);
  collect(turn, group, hosted.replica);
}

void Node::hand_over(Turn& turn) {
  const std::uint32_t left = groups_led();
  if (left == 0 || turn.now >= leaves_until_) {
    for (const RequestId id : std::exchange(leaving_, {}))
      turn.out.emplace_back(Answer<Reply>{id, HandedOver{left}});
    return;
  }
  for (auto& [group, hosted] : hosted_) {
    if (!hosted.replica.leads() || hosted.replica.raft().successor() != nobody) continue;
    hosted.replica.order(turn.now, raft::TransferLeadership{nobody}, turn.said);
    collect(turn, group, hosted.replica);
  }
}

// Renewing all groups writes no more than half of what it frees.
void Node::shorten_log(Turn& turn) {
  if (config_.raft.snapshot_bytes == 0) return;
  std::uint64_t live = 0;
  for (const auto& one : hosted_)
    live += bytes_to_renew + one.second.replica.raft().bytes_for_snapshot();
  const std::uint64_t bound = 2 * std::max(live, config_.raft.snapshot_bytes);
  for (auto& [group, hosted] : hosted_) {
    const raft::Raft& raft = hosted.replica.raft();
    if (log_.bytes_kept_by(group) <= bound || raft.writes_snapshot()) continue;
    if (raft.snapshot_index() == raft.commit()) {
      begin_errand(turn, {group, Duty::Kind::touch});
    } else {
      hosted.replica.order(turn.now, raft::TakeSnapshot{}, turn.said);
      collect(turn, group, hosted.replica);
    }
  }
}

}  // namespace lockstep::groups
