// LongStart: has the service manager wait for as long as a start gets on.
//
// systemd takes a service that is not ready after 90 s for one that hangs, kills it and starts it
// again, so that a node with a long log would never be up. How far a start is cannot be told from
// within, since a machine replays its records in one step. So another thread looks whether the one
// that starts has used its processor since it looked last, which one that waits for a disk that
// does not answer has not.
#pragma once

#include <pthread.h>

#include <condition_variable>
#include <mutex>
#include <thread>

#include "core/base/time.hpp"
#include "net/log/log.hpp"

namespace lockstep::node {

class LongStart {
 public:
  // Begins with the thread that calls this, and ends with this object.
  explicit LongStart(net::Log& log, Duration step = seconds(10));
  ~LongStart();
  LongStart(const LongStart&) = delete;
  LongStart& operator=(const LongStart&) = delete;

  // Of a word to the service manager, in steps.
  static constexpr std::int64_t good_for = 6;

 private:
  void watch();

  net::Log& log_;
  const Duration step_;
  clockid_t processor_time_{};  // of the thread that starts
  std::mutex mutex_;
  std::condition_variable wake_;
  bool over_ = false;
  std::thread thread_;
};

}  // namespace lockstep::node
