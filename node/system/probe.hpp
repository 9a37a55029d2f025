// Probe: repeats a check of a file system on a thread of its own, because the check may never
// return. The owner learns the latest result, and for how long the checks have been slow.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <thread>

#include "core/base/time.hpp"

namespace lockstep::node {

class Probe {
 public:
  // Returns a problem, or an empty string. It may outlive the probe, so it must own what it uses.
  using Check = std::function<std::string()>;
  struct Status {
    std::string problem;  // of the latest check that has returned
    Duration slow_for;    // since the first of an unbroken series of slow checks began
  };

  // Pauses for `interval` before each check. A check is slow if it takes longer than `slow`.
  Probe(Check check, Duration interval, Duration slow);
  // Does not wait for a check that is under way.
  ~Probe();
  Probe(const Probe&) = delete;
  Probe& operator=(const Probe&) = delete;

  [[nodiscard]] Status status() const;
  // An injected fault: every check, including the current one, takes this much longer.
  void delay(Duration by);

 private:
  struct Work;
  std::shared_ptr<Work> work_;
  std::thread thread_;
};

}  // namespace lockstep::node
