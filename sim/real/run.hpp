// Runs a scenario of any protocol on generic nodes: processes on this machine, or on other hosts
// over ssh. docs/reference/real_nodes.md describes what is real and what is emulated.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/world/outcome.hpp"

namespace lockstep::real {

// The nodes could not be started or reached. This says nothing about the protocol.
struct RunFailed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct CostProfile;

struct Placement {
  std::filesystem::path folder;           // the run's results, with its inputs already in it
  std::optional<std::string> hosts_file;  // none: this machine
  std::string ssh;                        // a shell command
  std::string program = {};  // path of lockstep-serve or lockstepd; empty: beside this program
  // These three apply to generic nodes on this machine.
  std::optional<std::uint64_t> core = {};  // on which all nodes run
  CostProfile* profile = nullptr;          // receives their CPU time
  bool times_steps = false;                // ... in detail, which slows them a little
  // The clients run in processes beside the generic nodes, and not in this one.
  bool remote_clients = false;
};

struct Result {
  sim::Outcome outcome;
  std::vector<std::string> differences;                  // from a simulation, one sentence each
  std::vector<std::string> hosts;                        // by node; empty on this machine
  std::set<std::string, std::less<>> unobservable = {};  // coverage conditions, on lockstepd
  std::vector<std::string> client_hosts = {};            // of remote clients, by client
};

// Throws ScenarioError for what real nodes cannot do, and RunFailed.
[[nodiscard]] Result run(const sim::Scenario& scenario, const Placement& placement,
                         const sim::Listener& listener);

}  // namespace lockstep::real
