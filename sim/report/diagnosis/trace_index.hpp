// The links between the lines of a trace: what triggered each step, which reply belongs to which
// request, and what each crash interrupted. The trace may have gaps, and must outlive the index.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string_view>
#include <vector>

#include "core/base/strong.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim::diagnosis {

struct LinkedStep {
  const TracedStep& traced;
  std::size_t line = 0;
  // The preceding step of the same state machine. Null after a start and after a gap in the trace.
  const LinkedStep* previous = nullptr;
  // The step that sent the message, set the timer or began the disk write; null if there is none.
  const LinkedStep* trigger = nullptr;

  // Such a step only sends messages in a faulty node's name. The node's machine takes no part.
  [[nodiscard]] bool is_of_adversary() const { return traced.event == "adversary"; }
  // Without the label that the state of a twinned node's second copy may have.
  [[nodiscard]] std::string_view state() const;
};

// A request to a node, or an operation of a client, with its first reply.
struct Exchange {
  const LinkedStep* requested = nullptr;
  std::string_view request;
  const LinkedStep* answered = nullptr;  // null without a reply
  std::string_view reply = {};
  bool is_scripted = false;  // the scenario has given the request directly to a node

  // False for a client's attempt at a node, and for what the simulator itself tells a node, such
  // as that a peer has connected.
  [[nodiscard]] bool is_operation() const;
  // Whether the reply is a result, as opposed to a refusal, a redirection or a timeout.
  [[nodiscard]] bool has_result() const;
};

struct NodeCrash {
  std::size_t line = 0;
  NodeId node;
  const LinkedStep* last = nullptr;       // before the crash; null after a gap in the trace
  const LinkedStep* restarted = nullptr;  // null if the node stayed down
  // The lists of records that the disk had not confirmed. A torn write may keep a part of them.
  std::vector<std::string_view> unconfirmed = {};
};

struct TraceIndex {
  // `steps_total` counts the steps of the run, including those that the trace lacks.
  TraceIndex(const std::vector<TraceLine>& trace, std::uint64_t steps_total);
  TraceIndex(const TraceIndex&) = delete;
  TraceIndex& operator=(const TraceIndex&) = delete;

  // Null if the trace lacks the step.
  [[nodiscard]] const LinkedStep* find(std::uint64_t number) const;

  const std::vector<TraceLine>& lines;
  std::deque<LinkedStep> steps;
  std::vector<Exchange> exchanges;  // in the order of their requests
  std::vector<NodeCrash> crashes;
  bool complete = true;
};

}  // namespace lockstep::sim::diagnosis
