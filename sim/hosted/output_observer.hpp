// Lets a campaign see every byte that unmodified programs produce, so that it can name the first
// bytes in which two runs of one scenario differ.
#pragma once

#include <string_view>
#include <vector>

#include "sim/hosted/step_observer.hpp"

namespace lockstep::hosted {

// For sim::RunOptions::observers.
class OutputObserver : public StepObserver {
 public:
  // `stream` completes "the bytes that n1 …", as in "sent to n2:2380 from port 32768" or "logged".
  // The bytes continue the earlier ones of that node and stream.
  virtual void produced(Instant now, NodeId node, std::string_view stream,
                        std::string_view bytes) = 0;
  void stepped(Instant /*now*/, NodeId /*node*/, const Machine& /*machine*/, const Event& /*event*/,
               const Effects& /*effects*/) final {}

 protected:
  ~OutputObserver() = default;
};

// Null if there is none.
[[nodiscard]] inline OutputObserver* find_output_observer(const std::vector<StepObserver*>& all) {
  for (StepObserver* const one : all) {
    if (auto* const found = dynamic_cast<OutputObserver*>(one)) return found;
  }
  return nullptr;
}

}  // namespace lockstep::hosted
