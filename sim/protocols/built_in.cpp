// The protocols that a program has from the start.
#include <stdexcept>
#include <string_view>

#include "sim/hosted/child/program.hpp"
#include "sim/search/explore/replay.hpp"
#include "sim/world/registry.hpp"

// The built-in protocols, in the order in which they are listed. built_in::NAME_protocol() is
// defined in sim/protocols/NAME/protocol.cpp. A user's program may define sim::NAME_protocol().
#define LOCKSTEP_PROTOCOLS(ours)                                                               \
  ours(raft) ours(bully) ours(advanced_bully) ours(lamport) ours(flood) ours(raft_and_flood)   \
      ours(one_leader) ours(store) ours(groups) ours(bracha) ours(two_phase_commit) ours(pbft) \
          ours(hotstuff) ours(fast_bft)

// A partial program (sim/cmd/partial.cmake) links only some of these functions. The others are
// null.
#ifdef LOCKSTEP_PARTIAL
#define LOCKSTEP_DECLARED(name) [[gnu::weak]] Protocol name##_protocol();
namespace lockstep::child {
[[gnu::weak]] sim::Protocol load_program(const std::filesystem::path& path);
}
namespace lockstep::sim::explore {
[[gnu::weak]] Outcome run_schedule(const Scenario& scenario, const RunOptions& options);
}
#else
#define LOCKSTEP_DECLARED(name) Protocol name##_protocol();
#endif

namespace lockstep::sim {

inline namespace built_in {
LOCKSTEP_PROTOCOLS(LOCKSTEP_DECLARED)
}

namespace {

// A protocol that is not linked keeps its place in lists, so all programs print the same messages.
Protocol record_of(std::string_view name, Protocol (*define)()) {
  if (define != nullptr) return define();
  Protocol absent;
  absent.format.name = name;
  if (name != "raft_and_flood") absent.attacks.emplace();
  return absent;
}

template <class Function>
Function& require_linked(Function* function, const std::string& file) {
  if (function == nullptr)
    throw std::runtime_error("this program was linked without what " + file +
                             " needs; use ./lockstep, or build the target lockstep and use that");
  return *function;
}

}  // namespace

#define LOCKSTEP_LISTED(name) record_of(#name, name##_protocol),
std::deque<Protocol> detail::built_in_protocols() { return {LOCKSTEP_PROTOCOLS(LOCKSTEP_LISTED)}; }

Protocol detail::load_protocol(const std::string& absolute_path) {
  return require_linked(child::load_program, absolute_path)(absolute_path);
}

Outcome run_scheduled(const Scenario& scenario, const RunOptions& options) {
  return require_linked(explore::run_schedule, scenario.file)(scenario, options);
}

}  // namespace lockstep::sim
