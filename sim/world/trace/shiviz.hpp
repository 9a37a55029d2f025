// trace.shiviz: the run's happened-before relation for ShiViz (Beschastnikh et al., "Debugging
// distributed systems", CACM 2016), one event a step with its vector clock (Fidge, 1988; Mattern,
// 1989).
//
// The first line is the parser expression ShiViz asks for, the second the (empty) delimiter of
// executions; then two lines an event: `n1 {"n1":3,"n2":1}` and `5.000123s what happened`.
// Faults are events of a host named "scenario", which no message ever reaches.
//
// ShiViz draws every event, a finger's breadth below those before it, and its parser takes time
// with the square of the file's length: a thousand events open at once, seven thousand in some ten
// seconds. So what tells the story is exported: faults, broken rules and changes of role or term,
// then the steps of each kind from the rarest kind on, as long as a whole kind still fits. Clocks
// count what is exported, so the order among these events is the one of the run. The first event
// says how many there were. Nothing is exported beyond a step that the trace itself left out, or
// beyond `max_bytes`; the last event says so then.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

struct ShivizLimits {
  std::size_t max_events = 1000;
  std::size_t max_bytes = 1u << 20;
};

[[nodiscard]] std::string to_shiviz(const std::vector<TraceLine>& lines,
                                    const ShivizLimits& limits = {});

}  // namespace lockstep::sim
