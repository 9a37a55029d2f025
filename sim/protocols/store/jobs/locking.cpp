#include "sim/protocols/store/jobs/locking.hpp"

namespace lockstep::sim::store {
namespace {

std::string lock_of(const Wish& wish) { return std::string(kv::lock_prefix) + wish.key; }
// It goes from holder to holder, and so from lease to lease, or to none.
std::string held_by(const Wish& wish) { return "held/" + wish.key; }

}  // namespace

Move LockJob::begin(Hands hands) {
  return hands.one_in(3) ? take(hands) : hands.ask(kv::GrantLease{hands.desk.habits.ttl});
}

Move LockJob::take(Hands hands) {
  stage_ = Stage::taking;
  const std::string lock = lock_of(hands.wish), held = held_by(hands.wish), tag = hands.tag();
  return hands.ask(kv::Transaction{
      .conditions = {{lock, kv::Test::revision_is, 0}},
      .then = {{kv::Verb::put, lock, tag, lease_}, {kv::Verb::put, held, tag, lease_}},
      .otherwise = {{kv::Verb::get, lock}, {kv::Verb::get, held}},
      .ttl = lease_ == kv::LeaseId() ? hands.desk.habits.ttl : Duration()});
}

Move LockJob::hold(Hands hands) {
  if (rounds_ == 0) return leave(hands);
  --rounds_;
  const Duration ttl = hands.desk.habits.ttl;
  const bool stalls = !has_stalled_ && hands.one_in(5);
  has_stalled_ = has_stalled_ || stalls;
  const Duration pause = stalls ? hands.random.between(ttl, ttl * 5 / 2)
                                : hands.random.between(Duration(), ttl * 3 / 4);
  if (hands.one_in(stalls ? 5 : 2)) return hands.ask(kv::KeepAlive{lease_}, pause);
  const std::string held = held_by(hands.wish), tag = hands.tag();
  if (hands.one_in(6))
    return hands.ask(kv::Transaction{.then = {{kv::Verb::put, held, tag, lease_}}}, pause);
  const std::string key = hands.one_in(4) ? held : "guarded/" + hands.wish.key;
  return hands.ask(
      kv::Transaction{.then = {{kv::Verb::get, held}, {kv::Verb::put, key, tag}}, .fence = fence_},
      pause);
}

Move LockJob::leave(Hands hands) {
  const bool has_lock = stage_ == Stage::holding;
  stage_ = Stage::leaving;
  if (lease_ == kv::LeaseId() || hands.one_in(4)) return finished();
  if (!has_lock || !hands.one_in(3)) return hands.ask(kv::RevokeLease{lease_});
  const std::string lock = lock_of(hands.wish);
  return hands.ask(
      kv::Transaction{.then = {{kv::Verb::get, lock}, {kv::Verb::erase, lock}}, .fence = fence_});
}

Move LockJob::hear(Hands hands, const kv::Result& result) {
  if (stage_ == Stage::leaving) return finished();
  const auto* const committed = std::get_if<kv::Committed>(&result);
  if (committed == nullptr) {  // the lease is over: has its key gone with it?
    stage_ = Stage::leaving;
    return hands.ask(kv::Range{{held_by(hands.wish)}});
  }
  if (lease_ == kv::LeaseId() && committed->succeeded) lease_ = kv::lease_granted(*committed, 0);
  if (stage_ == Stage::granting) return take(hands);
  if (stage_ == Stage::taking) {
    if (!committed->succeeded) return leave(hands);
    stage_ = Stage::holding;
    fence_ = kv::fence_of_lock(lock_of(hands.wish), committed->revision);
    rounds_ = 1 + hands.random.below(4);
  }
  return hold(hands);
}

}  // namespace lockstep::sim::store
