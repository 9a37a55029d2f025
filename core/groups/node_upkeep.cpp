// Node: what it looks after with each heartbeat. Errands that are left, who the members are, where
// the leaders sit, the weight of shards, and the length of the log.
#include <algorithm>

#include "core/groups/founding.hpp"
#include "core/groups/node.hpp"

namespace lockstep::groups {
namespace {

// What a Touch and the beginning of a snapshot take, generously. Without it the snapshots of many
// small groups would call for one another without end.
constexpr std::uint64_t bytes_to_renew = 1024;
// Further groups wait with their snapshots, or clients would wait behind all of them.
constexpr std::uint64_t bytes_at_once = std::uint64_t{4} * 1024 * 1024;
constexpr std::uint32_t most_doublings = 6;

}  // namespace

void Node::keep_up(Turn& turn) {
  drop_deleted_groups(turn);
  weight_ = 0;
  for (auto& [group, hosted] : hosted_) {
    weight_ += hosted.weight = hosted.replica.state().shards().store().stamps().weight();
    mark_locks(turn.now, hosted);
    hosted.replica.expire_cut(turn.now);
    if (hosted.replica.leads()) begin_errands(turn, group);
    mind_members(turn, group, hosted);
    if (config_.spreads_leaders) spread(turn, group, hosted);
  }
  if (const Replica* const map = replica(map_group); map != nullptr && map->leads())
    weigh_shard(turn, map->state().map());
  if (!leaving_.empty()) hand_over(turn);
  tend_clock(turn);
  tend_watches(turn);
  shorten_log(turn);
}

void Node::mark_locks(Instant now, Hosted& hosted) const {
  if (now < hosted.locks_marked + config_.attempt_timeout()) return;
  hosted.locks_marked = now;
  hosted.old_locks =
      std::exchange(hosted.newer_locks, hosted.replica.state().shards().tables().revision);
}

// Who is removed is not told so: it asks when it has heard no leader for long.
void Node::mind_members(Turn& turn, GroupId group, Hosted& hosted) {
  if (hosted.replica.leads()) {
    hosted.heard = turn.now;
    hosted.asks.reset();
    if (auto change = hosted.replica.change_to_make()) {
      hosted.replica.order(turn.now, *std::move(change), turn.said);
      collect(turn, group, hosted.replica);
    }
  } else if (turn.now >= hosted.heard + config_.patience()) {
    hosted.heard = turn.now;
    hosted.asks = router_.call(turn.now, AskPlace{group, self_}, turn.routed);
  }
}

// It has acknowledged nothing since it asked, so no later change of members rests on it.
void Node::drop(Turn& turn, Ticket asked) {
  const auto hosted = std::find_if(hosted_.begin(), hosted_.end(),
                                   [asked](const auto& one) { return one.second.asks == asked; });
  if (hosted != hosted_.end()) drop(turn, hosted->first);
}

void Node::drop(Turn& turn, GroupId group) {
  hosted_.erase(group);
  std::erase(turn.with_errands, group);
  admission_.forget(group, router_);
  for (const raft::Timer timer : {raft::Timer::election, raft::Timer::heartbeat})
    alarms_.cancel(group, timer);
  dropped_.insert(group);
  log_.wrote(group, 0);
  turn.records.push_back({group, {}, {}});
}

// A claim succeeds once and its call ends once, so the group gets exactly one first record.
void Node::found_group(Turn& turn, const MapChanged& changed) {
  if (changed.refusal || !std::holds_alternative<ClaimGroup>(changed.asked.wish) || is_full_)
    return;
  const GroupId group = group_created_at(changed.number);
  log_.begin(group);
  write(turn,
        founded_[group] = founding_record(group, {self_, FolderId(mix_seed(~seed_, ++made_) | 1)}));
}

// Nobody tells a group that it is deleted, so a node polls the map while it has a group without
// shards. The same poll brings the name of a new group.
void Node::drop_deleted_groups(Turn& turn) {
  if (turn.now < map_checked_ + config_.patience()) return;
  map_checked_ = turn.now;
  for (const GroupId group : groups()) {
    const auto& ranges = replica(group)->state().shards().tables().holdings.starts;
    const bool serves = std::any_of(ranges.begin(), ranges.end(),
                                    [](const auto& one) { return one.second.is_served(); });
    const bool lacks_name = group.value() > created_ids && router_.label_of(group).empty();
    if (router_.is_deleted(group))
      drop(turn, group);
    else if (group != map_group && (!serves || lacks_name))
      router_.read_map(turn.now, turn.routed);
  }
}

// Weighing walks over keys, so it is rare unless the last one was too heavy.
void Node::weigh_shard(Turn& turn, const ShardMap& map) {
  const bool is_due =
      map.shards.size() != weighed_of_ || turn.now >= weighed_at_ + config_.patience();
  if (map.split_bytes == 0 || !is_due) return;
  weighed_ = map.shard_of(weighed_).to;
  weighed_at_ = turn.now;
  weighed_of_ = map.shards.size();
  begin_errand(turn, {map_group, Duty::Kind::divide, 0, {}, weighed_});
}

// A seat that cannot keep the office gets it ever more rarely: each try holds writes up.
void Node::spread(Turn& turn, GroupId group, Hosted& hosted) {
  const raft::Raft& raft = hosted.replica.raft();
  const NodeId seat = hosted.replica.state().seat();
  const raft::LogIndex commit = std::exchange(hosted.commit, raft.commit());
  if (turn.now < hosted.hands_over_from || seat == nobody) return;
  if (raft.leader() == seat) hosted.hand_overs = 0;
  if (!hosted.replica.leads() || seat == self_ || raft.successor() != nobody) return;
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
  const auto has_heir = [](const auto& one) {
    return one.second.replica.leads() && one.second.replica.raft().members().size() > 1;
  };
  if (std::none_of(hosted_.begin(), hosted_.end(), has_heir) || turn.now >= leaves_until_) {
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
  if (config_.raft.snapshot_bytes == 0 || is_full_) return;
  std::uint64_t live = 0;
  for (const auto& one : hosted_)
    live += bytes_to_renew + one.second.replica.raft().bytes_for_snapshot();
  const std::uint64_t bound = 2 * std::max(live, config_.raft.snapshot_bytes);
  std::uint64_t begun = 0;
  for (auto& [group, hosted] : hosted_) {
    const raft::Raft& raft = hosted.replica.raft();
    if (log_.bytes_kept_by(group) <= bound) continue;
    if (begun > bytes_at_once) return;
    begun += raft.bytes_for_snapshot();
    if (raft.writes_snapshot()) continue;
    if (raft.snapshot_index() == raft.commit()) {
      begin_errand(turn, {group, Duty::Kind::touch});
    } else {
      hosted.replica.order(turn.now, raft::TakeSnapshot{}, turn.said);
      collect(turn, group, hosted.replica);
    }
  }
}

// One snapshot after another, unless it has to wait.
void Node::write_part(Turn& turn) {
  for (auto next = pace_.writers().begin();
       next != pace_.writers().end() && pace_.allows_part(turn.now);) {
    const GroupId group = *next++;
    Hosted* const hosted = hosted_.find(group);
    if (hosted == nullptr || !hosted->replica.raft().writes_snapshot()) {
      pace_.ended(group);
    } else if (Replica& replica = hosted->replica; replica.raft().wants_part()) {
      replica.write_part(turn.now, pace_.take_part(turn.now), turn.said);
      collect(turn, group, replica);
    }
  }
}

}  // namespace lockstep::groups
