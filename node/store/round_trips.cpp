#include "node/store/round_trips.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::node {

void RoundTrips::ping(Instant now, NodeId peer, Done done) {
  open_.emplace(next_, Open{peer, now, std::move(done)});
  carry_(peer, {.number = next_++, .echo = false});
}

void RoundTrips::hear(Instant now, NodeId from, Ping ping) {
  if (!ping.echo) return carry_(from, {.number = ping.number, .echo = true});
  const auto found = open_.find(ping.number);
  if (found == open_.end() || found->second.peer != from) return;
  const Open back = std::move(open_.extract(found).mapped());
  auto& latest = latest_[from];
  latest.push_back(now - back.sent);
  if (latest.size() > remembered) latest.pop_front();
  if (back.done) back.done(now - back.sent);
}

void RoundTrips::give_up(Instant now) {
  while (!open_.empty() && now - open_.begin()->second.sent >= lost_after) {
    const Open lost = std::move(open_.extract(open_.begin()).mapped());
    if (lost.done) lost.done(std::nullopt);
  }
}

std::optional<Duration> RoundTrips::usual(NodeId peer) const {
  const auto found = latest_.find(peer);
  if (found == latest_.end()) return std::nullopt;
  auto sorted = found->second;
  std::sort(sorted.begin(), sorted.end());
  return sorted[(sorted.size() - 1) / 2];
}

}  // namespace lockstep::node
