// RecentDrops: the keys of messages that retention dropped while their posts may still be repeated.
//
// It stays empty if the log keeps messages for twice as long as a post waits.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "core/base/time.hpp"
#include "core/lamport/stamp.hpp"

namespace lockstep::lamport {

class RecentDrops {
 public:
  void add(const Entry& entry) {
    constexpr std::size_t most = 65536;
    if (entry.stamp <= old_ || !stamps_.emplace(entry.origin, entry.stamp).second) return;
    order_.push_back(entry.origin);
    if (order_.size() > most) forget_first();
  }
  // Call this regularly, with the latest stamp that is shown.
  void age(Instant now, Duration patience, Stamp shown) {
    if (now - aged_ < patience) return;
    aged_ = now;
    old_ = next_old_;
    next_old_ = shown;
    while (!order_.empty() && stamps_.at(order_.front()) <= old_) forget_first();
  }
  [[nodiscard]] std::optional<Stamp> find(const Origin& origin) const {
    const auto found = stamps_.find(origin);
    return found == stamps_.end() ? std::nullopt : std::optional(found->second);
  }

  friend bool operator==(const RecentDrops&, const RecentDrops&) = default;

 private:
  void forget_first() {
    stamps_.erase(order_.front());
    order_.pop_front();
  }

  std::map<Origin, Stamp> stamps_;
  std::deque<Origin> order_;
  Stamp old_;       // shown at least `patience` ago
  Stamp next_old_;  // shown at aged_
  Instant aged_;
};

}  // namespace lockstep::lamport
