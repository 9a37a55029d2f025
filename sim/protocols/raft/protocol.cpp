#include "sim/world/protocol.hpp"
#include "sim/protocols/raft/adaptor.hpp"
#include "sim/protocols/raft/attacks.hpp"
#include "sim/protocols/raft/picture.hpp"

namespace lockstep::sim {

namespace {
// Of this file alone: then the compiler knows everybody who calls what is made of it.
struct SimulatedRaft : RaftProtocol {
  static constexpr auto picture_facts = raft_picture_facts;
};
}  // namespace

inline namespace built_in {
Protocol raft_protocol() {
  return simulated_protocol<SimulatedRaft>(raft_format(), raft_attacks());
}
}  // namespace built_in

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(template, lockstep::raft::Message);
