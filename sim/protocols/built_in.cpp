// The protocols that a program has from the start.
#include <stdexcept>

#include "sim/hosted/child/program.hpp"
#include "sim/search/explore/replay.hpp"
#include "sim/world/registry.hpp"

// The built-in protocols, in the order in which they are listed. built_in::NAME_protocol() is
// defined in sim/protocols/NAME/protocol.cpp. A user's program may define sim::NAME_protocol().
#define LOCKSTEP_PROTOCOLS(ours)                                                               \
  ours(raft) ours(bully) ours(advanced_bully) ours(lamport) ours(flood) ours(raft_and_flood)   \
      ours(one_leader) ours(store) ours(groups) ours(bracha) ours(two_phase_commit) ours(pbft) \
          ours(hotstuff) ours(fast_bft)

namespace lockstep::sim {

#define LOCKSTEP_DECLARED(name) Protocol name##_protocol();
inline namespace built_in {
LOCKSTEP_PROTOCOLS(LOCKSTEP_DECLARED)
}

#ifdef LOCKSTEP_ONLY_PROTOCOL  // in the small programs of sim/CMakeLists.txt, such as the demo

std::deque<Protocol> detail::built_in_protocols() { return {LOCKSTEP_ONLY_PROTOCOL()}; }

Protocol detail::load_protocol(const std::string& absolute_path) {
  throw std::runtime_error("this program has only one protocol; run " + absolute_path +
                           " with lockstep");
}

Outcome run_scheduled(const Scenario& scenario, const RunOptions&) {
  throw ScenarioError(scenario.file, {}, "schedule",
                      "this program cannot follow a schedule; run the file with lockstep");
}

#else

#define LOCKSTEP_LISTED(name) name##_protocol(),
std::deque<Protocol> detail::built_in_protocols() { return {LOCKSTEP_PROTOCOLS(LOCKSTEP_LISTED)}; }

Protocol detail::load_protocol(const std::string& absolute_path) {
  return child::load_program(absolute_path);
}

Outcome run_scheduled(const Scenario& scenario, const RunOptions& options) {
  return explore::run_schedule(scenario, options);
}

#endif

}  // namespace lockstep::sim
