#include "node/telemetry/replication_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::node {

void ReplicationWatch::sent(NodeId to, const raft::Message& message) {
  const auto* append = std::get_if<raft::AppendEntries>(&message);
  if (append != nullptr && append->entries.empty()) ++heartbeats_[to].sent;
}

void ReplicationWatch::heard(NodeId from, const raft::Message& message, Instant now) {
  const auto* append = std::get_if<raft::AppendEntries>(&message);
  if (append == nullptr) return;
  if (append->entries.empty()) ++heartbeats_[from].received;
  if (append->term == term_) led_ = now;
}

void ReplicationWatch::look_at(const raft::Raft& raft, Instant now) {
  if (raft.leader() == nobody) return;
  if (raft.term() != term_) {
    if (led_) failovers_.add(now - *led_);
    term_ = raft.term();
    led_ = began_ = now;
    appended_ = {};
    last_ = {};
  }
  if (raft.role() != raft::RoleName::leader) return;
  led_ = now;
  if (last_ == raft.log().last_index()) return;
  appended_.note(last_.value() + 1, now, milliseconds(1));
  last_ = raft.log().last_index();
  raft::LogIndex everywhere = last_;
  for (const raft::Progress& member : raft.progress())
    everywhere = std::min(everywhere, member.match);
  appended_.forget_below(everywhere.value() + 1);
  constexpr std::size_t most_notes = 65536;  // a dead member lets none be forgotten
  appended_.thin_out(most_notes);
}

ReplicationWatch::Heartbeats ReplicationWatch::heartbeats_of(NodeId peer) const {
  const auto found = heartbeats_.find(peer);
  return found == heartbeats_.end() ? Heartbeats{} : found->second;
}

void ReplicationWatch::add_metrics(Exposition& out, const raft::Raft& raft, Instant now) const {
  const auto& members = raft.members();
  const auto progress = raft.progress();
  const auto each = [&](std::size_t places, auto figure) {
    for (std::size_t place = 0; place < places; ++place) {
      if (members[place] == raft.self()) continue;
      out.value(static_cast<double>(figure(place)),
                fmt::format(R"(peer="{}")", members[place].value()));
    }
  };
  out.metric("lockstep_raft_heartbeats_sent_total", "counter",
             "Appends without entries sent to the peer.");
  each(members.size(), [&](std::size_t place) { return heartbeats_of(members[place]).sent; });
  out.metric("lockstep_raft_heartbeats_received_total", "counter",
             "Appends without entries received from the peer.");
  each(members.size(), [&](std::size_t place) { return heartbeats_of(members[place]).received; });
  out.metric("lockstep_raft_replication_lag_entries", "gauge",
             "On the leader: entries that the peer has not acknowledged.");
  each(progress.size(), [&](std::size_t place) {
    return raft.log().last_index().value() - progress[place].match.value();
  });
  out.metric("lockstep_raft_replication_lag_seconds", "gauge",
             "On the leader: age of the oldest entry that the peer has not acknowledged, capped at "
             "the time since this member became leader.");
  each(progress.size(), [&](std::size_t place) {
    const raft::LogIndex match = progress[place].match;
    if (raft.term() != term_ || last_ <= match) return 0.0;
    return (now - appended_.when(match.value() + 1).value_or(began_)).seconds();
  });
  out.metric("lockstep_raft_failover_seconds", "histogram",
             "Time from the last message of a leader until this member knew the next leader.");
  out.value(failovers_);
}

}  // namespace lockstep::node
