// What only the whole trace says about a step: whether its message was late or a duplicate, which
// of its own messages were lost, and which operation it serves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "sim/report/diagnosis/trace_index.hpp"

namespace lockstep::sim::diagnosis {

struct StepContext {
  bool is_late = false;       // its message took much longer than most
  bool is_duplicate = false;  // the network has delivered the same message before
  bool is_repeat = false;     // the node has had the same event in the same state before
  bool hears_lie = false;
  // By type of message. Includes the messages that waited for the step's disk write.
  std::map<std::string, std::vector<NodeId>> lost = {};
  // The operation that the step begins, or whose request it receives from a client.
  const Exchange* operation = nullptr;
};

class RunContext {
 public:
  // Looks at the steps up to the number `last_step`.
  RunContext(const TraceIndex& trace, std::uint64_t last_step);

  [[nodiscard]] const StepContext& of(const LinkedStep& step) const;
  // Those of clients, and the scenario's own requests, in the order in which they began.
  [[nodiscard]] const std::vector<const Exchange*>& operations() const { return operations_; }

  // False if the protocol answers no request at all, or if a gap in the trace may hide a reply.
  [[nodiscard]] bool expects_replies() const { return expects_replies_; }
  // Whether a field of the state changes in many steps, as a counter of rounds does.
  [[nodiscard]] bool is_routine(std::string_view field) const;

 private:
  void count_changes(const std::vector<const LinkedStep*>& steps);
  void add_operations(const TraceIndex& trace, std::uint64_t last_step);
  void add_messages(const TraceIndex& trace, const std::vector<const LinkedStep*>& steps);

  std::unordered_map<const LinkedStep*, StepContext> contexts_;
  std::vector<const Exchange*> operations_;
  std::map<std::string_view, std::size_t> changes_;  // by field
  std::size_t changing_steps_ = 0;
  bool expects_replies_ = false;
  StepContext plain_;
};

}  // namespace lockstep::sim::diagnosis
