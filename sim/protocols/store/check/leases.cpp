#include "sim/protocols/store/check/leases.hpp"

#include <algorithm>

#include "sim/protocols/store/check/ledger.hpp"

namespace lockstep::sim::store {
namespace {

class LeaseCheck {
 public:
  LeaseCheck(const LeaseTerms& terms, Findings& findings) : terms_(terms), findings_(findings) {}

  void judge(const Journal& journal);

 private:
  struct Evidence {
    Moment when;
    const Call* call;  // null: a server's store
  };
  struct Life {
    const Call* granted = nullptr;
    Duration ttl;
    const Call* promised = nullptr;        // the latest acknowledged grant or keep-alive
    std::optional<Instant> tended;         // when the last of them ended; none: one has not
    std::optional<Moment> revoked;         // when that was first asked for
    std::optional<Evidence> alive, ended;  // the latest, and the earliest
  };
  struct Holding {
    const Call* taken;
    kv::LeaseId lease;
    bool is_released = false;  // somebody asked for that
  };
  using Holdings = std::map<kv::Revision, Holding>;

  void note_grant(const Call& call);
  void note_release(const Call& call);
  void note_writes(const Call& call);
  [[nodiscard]] bool may_have_lost_its_keys(const Life& life);
  void note_lease_call(const Call& call);
  void note_transaction(const Call& call, const kv::Transaction& wish);
  void note_fence(const Call& call, const kv::Fence& fence);
  void note_successions(const Holdings& holdings);
  [[nodiscard]] Holding* holding_of(const kv::Fence& fence);
  void is_alive(kv::LeaseId id, Evidence evidence);
  void has_ended(kv::LeaseId id, Evidence evidence);
  void judge(kv::LeaseId id, const Life& life);

  const LeaseTerms& terms_;
  Findings& findings_;
  std::map<kv::LeaseId, Life> lives_;
  std::map<std::string, Holdings> locks_;
  std::map<std::string, std::vector<const Call*>> writers_;  // that may have replaced each key
};

void LeaseCheck::is_alive(kv::LeaseId id, Evidence evidence) {
  auto& alive = lives_[id].alive;
  if (!alive || alive->when < evidence.when) alive = evidence;
}

void LeaseCheck::has_ended(kv::LeaseId id, Evidence evidence) {
  auto& ended = lives_[id].ended;
  if (!ended || evidence.when < ended->when) ended = evidence;
}

void LeaseCheck::note_grant(const Call& call) {
  const kv::Revision revision = call.got<kv::Committed>()->revision;
  const auto grants = [&](Duration ttl) {
    lives_[kv::LeaseId(revision.value())] = {&call, ttl, &call, call.ended.at, {}, {}, {}};
  };
  if (const auto* grant = call.asks<kv::GrantLease>()) grants(grant->ttl);
  if (call.steps_taken() == nullptr) return;
  const auto& wish = *call.asks<kv::Transaction>();
  for (const kv::Step& step : *call.steps_taken()) {
    if (step.verb != kv::Verb::put) continue;
    const kv::LeaseId lease = lease_of(wish, step, revision);
    if (lease != step.lease) grants(wish.ttl);
    if (lease != kv::LeaseId() && step.key.starts_with(kv::lock_prefix))
      locks_[step.key].emplace(revision, Holding{&call, lease});
  }
}

LeaseCheck::Holding* LeaseCheck::holding_of(const kv::Fence& fence) {
  Holdings& holdings = locks_[fence.issuer];
  const auto found = holdings.find(kv::Revision(fence.token.epoch.value()));
  return found == holdings.end() ? nullptr : &found->second;
}

void LeaseCheck::note_release(const Call& call) {
  const auto* const wish = call.asks<kv::Transaction>();
  Holding* const holding = wish != nullptr && wish->fence ? holding_of(*wish->fence) : nullptr;
  if (holding == nullptr) return;
  for (const kv::Step& step : wish->then) {
    if (step.verb == kv::Verb::erase && step.key == wish->fence->issuer)
      holding->is_released = true;
  }
}

void LeaseCheck::note_writes(const Call& call) {
  const auto* const wish = call.asks<kv::Transaction>();
  if (wish == nullptr) return;
  for (const auto* branch : {&wish->then, &wish->otherwise}) {
    if (!call.is_open() && branch != call.steps_taken()) continue;
    for (const kv::Step& step : *branch) {
      if (step.verb == kv::Verb::put || step.verb == kv::Verb::erase)
        writers_[step.key].push_back(&call);
    }
  }
}

// A lease that a write created, and that was never renewed, ends with its last key.
bool LeaseCheck::may_have_lost_its_keys(const Life& life) {
  const auto* const steps = life.granted->steps_taken();
  if (steps == nullptr || life.promised != life.granted) return false;
  const auto came_between = [&](const Call* write) {
    const auto* const done = write->got<kv::Committed>();
    return write->sent < life.ended->when &&
           (done == nullptr || done->revision > life.granted->got<kv::Committed>()->revision);
  };
  return std::all_of(steps->begin(), steps->end(), [&](const kv::Step& step) {
    const std::vector<const Call*>& writes = writers_[step.key];
    return step.verb != kv::Verb::put || step.lease != kv::LeaseId() ||
           std::any_of(writes.begin(), writes.end(), came_between);
  });
}

void LeaseCheck::note_lease_call(const Call& call) {
  const auto* const kept = call.asks<kv::KeepAlive>();
  const auto* const revoked = call.asks<kv::RevokeLease>();
  if (kept == nullptr && revoked == nullptr) return;
  const kv::LeaseId id = kept != nullptr ? kept->lease : revoked->lease;
  const bool is_done = call.got<kv::Committed>() != nullptr;
  if (is_done) is_alive(id, {call.sent, &call});
  if (call.is_refused_as(kv::Why::no_lease) || (is_done && revoked != nullptr))
    has_ended(id, {call.ended, &call});
  Life& life = lives_[id];
  if (revoked != nullptr) {
    if (!life.revoked) life.revoked = call.sent;
    return;
  }
  if (is_done) life.promised = &call;
  if (life.tended && call.reply)
    life.tended = std::max(*life.tended, call.ended.at);
  else
    life.tended.reset();
}

void LeaseCheck::note_transaction(const Call& call, const kv::Transaction& wish) {
  if (wish.fence) note_fence(call, *wish.fence);
  if (const auto* steps = call.steps_taken()) {
    for (const kv::Step& step : *steps) is_alive(step.lease, {call.sent, &call});
    for (const kv::Item& item : call.got<kv::Committed>()->found)
      is_alive(item.lease, {call.sent, &call});
  }
  if (!call.is_refused_as(kv::Why::no_lease)) return;
  std::set<kv::LeaseId> named_leases;
  for (const auto* branch : {&wish.then, &wish.otherwise}) {
    for (const kv::Step& step : *branch) named_leases.insert(step.lease);
  }
  named_leases.erase(kv::LeaseId());
  if (named_leases.size() == 1) has_ended(*named_leases.begin(), {call.ended, &call});
}

void LeaseCheck::note_fence(const Call& call, const kv::Fence& fence) {
  const Holding* const holding = holding_of(fence);
  if (holding == nullptr) return;
  findings_.signs.add("fenced_write");
  if (const auto* fenced = call.got<kv::FencedOut>()) {
    findings_.witnesses.insert("write_fenced_out");
    if (fenced->newest.epoch > fence.token.epoch) findings_.witnesses.insert("lock_taken_over");
    if (!holding->is_released) has_ended(holding->lease, {call.ended, &call});
  }
  const auto* const committed = call.got<kv::Committed>();
  if (committed == nullptr) return;
  is_alive(holding->lease, {call.sent, &call});
  const Holdings& holdings = locks_[fence.issuer];
  const auto later = holdings.upper_bound(kv::Revision(fence.token.epoch.value()));
  if (later == holdings.end() || committed->revision < later->first) return;
  findings_.broke("older token accepted",
                  named(call) + " writes under the token of " + named(*holding->taken) +
                      ", though " + named(*later->second.taken) + " has taken " +
                      cited(fence.issuer) + " since",
                  call.ended.at);
}

// A lock that was not released is free because its lease has ended.
void LeaseCheck::note_successions(const Holdings& holdings) {
  const Holding* before = nullptr;
  for (const auto& [revision, holding] : holdings) {
    if (before != nullptr && !before->is_released)
      has_ended(before->lease, {holding.taken->ended, holding.taken});
    before = &holding;
  }
}

void LeaseCheck::judge(kv::LeaseId id, const Life& life) {
  const auto source = [](const Evidence& evidence) {
    return evidence.call != nullptr ? named(*evidence.call)
                                    : "a server's store at " + to_text(evidence.when.at);
  };
  const auto lease = [&] {
    return "lease " + std::to_string(id.value()) + " of " + to_text(life.ttl);
  };
  findings_.signs.add("lease_granted");
  if (life.alive && life.ended && life.ended->when < life.alive->when) {
    findings_.broke("lease outlives its end",
                    lease() + " has ended by " + source(*life.ended) +
                        ", and it or a key of it is there for " + source(*life.alive),
                    life.alive->when.at);
  }
  const bool expired = life.ended && !(life.revoked && *life.revoked < life.ended->when);
  const bool is_early = expired && life.ended->when.at < life.promised->sent.at + life.ttl;
  if (is_early && may_have_lost_its_keys(life)) return;
  if (expired) findings_.witnesses.insert("lease_expired");
  if (life.alive && life.promised != life.granted &&
      life.alive->when.at > life.granted->ended.at + life.ttl)
    findings_.witnesses.insert("lease_prolonged");
  if (!terms_.true_clocks) return;
  if (is_early) {
    findings_.broke("lease ends early",
                    lease() + " was promised to " + named(*life.promised) + ", and has ended by " +
                        source(*life.ended),
                    life.ended->when.at);
  }
  if (!life.alive || !life.tended || !terms_.recovers_within) return;
  const Instant left = std::max(*life.tended, terms_.calm_since);
  if (life.alive->when.at <= left + life.ttl * 2 + *terms_.recovers_within) return;
  findings_.broke("lease never ends",
                  lease() + " is there for " + source(*life.alive) +
                      ", with no keep-alive and no fault since " + to_text(left),
                  life.alive->when.at);
}

void LeaseCheck::judge(const Journal& journal) {
  for (const Call& call : journal.calls()) {
    if (call.got<kv::Committed>() != nullptr) note_grant(call);
  }
  for (const Call& call : journal.calls()) note_release(call);
  for (const Call& call : journal.calls()) note_writes(call);
  for (const Call& call : journal.calls()) {
    note_lease_call(call);
    if (const auto* wish = call.asks<kv::Transaction>()) note_transaction(call, *wish);
    if (const auto* page = call.got<kv::Page>()) {
      for (const kv::Item& item : page->items) is_alive(item.lease, {call.sent, &call});
    }
  }
  for (const auto& [key, holdings] : locks_) note_successions(holdings);
  for (const LeaseSighting& seen : journal.sightings()) {
    if (seen.is_alive)
      is_alive(seen.lease, {seen.when, nullptr});
    else
      has_ended(seen.lease, {seen.when, nullptr});
  }
  for (const auto& [id, life] : lives_) {
    if (life.granted != nullptr) judge(id, life);
  }
}

}  // namespace

void check_leases(const Journal& journal, const LeaseTerms& terms, Findings& findings) {
  LeaseCheck(terms, findings).judge(journal);
}

}  // namespace lockstep::sim::store
