#include "core/raft/early_appends.hpp"

#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/raft/log.hpp"

namespace lockstep::raft {
namespace {

std::uint64_t entry_bytes(const AppendEntries& message) {
  std::uint64_t bytes = 0;
  for (const Entry& entry : message.entries) bytes += size_in_bytes(entry);
  return bytes;
}

}  // namespace

const AppendEntries& EarlyAppends::first() const {
  check(!empty(), "an append is kept");
  return kept_.front().message;
}

Instant EarlyAppends::deadline() const {
  check(!empty(), "an append is kept");
  Instant oldest = kept_.front().arrived;
  for (const Kept& kept : kept_) oldest = std::min(oldest, kept.arrived);
  return oldest + window_;
}

bool EarlyAppends::keep(Instant now, const AppendEntries& message, std::uint64_t max_bytes) {
  if (kept_.size() >= max_appends || bytes_ >= max_bytes) return false;
  const auto place = std::partition_point(kept_.begin(), kept_.end(), [&](const Kept& kept) {
    return kept.message.prev_index < message.prev_index;
  });
  if (place == kept_.end() || place->message.prev_index != message.prev_index) {
    bytes_ += entry_bytes(message);
    kept_.insert(place, {message, now});
  } else if (place->message.entries.size() < message.entries.size()) {
    bytes_ = bytes_ - entry_bytes(place->message) + entry_bytes(message);
    place->message = message;
  }
  return true;
}

std::optional<AppendEntries> EarlyAppends::take(LogIndex last) {
  if (empty() || last < first().prev_index) return std::nullopt;
  AppendEntries message = std::move(kept_.front().message);
  kept_.erase(kept_.begin());
  bytes_ -= entry_bytes(message);
  return message;
}

// A retransmission usually runs past the gap, or has a later commit index.
void EarlyAppends::learn_from(Instant now, const AppendEntries& message, Duration widest) {
  if (empty()) return;
  const AppendEntries& next = first();
  const bool was_overtaken =
      message.commit <= next.commit &&
      message.prev_index.value() + message.entries.size() == next.prev_index.value();
  if (!was_overtaken) return;
  const Duration waited = now - (deadline() - window_);
  window_ = std::min(widest, std::max(window_, waited * 2));
}

}  // namespace lockstep::raft
