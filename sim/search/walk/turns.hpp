// What stays the same throughout a walk. A deep bug usually needs the same accident several times
// in a row, so these choices are made once for each walk and not for each move (swarm selection).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/search/guided/fault_writer.hpp"
#include "sim/search/walk/plan.hpp"

namespace lockstep::sim::walk {

struct Style {
  // Time stands almost still, and the walk decides which timer fires. That makes the node's clock
  // jump, so otherwise the walk waits for the timers.
  bool fires_timers = false;
  bool holds_answers = false;    // an interruption delays messages instead of losing them
  bool checks_liveness = false;  // so the last turn repairs nothing either
  Duration hop, sync;            // the longest that a message and a write take without a fault
  Duration timescale;
  Duration reconnection = {};  // until the nodes have noticed that a link is back
  std::uint32_t turns = 0;     // of a walk that is no branch

  // Each of these is a probability in eighths.
  std::uint32_t favourite = 0;  // a turn is interrupted at the walk's favourite kind of step
  std::uint32_t stale = 0;      // a quorum consists of the nodes that were left out longest
  std::uint32_t variety = 0;    // a move is one of the less usual ones
  std::uint32_t keeps = 0;      // a leader that belongs to the next quorum stays
  std::uint32_t backlog = 0;    // a leader gets further requests after an interruption
  std::uint32_t requests = 0, reads = 0, reboots = 0, delays = 0, slow_disks = 0;
  std::uint32_t stalls = 0;          // an interrupted write takes very long instead of being lost
  std::uint32_t crowds = 0;          // the whole quorum times out
  std::uint32_t insistence = 0;      // a node times out until it is the leader itself
  std::uint32_t administration = 0;  // a request is one of `administered`

  std::vector<std::string> administered = {};
  std::optional<FaultType> separation = {};  // the fault that separates nodes, if one is allowed
  StepKind favourite_kind = 0;
};

inline constexpr std::uint32_t max_turns = 16;  // with those that a branch repeats

// One of the kinds, by their weights, or 0 if there are none.
[[nodiscard]] StepKind draw_kind(Dice& dice, const Numbers& kinds);

// Performs the turns of a walk, and appends their faults to the writer's sketch.
class LiveRun;
[[nodiscard]] Report take_turns(const guided::FaultWriter& writer, const Style& style,
                                const Plan& plan, std::uint64_t seed, LiveRun& run);

}  // namespace lockstep::sim::walk
