#include "sim/protocols/flood/attacks.hpp"
#include "sim/protocols/flood/adaptor.hpp"
#include "sim/protocols/protocol.hpp"

namespace lockstep::sim {

namespace {
// Of this file alone: then the compiler knows everybody who calls what is made of it.
struct SimulatedFlood : FloodProtocol {};
}  // namespace

Protocol flood_protocol() {
  return {flood_format(), run_in_world<SimulatedFlood>, flood_attacks()};
}

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(template, lockstep::flood::Message);
