#include "clients/cpp/lock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "net/driver/alarm.hpp"
#include "net/driver/signals_blocked.hpp"

namespace lockstep::node {
namespace {

constexpr std::size_t longest_lock_name = 200;
constexpr int renewals_a_ttl = 4;
constexpr auto pause_after_trouble = std::chrono::milliseconds(50);

std::string key_of_lock(const std::string& name) {
  const auto fits = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("._-/").find(c) != std::string_view::npos;
  };
  if (name.empty() || name.size() > longest_lock_name ||
      !std::all_of(name.begin(), name.end(), fits))
    throw std::invalid_argument("the name of a lock has 1 to 200 letters, digits and ._-/");
  return std::string(kv::lock_prefix) + name;
}

// Until the key has changed, perhaps, or the time is over.
void await_change(RemoteStore& store, const std::string& key, kv::Revision after, Instant end) {
  while (net::now() < end) {
    try {
      const auto followed = store.changes({key}, after, std::min(end - net::now(), seconds(1)));
      if (!followed.changes.empty()) return;
      after = followed.upto;
    } catch (const StoreError& error) {
      if (error.why == kv::Why::too_old) return;
      if (error.kind != StoreError::Kind::failed) throw;  // a next leader is waited for as well
    }
  }
}

}  // namespace

std::unique_ptr<Lock> Lock::take(RemoteStore& store, const std::string& name,
                                 const LockOptions& options) {
  const std::string key = key_of_lock(name);
  if (options.ttl < seconds(1)) throw std::invalid_argument("a lock lives for a second or more");
  const Instant end = options.wait ? net::now() + *options.wait : Instant(INT64_MAX);
  for (;;) {
    const auto asked = Clock::now();
    // The lease comes with the key, so who only waits has none to keep alive.
    const Transacted tried = store.transact({.conditions = {{key, kv::Test::revision_is, 0}},
                                             .then = {{kv::Verb::put, key, options.note}},
                                             .ttl = options.ttl});
    if (!tried.succeeded) {
      if (net::now() >= end) return nullptr;
      await_change(store, key, tried.revision, end);
      continue;
    }
    const kv::LeaseId lease = tried.lease;
    // An answer that took long leaves little of the lease that one could count on.
    const auto answered = Clock::now();
    const bool slow = (answered - asked) * renewals_a_ttl > Clock::duration(options.ttl.ns());
    if (slow && !store.keep_alive(lease)) continue;
    return std::unique_ptr<Lock>(
        new Lock(store, key, tried.revision, lease, options.ttl, slow ? answered : asked));
  }
}

Lock::Lock(const RemoteStore& store, const std::string& key, kv::Revision revision,
           kv::LeaseId lease, Duration ttl, Clock::time_point asked)
    : store_(store.servers(), std::min(store.timeout(), ttl / renewals_a_ttl)),
      fence_(kv::fence_of_lock(key, revision)),
      revision_(revision),
      lease_(lease),
      ttl_(std::chrono::nanoseconds(ttl.ns())),
      until_(asked + ttl_) {
  const net::SignalsBlocked blocked;
  keeper_ = std::thread([this, asked] { keep(asked); });
}

Lock::~Lock() {
  try {
    release();
  } catch (const StoreError& error) {
    lose(error.what());  // who wants to hear of it calls release()
  }
}

void Lock::keep(Clock::time_point asked) {
  auto next = asked + ttl_ / renewals_a_ttl;
  for (;;) {
    {
      std::unique_lock guard(mutex_);
      if (wake_.wait_until(guard, next, [this] { return released_; })) return;
    }
    if (!held()) return;
    const auto begin = Clock::now();
    next = renew() ? begin + ttl_ / renewals_a_ttl : Clock::now() + pause_after_trouble;
  }
}

bool Lock::renew() {
  const auto asked = Clock::now();
  try {
    if (!store_.keep_alive(lease_)) {
      lose("its lease has ended, or somebody has deleted or changed its key");
      return false;
    }
    {
      const std::lock_guard guard(mutex_);
      if (Clock::now() >= until_) return false;
      until_ = asked + ttl_;
      trouble_.clear();
    }
    const auto key = store_.get(fence_.issuer);
    if (!key || key->revision != revision_) lose("somebody has deleted or changed its key");
    return true;
  } catch (const StoreError& error) {
    const std::lock_guard guard(mutex_);
    trouble_ = fmt::format("it could not be kept alive: {}", error.cause);
    return false;
  }
}

void Lock::lose(std::string why) {
  const std::lock_guard guard(mutex_);
  until_ = {};
  trouble_ = std::move(why);
}

void Lock::release() {
  {
    const std::lock_guard guard(mutex_);
    if (std::exchange(released_, true)) return;
    until_ = {};
  }
  wake_.notify_one();
  keeper_.join();
  store_.revoke(lease_);
}

std::string Lock::token() const {
  return fmt::format("{}:{}.{}", fence_.issuer, fence_.token.epoch.value(), fence_.token.number);
}

Lock::Clock::time_point Lock::until() const {
  const std::lock_guard guard(mutex_);
  return until_;
}

std::string Lock::trouble() const {
  const std::lock_guard guard(mutex_);
  return trouble_;
}

}  // namespace lockstep::node
