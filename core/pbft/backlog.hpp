// Tells a replica that waits for busy processors from one that has lost a message.
//
// Retransmissions only add to the work of a busy cluster. A replica is busy if it has recently
// spent time on other events while its status timer was due. A pause or a jump of the clock also
// makes the timer late, but no time passes between the events that follow.
#pragma once

#include <optional>
#include <utility>

#include "core/base/time.hpp"

namespace lockstep::pbft {
inline namespace built_in {

class Backlog {
 public:
  explicit Backlog(Duration view_timeout) : view_timeout_(view_timeout) {}

  void timer_set(Instant due) {
    due_ = due;
    first_late_step_.reset();
  }
  void step_begins(Instant now) {
    if (now <= due_) return;
    if (!first_late_step_) first_late_step_ = now;
    if (now - *first_late_step_ >= least_backlog) busy_for_ = view_timeout_;
  }
  void vote_arrived() { has_votes_ = busy_for_ > Duration(); }

  // Call this once in each interval. True if the replica has executed nothing, but is busy and
  // still receives votes. The limit of a quarter leaves time to repair a loss within the view.
  [[nodiscard]] bool explains_stall(bool is_stalled, Duration interval) {
    const bool has_votes = std::exchange(has_votes_, false);
    if (busy_for_ > Duration()) busy_for_ = busy_for_ - interval;
    if (!is_stalled) waited_ = {};
    if (!is_stalled || !has_votes || waited_ + interval > view_timeout_ / 4) return false;
    waited_ = waited_ + interval;
    return true;
  }

  friend bool operator==(const Backlog&, const Backlog&) = default;

 private:
  static constexpr Duration least_backlog = milliseconds(1);

  Duration view_timeout_;
  Instant due_;
  std::optional<Instant> first_late_step_;
  Duration busy_for_;
  Duration waited_;  // since the last execution
  bool has_votes_ = false;
};

}  // namespace built_in
}  // namespace lockstep::pbft
