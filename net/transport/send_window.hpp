// SendWindow: how many bytes may be on their way to one peer without building a queue anywhere on
// the path, be it in the kernel, a router, a proxy or the peer's worker thread.
//
// The sender puts numbered marks between its messages, and the peer returns a receipt for each. A
// probe is a mark with no windowed bytes ahead of it, so it measures the unloaded round trip. What
// a mark takes beyond that is queueing, and the window is scaled to keep the queueing at a target,
// as in delay-based congestion control. Each queue also has a small allowance outside the window.
//
// Reads no clock and performs no I/O.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>

#include "core/base/time.hpp"

namespace lockstep::net {

class SendWindow {
 public:
  static constexpr std::size_t queue_count = 16;
  static constexpr std::size_t full_allowance = 16 * 1024;  // unconfirmed bytes of one queue
  static constexpr std::size_t smallest = 16 * 1024, largest = 64 * 1024 * 1024;

  // No mark of an earlier connection may have had a number from `first_mark` on.
  explicit SendWindow(std::uint64_t first_mark) : next_mark_(first_mark) {}

  // Bytes that the queue may send outside the window.
  [[nodiscard]] std::size_t allowance(std::size_t queue) const;
  void spend(std::size_t queue, std::size_t bytes);

  // Bytes left in the window. While any are left, one message of any size may be sent.
  [[nodiscard]] std::size_t room() const;
  [[nodiscard]] std::size_t size() const { return size_; }
  void fill(Instant now, std::size_t bytes);
  // Messages wait because there is no room.
  void note_blocked(Instant now);

  // Each returns the number of a mark to send at that point, if one is due: before bytes that fill
  // the window, after them, and at the end of a write.
  [[nodiscard]] std::optional<std::uint64_t> mark_before(Instant now);
  [[nodiscard]] std::optional<std::uint64_t> mark_after(Instant now);
  [[nodiscard]] std::optional<std::uint64_t> mark_at_end(Instant now);

  // A receipt confirms everything that was sent before its mark. Unknown numbers are ignored.
  void confirm(Instant now, std::uint64_t number);
  // Call regularly while blocked, because a mark or its receipt may be lost. Another mark becomes
  // due, and after a long silence the bytes in flight count as lost.
  void remind(Instant now);

 private:
  using Spent = std::array<std::uint64_t, queue_count>;
  struct Mark {
    std::uint64_t number = 0;
    Instant at;
    bool is_probe = false;
    std::uint64_t filled = 0;
    std::uint64_t load = 0;  // bytes in flight, if the mark directly follows windowed bytes
    Spent spent{};
  };

  [[nodiscard]] std::uint64_t in_flight() const { return filled_ - settled_; }
  std::uint64_t add_mark(Instant now, bool is_probe);
  void learn_base(Duration round_trip);
  void resize(std::uint64_t load, std::uint64_t newly_confirmed);

  std::size_t size_ = smallest;
  // Windowed bytes since the start: sent, followed by a mark, confirmed, and confirmed or given up.
  std::uint64_t filled_ = 0, marked_ = 0, confirmed_ = 0, settled_ = 0;
  std::size_t latest_fill_ = 0;
  Spent spent_{}, spent_marked_{}, spent_settled_{};  // likewise for the allowances
  std::deque<Mark> marks_;                            // without a receipt; consecutive numbers
  std::uint64_t next_mark_;
  bool owes_mark_ = true;  // the first one measures the path before any load
  bool drains_ = false;    // the window stays closed until a probe can be sent
  std::optional<Instant> probed_at_;
  Instant progress_at_;
  std::deque<Duration> probes_;      // the latest round trips of probes
  Duration base_;                    // their median
  std::optional<Duration> fastest_;  // of all round trips: the length of the path
  Duration latest_;                  // round trip
};

}  // namespace lockstep::net
