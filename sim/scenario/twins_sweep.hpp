// The settings of a Twins search (Bano et al., OPODIS 2021), as `sweep.twins` gives them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace lockstep::sim {

struct TwinsSweep {
  // Which nodes a scenario can appoint as leaders. `unchanged` leaves the choice to the protocol.
  enum class Leaders : std::uint8_t { twins, all, unchanged };

  static constexpr std::uint32_t max_nodes = 1000, max_partitions = 100;
  static constexpr std::uint32_t max_rounds = 100;  // each listed phase counts as a further round
  static constexpr std::uint64_t max_runs = 200'000'000;

  std::uint32_t nodes = 4;
  std::uint32_t twins = 1;       // n1 up to this node have a second copy
  std::uint32_t partitions = 2;  // the number of groups, from 1 to nodes + twins
  std::uint32_t rounds = 4;
  bool is_static = false;  // one partition and one leader hold for all rounds
  Leaders leaders = Leaders::twins;
  std::vector<std::string> phases = {};  // each has a partition of its own in every round
  bool restarts = false;                 // one second copy may lose its state in one round
  std::optional<std::uint64_t> sample = {};
};

}  // namespace lockstep::sim
