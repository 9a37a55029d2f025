#include "core/kv/replica.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/in_place.hpp"
#include "core/base/overloaded.hpp"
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
  out.emplace_back(std::in_place_type<Answer<Reply>>, InPlace([&] {
                     return Answer<Reply>{id, std::move(reply)};
                   }));
}

// What Raft takes for the state of a store is one.
bool is_sane(const raft::Message& message) {
  const raft::SnapshotPart* const part = raft::part_in(message);
  return part == nullptr || wire::decode<std::vector<Saved>>(part->state.view()).has_value();
}

}  // namespace

Replica::Replica(NodeId self, std::vector<NodeId> members, Config config, std::uint64_t seed)
    : config_(config),
      raft_(self, std::move(members), raft_config(config), seed),
      store_(limits_of(config)) {}

Replica::Replica(raft::Member self, Config config, std::uint64_t seed)
    : config_(config), raft_(self, raft_config(config), seed), store_(limits_of(config)) {}

Replica::Replica(raft::Member self, const std::vector<NodeId>& members, Config config,
                 std::uint64_t seed)
    : config_(config), raft_(self, members, raft_config(config), seed), store_(limits_of(config)) {}

void Replica::step(Instant now, const Event<Alphabet>& event, Out& out) {
  Asker asker;
  const bool was_applied = applied_ == raft_.commit();
  const raft::LogIndex last = raft_.log().last_index();
  if (backup_ && now >= backup_->asked + backup_patience) end_backup();
  std::visit(
      Overloaded{[&](const Received<raft::Message>& e) {
                   if (is_sane(e.message)) raft_.receive(now, e.from, e.message, said_);
                 },
                 [&](const Persisted& e) { raft_.persisted(now, e.upto, said_); },
                 [&](const TimerFired<raft::Timer>& e) {
                   raft_.fire(now, e.timer, e.epoch, said_);
                   tick(now);
                 },
                 [&](const Requested<Request>& e) { asker = ask(now, e.id, e.request, out); },
                 [&](const Started<raft::Record>& e) { raft_.start(now, e.records, said_); },
                 [&](const Sampled& e) { raft_.disk_filled(now, e.vitals.disk_full, said_); }},
      event);
  forward(asker, out);
  if (raft_.has_arrived()) take_snapshot();
  if (config_.acknowledges_first &&
      puts_off_applying(event, was_applied && last < raft_.log().last_index()))
    return;
  if (applied_ != raft_.commit()) apply_committed(out);
  if (office_ != raft::Term{}) leave_office(out);
  if (reads_ready_) answer_reads(out);
  if (raft_.configured_at() == raft::LogIndex{}) return;
  if (const std::uint32_t level = raft_.configuration().level;
      level >= raft::bound_leases_level ? !store_.leases().binds()
                                        : level >= raft::revisions_level && !store_.has_revisions())
    begin_revisions(now, out);
  tend_snapshot(now, out);
}

Replica::Asker Replica::ask(Instant now, RequestId id, const Request& request, Out& out) {
  Asker asker{id, Serial{}};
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
      raft_.request(now, reads_.emplace_back(PendingRead{++last_round_, id, {}, {}}).round,
                    raft::Read{}, said_);
    else if constexpr (!is_client)
      raft_.request(now, RequestId{}, wish, said_);
    return !is_client;
  };
  if (std::visit(pass_on, request)) return asker;
  const auto* const asked = std::get_if<ClientRequest>(&request);
  if (asked != nullptr) asker.serial = asked->serial;
  if (raft_.role() != raft::RoleName::leader) {
    answer(out, id, NotLeader{asker.serial, raft_.leader()});
    return asker;
  }
  // An action stands behind the beginning of revisions in the log, or reads behind it.
  if (asked != nullptr && std::holds_alternative<Authorized>(asked->operation) &&
      !store_.has_revisions() && (began_revisions_ != raft_.term() || is_read(asked->operation))) {
    answer(out, id, Busy{asked->serial});
    return asker;
  }
  if (asked != nullptr && is_read(asked->operation)) {
    read(now, id, asked->serial, asked->operation, out);
    return asker;
  }
  take_office();
  if (asked != nullptr && settle(id, *asked, out)) return asker;
  raft::Propose propose;
  wire::encode(request, propose.command);
  const raft::LogIndex before = raft_.log().last_index();
  raft_.request(now, RequestId{}, std::move(propose), said_);
  if (asked != nullptr && config_.sessions && before < raft_.log().last_index())
    underway_.add(before.next(), *asked);
  return asker;
}

// As the leader of a term that it has not taken a write in before.
void Replica::take_office() {
  if (office_ == raft_.term()) return;
  office_ = raft_.term();
  if (config_.sessions) underway_.gather(raft_.log(), applied_);
}

bool Replica::settle(RequestId id, const ClientRequest& request, Out& out) {
  auto reply = store_.known(request);
  if (!reply) {
    if (const auto index = underway_.find(request); index && store_.may_join(request)) {
      wait_for(*index, id, request.serial);
      return true;
    }
    reply = refusal(request);
  }
  if (reply) answer(out, id, std::move(*reply));
  return reply.has_value();
}

void Replica::read(Instant now, RequestId id, Serial serial, const Operation& read, Out& out) {
  if (config_.reads == Reads::local) {
    answer(out, id, Completed{serial, look(read)});
    return;
  }
  ++last_round_;
  reads_.emplace_back(InPlace([&] { return PendingRead{last_round_, id, serial, read}; }));
  raft_.request(now, last_round_, raft::Read{}, said_);
}

Result Replica::look(const Operation& read) const {
  const auto* const asked = std::get_if<Authorized>(&read);
  if (asked == nullptr)
    return store_.tokens().is_closed() ? Refused{Why::unknown_token} : store_.read(key_in(read));
  if (const auto refused = store_.tokens().refusal(asked->by, asked->action)) return *refused;
  if (const auto* range = std::get_if<Range>(&asked->action)) return store_.page(*range, applied_);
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
  const auto found = store_.data().find(append->key);
  const std::uint64_t there = found == store_.data().end() ? 0 : found->second.size();
  const raft::Log& log = raft_.log();
  const std::uint64_t unapplied = log.bytes_between(applied_, log.last_index());
  if (there + unapplied + added <= config_.max_value_bytes) return std::nullopt;
  const bool up_to_date = log.term_at(applied_) == raft_.term();
  if (up_to_date && there + added > config_.max_value_bytes) return TooLarge{request.serial};
  return Busy{request.serial};
}

// One that asks again under the same id is told once.
void Replica::wait_for(raft::LogIndex index, RequestId id, Serial serial) {
  const PendingWrite wait{index, raft_.log().term_at(index), id, serial};
  const auto end = std::upper_bound(
      writes_.begin(), writes_.end(), index,
      [](raft::LogIndex wanted, const PendingWrite& write) { return wanted < write.index; });
  auto same = end;
  while (same != writes_.begin() && std::prev(same)->index == index) {
    if (*--same == wait) return;
  }
  writes_.insert(end, wait);
}

void Replica::forward(const Asker& asker, Out& out) {
  for (auto& effect : said_) {
    std::visit(Overloaded{[&](Answer<raft::Reply>& said) { hear(asker, said.id, said.reply, out); },
                          [&]<class Same>(Same& same) {
                            out.emplace_back(std::in_place_type<Same>, std::move(same));
                          }},
               effect);
  }
  said_.clear();
}

void Replica::hear(const Asker& asker, RequestId id, const raft::Reply& reply, Out& out) {
  PendingRead* const read = id == RequestId{} ? nullptr : waiting_read(id);
  std::visit(
      Overloaded{
          [&](const raft::Proposed& e) {
            writes_.push_back({e.index, e.term, asker.id, asker.serial});
          },
          [&](const raft::ReadReady& e) {
            if (read == nullptr) return;
            check(e.index <= raft_.commit(), "a read waits for what is committed");
            read->ready = reads_ready_ = true;
          },
          [&](const raft::NotLeader& e) {
            const Asker to = read != nullptr ? Asker{read->id, read->serial} : asker;
            answer(out, to.id, NotLeader{to.serial, e.leader});
            if (read != nullptr) reads_.erase(reads_.begin() + (read - reads_.data()));
          },
          [&](const raft::Busy&) { answer(out, asker.id, Busy{asker.serial}); },
          [&](const raft::CampaignStarted&) { answer(out, asker.id, CampaignStarted{}); },
          [&](const raft::TransferStarted& e) { answer(out, asker.id, TransferStarted{e.to}); },
          [&](const raft::NobodyToLead&) { answer(out, asker.id, NobodyToLead{}); },
          [&](const raft::ChangeBegun& e) { answer(out, asker.id, e); },
          [&](const raft::ChangeRefused& e) { answer(out, asker.id, e); }},
      reply);
}

Replica::PendingRead* Replica::waiting_read(RequestId round) {
  const auto at = std::lower_bound(
      reads_.begin(), reads_.end(), round,
      [](const PendingRead& read, RequestId wanted) { return read.round < wanted; });
  return at != reads_.end() && at->round == round ? &*at : nullptr;
}

// Only where a step has nothing else left to do.
bool Replica::puts_off_applying(const Event<Alphabet>& event, bool took_entries) {
  const bool acknowledges =
      std::exchange(put_off_, false) && std::holds_alternative<Persisted>(event);
  if (applied_ == raft_.commit() || raft_.role() != raft::RoleName::follower ||
      office_ != raft::Term{} || raft_.writes_snapshot())
    return false;
  put_off_ = took_entries;
  return took_entries || acknowledges;
}

void Replica::apply_committed(Out& out) {
  auto waiting = writes_.begin();
  Command command;
  while (applied_ < raft_.commit()) {
    ++applied_;
    const raft::Entry& entry = raft_.log().entry(applied_);
    std::optional<Reply> reply;
    if (entry.kind == raft::EntryKind::command &&
        wire::decode_over(entry.command.view(), command)) {
      reply = store_.apply(applied_, command, &feed_);
      if (const auto* request = std::get_if<ClientRequest>(&command)) underway_.applied(*request);
    }
    for (; waiting != writes_.end() && waiting->index == applied_; ++waiting) {
      const bool is_its_own = reply && waiting->term == entry.term;
      answer(out, waiting->id, is_its_own ? *reply : LeadershipLost{waiting->serial});
    }
  }
  writes_.erase(writes_.begin(), waiting);
}

void Replica::take_snapshot() {
  raft::Raft::Arrived arrived = raft_.take_arrived();
  if (arrived.begins) coming_.emplace(limits_of(config_));
  for (Bytes& bytes : arrived.parts) {
    auto part = wire::decode<std::vector<Saved>>(bytes.view());
    check(part.has_value(), "a snapshot holds the state of a store");
    bytes = {};  // at a start these are as large as the store
    coming_->restore(*std::move(part));
  }
  if (!arrived.ends) return;
  end_backup();
  store_ = *std::exchange(coming_, std::nullopt);
  applied_ = arrived.index;
  feed_.begin_after(applied_);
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
  if (!raft_.receives_snapshot()) coming_.reset();
  if (!raft_.writes_snapshot()) {
    store_.end_scan();  // of one that gave way to a leader's
    if (!raft_.wants_snapshot(now)) return;
    store_.begin_scan();
    grown_to_ = raft_.log().last_index();
    raft_.begin_snapshot(now, said_);
  } else {
    if (leaves_disk_to_writes(now) || !raft_.wants_part()) return;
    const std::uint64_t usual = config_.snapshot_part_bytes;
    // The write that it goes down with waits for all of it.
    const bool delays_write = grown_at_ == now && !is_snapshot_awaited(raft_);
    const std::uint64_t least = delays_write ? (usual + 3) / 4 : usual;
    const std::vector<Saved> part =
        store_.next_part(std::clamp(raft_.bytes_ahead_of_snapshot(), least, 64 * usual));
    std::string bytes;
    wire::encode(part, bytes);
    raft_.add_part(now, std::move(bytes), part.empty(), said_);
    if (part.empty()) store_.end_scan();
  }
  forward({}, out);
}

Reply Replica::read_backup(Instant now, const ReadBackup& asked) {
  if (asked.part == 0) {
    if (backup_ || applied_ < asked.after) return Busy{};
    backup_ = Backup{asked.backup, 0, applied_, raft_.term(), now};
    store_.begin_scan(Store::for_backup);
  }
  if (!backup_ || backup_->name != asked.backup || backup_->parts != asked.part) return Stale{};
  ++backup_->parts;
  backup_->asked = now;
  // Each costs its asker a round trip.
  const auto part = store_.next_part(16 * config_.snapshot_part_bytes, Store::for_backup);
  std::string bytes;
  if (!part.empty()) wire::encode(part, bytes);
  BackupPart told{backup_->index, backup_->term, std::move(bytes)};
  if (part.empty()) end_backup();
  return told;
}

void Replica::end_backup() {
  backup_.reset();
  store_.end_scan(Store::for_backup);
}

// The time between two leaders is counted by nobody: a session or a lease ends late, never early. A
// store without either writes nothing.
void Replica::tick(Instant now) {
  if (raft_.role() != raft::RoleName::leader || raft_.level() < 2) return;
  if (ticked_.term != raft_.term()) ticked_ = {raft_.term(), now, {}};
  const auto patience = store_.leases().patience(store_.time());
  if (applied_ < ticked_.index || (store_.session_count() == 0 && !patience)) return;
  const Duration elapsed = now - ticked_.at, idle = config_.session_idle;
  const bool is_time = (idle > Duration{} && elapsed >= std::min(idle / 8, seconds(60))) ||
                       (patience && elapsed >= *patience);
  if (!is_time && store_.answer_bytes() <= config_.max_answer_bytes) return;
  if (const auto proposed = propose_own(now, Tick{elapsed, idle, config_.max_answer_bytes}))
    ticked_ = {proposed->term, now, proposed->index};
}

// Once in a term for each level: the level may rise while this server leads.
void Replica::begin_revisions(Instant now, Out& out) {
  const std::uint32_t level = raft_.level();
  if (raft_.role() != raft::RoleName::leader || level < raft::revisions_level ||
      (began_revisions_ == raft_.term() && began_at_level_ == level))
    return;
  const bool binds = level >= raft::bound_leases_level;
  if (propose_own(now, binds ? Command(BeginBoundLeases{}) : BeginRevisions{})) {
    began_revisions_ = raft_.term();
    began_at_level_ = level;
  }
  forward({}, out);
}

// Nobody waits for it.
std::optional<raft::Proposed> Replica::propose_own(Instant now, const Command& command) {
  raft::Propose propose;
  wire::encode(command, propose.command);
  raft::Raft::Out effects;
  raft_.request(now, RequestId{}, std::move(propose), effects);
  std::optional<raft::Proposed> taken;
  for (auto& effect : effects) {
    const auto* const said = std::get_if<Answer<raft::Reply>>(&effect);
    if (said == nullptr)
      said_.push_back(std::move(effect));
    else if (const auto* proposed = std::get_if<raft::Proposed>(&said->reply))
      taken = *proposed;
  }
  return taken;
}

void Replica::leave_office(Out& out) {
  if (raft_.role() == raft::RoleName::leader && raft_.term() == office_) return;
  for (const PendingWrite& write : writes_) answer(out, write.id, LeadershipLost{write.serial});
  writes_.clear();
  underway_.clear();
  office_ = raft::Term{};
}

void Replica::answer_reads(Out& out) {
  for (const PendingRead& read : reads_) {
    if (!read.ready) continue;
    answer(out, read.id,
           read.read ? Reply(Completed{read.serial, look(*read.read)}) : ReadReady{applied_});
  }
  std::erase_if(reads_, [](const PendingRead& read) { return read.ready; });
  reads_ready_ = false;
}

}  // namespace lockstep::kv
