// What a program learns about the machine on which it seems to run.
#pragma once

#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::sim::supervisor {

// With these facts, a program sees an invented machine in uname(), sysinfo(), its resource limits,
// /proc, /sys and the resolver's files in /etc.
struct HostFacts {
  struct Name {
    std::string name, address;  // such as "n1" and "10.0.0.1"
  };
  std::string name = "localhost";
  std::vector<Name> hosts = {};  // for /etc/hosts, which also has localhost

  // The instants of the steps drive the monotonic clock, so they never go back. The wall clock is
  // the epoch plus the instant plus this offset, which may change between steps in both directions.
  Duration wall_clock_offset = {};
  // The monotonic clock starts anew here. Set it after a power failure, and keep it after a kill.
  Instant booted = {};

  // If Lockstep runs as root, a program sees an ordinary user unless this is set.
  bool stays_root = false;
};

}  // namespace lockstep::sim::supervisor
