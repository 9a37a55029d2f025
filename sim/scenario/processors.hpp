// The processors of a scenario, and what computing costs on them (Scenario::processors).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "sim/scenario/parse_parts.hpp"

namespace lockstep::sim {

// Times on one core of speed 1.
struct ProcessorCosts {
  // The state machine's own thread does this work.
  Duration step;
  Duration request;
  std::map<std::string, Duration, std::less<>> message_types;
  Duration signature;
  // Any core can do this work.
  Duration verification;
  Duration send, receive;
  std::int64_t byte_ps = 0;  // picoseconds
  Duration sync;
};

struct Processors {
  struct Override {
    std::optional<std::uint32_t> cores;
    std::optional<double> speed;
  };

  ProcessorCosts costs;
  std::optional<std::uint32_t> cores = {};  // of each host; none: the platform's, or 1
  std::optional<std::uint32_t> hosts = {};  // none: the platform's, or one for each node
  double speed = 1;
  std::map<NodeId, Override> servers = {};
};

inline constexpr std::uint32_t max_cores = 1024;

// Reads `processors` and each `servers.NODE.processor`. Returns null if there are no processors.
// REQUIRES: the context has the network.
[[nodiscard]] std::shared_ptr<const Processors> read_processors(Reader& top,
                                                                const ParseContext& context);
// Refuses the fault `slow_processor` in a scenario in which computing is free.
void require_processors_for_faults(Reader& top, const Scenario& scenario);

// An estimate of how long the slowest node needs for one message from each node. It does not
// include a backlog.
[[nodiscard]] Duration time_for_a_round(const Processors& processors, std::uint32_t nodes);

}  // namespace lockstep::sim
