#include "core/kv/store.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/in_place.hpp"
#include "core/base/overloaded.hpp"
#include "core/kv/plain.hpp"
#include "core/kv/sought.hpp"

namespace lockstep::kv {
namespace {

// A leader whose clock leaps does not carry the sum out of its range.
constexpr Duration longest_tick = seconds(24 * 3600);

template <class Answers>
auto place_of(Answers& answers, Serial serial) {
  return std::lower_bound(answers.begin(), answers.end(), serial,
                          [](const auto& cached, Serial wanted) { return cached.serial < wanted; });
}

std::string& value_at(Data& data, const std::string& key) {
  const auto at = data.lower_bound(Sought{key});
  if (at != data.end() && !(Sought{key} < at->first)) return at->second;
  return data.emplace_hint(at, key, std::string())->second;
}

TokenId owner_for(const Authorized& asked) { return asked.own_session ? asked.by : the_members; }

// One for itself, and one for each value that a transaction read.
std::uint64_t shares_of(const KeptAnswer& answer) {
  const auto* const commit = std::get_if<KeptCommit>(&answer.result);
  return 1 + (commit == nullptr ? 0 : commit->seen.size());
}

void each_sight(const KeptAnswer& answer, const auto& visit) {
  if (const auto* sight = std::get_if<Sight>(&answer.result)) visit(*sight);
  const auto* const commit = std::get_if<KeptCommit>(&answer.result);
  if (commit == nullptr) return;
  for (const SeenItem& item : commit->seen) {
    if (item.revision != Revision{}) visit(item.sight);
  }
}

}  // namespace

Store::Store(Limits limits) : limits_(limits) {
  check(limits.sessions > 0 && limits.answers > 0, "a store remembers at least one answer");
}

Reply Store::apply(raft::LogIndex index, const Command& command, Feed* feed) {
  const Turn turn{index, feed};
  if (const auto* request = std::get_if<ClientRequest>(&command)) return execute(turn, *request);
  if (std::holds_alternative<OpenSession>(command)) return open(index);
  if (const auto* tick = std::get_if<Tick>(&command)) {
    pass_time(turn, *tick);
  } else if (const auto* step = std::get_if<HandoverStep>(&command)) {
    hand_over(index, *step);
  } else if (!has_revisions()) {
    begin_revisions(index);
    if (feed != nullptr) feed->begin_after(index);
  }
  if (std::holds_alternative<BeginBoundLeases>(command)) leases_.begin_binding();
  if (std::holds_alternative<BeginLeaseRefunds>(command)) leases_.begin_refunding();
  return Completed{Serial{}, Done{}};
}

void Store::pass_time(const Turn& turn, const Tick& tick) {
  time_ = time_ + std::clamp(tick.elapsed, Duration{}, longest_tick);
  end_idle_sessions(tick.session_idle);
  trim_answers(tick.answer_bytes);
  const auto has_ended = [this](const auto& one) { return !sessions_.contains(one.first); };
  owners_.erase(std::remove_if(owners_.begin(), owners_.end(), has_ended), owners_.end());
  for (const LeaseId id : leases_.tick(time_)) end_lease(turn, id, Happened::expire);
}

void Store::end_idle_sessions(Duration limit) {
  const auto has_ended = [&](const auto& one) {
    return limit > Duration{} && time_ - *one.second.idle_since >= limit &&
           !handover_.predates_freeze(one.first);
  };
  for (auto& one : sessions_) {
    if (!one.second.idle_since) one.second.idle_since = time_;
    if (has_ended(one)) forget(one.second.answers, one.second.answers.end());
  }
  sessions_.erase(std::remove_if(sessions_.begin(), sessions_.end(), has_ended), sessions_.end());
}

// To three quarters of the limit, so that the next write does not call for the next tick.
void Store::trim_answers(std::uint64_t limit) {
  if (answer_bytes() <= limit) return;
  std::set<std::pair<std::uint64_t, SessionId>> by_weight;
  const auto weigh = [&](SessionId id, const Session& session) {
    std::uint64_t bytes = 0;
    for (const KeptAnswer& answer : session.answers) {
      bytes += shares_of(answer) * answer_share;
      each_sight(answer, [&](const Sight& sight) { bytes += sight.size; });
    }
    if (bytes > 0) by_weight.emplace(bytes, id);
  };
  for (const auto& [id, session] : sessions_) weigh(id, session);
  while (answer_bytes() > limit - limit / 4 && !by_weight.empty()) {
    const SessionId id = by_weight.extract(std::prev(by_weight.end())).value().second;
    Session& session = *sessions_.find(id);
    const std::size_t before = session.answers.size();
    acknowledge(session, session.answers[(before - 1) / 2].serial.next());
    // Nothing is above the highest serial there is: that session cannot go on.
    if (session.answers.size() < before) {
      weigh(id, session);
    } else {
      forget(session.answers, session.answers.end());
      sessions_.erase(id);
    }
  }
}

Reply Store::open(raft::LogIndex index) {
  if (sessions_.size() >= limits_.sessions) {
    // Sessions from before a handover only look unused. They may keep half of the places.
    auto first = sessions_.lower_bound(SessionId(handover_.frozen_at.value()));
    if (first - sessions_.begin() > limits_.sessions / 2) first = sessions_.begin();
    const auto oldest = std::min_element(first, sessions_.end(), [](const auto& a, const auto& b) {
      return a.second.last_used < b.second.last_used;
    });
    forget(oldest->second.answers, oldest->second.answers.end());
    owners_.erase(oldest->first);
    sessions_.erase(oldest, std::next(oldest));
  }
  const SessionId id(index.value());
  check(sessions_.insert(id, Session{index, Serial{}, {}}), "a log index opens one session");
  return SessionOpened{id};
}

// Before the session is looked at, whose answers are its owner's alone.
std::optional<Reply> Store::turned_away(const ClientRequest& request) const {
  if (const auto* asked = std::get_if<Authorized>(&request.operation)) {
    const TokenId* const owner = owners_.find(request.session);
    if (owner != nullptr && *owner != owner_for(*asked) && !only_reads(asked->action))
      return SessionExpired{request.serial, request.session};
  } else if (tokens_.is_closed() && plain_kind(request.operation) != Plain::none) {
    return Completed{request.serial, Refused{Why::unknown_token}};
  }
  return std::nullopt;
}

Reply Store::execute(Turn turn, const ClientRequest& request) {
  if (has_handed_over(request.operation)) return Busy{request.serial};
  if (has_revisions()) {
    if (auto no = turned_away(request)) return std::move(*no);
  }
  if (!limits_.deduplicate || is_read(request.operation)) {
    return Completed{request.serial, perform(turn, request.operation)};
  }
  Session* const session = sessions_.find(request.session);
  if (session == nullptr) return SessionExpired{request.serial, request.session};
  if (const auto* asked = std::get_if<Authorized>(&request.operation))
    owners_.insert(request.session, owner_for(*asked));
  session->last_used = turn.revision;
  session->idle_since.reset();
  if (auto answer = recall(*session, request.serial)) return std::move(*answer);
  acknowledge(*session, std::min(request.acknowledged_below, request.serial));
  return perform_once(turn, *session, request);
}

Reply Store::perform_once(Turn turn, Session& session, const ClientRequest& request) {
  std::vector<SeenItem> seen;
  turn.seen = &seen;
  const auto complete = [&] { return Completed{request.serial, perform(turn, request.operation)}; };
  Reply reply(std::in_place_type<Completed>, InPlace(complete));
  remember(session, request, std::get<Completed>(reply).result, std::move(seen));
  return reply;
}

Result Store::perform(const Turn& turn, const Operation& operation) {
  if (const auto* asked = std::get_if<Authorized>(&operation)) return act(turn, *asked);
  if (has_revisions() && plain_kind(operation) != Plain::none) return act_plainly(turn, operation);
  return run(operation);
}

std::optional<Reply> Store::known(const ClientRequest& request) const {
  if (auto no = has_revisions() ? turned_away(request) : std::nullopt) return no;
  if (!limits_.deduplicate || is_read(request.operation)) return std::nullopt;
  const Session* const session = sessions_.find(request.session);
  if (session == nullptr) return std::nullopt;  // it may be open in entries not applied here yet
  return recall(*session, request.serial);
}

// Until it is known whose the session is, the entry that is under way may be another token's.
bool Store::may_join(const ClientRequest& request) const {
  const auto* const asked = std::get_if<Authorized>(&request.operation);
  return asked == nullptr || !asked->own_session || owners_.contains(request.session);
}

std::optional<Reply> Store::recall(const Session& session, Serial serial) const {
  if (serial < session.acknowledged_below) return Stale{serial};
  if (session.answers.empty() || session.answers.back().serial < serial) return std::nullopt;
  const auto cached = place_of(session.answers, serial);
  if (cached->serial != serial) return std::nullopt;
  const auto result =
      std::visit(Overloaded{[](const Missing&) -> Result { return NotSwapped{}; },
                            [this](const Sight& sight) -> Result {
                              return NotSwapped{std::string(versions_.text(sight, data_))};
                            },
                            [this](const KeptCommit& kept) -> Result {
                              Committed committed{kept.revision, kept.succeeded};
                              for (const SeenItem& seen : kept.seen) {
                                Item& item = committed.found.emplace_back();
                                if (seen.revision == Revision{}) continue;
                                item = {{}, {}, seen.revision, seen.lease};
                                item.value = versions_.text(seen.sight, data_);
                              }
                              return committed;
                            },
                            [](const auto& same) -> Result { return same; }},
                 cached->result);
  return Completed{serial, result};
}

void Store::acknowledge(Session& session, Serial below) {
  session.acknowledged_below = std::max(session.acknowledged_below, below);
  const auto live = place_of(session.answers, session.acknowledged_below);
  if ((live - session.answers.begin()) * 2 >= std::ssize(session.answers)) {
    forget(session.answers, live);
  }
}

void Store::forget(Answers& answers, Answers::iterator end) {
  for (auto cached = answers.begin(); cached != end; ++cached) {
    each_sight(*cached, [this](const Sight& sight) { versions_.forget(sight); });
    answers_ -= shares_of(*cached);
  }
  answers.erase(answers.begin(), end);
}

void Store::remember(Session& session, const ClientRequest& request, const Result& result,
                     std::vector<SeenItem>&& seen) {
  decltype(KeptAnswer::result) kept = Done{};
  if (const auto* committed = std::get_if<Committed>(&result)) {
    kept = KeptCommit{committed->revision, committed->succeeded, std::move(seen)};
  } else if (const auto* no = std::get_if<Refused>(&result)) {
    kept = *no;
  } else if (const auto* refused = std::get_if<NotSwapped>(&result)) {
    kept = Missing{};
    if (refused->found) kept = versions_.see(key_in(request.operation), refused->found->size());
  } else if (std::holds_alternative<Swapped>(result)) {
    kept = Swapped{};
  } else if (const auto* issued = std::get_if<Issued>(&result)) {
    kept = *issued;
  } else if (const auto* fenced = std::get_if<FencedOut>(&result)) {
    kept = *fenced;
  }
  answers_ += shares_of(*session.answers.insert(place_of(session.answers, request.serial),
                                                KeptAnswer{request.serial, std::move(kept)}));
  if (session.answers.size() <= limits_.answers) return;
  const auto live = place_of(session.answers, session.acknowledged_below);
  if (static_cast<std::size_t>(session.answers.end() - live) > limits_.answers) {
    acknowledge(session, live->serial.next());
  }
}

std::size_t Store::cached_answers(SessionId id) const {
  const Session* const session = sessions_.find(id);
  if (session == nullptr) return 0;
  const auto live = place_of(session->answers, session->acknowledged_below);
  return static_cast<std::size_t>(session->answers.end() - live);
}

Result Store::read(std::string_view key) const {
  const auto found = data_.find(Sought{key});
  if (found == data_.end()) return Missing{};
  return Found{found->second};
}

void Store::change(const std::string& key) {
  for (auto& scan : scans_) {
    if (!scan) continue;
    const auto found = data_.find(key);
    scan->leave(key, found == data_.end() ? nullptr : &found->second);
  }
}

void Store::begin_scan(Purpose purpose) {
  std::vector<Saved> others = versions_.saved();
  for (const auto& [id, session] : sessions_) others.emplace_back(SavedSession{id, session});
  others.emplace_back(SavedTime{time_});
  // What a lower level never touched is left out: its versions read this snapshot.
  if (fences_ != Fences{}) others.emplace_back(fences_);
  guarded_.begin_scan(purpose);
  for (const auto& [id, owner] : owners_) others.emplace_back(SavedOwner{id, owner});
  leases_.save(others);
  if (purpose == for_snapshot || leases_.has_bound()) leases_.save_bound(others);
  tokens_.save(others);
  if (purpose == for_snapshot) save_handover(others);
  if (purpose == for_snapshot && leases_.refunds()) others.emplace_back(SavedLeaseRefunds{});
  stamps_.begin_scan(purpose);
  // Told from the back: in ascending order restore() appends each session, and moves none.
  std::reverse(others.begin(), others.end());
  scans_[purpose].emplace(std::move(others));
}

std::vector<Saved> Store::next_part(std::size_t bytes, Purpose purpose) {
  check(scans_[purpose].has_value(), "a scan has begun");
  if (auto part = scans_[purpose]->next(data_, bytes); !part.empty()) return part;
  if (auto part = stamps_.next_part(bytes, purpose); !part.empty()) return part;
  return guarded_.next_part(bytes, purpose);
}

void Store::restore(std::vector<Saved>&& part) {
  for (Saved& saved : part) {
    std::visit(Overloaded{[&](SavedValue& value) { restore_value(std::move(value)); },
                          [&](SavedSession& one) {
                            for (const KeptAnswer& kept : one.session.answers)
                              answers_ += shares_of(kept);
                            sessions_[one.id] = std::move(one.session);
                          },
                          [&](SavedTime& time) { time_ = time.time; },
                          [&](Fences& fences) { fences_ = std::move(fences); },
                          [&](SavedGuarded& one) { guarded_.write(one.key, one.kept); },
                          [&](TakenOver& taken) { guarded_.restore(std::move(taken)); },
                          [&](SavedRevisions& revisions) { begin_revisions(revisions.since); },
                          [&](SavedStamp& one) { restore_stamp(one); },
                          [&](SavedLease& one) { add_lease(one.id, one.lease); },
                          [&](SavedBoundLeases& some) { leases_.restore(some); },
                          [&](SavedLeaseRefunds&) { leases_.begin_refunding(); },
                          [](SavedDeletions& /*for_the_feed*/) {},
                          [&](SavedHandover& one) {
                            handover_ = {std::move(one.bootstrap), one.frozen_at, {}};
                          },
                          [&](SavedTailKey& one) { handover_.tail.note(one.key, one.changed_at); },
                          [&](SavedToken& one) { tokens_.restore(std::move(one)); },
                          [&](SavedOwner& one) { owners_[one.session] = one.owner; },
                          [&](SavedVersion& version) { versions_.restore(std::move(version)); }},
               saved);
  }
}

Result Store::run(const Operation& operation) {
  const bool scans = scans_[for_snapshot] || scans_[for_backup];
  if (scans && !is_read(operation) && !needs_fencing(operation)) change(key_in(operation));
  return std::visit(
      Overloaded{[&](const Put& put) -> Result {
                   std::string& value = value_at(data_, put.key);
                   versions_.leave(put.key, value);
                   value = put.value;
                   return Done{};
                 },
                 [&](const Get& get) -> Result { return read(get.key); },
                 [](const Authorized&) -> Result { return Refused{Why::malformed}; },  // perform()
                 [&](const Grant& grant) { return fences_.grant(grant); },
                 [&](const Fenced& fenced) -> Result {
                   if (const auto refused = fences_.refusal(fenced.fence)) return *refused;
                   return std::visit([&](const auto& write) { return run(write); }, fenced.write);
                 },
                 [&](const Guard& guard) -> Result {
                   if (const auto refused = fences_.refusal(guard.fence)) return *refused;
                   const fencing::Token token = fences_.issue(guard.fence.issuer);
                   guarded_.write(guard.key, {token, guard.value});
                   return Issued{token};
                 },
                 [&](const TakeOver& brought) -> Result {
                   guarded_.take_over(brought);
                   return Done{};
                 },
                 [&](const Delete& gone) -> Result {
                   const auto at = data_.find(Sought{gone.key});
                   if (at == data_.end()) return Done{};
                   versions_.leave(gone.key, at->second);
                   data_.erase(at);
                   return Done{};
                 },
                 [&](const Append& append) -> Result {
                   value_at(data_, append.key) += append.value;
                   return Done{};
                 },
                 [&](const CompareAndSet& cas) -> Result {
                   const auto at = data_.find(Sought{cas.key});
                   const bool there = at != data_.end();
                   const bool expected = there ? cas.expected == at->second : !cas.expected;
                   if (!expected) {
                     return NotSwapped{there ? std::optional(at->second) : std::nullopt};
                   }
                   if (there) {
                     versions_.leave(cas.key, at->second);
                     at->second = cas.value;
                   } else {
                     data_.emplace(cas.key, cas.value);
                   }
                   return Swapped{};
                 }},
      operation);
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Store);
bool operator==(const Store&, const Store&) = default;

}  // namespace lockstep::kv
