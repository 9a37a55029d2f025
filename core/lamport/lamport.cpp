#include "core/lamport/lamport.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/lamport/records.hpp"

namespace lockstep::lamport {
namespace {

constexpr std::size_t most_held = 4096;  // beyond it messages are lost, as they may be anyway
// No stream gets this long, so a report with this count promises nothing.
constexpr Number unknown_count{std::uint64_t{1} << 62U};

LamportTime time_of(const Message& message) {
  return std::visit([](const auto& any) { return any.time; }, message);
}

}  // namespace

Lamport::Lamport(Seat self, Config config)
    : self_(self.node),
      folder_(self.folder),
      config_(config),
      clock_(config.block),
      mode_(Multicast{}),
      retention_(config) {
  check(self_ != nobody && node_of(self_) == self_, "the id of a node leaves room for a mark");
  check(refusal(config).empty(), "the configuration was refused before it got here");
  if (config.mode == Mode::replicated) mode_ = Replicated{};
}

Lamport::Lamport(NodeId self, std::uint32_t count, Config config, std::uint64_t /*seed*/)
    : Lamport(Seat{self, {}}, config) {
  check(self <= NodeId(count), "a node is one of 1..count");
  check(count <= most_members, "the cluster is small");
  roster_ = roster_of(count);
  log_ = Log(count);
  is_fixed_ = true;
}

std::string_view Lamport::role() const {
  const auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return "member";
  if (is_appointed())
    return name_of(leads() ? bully::RoleName::coordinator : bully::RoleName::follower);
  return name_of(replicated->bully ? replicated->bully->role() : bully::RoleName::follower);
}

NodeId Lamport::leader() const {
  const auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return nobody;
  if (replicated->appointed != nobody) return replicated->appointed;
  return replicated->coordinator();
}

NodeId Lamport::Replicated::coordinator() const {
  if (!bully) return heard;
  const NodeId rank = bully->coordinator();
  return rank == nobody ? nobody : ranks[rank.value() - 1];
}

bool Lamport::is_appointed() const {
  const auto* replicated = std::get_if<Replicated>(&mode_);
  return replicated != nullptr && replicated->appointed != nobody;
}

std::size_t Lamport::waiting() const {
  const auto* replicated = std::get_if<Replicated>(&mode_);
  return askers_ + (replicated == nullptr ? 0 : replicated->waiting.size());
}

// A step is one event of the node, whatever it does, and takes one tick at least.
void Lamport::step(Instant now, const Event<Alphabet>& event, Out& out) {
  const Turn turn{now, out};
  std::visit(
      Overloaded{
          [&](const lockstep::Started<Record>& e) { start(turn, e.records); },
          [&](const Received<Message>& e) { receive(turn, e.from, e.message); },
          [&](const TimerFired<Timer>& e) {
            clock_.tick();
            if (e.timer != Timer::sync) {
              elect(turn, TimerFired<bully::Timer>{static_cast<bully::Timer>(e.timer), e.epoch});
            } else if (e.epoch == epoch_) {
              tick(turn);
            }
          },
          [&](const Requested<Request>& e) { request(turn, e.id, e.request); },
          [&](const Persisted& e) {
            clock_.tick();
            persisted(turn, e.upto);
          },
          [&](const Sampled& e) {
            clock_.tick();
            fitness_.set_full(e.vitals.disk_full);
          },
      },
      event);
  finish(turn);
}

void Lamport::start(Turn turn, const std::vector<Record>& records) {
  check(epoch_ == TimerEpoch(), "Started is the first event and comes once");
  check(flaw_in(records).empty(), "who starts a machine has looked at its records");
  Summary summary = summary_in(records);
  SummaryExtension extension = take_extension(summary, records, config_.block);
  agreement_ = std::move(extension.agreement);
  stored_position_ = agreement_.committed.position();
  log_.raise_horizon(extension.horizon);
  clock_.restore(summary.bound);
  stream_ = summary.stream;
  retention_.restore(std::move(summary.dates));
  for (const auto& [stream, upto] : summary.dropped) log_.drop(stream, upto);
  for (const Record& record : records) {
    retention_.written(record);
    if (const auto* bound = std::get_if<ClockBound>(&record)) clock_.restore(bound->bound);
    const auto* entry = std::get_if<Entry>(&record);
    if (entry == nullptr || entry->number <= log_.dropped(entry->stamp.node)) continue;
    log_.accept(*entry);
    settle({entry->stamp.node, entry->number});
  }
  if (std::holds_alternative<Replicated>(mode_)) {
    show_committed(turn, log_.size());
    if (agreement_.interrupted) show_durable(turn.out);
  } else {
    agreement_.interrupted = true;  // in case the records are opened in the other mode
  }
  if (!records.empty()) own_stream_ = OwnStream::unverified;
  restart_time_ = clock_.time();
  clock_.tick();
  go_by(turn, summary.roster.follows(roster_) ? summary.roster : roster_);
  tick(turn);
}

void Lamport::receive(Turn turn, NodeId from, const Message& message) {
  const bool is_known = is_peer(from);
  // Where members change, a stranger may be one by a roster that is on its way.
  if ((!is_known && folder_ == FolderId()) || time_of(message) > furthest_time) return;
  clock_.receive(time_of(message));
  if (!is_known) return;
  std::visit(Overloaded{
                 [&](const Election& e) { hear(turn, from, e.word); },
                 [&](const Forward& e) {
                   if (leads() && e.text.size() <= config_.max_text_bytes)
                     take_post(turn, {from, RequestId{}, e.origin}, e.text);
                 },
                 [&](const Acknowledged& e) { acknowledged(turn.now, e); },
                 [&](const Copies& e) {
                   if (!roster_.names_folders()) take(turn, from, e.time, e.entries);
                 },
                 [&](const Holding& e) { hear(turn, from, e); },
                 [&](const MemberCopies& e) { take(turn, from, e); },
                 [&](const MemberHolding& e) { hear(turn, from, e); },
             },
             message);
  note_contact(turn.now, from, message);
}

void Lamport::request(Turn turn, RequestId id, const Request& request) {
  std::visit(Overloaded{
                 [&](const Post& e) {
                   if (e.time > furthest_time) return;
                   clock_.receive(e.time);
                   post(turn, id, e);
                 },
                 [&](const Read& e) {
                   if (e.time > furthest_time) return;
                   clock_.receive(e.time);
                   answer(id, page(e));
                 },
                 [&](const StartElection& e) {
                   clock_.tick();
                   elect(turn, Requested<bully::Request>{id, e});
                   answer(id, ElectionWanted{});
                 },
                 [&](const Roster& e) {
                   clock_.tick();
                   adopt(turn, e);
                 },
                 [&](const Appoint& e) {
                   clock_.tick();
                   appoint(turn, e.leader.value_or(nobody));
                 },
             },
             request);
}

void Lamport::persisted(Turn turn, RecordSeq upto) {
  const bool was_bound = is_bound();
  const bool was_saved = is_saved();
  last_durable_ = std::max(last_durable_, upto);
  fitness_.persisted(turn.now, config_, upto);
  bool others = false;
  while (!written_.empty() && written_.front().record <= upto) {
    const Written done = written_.front();
    written_.pop_front();
    if (done.bound != LamportTime{}) {
      clock_.reserved(done.bound);
      obsolete_ = std::max(obsolete_, done.obsolete);
      continue;
    }
    others = others || done.place.first != stream_;
    settle(done.place);
  }
  if (is_mixed_) show_durable(turn.out);
  if (leads()) commit();
  const bool has_saved = !was_saved && is_saved();
  if (!others && was_bound && !has_saved) return;
  // In multicast each waits for every clock.
  const bool all = !was_bound || std::holds_alternative<Multicast>(mode_) || (has_saved && leads());
  for (const NodeId peer : others_) {
    if (all || peers_[peer].owed || (has_saved && peer == leader())) say_holding(peer, false);
  }
}

void Lamport::settle(Place place) {
  const auto [stream, number] = place;
  log_.settle(stream, number);
  auto* multicast = std::get_if<Multicast>(&mode_);
  if (multicast == nullptr) return;
  const Entry& entry = log_.at(stream, number);
  const LamportTime time = entry.stamp.time;
  if (const Log::Place* other = log_.find(entry.origin);
      other != nullptr && other->stamp != entry.stamp)
    multicast->repeats[entry.origin].insert({place, {other->stamp.node, other->number}});
  multicast->unshown.emplace(Stamp{time, stream}, number);
  pass(stream, time, number);
}

void Lamport::finish(Turn turn) {
  if (!to_pass_.empty()) pass_over();
  if (roster_.names_folders()) join();
  if (!may_extend_stream()) review_own_stream(turn);
  if (std::holds_alternative<Multicast>(mode_)) {
    deliver(turn.out);
  } else if (supports_terms() && !is_mixed_) {
    consider_offer();
    pursue_term(turn.now);
    show_committed(turn, most_in_a_step);
    use_term(turn);
    announce_commit();
  }
  if (clock_.may_tell()) {  // or the windows would count what has not left
    pump(turn.now);
    forward(turn.now);
  }
  if (roster_.names_folders() && (retention_.is_limited() || log_.horizon() != Stamp()))
    drop_oldest(turn.now);
  if (!roster_.voters.empty()) write(turn);
  tell(turn.out);
}

Summary Lamport::summary_for_backup(const Counts& held) const {
  Agreement agreement = agreement_;
  agreement.accepted.limit_to(held);
  agreement.committed.limit_to(held);
  Summary summary{{}, nobody, clock_.time(), log_.dropped(), {}};
  extend(summary, agreement, log_.horizon());
  return summary;
}

void Lamport::write(Turn turn) {
  const LamportTime avoided = bound_of_earlier_start(clock_.bound(), config_.block);
  auto reserved = clock_.reserve();
  if (reserved == avoided && supports_terms()) reserved = clock_.renew();
  if (!reserved && fitness_.stands_aside() && fitness_.wants_trial_write() && written_.empty())
    reserved = clock_.renew();
  // Before the entries, which may be of the stream that it names or follow those passed over.
  if (due_ != Due::nothing) {
    Summary summary{roster_, stream_, clock_.bound(), log_.dropped(), retention_.dates()};
    extend(summary, agreement_, log_.horizon());
    records_.insert(records_.begin(), std::move(summary));
    stored_position_ = agreement_.committed.position();
    stored_at_ = turn.now;
  }
  // First, so that nothing is stamped later than the clock that is written.
  if (reserved) records_.insert(records_.begin(), ClockBound{*reserved});
  if (records_.empty()) return;
  std::uint64_t bytes = 0;
  for (const Record& record : records_) {
    ++last_record_;
    const std::uint64_t obsolete = retention_.written(record);
    if (const auto* entry = std::get_if<Entry>(&record)) {
      written_.push_back({last_record_, LamportTime{}, {entry->stamp.node, entry->number}});
      bytes += Log::entry_bytes + entry->text.size();
    } else {
      written_.push_back({last_record_, clock_.bound(), {}, obsolete});
    }
  }
  if (std::exchange(due_, Due::nothing) == Due::binding) binding_ = last_record_;
  if (!agreement_record_) agreement_record_ = last_record_;
  fitness_.wrote(turn.now, last_record_, bytes);
  turn.out.emplace_back(Persist<Record>{std::move(records_)});
  records_.clear();
}

// What leaves carries the time at which it leaves, and with it what had been stamped by then.
void Lamport::tell(Out& out) {
  const bool is_multicast = std::holds_alternative<Multicast>(mode_);
  for (auto& effect : said_) {
    if (held_.size() < most_held) held_.push_back(std::move(effect));
  }
  said_.clear();
  if (!clock_.may_tell()) return;
  const auto stamped = [&](NodeId stream) {
    return may_extend_stream() ? log_.last(stream) : unknown_count;
  };
  for (auto& effect : held_) {
    const auto seal = [&](auto& any) { any.time = clock_.time(); };
    if (auto* sent = std::get_if<Send<Message>>(&effect)) {
      std::visit(seal, sent->message);
      if (auto* holding = std::get_if<Holding>(&sent->message); holding != nullptr && is_multicast)
        holding->stamped = stamped(self_);
      if (auto* named = std::get_if<MemberHolding>(&sent->message);
          named != nullptr && is_multicast)
        named->stamped = stamped(named->stream);
    } else {
      std::visit(seal, std::get<Answer<Reply>>(effect).reply);
    }
    out.push_back(std::move(effect));
  }
  held_.clear();
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Lamport);
bool operator==(const Lamport&, const Lamport&) = default;

}  // namespace lockstep::lamport
