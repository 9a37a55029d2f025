#include "core/lamport/window.hpp"

#include <algorithm>

namespace lockstep::lamport {
namespace {

constexpr std::uint32_t most_doublings = 5;

// On a slow link, which carries a first window in a heartbeat, or at least 1.3 Mbit/s. The round
// trips of small batches say nothing about a large one.
Duration time_to_send(const Config& config, std::uint64_t bytes) {
  return std::min(config.election.heartbeat, milliseconds(100)) * static_cast<std::int64_t>(bytes) /
         std::int64_t{Window::first_bytes};
}

}  // namespace

Duration Window::longest_timeout(const Config& config, std::uint64_t bytes) {
  return silence_timeout(config) +
         time_to_send(config, bytes) * (std::int64_t{1} << most_doublings);
}

std::uint64_t Window::room(const Config& config) const {
  const std::uint64_t size = std::min(size_, config.max_bytes_in_flight);
  // With two batches in the window, one travels while the other is acknowledged.
  return std::min({size - std::min(size, in_flight_), (size + 1) / 2, batch_bytes});
}

bool Window::is_overdue(Instant now, const Config& config, Duration least) const {
  if (is_empty()) return false;
  const std::uint64_t bytes = batches_[first_].bytes;
  const Duration sending = time_to_send(config, bytes);
  // One long wait may have been a pause of the receiver. Two in a row show a slow link.
  const Duration usual = std::max(std::min(waits_.first, waits_.second), sending);
  const Duration trips =
      std::min(recent_trip_.value_or(config.sync) * 2, silence_timeout(config) + usual * 4);
  const Duration timeout = (std::max(trips, least) + sending) * (std::int64_t{1} << timeouts_);
  return now - oldest_since_ >= std::min(timeout, longest_timeout(config, bytes));
}

void Window::sent(Instant now, Key key, std::uint64_t bytes) {
  if (is_empty()) oldest_since_ = now;
  batches_.push_back({key, bytes, now, size_ == first_bytes});
  in_flight_ += bytes;
}

std::optional<Window::Batch> Window::remove(Key low, Key high) {
  std::optional<Batch> newest;
  for (std::size_t i = first_; i < batches_.size(); ++i) {
    const Key key = batches_[i].key;
    if (key.first != high.first || key < low) continue;
    if (high < key && low != high) break;
    if (high < key) continue;
    newest = batches_[i];
    in_flight_ -= newest->bytes;
    const auto at = [&](std::size_t place) {
      return batches_.begin() + static_cast<std::ptrdiff_t>(place);
    };
    std::move_backward(at(first_), at(i), at(i + 1));
    ++first_;
    if (key == high) break;
  }
  if (first_ * 2 >= batches_.size()) {
    batches_.erase(batches_.begin(), batches_.begin() + static_cast<std::ptrdiff_t>(first_));
    first_ = 0;
  }
  return newest;
}

void Window::acknowledge(Instant now, const Config& config, Key low, Key high) {
  if (is_empty()) return;
  const Key oldest = batches_[first_].key;
  const std::uint64_t before = in_flight_;
  const std::optional<Batch> newest = remove(low, high);
  if (!newest) return;
  const bool had_oldest = low <= oldest && oldest <= high;
  const Duration wait = now - oldest_since_;
  if (had_oldest) oldest_since_ = now;
  const std::uint64_t acknowledged = before - in_flight_;
  const bool was_sent_once = resent_bytes_ == 0;
  resent_bytes_ -= std::min(resent_bytes_, acknowledged);
  if (std::exchange(is_resending_, false)) return;
  if (had_oldest) waits_ = {waits_.second, wait};
  const Duration trip = now - newest->sent;
  if (was_sent_once) timeouts_ = 0;
  recent_trip_ = std::max(trip, (recent_trip_.value_or(trip) * 3 + trip) / 4);
  // A path that has become slower must not look like a queue forever.
  shortest_trip_ = newest->is_unqueued ? trip : std::min(shortest_trip_.value_or(trip), trip);
  if (trip > *shortest_trip_ + config.election.heartbeat) {
    size_ = std::max(size_ - std::min(size_, acknowledged / 2), first_bytes);
  } else if (before * 2 >= size_) {
    size_ = std::max(std::min(size_ + acknowledged, config.max_bytes_in_flight), first_bytes);
  }
}

void Window::cancel(Key key) { remove(key, key); }

std::vector<Window::Key> Window::time_out() {
  std::vector<Key> lost;
  for (std::size_t i = first_; i < batches_.size(); ++i) lost.push_back(batches_[i].key);
  batches_.clear();
  first_ = 0;
  resent_bytes_ = std::max(resent_bytes_, in_flight_);
  in_flight_ = 0;
  size_ = first_bytes;
  timeouts_ = std::min(timeouts_ + 1, most_doublings);
  is_resending_ = true;
  return lost;
}

}  // namespace lockstep::lamport
