// Lets a search see the steps of a hosted protocol without the cost of a trace.
#pragma once

#include "sim/hosted/machine.hpp"

namespace lockstep::hosted {

// For sim::RunOptions::observers.
class StepObserver {
 public:
  virtual void stepped(Instant now, NodeId, const Machine&, const Event&, const Effects&) = 0;

 protected:
  ~StepObserver() = default;
};

}  // namespace lockstep::hosted
