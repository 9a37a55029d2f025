#include "core/quorum/request_schedule.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::quorum {

RequestSchedule::RequestSchedule(const Settings& settings) : settings_(settings) {
  if (settings.congestion_control)
    congestion_.emplace(settings.timeout, settings.pipeline, settings.max_pause, settings.seed);
}

bool RequestSchedule::has_room(Instant now) const {
  return open_.size() < std::min(settings_.pipeline, max_lanes) &&
         (!congestion_ || congestion_->may_start(now));
}

std::optional<Instant> RequestSchedule::paused_until(Instant now) const {
  return congestion_ ? congestion_->paused_until(now) : std::nullopt;
}

bool RequestSchedule::is_too_late(Instant now, Instant deadline) const {
  return deadline <= now || (congestion_ && congestion_->is_too_late(now, deadline));
}

std::uint64_t RequestSchedule::open(Instant now, Instant deadline) {
  check(has_room(now), "a request is opened only if a lane is free");
  const std::uint64_t timestamp =
      free_.empty() ? open_.size() * timestamps_per_lane + 1 : free_.extract(free_.begin()).value();
  const Open& request = open_[timestamp] = {++opened_, now, deadline};
  plan(timestamp, next_attempt(request, now));
  if (congestion_) congestion_->started(now);
  return timestamp;
}

void RequestSchedule::answered(std::uint64_t timestamp, Instant now) {
  const Open& request = open_.at(timestamp);
  newest_answered_ = std::max(newest_answered_, request.number);
  answered_at_ = now;
  latency_ = now - request.opened;
  if (congestion_) congestion_->replied(now, request.opened, request.opened);
  close(timestamp, now);
}

void RequestSchedule::answered_late(Instant now) {
  if (congestion_) congestion_->replied_late(now);
}

std::vector<std::uint64_t> RequestSchedule::take_expired(Instant now) {
  std::vector<std::uint64_t> expired = due_by(now);
  std::erase_if(expired, [&](std::uint64_t one) { return open_.at(one).deadline > now; });
  if (congestion_ && !expired.empty()) congestion_->timed_out(now);
  for (const std::uint64_t timestamp : expired) close(timestamp, now);
  return expired;
}

std::vector<std::uint64_t> RequestSchedule::take_retries(Instant now) {
  std::vector<std::uint64_t> retries;
  for (const std::uint64_t timestamp : due_by(now)) {
    Open& request = open_.at(timestamp);
    const bool is_queued =
        settings_.backs_off && newest_answered_ > 0 && newest_answered_ < request.number;
    if (const Instant later = answered_at_ + wait_of(request); is_queued && later > now) {
      plan(timestamp, later);
      continue;
    }
    ++request.retries;
    plan(timestamp, next_attempt(request, now));
    retries.push_back(timestamp);
  }
  return retries;
}

std::optional<Instant> RequestSchedule::next_wake_up() const {
  return due_.empty() ? std::nullopt : std::optional(due_.begin()->first);
}

Duration RequestSchedule::wait_of(const Open& request) const {
  const Duration base = settings_.attempt_timeout;
  if (!settings_.backs_off) return base;
  const Duration doubled = base * (std::int64_t{1} << std::min(request.retries, 3U));
  return std::min(std::max(doubled, latency_ * 2), base * max_backoff);
}

Instant RequestSchedule::next_attempt(const Open& request, Instant now) const {
  return now + std::max(wait_of(request), congestion_ ? congestion_->backoff(now) : Duration());
}

void RequestSchedule::plan(std::uint64_t timestamp, Instant at) {
  Open& request = open_.at(timestamp);
  due_.erase({request.due, timestamp});
  request.due = std::min(at, request.deadline);
  due_.emplace(request.due, timestamp);
}

void RequestSchedule::close(std::uint64_t timestamp, Instant now) {
  if (congestion_) congestion_->ended(now, open_.at(timestamp).opened);
  due_.erase({open_.at(timestamp).due, timestamp});
  open_.erase(timestamp);
  free_.insert(timestamp + 1);
}

std::vector<std::uint64_t> RequestSchedule::due_by(Instant now) const {
  std::vector<std::uint64_t> timestamps;
  for (auto next = due_.begin(); next != due_.end() && next->first <= now; ++next)
    timestamps.push_back(next->second);
  return timestamps;
}

}  // namespace lockstep::quorum
