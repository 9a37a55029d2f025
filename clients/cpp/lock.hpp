// Lock: the key locks/NAME of a lease (docs/reference/keys_api.md), which a thread of its own keeps
// alive.
//
// Promises that the lease lasts until until(): its time to live, counted from when the latest
// keep-alive that was answered was sent. Only who deletes the key, or revokes the lease, ends it
// sooner; that is noticed within a quarter of that time. A holder may stall beyond all this without
// knowing, so writes that matter carry fence(). Who waits is not served in order.
#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "clients/cpp/store.hpp"

namespace lockstep::node {

struct LockOptions {
  Duration ttl = seconds(15);         // how long others wait for a holder that died; 1 s or more
  std::optional<Duration> wait = {};  // none: for ever
  std::string note = {};              // the key's value, for whoever looks
};

class Lock {
 public:
  using Clock = std::chrono::steady_clock;

  // Null where another still holds it when `wait` is over. Throws StoreError, and
  // std::invalid_argument for a name that is not up to 200 letters, digits and ._-/. The lock does
  // not need `store` afterwards.
  [[nodiscard]] static std::unique_ptr<Lock> take(RemoteStore& store, const std::string& name,
                                                  const LockOptions& options = {});
  ~Lock();  // releases it; where that fails, its lease runs out
  Lock(const Lock&) = delete;
  Lock& operator=(const Lock&) = delete;

  [[nodiscard]] const kv::Fence& fence() const { return fence_; }
  [[nodiscard]] std::string token() const;  // as Fencing-Token has it: "locks/nightly:130.1"

  // These three from any thread. Once it is not held it never is again.
  [[nodiscard]] Clock::time_point until() const;
  [[nodiscard]] bool held() const { return Clock::now() < until(); }
  [[nodiscard]] std::string trouble() const;  // with the latest keep-alive; empty: none

  // Throws StoreError; it is not held any more even then.
  void release();

 private:
  // Taken at that revision, with that lease, by a transaction that was `asked` then.
  Lock(const RemoteStore& store, const std::string& key, kv::Revision revision, kv::LeaseId lease,
       Duration ttl, Clock::time_point asked);
  void keep(Clock::time_point asked);
  [[nodiscard]] bool renew();
  void lose(std::string why);

  RemoteStore store_;  // the keeper's, and after it that of release()
  const kv::Fence fence_;
  const kv::Revision revision_;
  const kv::LeaseId lease_;
  const Clock::duration ttl_;
  mutable std::mutex mutex_;  // of the next three
  Clock::time_point until_;
  std::string trouble_;
  bool released_ = false;
  std::condition_variable wake_;
  std::thread keeper_;
};

}  // namespace lockstep::node
