// The moves of a walk. Each adds faults or requests to the sketch and to the run, and most then
// wait until the quorum has reacted. While they wait, they interrupt the quorum at the target step.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/search/guided/probes.hpp"
#include "sim/search/walk/live_run.hpp"
#include "sim/search/walk/turns.hpp"

namespace lockstep::sim::walk {

using Nodes = std::vector<std::uint32_t>;  // counted from 0

[[nodiscard]] bool includes(const Nodes& nodes, std::uint32_t node);

// The answers to a broadcast, which are held back until a later turn.
struct LateAnswers {
  Duration due;
  std::uint32_t asker = 0;
  Nodes senders;
  std::optional<StepKind> request;  // the kind of the broadcast, if it served a request
};

class Moves : protected guided::FaultWriter {
 protected:
  Moves(const FaultWriter& writer, const Style& style, const Plan& plan, LiveRun& run);

  bool chance(std::uint32_t eighths) { return dice_.below(8) < eighths; }
  [[nodiscard]] bool is_over() const;
  // Whether the turn may have another move.
  [[nodiscard]] bool goes_on() const { return !interrupted_ && !is_over() && now_ < last_move_; }

  // These two return whether the move had an effect.
  bool time_out(std::uint32_t node);
  bool request(std::uint32_t node, bool is_last = false);
  void read(bool everywhere);
  void reboot(const Nodes& nodes);
  void separate(const Nodes& inside, Duration until);
  [[nodiscard]] Duration draw_long_delay();

  // The time for the next fault.
  Duration soon();
  // Hands the sketch's new faults to the run.
  void commit();
  // Waits until the quorum has nothing left to do, apart from very late messages and writes.
  void settle();
  void run_until(Duration until);
  // Notes whether a node of the quorum has become leader.
  void look();

  const Style& style_;
  const Plan& plan_;
  LiveRun& run_;
  const std::uint32_t nodes_ = sketch_.stage.nodes;  // also stands for no node
  const bool has_leaders_, has_requests_;

  Duration now_;
  Duration quiet_at_ = guided::instant;                    // the nodes have yet to start
  std::set<StepKind> kinds_;                               // that have occurred
  std::uint64_t outputs_ = 0, sends_ = 0, elections_ = 0;  // within the quorums
  std::uint32_t leader_ = nodes_, rebooted_ = nodes_;
  Nodes lost_;
  std::vector<Duration> active_at_ = std::vector<Duration>(nodes_);  // within a quorum
  std::vector<LateAnswers> late_answers_;
  bool is_restless_ = false;

  // The current turn.
  Nodes quorum_;
  std::uint32_t starter_ = 0;
  Duration begin_, last_move_, end_;
  std::optional<StepKind> target_;      // nothing if the turn is not to be interrupted
  std::optional<LateAnswers> answers_;  // that arrive in this turn
  bool interrupted_ = false, serves_ = false;

 private:
  void add_any_request(std::uint32_t node, bool is_last);
  void interrupt(const Output& output);
  void stall(std::uint32_t node);
  void hold_answers(const Output& output, const Nodes& reached);
  void note(const Output& output);

  guided::Probes probes_;
  std::size_t committed_ = sketch_.faults.size();
  Duration latest_fault_, committed_at_;
  std::vector<NodeView> views_ = std::vector<NodeView>(nodes_);
  std::vector<Duration> jumps_ = std::vector<Duration>(nodes_);  // of each clock, in all
  std::optional<Output> hit_;  // has the target's kind, and is of the current instant
};

}  // namespace lockstep::sim::walk
