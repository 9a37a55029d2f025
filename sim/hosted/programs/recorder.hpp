// Records what whole programs do: in the digest, in the trace, and for the triggers of faults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/hosted/programs/messages.hpp"
#include "sim/hosted/programs/output_checks.hpp"
#include "sim/world/faults/message_kind.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::hosted {
class OutputObserver;
class PhaseObserver;
class ServerObserver;
}  // namespace lockstep::hosted
namespace lockstep::sim {
struct RunState;
}

namespace lockstep::sim::programs {

class Recorder {
 public:
  // The options are those of the caller of the run. Both arguments outlive the recorder.
  Recorder(const Scenario& scenario, const RunOptions& options);
  // Whatever happens during the start-up is recorded at time 0.
  void begin(RunState& run, bool is_start_up);
  void end_start_up();
  // Takes over the lines that another recorder has not passed on.
  void take_news(Recorder& other) { news_ += std::exchange(other.news_, {}); }
  [[nodiscard]] bool has_packets_in_flight() const { return sent_ != arrived_; }  // if none is lost

  void begin_step();
  void arrived(NodeId from, const Message& message);
  [[nodiscard]] Message sent(NodeId from, NodeId to, Packet packet, bool is_repeated);
  void happened(ProgramEvent event);  // now
  void invoked(const HistoryOperation& operation);
  void ended(const HistoryOperation& operation);
  void count_calls(std::uint64_t calls);
  // Returns whether a fault waits for this crash point.
  [[nodiscard]] bool reaches_crash_point(NodeId node);
  // Names the call of that crash point, such as "fsync(wal)", in the trace of the fault.
  void name_crash_point(const std::string& call);
  [[nodiscard]] std::uint64_t latest_awaited_point() const { return latest_point_; }  // or 0
  // Fires the triggers that the simulator cannot see in the node's messages to other nodes.
  void end_node_step(std::uint32_t node, std::string_view role);

  // `predicate` is as in supervisor::Step::unmodelled.
  void unmodelled(NodeId who, const std::string& predicate) { unmodelled_[predicate].insert(who); }
  // One sentence for all of them; empty if there is none.
  [[nodiscard]] std::string unmodelled_text() const;
  [[nodiscard]] const std::map<std::string, std::set<NodeId>>& unmodelled_predicates() const {
    return unmodelled_;
  }

  void unknown_name(NodeId who, const std::string& name);
  // A line for each host name that was looked up in vain.
  [[nodiscard]] std::map<std::string, std::string> unknown_name_lines() const;

  [[nodiscard]] OutputChecks& output_checks() { return output_checks_; }
  // Tells a campaign which coverage conditions the programs have.
  void announce_conditions() const;

  void lacks_stack(const std::string& problem) { stack_problem_ = problem; }          // of a crash
  [[nodiscard]] hosted::ServerObserver* server_observer() const { return servers_; }  // or null

  // Adds the unmodelled things, the unknown names, and why a stack is missing.
  void add_remarks(Remarks& remarks) const;

  // Passes a line of the simulator's trace on to the caller, unless it is of no interest.
  void pass_on(TraceLine&& line);
  // Passes on the events that no step has carried, in a step of their own.
  void flush(std::uint64_t number, Instant at);
  [[nodiscard]] bool has_news() const { return !news_.empty(); }

 private:
  const RunOptions& options_;
  hosted::OutputObserver* observer_;
  hosted::PhaseObserver* phases_ = nullptr;
  hosted::ServerObserver* servers_ = nullptr;
  const Instant limit_;  // of the faults
  RunState* run_ = nullptr;
  bool is_start_up_ = false;
  std::optional<std::uint64_t> digest_of_start_up_;
  std::uint64_t sent_ = 0, arrived_ = 0, latest_point_ = 0;
  struct AwaitedPoint {
    const Fault* fault;
    std::uint64_t number;
    std::map<NodeId, std::uint64_t> counts = {};
  };
  std::vector<AwaitedPoint> awaited_points_;
  struct ReachedPoint {  // whose fault is not in the trace yet
    Instant due;
    std::string text, call = {};
  };
  std::vector<ReachedPoint> reached_points_;
  std::string stack_problem_;
  std::optional<std::pair<NodeId, Instant>> recovering_;  // since the first of those was reached
  std::map<std::string, std::set<NodeId>> unknown_names_;
  std::vector<std::string_view> awaited_lines_;  // the words of triggers
  std::map<std::string, std::set<NodeId>> unmodelled_;
  OutputChecks output_checks_;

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
