#include "sim/protocols/raft/adaptor.hpp"
#include "sim/protocols/raft/attacks.hpp"
#include "sim/world/protocol.hpp"

namespace lockstep::sim {

namespace {
// Of this file alone: then the compiler knows everybody who calls what is made of it.
struct SimulatedRaft : RaftProtocol {};
}  // namespace

inline namespace built_in {
Protocol raft_protocol() { return {raft_format(), run_in_world<SimulatedRaft>, raft_attacks()}; }
}  // namespace built_in

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(template, lockstep::raft::Message);
