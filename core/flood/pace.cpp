#include "core/flood/pace.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::flood {
namespace {

constexpr std::uint32_t first_window = 4;      // chunks
constexpr std::uint64_t most_in_flight = 256;  // chunks: 16 MiB
constexpr std::size_t most_remembered = 512;   // requests, including the overdue ones
// A chunk may wait this long behind others, or as long as its own round trip takes. With less,
// the syncs of slow disks at both ends would be taken for a queue on the link.
constexpr Duration least_queueing = milliseconds(150);

auto request_for(const FileId& file, std::uint32_t number) {
  return [&file, number](const Pace::Asked& each) {
    return each.number == number && each.file == file;
  };
}

}  // namespace

Pace::Pace(const TransferConfig& config)
    : least_timeout_(config.chunk_timeout),
      window_(std::min(first_window, config.window)),
      largest_window_(static_cast<std::uint32_t>(
          std::min(std::uint64_t{config.window} * config.max_fetches, most_in_flight))) {}

std::uint32_t Pace::in_flight() const {
  return static_cast<std::uint32_t>(
      std::count_if(asked_.begin(), asked_.end(), [](const Asked& each) { return !each.overdue; }));
}

bool Pace::expects(const FileId& file, std::uint32_t number) const {
  return std::any_of(asked_.begin(), asked_.end(), request_for(file, number));
}

Duration Pace::usual_timeout() const {
  return std::clamp(slowest_ * 3, least_timeout_, least_timeout_ * longest_timeout);
}

Duration Pace::timeout() const {
  return std::min(usual_timeout() * (std::int64_t{1} << doublings_),
                  least_timeout_ * longest_timeout);
}

std::optional<Instant> Pace::due() const {
  std::optional<Instant> first;
  for (const Asked& each : asked_) {
    if (!each.overdue && (!first || each.since < *first)) first = each.since;
  }
  return first ? std::optional(*first + timeout()) : std::nullopt;
}

void Pace::asked(Instant now, const FileId& file, std::uint32_t number) {
  Asked request{.file = file, .number = number, .at = now, .since = now, .depth = in_flight() + 1};
  for (Asked& earlier : asked_) {
    if (request_for(file, number)(earlier)) earlier.measures = request.measures = false;
  }
  if (asked_.size() >= most_remembered)
    asked_.erase(
        std::find_if(asked_.begin(), asked_.end(), [](const Asked& each) { return each.overdue; }));
  asked_.push_back(request);
}

std::vector<Pace::Asked> Pace::arrived(Instant now, const FileId& file, std::uint32_t number,
                                       bool is_full) {
  const auto first = std::find_if(asked_.begin(), asked_.end(), request_for(file, number));
  check(first != asked_.end(), "only an expected chunk arrives");
  const Asked request = *first;
  is_silent_ = false;
  std::vector<Asked> revived;
  for (auto later = first + 1; later != asked_.end(); ++later) {
    later->since = now;
    if (!request.overdue || !request.measures || !later->overdue || !later->measures) continue;
    later->overdue = false;
    revived.push_back(*later);
  }
  if (request.measures && is_full) {
    for (auto earlier = asked_.begin(); earlier != first; ++earlier) earlier->overtaken = true;
    measure(now - request.at, request.depth);
  } else if (request.measures && window_ < std::min(first_window, largest_window_)) {
    ++window_;  // no further: a short chunk does not show that a full one would arrive in time
  }
  // Only a wait without progress makes the timeout longer, not a wait behind other chunks.
  if (request.measures) slowest_ = std::max(slowest_, now - request.since);
  // The earlier requests for this chunk stay, because their answers may still come.
  const auto last = std::find_if(asked_.rbegin(), asked_.rend(), request_for(file, number));
  asked_.erase(std::next(last).base());
  return revived;
}

void Pace::measure(Duration round_trip, std::uint32_t depth) {
  round_trip = std::max(round_trip, nanoseconds(1));
  doublings_ = 0;
  slowest_ = std::min(slowest_, (slowest_ * 3 + round_trip) / 4);
  if (depth == 1 || unloaded_ == Duration(0) || round_trip < unloaded_) unloaded_ = round_trip;
  const Duration allowed = unloaded_ + std::max(unloaded_, least_queueing);
  const std::int64_t fitting = (allowed * depth).ns() / round_trip.ns();
  if (round_trip > allowed) {
    window_ = static_cast<std::uint32_t>(std::clamp<std::int64_t>(fitting, 1, window_));
  } else if (fitting > window_ && window_ < largest_window_) {
    ++window_;
  }
}

void Pace::refused(const FileId& file, std::uint32_t number) {
  if (std::erase_if(asked_, request_for(file, number)) > 0) is_silent_ = false;
}

Pace::Late Pace::take_late(Instant now) {
  const Duration limit = timeout();
  const auto is_late = [&](const Asked& each) { return each.since + limit <= now; };
  Late late;
  late.is_silence = std::any_of(asked_.begin(), asked_.end(), [&](const Asked& each) {
    return !each.overdue && !each.overtaken && is_late(each);
  });
  for (Asked& each : asked_) {
    if (each.overdue || !(late.is_silence || is_late(each))) continue;
    each.overdue = true;
    late.chunks.push_back(each);
  }
  if (late.is_silence) {
    is_silent_ = true;
    window_ = 1;
    back_off();
  }
  return late;
}

void Pace::back_off() {
  if ((std::int64_t{1} << doublings_) < longest_timeout) ++doublings_;
}

void Pace::resume(Instant now) {
  for (Asked& each : asked_) {
    each.since = now;
    each.measures = false;
  }
}

void Pace::forget(const FileId& file) {
  std::erase_if(asked_, [&](const Asked& each) { return each.file == file; });
}

}  // namespace lockstep::flood
