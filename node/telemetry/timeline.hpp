// Timeline: when a number that only grows, such as the index of a log, reached each of its values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <optional>

#include "core/base/time.hpp"

namespace lockstep::node {

class Timeline {
 public:
  // Values from `first` on came at `now`. Those within `grain` of the note before share its instant
  // and take no memory. REQUIRES: first is above that of every earlier note.
  void note(std::uint64_t first, Instant now, Duration grain) {
    if (marks_.empty() || now - marks_.back().at >= grain) marks_.push_back({first, now});
  }
  // Nothing: it is before the first note, or forgotten.
  [[nodiscard]] std::optional<Instant> when(std::uint64_t value) const {
    const auto after = std::partition_point(marks_.begin(), marks_.end(),
                                            [&](const Mark& mark) { return mark.first <= value; });
    return after == marks_.begin() ? std::nullopt : std::optional(std::prev(after)->at);
  }
  void forget_below(std::uint64_t value) {
    while (marks_.size() > 1 && marks_[1].first <= value) marks_.pop_front();
  }
  // Halves the notes where there are more than `most`. Values then seem older than they are, by
  // more the further back they lie; the oldest stays exact.
  void thin_out(std::size_t most) {
    if (marks_.size() <= most) return;
    for (std::size_t i = 0; 2 * i < marks_.size(); ++i) marks_[i] = marks_[2 * i];
    marks_.resize((marks_.size() + 1) / 2);
  }

 private:
  struct Mark {
    std::uint64_t first = 0;
    Instant at;
  };
  std::deque<Mark> marks_;
};

}  // namespace lockstep::node
