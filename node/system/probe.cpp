#include "node/system/probe.hpp"

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <utility>

namespace lockstep::node {

struct Probe::Work {
  using Clock = std::chrono::steady_clock;

  Work(Check to_repeat, Duration pause, Duration limit)
      : check(std::move(to_repeat)), interval(pause.ns()), slow(limit.ns()) {}

  void run() {
    std::unique_lock lock(mutex);
    while (!wake.wait_for(lock, interval, [this] { return has_ended; })) {
      const Clock::time_point start = began.emplace(Clock::now());
      while (!has_ended && Clock::now() < start + delay) wake.wait_until(lock, start + delay);
      lock.unlock();
      std::string found = check();
      lock.lock();
      problem = std::move(found);
      began.reset();
      if (Clock::now() - start <= slow)
        slow_since.reset();
      else if (!slow_since)
        slow_since = start;
    }
  }

  const Check check;
  const std::chrono::nanoseconds interval, slow;
  std::mutex mutex;  // guards the rest
  std::condition_variable wake;
  std::chrono::nanoseconds delay{0};
  std::optional<Clock::time_point> began;  // of the check that is under way
  std::optional<Clock::time_point> slow_since;
  std::string problem;
  bool has_ended = false;
};

Probe::Probe(Check check, Duration interval, Duration slow)
    : work_(std::make_shared<Work>(std::move(check), interval, slow)),
      thread_([work = work_] { work->run(); }) {}

Probe::~Probe() {
  std::unique_lock lock(work_->mutex);
  work_->has_ended = true;
  const bool is_checking = work_->began.has_value();
  lock.unlock();
  work_->wake.notify_all();
  is_checking ? thread_.detach() : thread_.join();
}

Probe::Status Probe::status() const {
  const std::lock_guard lock(work_->mutex);
  const auto now = Work::Clock::now();
  auto since = work_->slow_since;
  if (!since && work_->began && now - *work_->began > work_->slow) since = work_->began;
  return {work_->problem, Duration(std::chrono::nanoseconds(now - since.value_or(now)).count())};
}

void Probe::delay(Duration by) {
  const std::lock_guard lock(work_->mutex);
  work_->delay = std::chrono::nanoseconds(by.ns());
  work_->wake.notify_all();
}

}  // namespace lockstep::node
