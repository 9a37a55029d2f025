#include "core/kv/replica.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/emit.hpp"
#include "core/base/in_place.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/visit.hpp"
#include "core/raft/awaited.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::kv {
namespace {

Limits limits_of(const Config& config) {
  return Limits{.sessions = config.max_sessions, .deduplicate = config.sessions};
}

raft::Config raft_config(const Config& config) {
  raft::Config raft = config.raft;
  raft.leases = config.reads == Reads::lease;
  return raft;
}

void answer(Replica::Out& out, RequestId id, Reply&& reply) {
  emit(out, [&] { return Answer<Reply>{id, std::move(reply)}; });
}

// Moving the alternative is cheaper than moving the variant.
void forward_message(Send<raft::Message>& send, Replica::Out& out) {
  const auto pass = [&](auto& message) {
    emit(out, [&] { return Send<raft::Message>{send.to, std::move(message)}; });
  };
  if (auto* append = std::get_if<raft::AppendEntries>(&send.message)) return pass(*append);
  if (auto* accepted = std::get_if<raft::AppendAccepted>(&send.message)) return pass(*accepted);
  pass(send.message);
}

[[gnu::noinline]] bool holds_store(const raft::SnapshotPart& part) {
  return wire::decode<std::vector<Saved>>(part.state.view()).has_value();
}

// What Raft takes for the state of a store is one.
bool is_sane(const raft::Message& message) {
  const raft::SnapshotPart* const part = raft::part_in(message);
  return part == nullptr || holds_store(*part);
}

// Whether the store applies entries by the rules of this feature level.
bool has_reached(const Store& store, std::uint32_t level) {
  if (level >= raft::redundancy_level) return store.leases().refunds();
  if (level >= raft::bound_leases_level) return store.leases().binds();
  return level < raft::revisions_level || store.has_revisions();
}

Command entry_that_begins(std::uint32_t level) {
  if (level >= raft::redundancy_level) return BeginLeaseRefunds{};
  return level >= raft::bound_leases_level ? Command(BeginBoundLeases{}) : BeginRevisions{};
}

}  // namespace

Replica::Replica(NodeId self, std::vector<NodeId> members, Config config, std::uint64_t seed)
    : ReplicatedStateMachine({self, std::move(members), raft_config(config), seed},
                             Store(limits_of(config))),
      config_(config) {}

Replica::Replica(raft::Member self, Config config, std::uint64_t seed)
    : ReplicatedStateMachine({self, raft_config(config), seed}, Store(limits_of(config))),
      config_(config) {}

Replica::Replica(raft::Member self, const std::vector<NodeId>& members, Config config,
                 std::uint64_t seed)
    : ReplicatedStateMachine({self, members, raft_config(config), seed}, Store(limits_of(config))),
      config_(config) {}

void Replica::step(Instant now, const Event<Alphabet>& event, Out& out) {
  const bool was_applied = applied_ == raft_.commit();
  const raft::LogIndex last = raft_.log().last_index();
  if (backup_ && now >= backup_->asked + backup_patience) end_backup();
  visit_inline(
      Overloaded{[&](const Received<raft::Message>& e) {
                   if (is_sane(e.message)) raft_.receive(now, e.from, e.message, said_);
                   if (!leads() && e.from == raft_.leader())
                     clock_.follow(now, config_.raft.heartbeat);
                 },
                 [&](const Persisted& e) { raft_.persisted(now, e.upto, said_); },
                 [&](const TimerFired<raft::Timer>& e) {
                   raft_.fire(now, e.timer, e.epoch, said_);
                   tick(now);
                 },
                 [&](const Requested<Request>& e) { ask(now, e.id, e.request, out); },
                 [&](const Started<raft::Record>& e) {
                   raft_.start(now, e.records, said_);
                   clock_.reset(now);
                 },
                 [&](const Sampled& e) { raft_.disk_filled(now, e.vitals.disk_full, said_); }},
      event);
  const auto* const requested = std::get_if<Requested<Request>>(&event);
  forward(requested != nullptr ? requested->id : RequestId{}, out);
  if (raft_.has_arrived()) restore_snapshot(now);
  if (config_.acknowledges_first &&
      puts_off_applying(event, was_applied && last < raft_.log().last_index()))
    return;
  if (applied_ != raft_.commit()) apply(now, out);
  const auto fail = [&](PendingWrite to) { answer(out, to.first, LeadershipLost{to.second}); };
  if (fail_writes_if_deposed(fail)) underway_.clear();
  if (!confirmed_.empty()) answer_reads(out);
  if (raft_.configured_at() == raft::LogIndex{}) return;
  if (!has_reached(state_, raft_.configuration().level)) begin_revisions(now, out);
  tend_snapshot(now, out);
}

void Replica::ask(Instant now, RequestId id, const Request& request, Out& out) {
  const auto index_only = [id] { return PendingRead{id, {}, {}}; };
  const auto pass_on = [&]<class Wish>(const Wish& wish) {
    constexpr bool is_client =
        std::is_same_v<Wish, ClientRequest> || std::is_same_v<Wish, OpenSession>;
    if constexpr (std::is_same_v<Wish, Campaign>)
      raft_.request(now, RequestId{}, raft::Campaign{}, said_);
    else if constexpr (std::is_same_v<Wish, TransferLeadership>)
      raft_.request(now, RequestId{}, raft::TransferLeadership{wish.to}, said_);
    else if constexpr (std::is_same_v<Wish, ReadBackup>)
      answer(out, id, read_backup(now, wish));
    else if constexpr (std::is_same_v<Wish, AskReadIndex>)
      begin_read(now, index_only, said_);
    else if constexpr (std::is_same_v<Wish, HandoverStep>)
      hand_over(now, id, wish, out);
    else if constexpr (!is_client)
      raft_.request(now, RequestId{}, wish, said_);
    return !is_client;
  };
  const auto* const asked = std::get_if<ClientRequest>(&request);
  if (asked == nullptr && std::visit(pass_on, request)) return;
  const Serial serial = asked != nullptr ? asked->serial : Serial{};
  if (!leads()) return answer(out, id, NotLeader{serial, raft_.leader()});
  // An action stands behind the beginning of revisions in the log, or reads behind it.
  if (asked != nullptr && std::holds_alternative<Authorized>(asked->operation) &&
      !state_.has_revisions() && (began_revisions_ != raft_.term() || is_read(asked->operation)))
    return answer(out, id, Busy{serial});
  if (asked != nullptr && is_read(asked->operation))
    return read(now, id, serial, asked->operation, out);
  begin_writing();
  if (asked != nullptr && settle(id, *asked, out)) return;
  const auto index = propose(now, request, said_);
  if (!index) return answer(out, id, Busy{serial});
  wait_for(*index, {id, serial});
  if (asked != nullptr && config_.sessions) underway_.add(*index, *asked);
}

void Replica::begin_writing() {
  if (std::exchange(writes_term_, raft_.term()) != raft_.term() && config_.sessions)
    underway_.gather(raft_.log(), applied_);
}

void Replica::hand_over(Instant now, RequestId id, const HandoverStep& step, Out& out) {
  if (!leads()) return answer(out, id, NotLeader{{}, raft_.leader()});
  // Leases are bound from the same level on.
  if (!state_.leases().binds()) return answer(out, id, Busy{});
  begin_writing();
  const auto index = propose(now, Command(step), said_);
  if (!index) return answer(out, id, Busy{});
  wait_for(*index, {id, Serial{}});
}

Reply Replica::reply_to_read(Serial serial, const Operation& read) const {
  if (state_.has_handed_over(read)) return Busy{serial};
  return Reply(std::in_place_type<Completed>, InPlace([&] {
                 return Completed{serial, look(read)};
               }));
}

bool Replica::settle(RequestId id, const ClientRequest& request, Out& out) {
  auto reply = state_.known(request);
  if (!reply) {
    if (const auto index = underway_.find(request); index && state_.may_join(request)) {
      wait_for(*index, {id, request.serial});
      return true;
    }
    reply = refusal(request);
  }
  if (reply) answer(out, id, std::move(*reply));
  return reply.has_value();
}

void Replica::read(Instant now, RequestId id, Serial serial, const Operation& read, Out& out) {
  if (config_.reads == Reads::local) {
    answer(out, id, reply_to_read(serial, read));
    return;
  }
  const auto pending = [&] { return PendingRead{id, serial, read}; };
  begin_read(now, pending, said_);
}

Result Replica::look(const Operation& read) const {
  const auto* const asked = std::get_if<Authorized>(&read);
  if (asked == nullptr)
    return state_.tokens().is_closed() ? Refused{Why::unknown_token} : state_.read(key_in(read));
  if (const auto refused = state_.tokens().refusal(asked->by, asked->action)) return *refused;
  if (const auto* range = std::get_if<Range>(&asked->action)) return state_.page(*range, applied_);
  return feed_.follow(std::get<Follow>(asked->action), applied_);
}

// What an append leaves depends on everything before it in the log. Where that may matter it is
// Busy until less is unapplied; and before the first entry of its term is, a leader may not know
// the value at all.
std::optional<Reply> Replica::refusal(const ClientRequest& request) const {
  if (needs_fencing(request.operation) && raft_.level() < raft::fencing_level)
    return Busy{request.serial};
  const std::uint64_t added = value_size(request.operation);
  if (added > config_.max_value_bytes) return TooLarge{request.serial};
  const auto* const fenced = std::get_if<Fenced>(&request.operation);
  const auto* const append = fenced != nullptr ? std::get_if<Append>(&fenced->write)
                                               : std::get_if<Append>(&request.operation);
  if (append == nullptr) return std::nullopt;
  const auto found = state_.data().find(append->key);
  const std::uint64_t there = found == state_.data().end() ? 0 : found->second.size();
  const raft::Log& log = raft_.log();
  const std::uint64_t unapplied = log.bytes_between(applied_, log.last_index());
  if (there + unapplied + added <= config_.max_value_bytes) return std::nullopt;
  const bool up_to_date = log.term_at(applied_) == raft_.term();
  if (up_to_date && there + added > config_.max_value_bytes) return TooLarge{request.serial};
  return Busy{request.serial};
}

void Replica::forward_effects(RequestId asker, Out& out) {
  for (auto& effect : said_) {
    visit_inline(
        Overloaded{[&](Send<raft::Message>& send) { forward_message(send, out); },
                   [&](Answer<raft::Reply>& said) { hear(asker, said.id, said.reply, out); },
                   [&](auto& same) { emit(out, [&] { return std::move(same); }); }},
        effect);
  }
  said_.clear();
}

void Replica::hear(RequestId asker, RequestId id, const raft::Reply& reply, Out& out) {
  std::visit(
      Overloaded{[](const raft::Proposed&) {}, [](const raft::Busy&) {},  // known from propose()
                 [&](const raft::ReadReady& e) {
                   check(e.index <= raft_.commit(), "a read waits for what is committed");
                   confirmed_.push_back(id);
                 },
                 [&](const raft::NotLeader& e) {
                   const auto read = take_read(id);
                   if (read.empty()) return answer(out, asker, NotLeader{{}, e.leader});
                   answer(out, read.mapped().id, NotLeader{read.mapped().serial, e.leader});
                 },
                 [&](const raft::CampaignStarted&) { answer(out, asker, CampaignStarted{}); },
                 [&](const raft::TransferStarted& e) { answer(out, asker, TransferStarted{e.to}); },
                 [&](const raft::NobodyToLead&) { answer(out, asker, NobodyToLead{}); },
                 [&](const auto& same) { answer(out, asker, same); }},
      reply);
}

// Only where a step has nothing else left to do.
bool Replica::puts_off_applying(const Event<Alphabet>& event, bool took_entries) {
  const bool acknowledges =
      std::exchange(put_off_, false) && std::holds_alternative<Persisted>(event);
  if (applied_ == raft_.commit() || raft_.role() != raft::RoleName::follower ||
      writes_term_ != raft::Term{} || raft_.writes_snapshot())
    return false;
  put_off_ = took_entries;
  return took_entries || acknowledges;
}

void Replica::restore_snapshot(Instant now) {
  std::optional<SavedDeletions> deletions;
  const auto restore = [&](Store& store, std::string_view bytes) {
    auto part = wire::decode<std::vector<Saved>>(bytes);
    if (!part) return false;
    if (const SavedDeletions* const found = deletions_in(*part)) deletions = *found;
    store.restore(std::move(*part));
    return true;
  };
  if (!install_snapshot([this] { return Store(limits_of(config_)); }, restore)) return;
  end_backup();
  clock_.reset(now);
  feed_.begin_after(applied_);
  if (deletions) feed_.summarise(*deletions, state_.stamps());
}

void Replica::apply(Instant now, Out& out) {
  Command command;
  const auto execute = [&](std::string_view bytes) -> std::optional<Reply> {
    if (!wire::decode_over(bytes, command)) return std::nullopt;
    if (const auto* request = std::get_if<ClientRequest>(&command)) underway_.applied(*request);
    if (std::holds_alternative<Tick>(command) && raft_.log().term_at(applied_) != clock_.term())
      clock_.reset(now);
    return std::optional<Reply>(std::in_place,
                                InPlace([&] { return state_.apply(applied_, command, &feed_); }));
  };
  apply_committed(execute, [&](PendingWrite to, std::optional<Reply>& reply) {
    if (!reply) return answer(out, to.first, LeadershipLost{to.second});
    answer(out, to.first, std::move(*reply));
  });
  if (!leads() || clock_.term() == raft_.term()) return;
  tick(now);  // the leadership may end before the first heartbeat
  forward({}, out);
}

// While clients write, a part goes down together with an entry: on its own it would keep the next
// one waiting for the disk. Unless a member waits for it, or the log runs ahead.
bool Replica::leaves_disk_to_writes(Instant now) {
  if (const auto last = raft_.log().last_index(); std::exchange(grown_to_, last) != last) {
    grown_at_ = now;
    return false;
  }
  return now < grown_at_ + config_.raft.heartbeat / 10 && raft_.bytes_ahead_of_snapshot() == 0 &&
         !is_snapshot_awaited(raft_);
}

// One part a step, so that nobody waits for all of it.
void Replica::tend_snapshot(Instant now, Out& out) {
  if (begin_snapshot_if_due(now, 0, said_)) {
    grown_to_ = raft_.log().last_index();
  } else {
    if (!raft_.writes_snapshot() || leaves_disk_to_writes(now) || !raft_.wants_part()) return;
    const std::uint64_t usual = config_.snapshot_part_bytes;
    // The write that it goes down with waits for all of it.
    const bool delays_write = grown_at_ == now && !is_snapshot_awaited(raft_);
    const std::uint64_t least = delays_write ? (usual + 3) / 4 : usual;
    std::vector<Saved> part =
        state_.next_part(std::clamp(raft_.bytes_ahead_of_snapshot(), least, 64 * usual));
    const bool is_last = part.empty();
    // Keys that were handed over to groups disappear without a change in the feed.
    if (is_last && raft_.level() >= raft::redundancy_level && !state_.handover().is_frozen())
      part.emplace_back(feed_.deletions(bytes_for_deletions(config_.raft.snapshot_bytes)));
    std::string bytes;
    wire::encode(part, bytes);
    raft_.add_part(now, std::move(bytes), is_last, said_);
    if (is_last) state_.end_scan();
  }
  forward({}, out);
}

Reply Replica::read_backup(Instant now, const ReadBackup& asked) {
  if (asked.part == 0) {
    if (backup_ || applied_ < asked.after) return Busy{};
    backup_ = Backup{asked.backup, 0, applied_, raft_.term(), now};
    state_.begin_scan(Store::for_backup);
  }
  if (!backup_ || backup_->name != asked.backup || backup_->parts != asked.part) return Stale{};
  ++backup_->parts;
  backup_->asked = now;
  // Each costs its asker a round trip.
  const auto part = state_.next_part(16 * config_.snapshot_part_bytes, Store::for_backup);
  std::string bytes;
  if (!part.empty()) wire::encode(part, bytes);
  BackupPart told{backup_->index, backup_->term, std::move(bytes)};
  if (part.empty()) end_backup();
  return told;
}

void Replica::end_backup() {
  backup_.reset();
  state_.end_scan(Store::for_backup);
}

// A session or a lease ends late, never early. A store without either writes nothing.
void Replica::tick(Instant now) {
  // An entry of an earlier term may be a tick that has counted the same time.
  if (!leads() || raft_.log().term_at(applied_) != raft_.term()) return;
  clock_.lead(now, raft_.term(), config_.raft.heartbeat);
  if (raft_.level() < 2) return;
  const auto patience = state_.leases().patience(state_.time());
  if (applied_ < clock_.index() || (state_.session_count() == 0 && !patience)) return;
  const Duration elapsed = clock_.elapsed(), idle = config_.session_idle;
  const bool is_time = (idle > Duration{} && elapsed >= std::min(idle / 8, seconds(60))) ||
                       (patience && elapsed >= *patience);
  if (!is_time && state_.answer_bytes() <= config_.max_answer_bytes) return;
  const Command command = Tick{elapsed, idle, config_.max_answer_bytes};
  if (const auto index = propose(now, command, said_)) clock_.proposed(now, *index);
}

// Once in a term for each level: the level may rise while this server leads.
void Replica::begin_revisions(Instant now, Out& out) {
  const std::uint32_t level = raft_.level();
  if (raft_.role() != raft::RoleName::leader || level < raft::revisions_level ||
      (began_revisions_ == raft_.term() && began_at_level_ == level))
    return;
  if (propose(now, entry_that_begins(level), said_)) {
    began_revisions_ = raft_.term();
    began_at_level_ = level;
  }
  forward({}, out);
}

void Replica::answer_reads(Out& out) {
  for (const RequestId id : confirmed_) {
    const auto taken = take_read(id);
    check(!taken.empty(), "Raft confirms a read once");
    const PendingRead& read = taken.mapped();
    answer(out, read.id, read.read ? reply_to_read(read.serial, *read.read) : ReadReady{applied_});
  }
  confirmed_.clear();
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Replica);
bool operator==(const Replica&, const Replica&) = default;

}  // namespace lockstep::kv
