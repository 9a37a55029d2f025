// Alarms: the timers of all groups of a node, behind its one alarm.
//
// Heartbeats ring on multiples of their interval, a little early the first time: so all groups of a
// node beat in one step, and a pair of nodes exchanges one parcel each way for all of them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "core/base/machine.hpp"
#include "core/groups/keys.hpp"
#include "core/raft/alphabet.hpp"

namespace lockstep::groups {

class Alarms {
 public:
  struct Rung {
    GroupId group;
    raft::Timer timer;
    TimerEpoch epoch;
  };

  explicit Alarms(Duration heartbeat) : heartbeat_(heartbeat) {}

  [[nodiscard]] Instant beat_after(Instant now) const { return beat_until(now) + heartbeat_; }

  void set(Instant now, GroupId group, const SetTimer<raft::Timer>& wish) {
    cancel(group, wish.timer);
    const bool beats = wish.timer == raft::Timer::heartbeat && beat_until(wish.at) > now;
    const Instant at = beats ? beat_until(wish.at) : wish.at;
    set_[{group, wish.timer}] = {at, wish.epoch};
    agenda_.emplace(at, Name{group, wish.timer});
  }
  void cancel(GroupId group, raft::Timer timer) {
    if (const auto was = set_.extract({group, timer}))
      agenda_.erase({was.mapped().first, was.key()});
  }

  [[nodiscard]] std::optional<Instant> due() const {
    return agenda_.empty() ? std::nullopt : std::optional(agenda_.begin()->first);
  }
  // The first that is due by now, which is set no more.
  [[nodiscard]] std::optional<Rung> ring(Instant now) {
    if (agenda_.empty() || now < agenda_.begin()->first) return std::nullopt;
    const Name name = agenda_.extract(agenda_.begin()).value().second;
    return Rung{name.first, name.second, set_.extract(name).mapped().second};
  }

  friend bool operator==(const Alarms&, const Alarms&) = default;

 private:
  using Name = std::pair<GroupId, raft::Timer>;

  [[nodiscard]] Instant beat_until(Instant at) const {
    const std::int64_t past = at.ns() % heartbeat_.ns();
    return at - Duration(past < 0 ? past + heartbeat_.ns() : past);
  }

  Duration heartbeat_;
  std::map<Name, std::pair<Instant, TimerEpoch>> set_;
  std::set<std::pair<Instant, Name>> agenda_;
};

}  // namespace lockstep::groups
