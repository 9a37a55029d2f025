// The appends that reached a follower before the appends that precede them.
//
// A follower that discards such an append makes its leader send the whole pipeline again, and the
// copies are then reordered too. The follower therefore keeps the append, and reports the gap only
// after the reordering window, as TCP's RACK does (RFC 8985). The window is zero until the follower
// has seen reordering, so a loss on an ordered link is reported at once.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/time.hpp"
#include "core/raft/messages.hpp"

namespace lockstep::raft {

class EarlyAppends {
  friend CheckpointAccess;

 public:
  static constexpr std::size_t max_appends = 256;

  [[nodiscard]] bool empty() const { return kept_.empty(); }
  [[nodiscard]] Duration window() const { return window_; }
  // The append with the lowest index. REQUIRES: !empty().
  [[nodiscard]] const AppendEntries& first() const;
  // When a gap counts as a loss. REQUIRES: !empty().
  [[nodiscard]] Instant deadline() const;

  // Returns false, and keeps nothing, once the kept entries have `max_bytes`.
  bool keep(Instant now, const AppendEntries& message, std::uint64_t max_bytes);
  // Removes and returns the first append, unless a gap separates it from a log that ends at `last`.
  [[nodiscard]] std::optional<AppendEntries> take(LogIndex last);

  // Widens the window, up to `widest`, if a kept append has overtaken this message.
  void learn_from(Instant now, const AppendEntries& message, Duration widest);
  // Narrows the window after waiting in vain, so that one slow message does not delay every repair.
  void narrow() { window_ = window_ - window_ / 8; }

  friend bool operator==(const EarlyAppends&, const EarlyAppends&) = default;

 private:
  struct Kept {
    AppendEntries message;
    Instant arrived;
    friend bool operator==(const Kept&, const Kept&) = default;
  };

  std::vector<Kept> kept_;   // ordered by prev_index, one for each
  std::uint64_t bytes_ = 0;  // of their entries
  Duration window_;
};

}  // namespace lockstep::raft
