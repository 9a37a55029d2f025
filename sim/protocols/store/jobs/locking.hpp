// The workload lock.
#pragma once

#include "sim/protocols/store/jobs/job.hpp"

namespace lockstep::sim::store {

// lock: tries once to take a lock, with a second key on its lease. Who has it writes under its
// token and keeps it alive for a few rounds; some stall beyond the lease and then go on as if
// nothing had happened. In the end it revokes the lease, deletes the lock, or just leaves.
class LockJob {
 public:
  // Its pauses together, in times to live, at most.
  static constexpr std::int64_t longest = 5;

  Move begin(Hands hands);
  Move hear(Hands hands, const kv::Result& result);
  friend bool operator==(const LockJob&, const LockJob&) = default;

 private:
  enum class Stage : std::uint8_t { granting, taking, holding, leaving };

  Move take(Hands hands);
  Move hold(Hands hands);
  Move leave(Hands hands);

  Stage stage_ = Stage::granting;
  kv::LeaseId lease_;  // 0: the transaction that takes the lock is to grant one
  kv::Fence fence_;
  std::uint64_t rounds_ = 0;  // that are left
  bool has_stalled_ = false;
};

}  // namespace lockstep::sim::store
