// Sketch: a scenario while it is being drawn, and the parts that are drawn alike for all protocols.
#pragma once

#include <string>
#include <string_view>

#include "sim/world/random_faults/dice.hpp"
#include "sim/world/random_faults/kinds.hpp"

namespace lockstep::sim {

struct Sketch {
  explicit Sketch(std::uint64_t seed) : dice(seed) {}

  Dice dice;
  Stage stage;
  bool owes = true;       // progress is owed in the end: timings leave room for elections
  bool guarded = true;    // one-way links for good disturb nobody (raft: every protection is on)
  bool restless = false;  // in the end somebody is cut off halfway
  bool still = false;     // nothing at all disturbs it: what must be exact is judged
  bool noisy = false;     // the network loses, doubles or reorders
  bool loses_writes = false;  // by some fault that was drawn: no history is claimed
  Json scenario = Json::object();
  Duration calm;  // when the last fault of the first phase is undone
};

// The latencies of a network on which no message is older than `longest` but rarely.
[[nodiscard]] std::string draw_latency_up_to(Dice& dice, Duration longest);
// Loss, duplication, reordering, order and bandwidth: each on or off.
void draw_noise(Sketch& sketch, Duration reorder_by);

struct Attacks;  // sim/world/random_faults/attacks.hpp

void draw_faults(Sketch& sketch, const Attacks& attacks);

}  // namespace lockstep::sim
