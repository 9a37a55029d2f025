// Node: events to the groups that they are for, and the groups' effects to those of one machine.
#include "core/groups/node.hpp"

#include <algorithm>

#include "core/base/overloaded.hpp"
#include "core/groups/bulk.hpp"
#include "core/groups/founding.hpp"
#include "core/groups/system_group.hpp"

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

bool needs_room(const raft::Message& message) {
  const auto* const append = std::get_if<raft::AppendEntries>(&message);
  return append != nullptr ? !append->entries.empty()
                           : std::holds_alternative<raft::InstallSnapshot>(message);
}

Node::Node(NodeId self, Config config, std::uint64_t seed)
    : self_(self),
      config_(std::move(config)),
      seed_(seed),
      pace_(config_),
      alarms_(config_.raft.heartbeat),
      router_(config_, seed) {
  if (level() >= one_store_level) router_.use_relays(self_);
}

std::vector<GroupId> Node::groups() const {
  std::vector<GroupId> all;
  all.reserve(hosted_.size());
  for (const auto& one : hosted_) all.push_back(one.first);
  return all;
}

const Replica* Node::replica(GroupId group) const {
  const Hosted* const hosted = hosted_.find(group);
  return hosted == nullptr ? nullptr : &hosted->replica;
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
                        [&](const Persisted& e) { persisted(turn, e.upto); },
                        [&](const Sampled& e) { fill_disk(turn, e.vitals.disk_full); }},
             event);
  settle(turn);
  write_part(turn);
  finish(turn);
}

void Node::step_consuming(Instant now, Event<Alphabet>& event, Out& out) {
  auto* const received = std::get_if<Received<Message>>(&event);
  auto* const told = received != nullptr ? std::get_if<Told>(&received->message) : nullptr;
  const bool has_values = told != nullptr && (std::holds_alternative<kv::Reply>(told->answer) ||
                                              std::holds_alternative<Prepared>(told->answer));
  if (!has_values) return step(now, event, out);
  Turn turn{now, out};
  router_.hear(now, received->from, std::move(*told), turn.routed);
  settle(turn);
  write_part(turn);
  finish(turn);
}

void Node::start(Turn& turn, const std::vector<Record>& records) {
  for (const Record& one : records) log_.found(payload_of(one.record.entries));
  const auto kept = by_group(records);
  for (const auto& one : kept) log_.found(one.first);
  for (const auto& [group, own] : kept) host(turn, group, own.folder, own.records);
}

Node::Hosted& Node::host(Turn& turn, GroupId group, FolderId folder,
                         const std::vector<raft::Record>& records) {
  Hosted fresh{Replica(group, {self_, folder}, config_, mix_seed(seed_, group.value())), turn.now};
  Hosted& hosted = hosted_.insert(group, std::move(fresh));
  hosted.replica.start(turn.now, records, turn.said);
  collect(turn, group, hosted.replica);
  if (!upkeep_) upkeep_ = alarms_.beat_after(turn.now);
  return hosted;
}

void Node::persisted(Turn& turn, RecordSeq upto) {
  for (const auto& [group, own] : log_.persisted(upto)) {
    if (Hosted* const hosted = hosted_.find(group)) {
      hosted->replica.persisted(turn.now, own, turn.said);
      collect(turn, group, hosted->replica);
    } else if (const auto founded = founded_.extract(group)) {
      log_.restart(group);
      host(turn, group, founded.mapped().folder, {founded.mapped().record});
    } else if (log_.is_down(group)) {
      log_.end(group);
      dropped_.erase(group);
    }
  }
}

void Node::fill_disk(Turn& turn, bool full) {
  is_full_ = full;
  for (auto& [group, hosted] : hosted_) {
    hosted.replica.disk_filled(turn.now, full, turn.said);
    collect(turn, group, hosted.replica);
  }
}

void Node::receive(Turn& turn, NodeId from, const GroupMessage& one) {
  if (is_full_ && needs_room(one.message)) return;
  const bool is_leaders = std::holds_alternative<raft::AppendEntries>(one.message) ||
                          std::holds_alternative<raft::InstallSnapshot>(one.message);
  Hosted* const found = hosted_.find(one.group);
  if (found == nullptr) {
    if (!is_leaders || !config_.holds_groups || is_full_ || dropped_.contains(one.group)) return;
    if (router_.is_deleted(one.group)) return;
    log_.begin(one.group);
  }
  Hosted& hosted = found != nullptr
                       ? *found
                       : host(turn, one.group, FolderId(mix_seed(~seed_, ++made_) | 1), {});
  if (is_leaders) {
    hosted.heard = turn.now;
    hosted.asks.reset();
  }
  // A seat that gives its office away is about to end, and does not want it back.
  if (std::holds_alternative<raft::TimeoutNow>(one.message) &&
      from == hosted.replica.state().seat())
    hosted.hands_over_from = turn.now + config_.patience();
  hosted.replica.receive(turn.now, from, one.message, turn.said);
  collect(turn, one.group, hosted.replica);
}

void Node::receive(Turn& turn, NodeId from, const Message& message) {
  if (const auto* parcel = std::get_if<Parcel>(&message)) {
    for (const GroupMessage& one : parcel->messages) receive(turn, from, one);
  } else if (const auto* ask = std::get_if<Ask>(&message)) {
    receive(turn, from, *ask);
  } else if (is_for_system_group(message)) {
    return;  // this driver has none
  } else if (const auto* relay = std::get_if<Relay>(&message)) {
    relayed_[router_.call_directly(turn.now, relay->ask.word, turn.routed)] = {
        from, {relay->ask.ticket, relay->ask.group, {}}};
  } else if (const auto* term = std::get_if<VoterTerm>(&std::get<Told>(message).answer)) {
    end_tick(turn, clock_reader_.hear(clock_context(turn), std::get<Told>(message).ticket, *term));
  } else {
    router_.hear(turn.now, from, std::get<Told>(message), turn.routed);
  }
}

void Node::receive(Turn& turn, NodeId from, const Ask& ask, std::optional<kv::Revision> floor) {
  Hosted* const found = hosted_.find(ask.group);
  if (found == nullptr) return send(turn, from, Told{ask.ticket, ask.group, NotLeader{}});
  Hosted& hosted = *found;
  if (std::holds_alternative<Subscribe>(ask.word))
    return subscribe(turn, from, ask, hosted.replica);
  if (!floor && is_taken_by_clock(turn, from, ask, hosted.replica)) return;
  const kv::Revision above = floor.value_or(kv::Revision{});
  Admission::Context context = admission_context(turn, hosted.replica);
  if (!admission_.submit(context, from, ask, above)) return pass_on(turn, from, ask, above);
  for (const Admission::Write& one : context.admitted) pass_on(turn, one.from, one.ask, one.floor);
}

Admission::Context Node::admission_context(Turn& turn, const Replica& replica) {
  return {turn.now, config_, replica, weight_, level(), router_, turn.routed};
}

void Node::pass_on(Turn& turn, NodeId from, const Ask& ask, kv::Revision above) {
  Hosted& hosted = hosted_.at(ask.group);
  const auto* const request = std::get_if<kv::ClientRequest>(&ask.word);
  if (request != nullptr) has_clients_until_ = turn.now + config_.attempt_timeout();
  const auto* const asked =
      request != nullptr ? std::get_if<kv::Authorized>(&request->operation) : nullptr;
  // Below one_store_level there is no admission, and this estimate stands in for it.
  if (asked != nullptr && !asked->budget && asked->capacity != 0 && weight_ > asked->capacity / 2) {
    kv::ClientRequest narrower = *request;
    std::get<kv::Authorized>(narrower.operation).capacity -=
        std::min(asked->capacity - 1, weight_ - hosted.weight);
    hosted.replica.ask(turn.now, {from, ask.ticket}, std::move(narrower), turn.said, above);
  } else {
    hosted.replica.ask(turn.now, {from, ask.ticket}, ask.word, turn.said, above);
  }
  collect(turn, ask.group, hosted.replica);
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
                            for (raft::Record& record : e.records)
                              write(turn, {group, replica.raft().folder(), std::move(record)});
                          },
                          [&](Notify<raft::Notice>& e) {
                            turn.out.emplace_back(Notify<Notice>{{group, e.notice}});
                          },
                          [](Answer<raft::Reply>& /*taken*/) {}},
               effect);
  }
  for (auto& [asker, outcome] : turn.said.answers) {
    if (const auto* cut = std::get_if<CutReply>(&outcome))
      outcome = hosted_.at(group).replica.answer_cut(turn.now, config_, cut->call);
    admission_.answered(group, asker, outcome);
    send_answer(turn, asker.first, {asker.second, group, std::move(outcome)}, replica);
  }
  push_changes(turn, group, replica);
  if (!replica.leads()) admission_.forget(group, router_);
  if (std::exchange(turn.said.has_errands, false)) turn.with_errands.push_back(group);
  turn.said.raft.clear();
  turn.said.answers.clear();
  if (replica.raft().writes_snapshot()) pace_.begun(group);
  log_.release(group, replica.raft().released());
}

void Node::write(Turn& turn, Record record) {
  const std::uint64_t bytes = payload_of(record.record.entries);
  log_.wrote(record.group, bytes);
  if (record.record.first != raft::LogIndex{}) pace_.wrote_entries(turn.now, bytes);
  if (!is_bulk(record)) has_clients_until_ = turn.now + config_.attempt_timeout();
  turn.records.push_back(std::move(record));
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
  // The driver answers for the system group, even on this node.
  if (to == self_ && !is_for_system_group(message))
    turn.to_itself.push_back(std::move(message));
  else
    turn.out.emplace_back(Send<Message>{to, std::move(message)});
}

// What the router and the groups of this node have for one another takes no time.
void Node::settle(Turn& turn) {
  while (!turn.with_errands.empty() || !turn.routed.asks.empty() || !turn.routed.ended.empty() ||
         !turn.to_itself.empty() || clock_queue_.is_tick_due(turn.now)) {
    if (clock_queue_.is_tick_due(turn.now)) send_tick(turn);
    for (const GroupId group : std::exchange(turn.with_errands, {})) begin_errands(turn, group);
    for (auto& [ticket, outcome] : std::exchange(turn.routed.ended, {}))
      ended(turn, ticket, std::move(outcome));
    for (auto& [to, ask] : std::exchange(turn.routed.asks, {})) send(turn, to, std::move(ask));
    for (Message& message : std::exchange(turn.to_itself, {})) {
      if (auto* const told = std::get_if<Told>(&message))
        router_.hear(turn.now, self_, std::move(*told), turn.routed);
      else
        receive(turn, self_, message);
    }
  }
}

void Node::finish(Turn& turn) {
  for (auto& [to, relay] : turn.routed.relays) send(turn, to, std::move(relay));
  for (auto& [to, packed] : turn.parcels) send(turn, to, std::move(packed.first));
  if (!turn.records.empty()) turn.out.emplace_back(Persist<Record>{std::move(turn.records)});
  std::optional<Instant> first;
  for (const auto& due : {alarms_.due(), router_.due(), pace_.due(turn.now), upkeep_}) {
    if (due && (!first || *due < *first)) first = due;
  }
  if (!first || (alarm_ && *alarm_ <= *first)) return;
  alarm_ = first;
  turn.out.emplace_back(SetTimer<Timer>{Timer::alarm, ++epoch_, *first});
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Node);
bool operator==(const Node&, const Node&) = default;

}  // namespace lockstep::groups
