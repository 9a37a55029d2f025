// Decides whether this process and its child spin on two cores, or sleep in turns on one.
//
// Spinning avoids all system calls and context switches, but pays only if steps are short and the
// second core is free. So it is tried at growing intervals, and lasts only while it is faster.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "core/base/time.hpp"

namespace lockstep::child {

class SpinPolicy {
 public:
  // Takes the wall time of the previous turn, and returns whether to spin in the next.
  bool next_turn(Duration previous) {
    ++turns_;
    if (spins_) {
      count_spinning(previous.ns());
    } else {
      count_sleeping(previous.ns());
    }
    return spins_;
  }

 private:
  static constexpr std::int64_t window = 256, min_pause = 2 * window,
                                max_pause = 128 * window;  // turns
  static constexpr std::int64_t first_credit_ns = 2'000'000, max_credit_ns = 10'000'000;

  void count_sleeping(std::int64_t ns) {
    window_ns_ += ns;
    if (turns_ % window != 0) return;
    const std::int64_t mean = std::exchange(window_ns_, 0) / window;
    sleeping_ns_ = turns_ == window ? mean : std::min(sleeping_ns_, mean);
    if (turns_ < pause_) return;
    spins_ = true;
    turns_ = 0;
    credit_ns_ = first_credit_ns;
  }

  // A turn must save a fifth of the time, and be short enough for both sides to spin through it.
  void count_spinning(std::int64_t ns) {
    const std::int64_t allowed = std::min<std::int64_t>(sleeping_ns_ * 4 / 5, 100'000);
    credit_ns_ = std::min(credit_ns_ + allowed - ns, max_credit_ns);
    if (credit_ns_ >= 0) return;
    pause_ = turns_ > 4 * min_pause ? min_pause : std::min(2 * pause_, max_pause);
    spins_ = false;
    turns_ = 0;
  }

  bool spins_ = false;
  std::int64_t turns_ = 0;  // since the last change
  std::int64_t pause_ = min_pause;
  std::int64_t window_ns_ = 0;
  std::int64_t sleeping_ns_ = 0;  // the mean turn of the pause's fastest window
  std::int64_t credit_ns_ = 0;    // the time that spinning may still lose
};

}  // namespace lockstep::child
