#include "core/kv/client.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/emit.hpp"
#include "core/base/in_place.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/visit.hpp"
#include "core/kv/store.hpp"

namespace lockstep::kv {
namespace {

void answer(Client::Out& out, RequestId id, ClientReply&& reply) {
  emit(out, [&] { return Answer<ClientReply>{id, std::move(reply)}; });
}

// How much longer than attempt_timeout a request may take because of what it carries. Asked again
// too soon, a large one only takes the time of the one before it.
Duration allowance(const ClientRequest& request) {
  constexpr std::size_t mebibyte = 1024 * 1024;
  const std::size_t size = value_size(request.operation);
  return milliseconds(250) * static_cast<std::int64_t>(size / mebibyte);
}

}  // namespace

Client::Client(NodeId self, std::vector<NodeId> servers, ClientConfig config, std::uint64_t seed)
    : self_(self), servers_(std::move(servers)), config_(config), random_(seed) {
  check(!servers_.empty(), "a client knows a server");
  check(config.pipeline > 0, "a client may have one operation open");
  check(config.attempt_timeout > Duration(0), "an attempt takes time");
  check(Duration(0) <= config.backoff_low && config.backoff_low <= config.backoff_high,
        "the backoff is a range");
  target_ = random_.below(servers_.size());
  if (config.congestion_control)
    congestion_.emplace(config.timeout, config.pipeline, config.max_pause, mix_seed(seed, 1));
}

void Client::step(Instant now, const Event<Alphabet>& event, Out& out) {
  const Turn turn{now, out};
  std::visit(Overloaded{[&](const Requested<Operation>& e) { accept(turn, e.id, e.request); },
                        [&](const Received<Alphabet::Message>& e) {
                          if (const auto* reply = std::get_if<kv::Reply>(&e.message)) {
                            hear(turn, e.from, *reply);
                          } else if (const auto* word = std::get_if<Rejected>(&e.message)) {
                            rejected(turn, e.from, *word);
                          }
                        },
                        [&](const TimerFired<ClientTimer>& e) {
                          if (e.epoch == epoch_) fire(turn);
                        },
                        [](const auto&) {}},
             event);
  retire();
  start_queued(turn);
}

void Client::step_consuming(Instant now, Event<Alphabet>& event, Out& out) {
  auto* const received = std::get_if<Received<Alphabet::Message>>(&event);
  auto* const reply = received != nullptr ? std::get_if<kv::Reply>(&received->message) : nullptr;
  auto* const done = std::get_if<Completed>(reply);
  if (done == nullptr) return step(now, event, out);
  completed({now, out}, done->serial, std::move(done->result));
  retire();
  start_queued({now, out});
}

// Replies. Any of them may be late or double: what nobody waits for is ignored.

void Client::hear(Turn turn, NodeId from, const kv::Reply& reply) {
  visit_inline(
      Overloaded{[&](const Completed& e) { completed(turn, e.serial, Result(e.result)); },
                 [&](const SessionOpened& e) { opened(turn, e.session); },
                 [&](const NotLeader& e) {
                   turned_away(from, e.serial);
                   refused(turn, from, e.serial, e.leader, true);
                 },
                 [&](const Busy& e) {
                   turned_away(from, e.serial);
                   refused(turn, from, e.serial, nobody, false);
                 },
                 [&](const LeadershipLost& e) { refused(turn, from, e.serial, nobody, true); },
                 [&](const Stale& e) {
                   if (Slot* slot = slot_of(e.serial)) close(turn, *slot, Unknown{Reason::stale});
                 },
                 [&](const SessionExpired& e) { expired(turn, e.session); },
                 [&](const TooLarge& e) { too_large(turn, from, e.serial); },
                 [](const CampaignStarted&) {}, [](const TransferStarted&) {},
                 [](const NobodyToLead&) {}, [](const ChangeBegun&) {}, [](const ChangeRefused&) {},
                 [](const ReadReady&) {}, [](const BackupPart&) {}},
      reply);
}

void Client::completed(Turn turn, Serial serial, Result&& result) {
  Slot* const slot = slot_of(serial);
  if (slot == nullptr) {
    if (congestion_) congestion_->replied_late(turn.now);
    return;
  }
  if (congestion_) congestion_->replied(turn.now, slot->start, slot->attempts.asked);
  if (!is_read(slot->operation)) used_ = turn.now;
  const auto finish = [&] { return Finished{std::move(result)}; };
  close(turn, *slot, ClientReply(std::in_place_type<Finished>, InPlace(finish)));
}

void Client::refused(Turn turn, NodeId from, Serial serial, NodeId hint, bool elsewhere) {
  Attempts* const attempts = attempts_of(serial);
  if (attempts == nullptr || attempts->at != from) return;
  attempts->at = nobody;
  ++attempts->refusals;
  if (config_.learns_servers && hint != nobody && !place_of(hint)) servers_.push_back(hint);
  const auto hinted = hint == from ? std::nullopt : place_of(hint);
  if (hinted) {
    target_ = *hinted;
  } else if (elsewhere) {
    rotate_from(from);
  }
  // Two servers that each take the other for the leader are not asked in turns without a pause.
  attempts->followed = hinted && !attempts->followed;
  if (attempts->followed) return attempt(turn, serial);
  attempts->due = turn.now + backoff(attempts->refusals);
  wake_by(turn, attempts->due);
}

void Client::turned_away(NodeId from, Serial serial) {
  Slot* const slot = slot_of(serial);
  if (slot != nullptr && slot->attempts.at == from) ++slot->turned_away;
}

// Unlike Rejected this holds for the store as it is: an attempt that nobody answered may yet find
// another one.
void Client::too_large(Turn turn, NodeId from, Serial serial) {
  Slot* const slot = slot_of(serial);
  if (slot == nullptr || slot->attempts.at != from) return;
  const bool harmless =
      is_read(slot->operation) || slot->turned_away + slot->rejected + 1 == slot->sent;
  close(turn, *slot, harmless ? ClientReply(Failed{Reason::rejected}) : Unknown{Reason::rejected});
}

void Client::rejected(Turn turn, NodeId from, const Rejected& word) {
  const Attempts* const attempts = attempts_of(word.serial);
  if (attempts == nullptr || attempts->at != from) return;
  Slot* const slot = slot_of(word.serial);
  if (slot != nullptr) ++slot->rejected;
  if (!word.everywhere) return refused(turn, from, word.serial, nobody, true);
  if (slot != nullptr) {
    const bool harmless = is_read(slot->operation) || slot->rejected == slot->sent;
    return close(turn, *slot,
                 harmless ? ClientReply(Failed{Reason::rejected}) : Unknown{Reason::rejected});
  }
  opening_ = Attempts{};
  for (Slot& waiting : window_) {
    if (waiting.closed || !waiting.attempts.idle) continue;
    check(waiting.sent == 0, "what was sent in an expired session is answered");
    close(turn, waiting, Failed{Reason::rejected});
  }
}

void Client::opened(Turn turn, SessionId session) {
  if (session_ != SessionId{} || session <= expired_) return;
  session_ = session;
  used_ = turn.now;
  opening_ = Attempts{};
  for (std::size_t place = 0; place < window_.size(); ++place) {
    const Slot& slot = window_[place];
    if (!slot.closed && slot.attempts.idle) attempt(turn, serial_at(place));
  }
}

void Client::expired(Turn turn, SessionId session) {
  if (session_ == SessionId{} || session != session_) return;
  expired_ = std::exchange(session_, SessionId{});
  for (Slot& slot : window_) {
    if (slot.closed || slot.sent == 0 || is_read(slot.operation)) continue;
    close(turn, slot, Unknown{Reason::session_expired});
  }
}

// Time.

void Client::fire(Turn turn) {
  alarm_.reset();
  while (!queue_.empty() && queue_.front().deadline <= turn.now) {
    answer(turn.out, queue_.front().id, Failed{Reason::never_sent});
    queue_.pop_front();
  }
  for (std::size_t place = 0; place < window_.size(); ++place) {
    Slot& slot = window_[place];
    if (slot.closed) continue;
    if (slot.deadline > turn.now) {
      attempt_after_timeout(turn, slot.attempts, serial_at(place));
      continue;
    }
    give_up(turn, slot.attempts);
    if (congestion_) congestion_->timed_out(turn.now);
    if (is_read(slot.operation)) {
      close(turn, slot, Failed{Reason::timed_out});
    } else if (slot.sent == 0) {
      close(turn, slot, Failed{Reason::never_sent});
    } else {
      close(turn, slot, Unknown{Reason::timed_out});
    }
  }
  if (waits_for_session()) {
    attempt_after_timeout(turn, opening_, Serial{});
  } else {
    give_up(turn, opening_);
    opening_ = Attempts{};
  }
  wake_for_first_due(turn);
}

void Client::attempt_after_timeout(Turn turn, Attempts& attempts, Serial serial) {
  if (attempts.idle || attempts.due > turn.now) return;
  if (attempts.at != nobody) rotate_from(attempts.at);
  attempts.followed = false;
  attempt(turn, serial);
}

// A server that was silent for as long as anybody waits is not asked first next time, or operations
// that have time for one attempt would ask it for ever.
void Client::give_up(Turn turn, const Attempts& attempts) {
  if (attempts.at == nobody) return;
  if (turn.now - attempts.asked >= std::min(config_.attempt_timeout, config_.timeout))
    rotate_from(attempts.at);
}

void Client::wake_for_first_due(Turn turn) {
  std::optional<Instant> first;
  const auto consider = [&first](Instant at) { first = first ? std::min(*first, at) : at; };
  if (!queue_.empty()) consider(queue_.front().deadline);
  if (!opening_.idle) consider(opening_.due);
  for (const Slot& slot : window_) {
    if (slot.closed) continue;
    consider(slot.deadline);
    if (!slot.attempts.idle) consider(slot.attempts.due);
  }
  if (first) wake_by(turn, *first);
}

void Client::wake_by(Turn turn, Instant at) {
  if (alarm_ && *alarm_ <= at) return;
  alarm_ = at;
  ++epoch_;
  turn.out.emplace_back(SetTimer<ClientTimer>{ClientTimer::deadline, epoch_, at});
}

Duration Client::backoff(std::uint32_t refusals) {
  const Duration base = std::max(config_.backoff_low, milliseconds(1));
  const Duration grown = base * (std::int64_t{1} << std::min(refusals, 16u));
  const Duration ceiling = std::min(grown, config_.backoff_high);
  return random_.between(config_.backoff_low, ceiling);
}

// Operations.

// A write in a session that has ended would be Unknown. One that is under way stays in its session,
// or it could take effect in both.
void Client::leave_idle_session(Instant now) {
  const Duration limit = config_.session_idle;
  if (now - used_ < limit / 2 || limit == Duration{} || session_ == SessionId{}) return;
  const auto writes = [](const Slot& slot) { return !slot.closed && !is_read(slot.operation); };
  if (std::none_of(window_.begin(), window_.end(), writes))
    expired_ = std::exchange(session_, SessionId{});
}

bool Client::may_start(Instant now) const {
  return started_ < config_.pipeline && window_.size() < widest_window &&
         (!congestion_ || congestion_->may_start(now));
}

template <class Given>
void Client::start(Turn turn, RequestId id, Given&& operation, Instant deadline) {
  leave_idle_session(turn.now);
  window_.emplace_back(id, std::forward<Given>(operation), deadline).start = turn.now;
  ++started_;
  if (congestion_) congestion_->started(turn.now);
  attempt(turn, serial_at(window_.size() - 1));
}

void Client::accept(Turn turn, RequestId id, const Operation& operation) {
  const Instant deadline = turn.now + config_.timeout;
  wake_by(turn, deadline);
  if (queue_.empty() && may_start(turn.now)) return start(turn, id, operation, deadline);
  queue_.emplace_back(InPlace([&] { return Queued{id, operation, deadline}; }));
}

void Client::start_queued(Turn turn) {
  for (; !queue_.empty() && may_start(turn.now); queue_.pop_front()) {
    Queued& next = queue_.front();
    if (congestion_ && congestion_->is_too_late(turn.now, next.deadline))
      answer(turn.out, next.id, Failed{Reason::never_sent});
    else
      start(turn, next.id, std::move(next.operation), next.deadline);
  }
  if (!congestion_ || queue_.empty()) return;
  if (const auto until = congestion_->paused_until(turn.now)) wake_by(turn, *until);
}

void Client::attempt(Turn turn, Serial serial) {
  if (serial == Serial{}) return send(turn, opening_, OpenSession{});
  Slot& slot = window_[serial.value() - oldest_.value()];
  if (is_read(slot.operation) || session_ != SessionId{}) {
    ++slot.sent;
    return send(turn, slot.attempts, ClientRequest{session_, serial, oldest_, slot.operation});
  }
  slot.attempts = Attempts{};
  if (opening_.idle) send(turn, opening_, OpenSession{});
}

template <class Wish>
void Client::send(Turn turn, Attempts& attempts, Wish wish) {
  attempts.idle = false;
  attempts.at = servers_[target_];
  attempts.asked = turn.now;
  Duration timeout = config_.attempt_timeout;
  if (congestion_)
    timeout = std::max(congestion_->attempt_timeout(timeout), congestion_->backoff(turn.now));
  attempts.due = turn.now + timeout;
  if constexpr (std::is_same_v<Wish, ClientRequest>) attempts.due = attempts.due + allowance(wish);
  emit(turn.out, [&] {
    return Send<Alphabet::Message>{
        attempts.at, Alphabet::Message(std::in_place_type<kv::Request>, std::move(wish))};
  });
  wake_by(turn, attempts.due);
}

void Client::close(Turn turn, Slot& slot, ClientReply&& reply) {
  check(!slot.closed, "an operation is answered once");
  slot.closed = true;
  --started_;
  if (congestion_) congestion_->ended(turn.now, slot.start);
  answer(turn.out, slot.id, std::move(reply));
}

void Client::retire() {
  while (!window_.empty() && window_.front().closed) {
    window_.pop_front();
    ++oldest_;
  }
}

bool Client::waits_for_session() const {
  return std::any_of(window_.begin(), window_.end(),
                     [](const Slot& slot) { return !slot.closed && slot.attempts.idle; });
}

Client::Slot* Client::slot_of(Serial serial) {
  if (serial < oldest_ || serial.value() - oldest_.value() >= window_.size()) return nullptr;
  Slot& slot = window_[serial.value() - oldest_.value()];
  return slot.closed ? nullptr : &slot;
}

Client::Attempts* Client::attempts_of(Serial serial) {
  if (serial == Serial{}) return &opening_;
  Slot* const slot = slot_of(serial);
  return slot == nullptr ? nullptr : &slot->attempts;
}

// Servers.

void Client::rotate_from(NodeId server) {
  if (servers_[target_] == server) target_ = (target_ + 1) % servers_.size();
}

std::optional<std::size_t> Client::place_of(NodeId server) const {
  const auto at = std::find(servers_.begin(), servers_.end(), server);
  if (at == servers_.end()) return std::nullopt;
  return static_cast<std::size_t>(at - servers_.begin());
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Client);
bool operator==(const Client&, const Client&) = default;

}  // namespace lockstep::kv
