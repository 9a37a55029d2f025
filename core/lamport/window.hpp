// Window: limits the bytes that are under way to one node, and tells when they count as lost.
//
// The window starts small. It grows by what is acknowledged while acknowledgements come within a
// heartbeat of the shortest round trip, and shrinks otherwise. A backlog therefore fills a fast
// link, but builds no long queue on a slow link or disk. After a loss the window starts again, and
// the timeout doubles until data that was sent only once is acknowledged (Karn and Partridge 1987).
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/lamport/config.hpp"

namespace lockstep::lamport {

class Window {
 public:
  // A stream and the last number that was sent of it, or the origin of a post.
  using Key = std::pair<std::uint64_t, std::uint64_t>;

  static constexpr std::uint64_t first_bytes = std::uint64_t{16} * 1024;
  // A message is not split, so this much can be ahead of another service's heartbeat.
  static constexpr std::uint64_t batch_bytes = std::uint64_t{64} * 1024;
  // What one step sends to one node.
  static constexpr std::uint64_t step_bytes = std::uint64_t{1024} * 1024;

  // The longest time for which a batch of this size waits before it counts as lost.
  [[nodiscard]] static Duration longest_timeout(const Config& config, std::uint64_t bytes);

  // The bytes of the next batch, which its last entry may exceed. 0: the window is full.
  [[nodiscard]] std::uint64_t room(const Config& config) const;
  [[nodiscard]] bool is_empty() const { return first_ == batches_.size(); }
  // REQUIRES: !is_empty().
  [[nodiscard]] Instant oldest_sent() const { return batches_[first_].sent; }
  // The oldest batch has been the oldest for longer than the timeout, and for at least `least`.
  [[nodiscard]] bool is_overdue(Instant now, const Config& config, Duration least = {}) const;

  void sent(Instant now, Key key, std::uint64_t bytes);
  // The batches from `low` to `high` have arrived. Those with the same first half of the key must
  // have been sent in ascending order.
  void acknowledge(Instant now, const Config& config, Key low, Key high);
  // The batch is no longer waited for.
  void cancel(Key key);
  // Everything that is under way was lost. Returns its keys, oldest first.
  std::vector<Key> time_out();

  friend bool operator==(const Window&, const Window&) = default;

 private:
  struct Batch {
    Key key;
    std::uint64_t bytes = 0;
    Instant sent;
    bool is_unqueued = false;  // the window was at its smallest
    friend bool operator==(const Batch&, const Batch&) = default;
  };

  std::optional<Batch> remove(Key low, Key high);  // returns the newest of them

  std::vector<Batch> batches_;  // oldest first; those before first_ are gone
  std::size_t first_ = 0;
  std::uint64_t in_flight_ = 0;
  std::uint64_t size_ = first_bytes;
  Instant oldest_since_;
  std::optional<Duration> shortest_trip_, recent_trip_;
  std::pair<Duration, Duration> waits_;  // for which the last two batches were the oldest
  std::uint32_t timeouts_ = 0;           // since the last measurement
  bool is_resending_ = false;            // the next acknowledgement may be that of an earlier copy
  std::uint64_t resent_bytes_ = 0;       // that timed out, and are not acknowledged yet
};

}  // namespace lockstep::lamport
