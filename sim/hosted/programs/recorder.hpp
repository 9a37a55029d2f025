// Records what whole programs do: in the digest, in the trace, and for the triggers of faults.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/programs/messages.hpp"
#include "sim/world/faults/message_kind.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::hosted {
class OutputObserver;
}
namespace lockstep::sim {
struct RunState;
}

namespace lockstep::sim::programs {

class Recorder {
 public:
  // The options are those of the caller of the run. Both arguments outlive the recorder.
  Recorder(const Scenario& scenario, const RunOptions& options);
  void begin(RunState& run) { run_ = &run; }

  void begin_step();
  void arrived(NodeId from, const Message& message);
  [[nodiscard]] Message sent(NodeId from, NodeId to, Packet packet, bool is_repeated);
  void happened(ProgramEvent event);  // now
  void invoked(const HistoryOperation& operation);
  void ended(const HistoryOperation& operation);
  // Fires the triggers that the simulator cannot see in the node's messages to other nodes.
  void end_node_step(std::uint32_t node, std::string_view role);

  // `predicate` is as in supervisor::Step::unmodelled.
  void unmodelled(NodeId who, const std::string& predicate) { unmodelled_[predicate].insert(who); }
  // One sentence for all of them; empty if there is none.
  [[nodiscard]] std::string unmodelled_text() const;
  [[nodiscard]] const std::map<std::string, std::set<NodeId>>& unmodelled_predicates() const {
    return unmodelled_;
  }

  // Passes a line of the simulator's trace on to the caller, unless it is of no interest.
  void pass_on(TraceLine&& line);
  void flush();

 private:
  const RunOptions& options_;
  hosted::OutputObserver* observer_;
  RunState* run_ = nullptr;
  std::vector<std::string_view> awaited_lines_;  // the words of triggers
  std::map<std::string, std::set<NodeId>> unmodelled_;

  // Of the current step.
  MessageKind received_;
  std::vector<MessageKind> signals_;
  std::string cause_;
  std::vector<std::string> effects_;

  std::string news_;
  std::set<std::uint64_t> hidden_;  // the acknowledgements that are on their way
};

// Null for an order.
[[nodiscard]] const Packet* packet_in(const Message& message);

}  // namespace lockstep::sim::programs
