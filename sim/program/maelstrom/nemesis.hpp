// Turns Maelstrom's --nemesis into the `faults` of a scenario.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::sim::maelstrom {

struct Nemesis {
  std::vector<std::string> kinds;  // of nemesis_names()
  std::uint32_t nodes = 1;
  Duration interval, time_limit;
};

[[nodiscard]] const std::vector<std::string>& nemesis_names();
// Each kind of fault starts and ends in turn, once in each interval on average. In a short test,
// faults other than partitions come more often.
[[nodiscard]] Json generate_faults(const Nemesis& nemesis, std::uint64_t seed);

}  // namespace lockstep::sim::maelstrom
