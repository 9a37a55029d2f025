// The simulator's alarms (sim/world/alarms.hpp) for any number of named timers.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/hosted/machine.hpp"
#include "sim/world/alarms.hpp"
#include "sim/world/no_client.hpp"

namespace lockstep::sim {

template <>
class Alarms<hosted::Timer> {
 public:
  using Timer = hosted::Timer;
  using Wake = Alarms<NoTimer>::Wake;

  std::optional<Instant> set(const Timer& timer, TimerEpoch epoch, Instant at) {
    return set(timer, epoch, at, at);
  }
  std::optional<Instant> set(const Timer& timer, TimerEpoch epoch, Instant at, Instant shown) {
    return alarms_[timer.label].set({}, epoch, at, shown);
  }
  void move(auto&& when, auto&& wake_up) {
    for (auto& named : alarms_)
      named.second.move(when, [&](NoTimer, Instant due) { wake_up(Timer{named.first}, due); });
  }
  void each(auto&& visit) const {
    for (const auto& named : alarms_)
      named.second.each([&](NoTimer, auto... alarm) { visit(Timer{named.first}, alarm...); });
  }
  void cancel(const Timer& timer) { alarms_[timer.label].cancel({}); }
  void clear() { alarms_.clear(); }
  Wake wake(const Timer& timer, Instant planned, Instant now) {
    return alarms_[timer.label].wake({}, planned, now);
  }

 private:
  std::map<std::string, Alarms<NoTimer>> alarms_;  // each holds a single alarm
};

}  // namespace lockstep::sim
