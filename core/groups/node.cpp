// Node: events to the groups that they are for, and the groups' effects to those of one machine.
#include "core/groups/node.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"
#include "core/groups/founding.hpp"

namespace lockstep::groups {
namespace {

constexpr std::uint64_t bytes_around = 16;

std::uint64_t payload_of(const std::vector<raft::Entry>& entries) {
  std::uint64_t bytes = bytes_around;
  for (const raft::Entry& entry : entries) bytes += raft::size_in_bytes(entry);
  return bytes;
}

std::uint64_t payload_of(const raft::Message& message) {
  if (const auto* append = std::get_if<raft::AppendEntries>(&message))
    return payload_of(append->entries);
  const raft::SnapshotPart* const part = raft::part_in(message);
  return bytes_around + (part == nullptr ? 0 : part->state.size());
}

}  // namespace

Node::Node(raft::Member self, Config config, std::uint64_t seed)
    : self_(self),
      config_(std::move(config)),
      seed_(seed),
      alarms_(config_.raft.heartbeat),
      router_(config_, seed) {}

std::vector<GroupId> Node::groups() const {
  std::vector<GroupId> all;
  all.reserve(hosted_.size());
  for (const auto& one : hosted_) all.push_back(one.first);
  return all;
}

const Replica* Node::replica(GroupId group) const {
  const auto found = hosted_.find(group);
  return found == hosted_.end() ? nullptr : &found->second.replica;
}

std::uint32_t Node::groups_led() const {
  const auto leads = [](const auto& one) { return one.second.replica.leads(); };
  return static_cast<std::uint32_t>(std::count_if(hosted_.begin(), hosted_.end(), leads));
}

void Node::step(Instant now, const Event<Alphabet>& event, Out& out) {
  Turn turn{now, out};
  std::visit(Overloaded{[&](const Started<Record>& e) { start(turn, e.records); },
                        [&](const Received<Message>& e) { receive(turn, e.from, e.message); },
                        [&](const TimerFired<Timer>& e) {
                          if (e.epoch == epoch_) ring(turn);
                        },
                        [&](const Requested<Request>& e) { serve(turn, e.id, e.request); },
                        [&](const Persisted& e) {
                          for (const auto& [group, upto] : log_.persisted(e.upto)) {
                            Replica& replica = hosted_.at(group).replica;
                            replica.persisted(now, upto, turn.said);
                            collect(turn, group, replica);
                          }
                        },
                        [](const Sampled& /*vitals*/) {}},
             event);
  settle(turn);
  finish(turn);
}

void Node::start(Turn& turn, const std::vector<Record>& records) {
  for (const Record& one : records) log_.found(one.group, payload_of(one.record.entries));
  for (const auto& [group, own] : by_group(records)) {
    Hosted fresh{Replica(group, self_, config_, mix_seed(seed_, group.value()))};
    Replica& replica = hosted_.emplace(group, std::move(fresh)).first->second.replica;
    replica.start(turn.now, own, turn.said);
    collect(turn, group, replica);
  }
  if (!hosted_.empty()) upkeep_ = alarms_.beat_after(turn.now);
}

void Node::receive(Turn& turn, NodeId from, const Message& message) {
  if (const auto* parcel = std::get_if<Parcel>(&message)) {
    for (const GroupMessage& one : parcel->messages) {
      const auto hosted = hosted_.find(one.group);
      if (hosted == hosted_.end()) continue;
      Replica& replica = hosted->second.replica;
      // A seat that gives its office away is about to end, and does not want it back.
      if (std::holds_alternative<raft::TimeoutNow>(one.message) && from == replica.state().seat())
        hosted->second.hands_over_from = turn.now + config_.patience();
      replica.receive(turn.now, from, one.message, turn.said);
      collect(turn, one.group, replica);
    }
  } else if (const auto* ask = std::get_if<Ask>(&message)) {
    const auto hosted = hosted_.find(ask->group);
    if (hosted == hosted_.end())
      return send(turn, from, Told{ask->ticket, ask->group, NotLeader{}});
    hosted->second.replica.ask(turn.now, {from, ask->ticket}, ask->word, turn.said);
    collect(turn, ask->group, hosted->second.replica);
  } else {
    router_.hear(turn.now, from, std::get<Told>(message), turn.routed);
  }
}

void Node::ring(Turn& turn) {
  alarm_.reset();
  while (const auto rung = alarms_.ring(turn.now)) {
    Replica& replica = hosted_.at(rung->group).replica;
    replica.fire(turn.now, rung->timer, rung->epoch, turn.said);
    collect(turn, rung->group, replica);
  }
  router_.fire(turn.now, turn.routed);
  if (!upkeep_ || turn.now < *upkeep_) return;
  upkeep_ = alarms_.beat_after(turn.now);
  keep_up(turn);
}

// After each call of a replica.
void Node::collect(Turn& turn, GroupId group, const Replica& replica) {
  for (auto& effect : turn.said.raft) {
    std::visit(Overloaded{[&](Send<raft::Message>& e) {
                            pack(turn, e.to, {group, std::move(e.message)});
                          },
                          [&](SetTimer<raft::Timer>& e) { alarms_.set(turn.now, group, e); },
                          [&](CancelTimer<raft::Timer>& e) { alarms_.cancel(group, e.timer); },
                          [&](Persist<raft::Record>& e) {
                            for (raft::Record& record : e.records) {
                              log_.wrote(group, payload_of(record.entries));
                              turn.records.push_back({group, std::move(record)});
                            }
                          },
                          [&](Notify<raft::Notice>& e) {
                            turn.out.emplace_back(Notify<Notice>{{group, e.notice}});
                          },
                          [](Answer<raft::Reply>& /*taken*/) {}},
               effect);
  }
  for (auto& [asker, outcome] : turn.said.answers)
    send(turn, asker.first, Told{asker.second, group, std::move(outcome)});
  if (std::exchange(turn.said.has_errands, false)) turn.with_errands.push_back(group);
  turn.said.raft.clear();
  turn.said.answers.clear();
  log_.release(group, replica.raft().released());
}

void Node::pack(Turn& turn, NodeId to, GroupMessage message) const {
  auto& [parcel, bytes] = turn.parcels[to];
  const std::uint64_t more = payload_of(message.message);
  if (bytes > 0 && bytes + more > config_.raft.max_bytes_per_message) {
    send(turn, to, std::exchange(parcel, {}));
    bytes = 0;
  }
  parcel.messages.push_back(std::move(message));
  bytes += more;
}

void Node::send(Turn& turn, NodeId to, Message message) const {
  if (to == self_.node)
    turn.to_itself.push_back(std::move(message));
  else
    turn.out.emplace_back(Send<Message>{to, std::move(message)});
}

// What the router and the groups of this node have for one another takes no time.
void Node::settle(Turn& turn) {
  while (!turn.with_errands.empty() || !turn.routed.asks.empty() || !turn.routed.ended.empty() ||
         !turn.to_itself.empty()) {
    for (const GroupId group : std::exchange(turn.with_errands, {})) begin_errands(turn, group);
    for (auto& [ticket, outcome] : std::exchange(turn.routed.ended, {}))
      ended(turn, ticket, std::move(outcome));
    for (auto& [to, ask] : std::exchange(turn.routed.asks, {})) send(turn, to, std::move(ask));
    for (const Message& message : std::exchange(turn.to_itself, {}))
      receive(turn, self_.node, message);
  }
}

void Node::finish(Turn& turn) {
  for (auto& [to, packed] : turn.parcels) send(turn, to, std::move(packed.first));
  if (!turn.records.empty()) turn.out.emplace_back(Persist<Record>{std::move(turn.records)});
  std::optional<Instant> first;
  for (const auto& due : {alarms_.due(), router_.due(), upkeep_}) {
    if (due && (!first || *due < *first)) first = due;
  }
  if (!first || (alarm_ && *alarm_ <= *first)) return;
  alarm_ = first;
  turn.out.emplace_back(SetTimer<Timer>{Timer::alarm, ++epoch_, *first});
}

}  // namespace lockstep::groups
