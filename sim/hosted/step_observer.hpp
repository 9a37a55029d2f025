// Lets a search see the steps of a hosted protocol without the cost of a trace.
#pragma once

#include <utility>

#include "sim/hosted/machine.hpp"

namespace lockstep::hosted {

// While an observer exists, it is shown each step that this thread simulates.
class StepObserver {
 public:
  StepObserver(const StepObserver&) = delete;
  StepObserver& operator=(const StepObserver&) = delete;

  static void notify(Instant now, NodeId node, const Machine& machine, const Event& event,
                     const Effects& effects) {
    for (StepObserver* observer = innermost_; observer != nullptr; observer = observer->outer_)
      observer->stepped(now, node, machine, event, effects);
  }

 protected:
  StepObserver() : outer_(std::exchange(innermost_, this)) {}
  ~StepObserver() { innermost_ = outer_; }

 private:
  virtual void stepped(Instant now, NodeId, const Machine&, const Event&, const Effects&) = 0;

  static inline thread_local StepObserver* innermost_ = nullptr;
  StepObserver* outer_;
};

}  // namespace lockstep::hosted
