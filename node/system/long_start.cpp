#include "node/system/long_start.hpp"

#include <time.h>

#include <chrono>
#include <string>

#include "node/config/notify.hpp"

namespace lockstep::node {
namespace {

Duration time_of(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

}  // namespace

LongStart::LongStart(net::Log& log, Duration step) : log_(log), step_(step) {
  if (pthread_getcpuclockid(pthread_self(), &processor_time_) == 0)
    thread_ = std::thread([this] { watch(); });
}

LongStart::~LongStart() {
  {
    const std::lock_guard lock(mutex_);
    over_ = true;
  }
  wake_.notify_all();
  if (thread_.joinable()) thread_.join();
}

void LongStart::watch() {
  const std::string more = "EXTEND_TIMEOUT_USEC=" + std::to_string((step_ * good_for).ns() / 1000);
  Duration used = time_of(processor_time_);
  std::unique_lock lock(mutex_);
  for (std::int64_t steps = 1;; ++steps) {
    if (wake_.wait_for(lock, std::chrono::nanoseconds(step_.ns()), [this] { return over_; }))
      return;
    const Duration now = time_of(processor_time_);
    const bool gets_on = used < now;
    used = now;
    if (gets_on) tell_systemd(more);
    log_.info(gets_on ? "still starting: reading the log" : "still starting: waiting for the disk",
              {{"for", step_ * steps}});
  }
}

}  // namespace lockstep::node
