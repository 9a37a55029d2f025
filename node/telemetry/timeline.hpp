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
    if (etags_.empty() || now - etags_.back().at >= grain) etags_.push_back({first, now});
  }
  // Nothing: it is before the first note, or forgotten.
  [[nodiscard]] std::optional<Instant> when(std::uint64_t value) const {
    const auto after = std::partition_point(etags_.begin(), etags_.end(),
                                            [&](const Mark& mark) { return mark.first <= value; });
    return after == etags_.begin() ? std::nullopt : std::optional(std::prev(after)->at);
  }
  void forget_below(std::uint64_t value) {
    while (etags_.size() > 1 && etags_[1].first <= value) etags_.pop_front();
  }
  // Halves the notes where there are more than `most`. Values then seem older than they are, by
  // more the further back they lie; the oldest stays exact.
  void thin_out(std::size_t most) {
    if (etags_.size() <= most) return;
    for (std::size_t i = 0; 2 * i < etags_.size(); ++i) etags_[i] = etags_[2 * i];
    etags_.resize((etags_.size() + 1) / 2);
  }

 private:
  struct Mark {
    std::uint64_t first = 0;
    Instant at;
  };
  std::deque<Mark> etags_;
};

}  // namespace lockstep::node
