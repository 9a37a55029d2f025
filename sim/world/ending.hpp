// The ending of a run that is followed by final reads: the load stops, the faults end, and the
// nodes get time to settle. Services, Maelstrom programs and unmodified servers all end this way.
// Only this file decides what to repair, by the policy of the subject.
#pragma once

#include <vector>

#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct RunState;

// The limit for final reads whose number is not known in advance.
inline constexpr Duration longest_final_reads = seconds(3600);

// Makes the scenario's duration the start of its final phase, in which no operation is generated
// and no fault begins. Adds the repairs that are known before the run, and returns their time. The
// caller then makes the duration longer.
Instant begin_final_phase(Scenario& scenario);

// What only a testbed can see of a node.
struct NodeDamage {
  bool is_paused = false;
  bool has_faulty_disk = false;
  bool has_met_failed_sync = false;  // and its processes still run
};
// Repairs what is in effect now, for a subject whose repairs are `observed`. Returns whether there
// was any such fault. `nodes` has an entry for each node.
bool end_observed_faults(RunState& run, const std::vector<NodeDamage>& nodes);

// For how long the effects of the faults, such as delayed messages, can outlast the repairs.
[[nodiscard]] Duration aftermath_of_faults(const Scenario& scenario);

}  // namespace lockstep::sim
