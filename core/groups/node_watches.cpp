// Node: both ends of a watch (change_collector.hpp, subscriptions.hpp), and the size of the feeds.
#include <algorithm>
#include <utility>

#include "core/groups/node.hpp"

namespace lockstep::groups {

void Node::await_changes(Turn& turn, RequestId id, const AwaitChanges& request) {
  auto poll = Walk::of(kv::Authorized{.action = request.follow});
  if (!poll) {
    const kv::Reply refusal = kv::Completed{request.serial, kv::Refused{kv::Why::malformed}};
    turn.out.emplace_back(Answer<Reply>{id, refusal});
  } else if (level() >= one_store_level) {
    collector_.begin(id, request, {turn.now, router_, turn.routed});
  } else {
    // Older members can only be polled. All watches together do that 4000 times a second at most.
    const Duration pause =
        std::max(config_.raft.heartbeat, microseconds(250) * std::ssize(clients_));
    const Ticket ticket = router_.call(turn.now, poll->first(), turn.routed, pause);
    clients_.emplace(ticket, Client{id, request.serial, std::move(poll)});
  }
}

void Node::subscribe(Turn& turn, NodeId from, const Ask& ask, const Replica& replica) {
  if (!replica.leads())
    return send(turn, from, Told{ask.ticket, ask.group, NotLeader{replica.raft().leader()}});
  const auto& call = std::get<Subscribe>(ask.word);
  const Instant until = turn.now + (call.waits ? config_.patience() : config_.raft.heartbeat);
  Subscriptions& waiting = subscriptions_.try_emplace(ask.group, ask.group).first->second;
  Subscriptions::Out out;
  waiting.update(replica.raft().commit(), replica.state(), out);
  waiting.add({from, ask.ticket}, call, until, replica.state(), out);
  send_changes(turn, ask.group, replica, out);
}

void Node::push_changes(Turn& turn, GroupId group, const Replica& replica, bool checks_time) {
  const auto found = subscriptions_.find(group);
  if (found == subscriptions_.end()) return;
  Subscriptions& waiting = found->second;
  Subscriptions::Out out;
  waiting.update(replica.raft().commit(), replica.state(), out);
  if (!replica.leads())
    waiting.expire(std::nullopt, replica.state(), out);
  else if (checks_time)
    waiting.expire(turn.now, replica.state(), out);
  if (waiting.empty()) subscriptions_.erase(found);
  send_changes(turn, group, replica, out);
}

void Node::send_changes(Turn& turn, GroupId group, const Replica& replica,
                        Subscriptions::Out& out) {
  for (auto& [asker, outcome] : out.answers)
    send_answer(turn, asker.first, {asker.second, group, std::move(outcome)}, replica);
  // The outcome shows in the group's state.
  if (out.raise) (void)router_.call(turn.now, *std::move(out.raise), turn.routed);
}

void Node::tend_watches(Turn& turn) {
  std::erase_if(subscriptions_, [this](const auto& one) { return !hosted_.contains(one.first); });
  for (auto& [group, hosted] : hosted_) {
    push_changes(turn, group, hosted.replica, true);
    const NodeId leader = hosted.replica.raft().leader();
    if (std::exchange(hosted.leader, leader) != leader && leader != nobody)
      router_.learn_leader(turn.now, group, leader, turn.routed);
  }
  trim_feeds();
}

// The groups share Config::watch_bytes, and busy groups get what the others leave unused.
void Node::trim_feeds() {
  constexpr std::uint64_t smallest_share = std::uint64_t{1024} * 1024;
  if (config_.watch_bytes <= smallest_share) return;
  std::vector<std::pair<std::uint64_t, GroupId>> sizes;
  for (const auto& [group, hosted] : hosted_)
    sizes.emplace_back(hosted.replica.state().feed().bytes(), group);
  std::sort(sizes.begin(), sizes.end());
  std::uint64_t unused = config_.watch_bytes;
  std::size_t left = sizes.size();
  for (const auto& [bytes, group] : sizes) {
    const std::uint64_t share = std::min(bytes, unused / left--);
    unused -= share;
    hosted_.at(group).replica.trim_feed(std::max(share, smallest_share));
  }
}

}  // namespace lockstep::groups
