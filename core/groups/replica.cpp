#include "core/groups/replica.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/groups/snapshot_pace.hpp"
#include "core/raft/awaited.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::groups {
namespace {

bool may_call_for_errand(const Call& call, const Outcome& outcome) {
  return std::holds_alternative<Underway>(outcome) || std::holds_alternative<Decide>(call) ||
         std::holds_alternative<Take>(call) || std::holds_alternative<ChangeMap>(call) ||
         std::holds_alternative<Publish>(call) || std::holds_alternative<EndMove>(call);
}

// Watches repeat a Raise until they see its effect. In a group that commits slowly, the copies
// would fill the log faster than it is committed. A few copies are cheaper than a retry.
bool is_proposed_often(const Raise& raise, const raft::Raft& raft) {
  constexpr std::size_t most_copies = 4, most_entries = 256, largest_raise = kv::longest_key + 32;
  raft::LogIndex index = raft.log().last_index();
  std::size_t copies = 0;
  for (std::size_t seen = 0; seen < most_entries && index > raft.commit();
       ++seen, index = index.previous()) {
    const raft::Entry& entry = raft.log().entry(index);
    if (entry.kind != raft::EntryKind::command || entry.command.size() > largest_raise) continue;
    const auto logged = decode_entry(entry.command.view());
    const auto* const earlier = logged ? std::get_if<Raise>(&logged->call) : nullptr;
    if (earlier != nullptr && earlier->to >= raise.to && ++copies == most_copies) return true;
  }
  return false;
}

// The entries that bring a shard are its keys: snapshots meanwhile would write those again and
// again, and free nothing.
std::uint64_t bytes_worth_snapshot(const Shards& shards) {
  return shards.tables().arrivals.empty() ? 0 : 2 * shards.store().stamps().weight();
}

}  // namespace

Replica::Replica(GroupId group, raft::Member self, const Config& config, std::uint64_t seed)
    : ReplicatedStateMachine({self, config.raft, seed}, {group, config.limits, config.watch_bytes}),
      group_(group),
      limits_(config.limits),
      piece_bytes_(config.piece_bytes),
      watch_bytes_(config.watch_bytes),
      is_paced_(config.move_bytes_per_s != 0),
      level_(config.level),
      packs_entries_(config.packs_entries()) {}

void Replica::reach(std::uint32_t level) {
  level_ = level;
  packs_entries_ = packs_entries_ || level >= raft::packed_entries_level;
}

void Replica::start(Instant now, const std::vector<raft::Record>& records, Out& out) {
  raft_.start(now, records, out.raft);
  finish(now, out);
}

void Replica::receive(Instant now, NodeId from, const raft::Message& message, Out& out) {
  raft_.receive(now, from, message, out.raft);
  finish(now, out);
}

void Replica::fire(Instant now, raft::Timer timer, TimerEpoch epoch, Out& out) {
  raft_.fire(now, timer, epoch, out.raft);
  finish(now, out);
}

void Replica::persisted(Instant now, RecordSeq upto, Out& out) {
  raft_.persisted(now, upto, out.raft);
  finish(now, out);
}

void Replica::disk_filled(Instant now, bool full, Out& out) {
  raft_.disk_filled(now, full, out.raft);
  finish(now, out);
}

bool Replica::knows_all_committed() const {
  return leads() && raft_.log().term_at(raft_.commit()) == raft_.term();
}

std::optional<raft::ChangeMembers> Replica::change_to_make() const {
  const Place& place = state_.place();
  if (place.number == MapNumber{} || !knows_all_committed()) return std::nullopt;
  const raft::Configuration& is = raft_.configuration();
  raft::ChangeMembers change{place.members, {}, {}, false, true};
  for (const NodeId node : raft_.members()) {
    if (is.names(node) && !is_among(place.members, node)) change.remove.push_back(node);
  }
  const bool is_done = change.remove.empty() && is.voters.size() == place.members.size() &&
                       !is.is_joint() && raft_.configured_at() <= raft_.commit();
  return is_done ? std::nullopt : std::optional(std::move(change));
}

Outcome Replica::look(const Call& call) const {
  const raft::Configuration& is = raft_.configuration();
  if (const auto* asked = std::get_if<AskPlace>(&call)) {
    const bool stays = is.names(asked->node) || is_among(state_.place().members, asked->node) ||
                       raft_.commit() < raft_.configured_at();
    return stays ? Outcome(Pending{}) : Gone{};
  }
  if (!std::holds_alternative<Survey>(call)) return state_.look(call, piece_bytes_);
  const kv::Store& store = state_.shards().store();
  Report report{raft_.self(), raft_.term().value(), raft_.commit().value(),  {},
                {},           store.data().size(),  store.stamps().weight(), operations_};
  for (const raft::Member& voter : is.voters) report.voters.push_back(voter.node);
  for (const raft::Member& learner : is.learners) report.learners.push_back(learner.node);
  return report;
}

Outcome Replica::answer_cut(Instant now, const Config& config, const CutCall& call) {
  const bool is_idle = leads() && applied_ == raft_.log().last_index();
  return state_.answer_cut({now, config, raft_.self(), applied_, is_idle}, call);
}

void Replica::order(Instant now, const raft::Request& request, Out& out) {
  raft_.request(now, RequestId{}, request, out.raft);
  finish(now, out);
}

void Replica::ask(Instant now, Asker asker, const Call& call, Out& out, kv::Revision floor) {
  const Way way = way_of(call);
  if (way != Way::any_state && !leads()) return answer(asker, NotLeader{raft_.leader()}, out);
  if (way == Way::any_state || way == Way::own_state) return answer(asker, look(call), out);
  operations_ += std::holds_alternative<kv::ClientRequest>(call) ? 1 : 0;
  if (way == Way::read_index) {
    const auto pending = [&] { return std::pair(asker, call); };
    begin_read(now, pending, out.raft);
  } else {
    write(now, asker, call, floor, out);
  }
  finish(now, out);
}

void Replica::write(Instant now, Asker asker, const Call& call, kv::Revision floor, Out& out) {
  writes_term_ = raft_.term();
  if (proposed_.contains(asker)) return;
  const auto* const place = std::get_if<Place>(&call);
  if (place != nullptr && place->number <= state_.place().number && knows_all_committed() &&
      !change_to_make())
    return answer(asker, Done{}, out);
  if (auto outcome = state_.settled(call)) return answer(asker, *std::move(outcome), out);
  if (state_.is_paused()) return answer(asker, Later{Delay::locked}, out);
  const auto* const raise = std::get_if<Raise>(&call);
  if (raise != nullptr && is_proposed_often(*raise, raft_))
    return answer(asker, Later{Delay::busy}, out);
  // Admission finds a decision's limits in the state, so the state must be current.
  if (std::holds_alternative<Decide>(call) && !knows_all_committed())
    return answer(asker, Later{Delay::locked}, out);
  const auto* const prepare = std::get_if<Prepare>(&call);
  if (prepare != nullptr && !is_worth_logging(*prepare))
    return answer(asker, Later{Delay::locked}, out);
  auto index = entry_of(call);
  if (!index) index = propose_call(now, call, floor, out);
  if (!index) return answer(asker, Later{Delay::busy}, out);
  wait_for(*index, asker);
  proposed_.insert(asker);
  if (const auto* request = std::get_if<kv::ClientRequest>(&call))
    logged_requests_.add(*index, *request);
  if (prepare != nullptr) locking_.insert(prepare->keys.begin(), prepare->keys.end());
}

// All transactions that wait for a key ask when it is freed, but only the first entry can lock it.
// A late copy of a request would lock keys for a transaction that has ended, until an inquiry.
bool Replica::is_worth_logging(const Prepare& prepare) const {
  if (!prepare.keys.empty() && locking_.contains(prepare.keys.front())) return false;
  const Shards& shards = state_.shards();
  if (!shards.serves(prepare.id.home)) return true;
  const OpenTransaction* const open = shards.tables().belongings.transactions.find(prepare.id);
  return open != nullptr && open->decision.empty();
}

// A client's retry waits for the entry of its earlier attempt. Copies would fill the log of a slow
// group faster than it commits, until every transaction aborts.
std::optional<raft::LogIndex> Replica::entry_of(const Call& call) const {
  const auto* const request = std::get_if<kv::ClientRequest>(&call);
  const auto index = request != nullptr ? logged_requests_.find(*request) : std::nullopt;
  if (!index) return std::nullopt;
  // Sessions of different tokens can have the same id.
  const Call earlier = decode_entry(raft_.log().entry(*index).command.view()).value().call;
  return session_of(std::get<kv::ClientRequest>(earlier)) == session_of(*request) ? index
                                                                                  : std::nullopt;
}

std::optional<raft::LogIndex> Replica::propose_call(Instant now, const Call& call,
                                                    kv::Revision floor, Out& out) {
  if (const auto packed = packs_entries_ ? pack_entry(call, floor) : std::nullopt)
    return propose(now, *packed, out.raft);
  const std::pair<const Call&, kv::Revision> logged(call, floor);
  return floor == kv::Revision{} ? propose(now, call, out.raft) : propose(now, logged, out.raft);
}

void Replica::answer(Asker asker, Outcome outcome, Out& out) {
  if (auto* underway = std::get_if<Underway>(&outcome))
    waiting_.emplace(std::move(underway->id), asker);
  else
    out.answers.emplace_back(asker, std::move(outcome));
}

void Replica::finish(Instant now, Out& out) {
  // First: what is at the index of a write may be another leader's entry by now.
  fail_waiting_if_deposed(out);
  install_snapshot([this] { return State(group_, limits_, watch_bytes_); },
                   [](State& state, std::string_view part) { return state.restore(part); });
  if (applied_ != raft_.commit()) apply(out);
  answer_reads(out);
  tend_snapshot(now, out);
}

void Replica::fail_waiting_if_deposed(Out& out) {
  const auto fail = [&](Asker asker) { answer(asker, NotLeader{raft_.leader()}, out); };
  if (!fail_writes_if_deposed(fail)) return;
  for (const auto& one : std::exchange(waiting_, {})) fail(one.second);
  proposed_.clear();
  logged_requests_.clear();
  locking_.clear();
  withheld_.clear();
}

void Replica::apply(Out& out) {
  const auto execute = [&](std::string_view bytes) -> std::optional<Outcome> {
    const auto logged = decode_entry(bytes);
    check(logged.has_value(), "a group's log holds calls of this version");
    const Call& call = logged->call;
    Outcome outcome = state_.apply(applied_, call, logged->floor);
    if (!leads()) return std::nullopt;
    if (const auto* request = std::get_if<kv::ClientRequest>(&call))
      logged_requests_.applied(*request);
    if (const auto* prepare = std::get_if<Prepare>(&call)) {
      for (const std::string& key : prepare->keys) locking_.erase(key);
    }
    out.has_errands = out.has_errands || may_call_for_errand(call, outcome);
    if (!waiting_.empty()) tell_waiting(call, outcome, out);
    return outcome;
  };
  apply_committed(execute, [&](Asker asker, std::optional<Outcome>& outcome) {
    proposed_.erase(asker);
    answer(asker, std::move(outcome.value()), out);
  });
}

void Replica::withhold_large_result(Decide& decision) {
  const TransactionId& id = decision.id;
  if (weight_of(id.home, decision.result) <= limits_.answer_bytes) return;
  const OpenTransaction* const open = state_.shards().tables().belongings.transactions.find(id);
  const auto client = waiting_.lower_bound({id, {}});
  if (open != nullptr && may_drop_results(open->request) && client != waiting_.end() &&
      client->first == id)
    withheld_[id] = std::exchange(decision.result, DroppedResult{});
}

// After an abort, and when the home has left, they ask again.
void Replica::tell_waiting(const Call& call, const Outcome& outcome, Out& out) {
  const auto tell = [&](const auto& is_concerned, Outcome told) {
    std::optional<Asker> last;  // gets the original
    std::erase_if(waiting_, [&](const auto& one) {
      if (!is_concerned(one.first)) return false;
      if (const auto other = std::exchange(last, one.second))
        out.answers.emplace_back(*other, told);
      withheld_.erase(one.first);
      return true;
    });
    if (last) out.answers.emplace_back(*last, std::move(told));
  };
  if (const auto* decide = std::get_if<Decide>(&call)) {
    if (!std::holds_alternative<kv::Reply>(outcome)) return;
    kv::Reply reply = std::get<kv::Reply>(outcome);
    const auto result = withheld_.extract(decide->id);
    if (const auto* stale = std::get_if<kv::Stale>(&reply); stale != nullptr && result)
      reply = kv::Completed{stale->serial, std::move(result.mapped())};
    tell([&](const TransactionId& id) { return id == decide->id; }, std::move(reply));
  } else if (const auto* abort = std::get_if<Abort>(&call)) {
    tell([&](const TransactionId& id) { return id == abort->id; }, Later{Delay::locked});
  } else if (std::holds_alternative<Freeze>(call)) {
    tell([&](const TransactionId& id) { return !state_.shards().serves(id.home); },
         Later{Delay::moving});
  }
}

void Replica::answer_reads(Out& out) {
  std::erase_if(out.raft, [&](const Effect<raft::Alphabet>& effect) {
    const auto* const said = std::get_if<Answer<raft::Reply>>(&effect);
    if (said == nullptr) return false;
    if (const auto read = take_read(said->id)) {
      const bool is_ready = std::holds_alternative<raft::ReadReady>(said->reply);
      const auto& [asker, call] = read.mapped();
      answer(asker, is_ready ? look(call) : NotLeader{raft_.leader()}, out);
    }
    return true;
  });
}

// One part a step, so that nobody waits for all of it.
void Replica::tend_snapshot(Instant now, Out& out) {
  if (begin_snapshot_if_due(now, bytes_worth_snapshot(state_.shards()), out.raft)) return;
  if (raft_.writes_snapshot() && raft_.wants_part()) {
    const std::uint64_t ahead = raft_.bytes_ahead_of_snapshot();
    if (is_paced_ && raft::is_snapshot_awaited(raft_))
      write_part(now, std::max(ahead, pieces_in_haste * piece_bytes_), out);
    else if (!is_paced_ || ahead > 0)
      write_part(now, ahead, out);
  }
}

void Replica::write_part(Instant now, std::uint64_t bytes, Out& out) {
  std::string part = state_.next_part(std::clamp(bytes, piece_bytes_, 64 * piece_bytes_));
  const bool is_last = part.empty();
  if (is_last && level_ >= raft::redundancy_level && group_ != map_group) {
    const std::uint64_t space = kv::bytes_for_deletions(raft_.config().snapshot_bytes);
    wire::encode(std::vector<kv::Saved>{state_.feed().deletions(space)}, part);
  }
  raft_.add_part(now, std::move(part), is_last, out.raft);
}

}  // namespace lockstep::groups
