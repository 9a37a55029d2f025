// How many bytes of requests a leader may propose at once.
//
// A batch that takes longer to send than the protocol's timeout deposes its leader, and the next
// leader would fail in the same way. The limit therefore follows the time that batches take. It
// grows while a batch uses less than a quarter of the time that the timeout leaves beyond the
// fastest batch so far, and it shrinks when a batch uses more than half.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/base/time.hpp"

namespace lockstep::quorum {

inline constexpr std::uint32_t max_batch_size = 10'000;  // in requests

class BatchLimit {
 public:
  static constexpr std::size_t least = 1024, initial = 16 * least, most = 4096 * least;

  explicit BatchLimit(Duration timeout) : timeout_(timeout), fastest_(timeout) {}

  // A batch takes its first request in any case.
  [[nodiscard]] std::size_t bytes() const { return limit_; }

  void observe(std::size_t batch_bytes, Duration took) {
    fastest_ = std::min(fastest_, took);
    if (batch_bytes * 2 <= limit_) return;  // says little about batches of the full size
    const Duration used = took - fastest_, slack = timeout_ - fastest_;
    if (used * 2 >= slack) {
      limit_ = std::clamp(batch_bytes / 2, least, limit_);
    } else if (used * 4 < slack) {
      limit_ = std::min(batch_bytes * 2, most);
    }
  }

  friend bool operator==(const BatchLimit&, const BatchLimit&) = default;

 private:
  Duration timeout_, fastest_;  // fastest_ <= timeout_
  std::size_t limit_ = initial;
};

}  // namespace lockstep::quorum
