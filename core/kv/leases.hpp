// Leases (Gray and Cheriton, 1989): keys that go when nobody keeps them alive.
//
// They count in the log's time, which ticks carry forward and which is never ahead of the leaders'
// clocks. A grant or a renewal is an entry, and its time begins with the first tick behind it. So
// a lease is never shorter than promised, whoever leads; a leader that is cut off prolongs none;
// and what was counted stays counted when the leader changes.
//
// A lease that a write creates for its own keys is *bound* to them, and ends with the last of them.
// Otherwise every refresh of a key would leave a lease behind. Once a client renews a bound lease
// or attaches a key to it, the client relies on the lease, which is then no longer bound.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/saved.hpp"

namespace lockstep::kv {

class Leases {
 public:
  [[nodiscard]] std::size_t size() const { return leases_.size(); }
  [[nodiscard]] bool has_bound() const { return !bound_.empty(); }
  // Null where it has ended, or only waits for that.
  [[nodiscard]] const Lease* find(LeaseId id) const;
  // The first `most`, ascending.
  [[nodiscard]] std::vector<std::string> keys_of(LeaseId id, std::size_t most) const;

  // False, and nothing is changed: the id is there.
  bool add(LeaseId id, const Lease& lease);
  // REQUIRES, for the rest: it is there.
  void renew(LeaseId id);
  Lease remove(LeaseId id);
  void attach(LeaseId id, const std::string& key) { keys_.emplace(id, key); }
  void detach(LeaseId id, const std::string& key) { keys_.erase({id, key}); }

  // Whether the log has reached BeginBoundLeases. Until then bind() does nothing.
  [[nodiscard]] bool binds() const { return rules_ >= Rules::binding; }
  void begin_binding() { rules_ = std::max(rules_, Rules::binding); }
  // Whether the log has reached BeginLeaseRefunds.
  [[nodiscard]] bool refunds() const { return rules_ == Rules::refunding; }
  void begin_refunding() { rules_ = Rules::refunding; }
  [[nodiscard]] bool is_bound(LeaseId id) const { return bound_.contains(id); }
  [[nodiscard]] bool has_keys(LeaseId id) const;
  void bind(LeaseId id);
  void unbind(LeaseId id) { bound_.erase(id); }
  void save_bound(std::vector<Saved>& pieces) const;
  void restore(const SavedBoundLeases& saved);

  // A tick has brought the log's time here. Those that are over; the caller removes them.
  [[nodiscard]] std::vector<LeaseId> tick(Duration time);
  // How long after the tick that left `time` the next one is wanted; none: there are no leases.
  [[nodiscard]] std::optional<Duration> patience(Duration time) const;

  // Without their keys, which Stamps know.
  void save(std::vector<Saved>& pieces) const;

  friend bool operator==(const Leases&, const Leases&) = default;

 private:
  friend CheckpointAccess;

  using Queue = std::set<std::pair<Duration, LeaseId>>;
  enum class Rules : std::uint8_t { ordinary, binding, refunding };  // each includes those before

  std::map<LeaseId, Lease> leases_;
  Queue renewed_;   // that wait for a tick, by their time to live
  Queue counting_;  // the others, by their end
  std::set<std::pair<LeaseId, std::string>> keys_;
  Rules rules_ = Rules::ordinary;
  std::set<LeaseId> bound_;
};

}  // namespace lockstep::kv
