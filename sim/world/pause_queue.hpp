// PauseQueue: what comes to a node that takes no step waits here, and comes in its order before
// anything else when the node goes on.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "sim/world/fabric/agenda.hpp"

namespace lockstep::sim {

class PauseQueue {
 public:
  [[nodiscard]] bool is_on() const { return on_; }
  [[nodiscard]] const std::vector<Slot>& waiting() const { return waiting_; }
  void begin() { on_ = true; }
  void end(Instant now, Agenda& agenda) {
    on_ = false;
    if (waiting_.empty()) return;
    if (resumed_at_ != now) first_replay_ = agenda.next_order();
    resumed_at_ = now;
    for (const Slot slot : waiting_) agenda.add(now, slot);
    after_replays_ = agenda.next_order();
    waiting_.clear();
  }
  // The node crashed: it is over, and this is lost.
  [[nodiscard]] std::vector<Slot> end_with_crash() {
    on_ = false;
    return std::exchange(waiting_, {});
  }

  // Whether what is due now, in this slot and with this order on the agenda, has to wait. It is
  // kept.
  [[gnu::always_inline]] bool keeps(const Agenda::Due& due, Agenda& agenda) {
    return (on_ || due.at == resumed_at_) && puts_aside(due, agenda);
  }
  // Whether it had to.
  [[nodiscard]] bool kept(const Agenda::Due& due) const {
    return due.at == resumed_at_ && due.order >= first_replay_ && due.order < after_replays_;
  }

 private:
  [[gnu::noinline]] bool puts_aside(const Agenda::Due& due, Agenda& agenda) {
    if (due.at == resumed_at_ && due.order < first_replay_) {
      agenda.add(due.at, due.slot);  // what waited comes first
    } else if (on_) {
      waiting_.push_back(due.slot);
    } else {
      return false;
    }
    return true;
  }

  bool on_ = false;
  std::vector<Slot> waiting_;  // in order
  // What waited is on the agenda again, in these places.
  Instant resumed_at_{-1};
  std::uint64_t first_replay_ = 0, after_replays_ = 0;
};

}  // namespace lockstep::sim
