// What a protocol's checker tells the exhaustive search (sim/search/explore) about itself.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace lockstep::sim {

struct CheckedRules {
  // What a verdict depends on, in addition to the checker's history. The search merges two paths
  // only if they agree on all of it.
  enum class Inputs : std::uint8_t {
    unknown,          // the checker cannot be copied, and has no history to compare
    step,             // the event, the effects and the machine of the latest step
    cluster,          // all machines, and the requests, replies and notices so far
    cluster_and_step  // both
  };
  Inputs inputs = Inputs::unknown;
  std::vector<std::string> always = {};  // checked after every step
  std::vector<std::string> at_end = {};  // checked when nothing is left to do
  std::vector<std::string> partly = {};  // checked after every step, but with hidden state
  // A step that leaves the machine unchanged and has no effects never matters to the checker.
  bool ignores_idle_steps = false;
};

}  // namespace lockstep::sim
