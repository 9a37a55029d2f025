// The lockstep program, with ring_election added to the built-in protocols.
#include "sim/program/program.hpp"

namespace lockstep::sim {
Protocol ring_election_protocol();
}

int main(int argc, char** argv) {
  return lockstep::sim::program(argc, argv, {lockstep::sim::ring_election_protocol()});
}
