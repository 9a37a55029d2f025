// The subject of a run or a campaign: a protocol, a Maelstrom program or an unmodified server.
//
// Searches and the ending ask this record what the subject can do, and never what kind it is. The
// default values are those of a protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::sim {

enum class RunCost : std::uint8_t {
  low,     // a campaign makes thousands of runs
  medium,  // a campaign makes hundreds, which is still enough for every pass of the shrinker
  high     // a run may take many seconds
};

struct Subject {
  // Where a scenario names the files of the nodes' code.
  enum class Files : std::uint8_t {
    protocol,  // the key `protocol`
    command,   // config.bin and config.args
    folders    // any setting, beside the scenario or in config.files_from
  };
  // Which faults the ending repairs. This is a part of each run's digest.
  enum class Repairs : std::uint8_t {
    all,      // whether or not they are in effect
    planned,  // those that the scenario can cause
    observed  // those that are in effect, each time that the testbed asks
  };

  std::string_view plural = "protocols";  // for messages
  RunCost run_cost = RunCost::low;

  // A search can watch each step of a node, so it can guide a run and require liveness.
  bool shows_steps = true;
  // Faults can wait for a node's syncs, replies and crash points, and its disk has real files.
  bool shows_system_calls = false;
  // Each node is a process. It cannot be copied, inherits the limits of its worker, and may depend
  // on the host, so that a run need not repeat.
  bool starts_processes = false;

  // The subject declares nothing. A scenario file says how to start it, and what it promises.
  bool needs_scenario_file = false;
  // The key `expect` stays as it is written. No tool computes its deadlines or drops its checks.
  bool keeps_expectations = false;
  // A run has a start-up and may have rounds: config.times_from and config.breaks.
  bool has_phases = false;
  // The key `config` holds the clients' requests, and the rest of it defines the test.
  bool has_load_in_config = false;
  Files files = Files::protocol;
  // When the nodes are ready for faults. If this is unknown, a run without faults must show it.
  std::optional<Duration> ready_after = Duration(0);

  // Whether the ending may restart a node that is down. A protocol need not tolerate restarts.
  bool may_restart = false;
  Repairs repairs = Repairs::all;
};

[[nodiscard]] const Subject& subject_of(const ProtocolFormat& format);
// Reads only the key `protocol`, and loads no file.
[[nodiscard]] const Subject& subject_of(const Json& scenario);

}  // namespace lockstep::sim
