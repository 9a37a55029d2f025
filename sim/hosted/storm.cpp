#include "sim/hosted/storm.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::hosted {

// A large cluster may exchange several rounds of messages between all pairs at once.
StormDetector::StormDetector(std::uint32_t nodes, std::uint64_t open_operations)
    : limit_(std::max({std::uint64_t{100'000}, std::uint64_t{200} * nodes * nodes,
                       8 * open_operations * nodes})),
      timers_(nodes) {}

std::uint64_t StormDetector::Window::add(Instant now, Duration length, std::uint64_t operations,
                                         std::uint64_t allowance) {
  if (now - start >= length) *this = {now, 0, operations};
  ++count;
  return count - std::min(count, (operations - earlier_operations) * allowance);
}

std::string StormDetector::stepped(Instant now, NodeId node, bool timer_fired) {
  constexpr std::uint64_t max_timers = 50'000;
  constexpr std::uint64_t timers_per_operation = 4;
  const std::uint64_t steps_per_operation = 100 + 8 * timers_.size() * timers_.size();
  if (timer_fired && timers_[node.value() - 1].add(now, seconds(1), operations_,
                                                   timers_per_operation) > max_timers) {
    return fmt::format("fired more than {} timers within a simulated second; use longer delays",
                       max_timers);
  }
  if (steps_.add(now, milliseconds(1), operations_, steps_per_operation) <= limit_) return {};
  return fmt::format(
      "and its peers took more than {} steps within a simulated millisecond; look for a message "
      "that is forwarded forever",
      limit_);
}

std::string StormDetector::scheduled(std::uint64_t pending) {
  if (!scripted_) scripted_ = pending;
  if (pending <= *scripted_ + limit_) return {};
  return fmt::format(
      "and its peers have more than {} messages and timers pending; look for a message that is "
      "forwarded forever",
      limit_);
}

}  // namespace lockstep::hosted
