#include "net/driver/alarm.hpp"

#include <chrono>
#include <ctime>
#include <utility>

namespace lockstep::net {
namespace {

// Not steady_clock: that stands while the machine is suspended, and a lease would outlast the
// sleep.
std::int64_t since_boot() {
  timespec time{};
  clock_gettime(CLOCK_BOOTTIME, &time);
  return time.tv_sec * 1'000'000'000 + time.tv_nsec;
}
const std::int64_t started = since_boot();

}  // namespace

Instant now() { return Instant(since_boot() - started); }

Alarm::Alarm(asio::io_context& io, std::function<void(TimerEpoch)> ring)
    : timer_(io), ring_(std::move(ring)) {}

void Alarm::set(TimerEpoch epoch, Instant at) {
  epoch_ = epoch;
  due_ = at;
  set_ = true;
  if (!armed_ || at < armed_for_) arm(at);
}

void Alarm::cancel() { set_ = false; }

void Alarm::arm(Instant at) {
  armed_ = true;
  armed_for_ = at;
  timer_.expires_after(std::chrono::nanoseconds((at - now()).ns()));
  timer_.async_wait([this](const ErrorCode& error) {
    if (!error) woke();
  });
}

void Alarm::woke() {
  armed_ = false;
  if (!set_) return;
  if (now() < due_) return arm(due_);
  set_ = false;
  ring_(epoch_);
}

}  // namespace lockstep::net
