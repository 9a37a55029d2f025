// Protocol: all that the simulator knows of a protocol, in one record. Our own are listed in
// sim/protocols/built_in.cpp; a program may add others (sim/world/registry.hpp).
#pragma once

#include <memory>
#include <optional>

#include "sim/scenario/formats.hpp"
#include "sim/world/outcome.hpp"
#include "sim/world/random_faults/attacks.hpp"

namespace lockstep::sim {

// These return null if the protocol runs only in the simulator. The scenario must outlive the
// result.
using EncodedMachineFactory = std::unique_ptr<EncodedMachine> (*)(const Scenario&);
using ReplayFactory = std::unique_ptr<ReplayedCluster> (*)(const Scenario&);

struct Protocol {
  ProtocolFormat format;           // its name, and what a scenario may say of it
  RunFunction run = nullptr;       // one run, in a world of its own
  std::optional<Attacks> attacks;  // none: nobody draws scenarios of it, and it owes nothing

  EncodedMachineFactory make_machine = nullptr;  // for the generic node
  ReplayFactory make_replay = nullptr;           // for the replay of journals
  ReplayFactory make_server_replay = nullptr;    // for the journals of lockstepd
};

// These call the factories. A record without factories is asked through its `run` function.
[[nodiscard]] std::unique_ptr<EncodedMachine> encoded_machine_for(const Protocol& protocol,
                                                                  const Scenario& scenario);
[[nodiscard]] std::unique_ptr<ReplayedCluster> replayed_cluster_for(const Protocol& protocol,
                                                                    const Scenario& scenario);
// Answers such a request inside a `run` function. Returns false if the options ask for a run.
[[nodiscard]] bool serve_factory_options(const Scenario& scenario, const RunOptions& options,
                                         EncodedMachineFactory make_machine,
                                         ReplayFactory make_replay);

}  // namespace lockstep::sim
