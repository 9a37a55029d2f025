#include "net/transport/send_window.hpp"

#include <algorithm>
#include <vector>

namespace lockstep::net {
namespace {

// The queueing that the window aims at: half the path's round trip, within these limits.
constexpr Duration lowest_target = milliseconds(10), highest_target = milliseconds(40);
// A median, unlike a minimum, includes the time that both workers usually spend at their disks. A
// smaller window would not shorten that time.
constexpr std::size_t probes_kept = 5;
constexpr Duration between_probes = milliseconds(10);
constexpr std::size_t most_marks = 1024;

}  // namespace

std::size_t SendWindow::allowance(std::size_t queue) const {
  return full_allowance - (spent_[queue] - spent_settled_[queue]);
}

void SendWindow::spend(std::size_t queue, std::size_t bytes) {
  spent_[queue] += bytes;
  if (spent_[queue] - spent_marked_[queue] >= full_allowance / 2) owes_mark_ = true;
}

std::size_t SendWindow::room() const {
  if (drains_ && in_flight() > 0) return 0;
  if (in_flight() < size_) return size_ - in_flight();
  // With one message at a time, a long path would be idle while the receipt returns.
  const Duration path = fastest_.value_or(Duration());
  const bool is_long = path >= lowest_target && latest_ < path * 6;
  return is_long && in_flight() <= latest_fill_ ? 1 : 0;
}

void SendWindow::fill(Instant now, std::size_t bytes) {
  if (in_flight() == 0) progress_at_ = now;
  filled_ += bytes;
  latest_fill_ = bytes;
  drains_ = false;
}

// A window that is always full leaves no gap for a probe. A gap costs about one round trip.
void SendWindow::note_blocked(Instant now) {
  const Duration between_gaps = std::clamp(base_ * 64, milliseconds(250), seconds(8));
  if (probed_at_ && now - *probed_at_ >= between_gaps && confirmed_ == settled_) drains_ = true;
}

std::optional<std::uint64_t> SendWindow::mark_before(Instant now) {
  if (confirmed_ < filled_ || (probed_at_ && now - *probed_at_ < between_probes))
    return std::nullopt;
  probed_at_ = now;
  return add_mark(now, true);
}

std::optional<std::uint64_t> SendWindow::mark_after(Instant now) {
  if (filled_ - marked_ < size_ / 4) return std::nullopt;
  return add_mark(now, false);
}

std::optional<std::uint64_t> SendWindow::mark_at_end(Instant now) {
  if (filled_ == marked_ && !owes_mark_) return std::nullopt;
  return add_mark(now, false);
}

std::uint64_t SendWindow::add_mark(Instant now, bool is_probe) {
  if (marks_.size() == most_marks) marks_.pop_front();
  marks_.push_back({.number = next_mark_,
                    .at = now,
                    .is_probe = is_probe,
                    .filled = filled_,
                    .load = filled_ > marked_ ? in_flight() : 0,
                    .spent = spent_});
  marked_ = filled_;
  spent_marked_ = spent_;
  owes_mark_ = false;
  return next_mark_++;
}

void SendWindow::confirm(Instant now, std::uint64_t number) {
  if (marks_.empty() || number < marks_.front().number || number >= next_mark_) return;
  while (marks_.front().number < number) marks_.pop_front();
  const Mark& mark = marks_.front();
  latest_ = now - mark.at;
  fastest_ = std::min(latest_, fastest_.value_or(latest_));
  if (mark.is_probe) learn_base(latest_);
  if (mark.load > 0) resize(mark.load, mark.filled - confirmed_);
  progress_at_ = now;
  confirmed_ = mark.filled;
  settled_ = std::max(settled_, confirmed_);
  for (std::size_t queue = 0; queue < queue_count; ++queue)
    spent_settled_[queue] = std::max(spent_settled_[queue], mark.spent[queue]);
  marks_.pop_front();
}

void SendWindow::learn_base(Duration round_trip) {
  if (probes_.size() == probes_kept) probes_.pop_front();
  probes_.push_back(round_trip);
  std::vector<Duration> sorted(probes_.begin(), probes_.end());
  std::sort(sorted.begin(), sorted.end());
  base_ = sorted[(sorted.size() - 1) / 2];
}

// The path carried `load` bytes in the latest round trip. Within one round trip, the window at most
// doubles or halves. It grows only as far as it is used.
void SendWindow::resize(std::uint64_t load, std::uint64_t newly_confirmed) {
  const Duration path = fastest_.value_or(Duration());
  const Duration target = std::clamp(path / 2, lowest_target, highest_target);
  const Duration queueing = latest_ - base_;
  std::uint64_t fitting = 2 * load;
  if (queueing > target / 2) {
    double bytes_per_s = static_cast<double>(load) / latest_.seconds();
    // A burst on a long path waits for itself, and only the spacing of its receipts shows the rate.
    const Duration spacing = marks_.front().at + latest_ - progress_at_;
    if (path >= lowest_target && spacing > Duration())
      bytes_per_s = std::max(bytes_per_s, static_cast<double>(newly_confirmed) / spacing.seconds());
    fitting = static_cast<std::uint64_t>(
        std::min(static_cast<double>(fitting), bytes_per_s * (base_ + target).seconds()));
  }
  const std::uint64_t least = size_ - std::min(size_, newly_confirmed / 2);
  const std::uint64_t next =
      queueing <= target ? std::max(size_, fitting) : std::min(size_, std::max(least, fitting));
  size_ = std::clamp(next, smallest, largest);
}

void SendWindow::remind(Instant now) {
  owes_mark_ = true;
  constexpr std::uint64_t bytes_per_ms = 128;  // of a link of 1 Mbit/s, which may just be busy
  const Duration under_way = milliseconds(static_cast<std::int64_t>(in_flight() / bytes_per_ms));
  if (now - progress_at_ < std::max(seconds(1) + std::min(under_way, seconds(10)), latest_ * 4))
    return;
  progress_at_ = now;
  settled_ = filled_;
  spent_settled_ = spent_;
  size_ = smallest;
}

}  // namespace lockstep::net
