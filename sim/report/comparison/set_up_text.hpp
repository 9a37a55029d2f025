// A scenario in the words of a paper's table: what is fixed, and what its sweep varies.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/report/comparison/overview.hpp"

namespace lockstep::sim {

struct SetUpText {
  std::string fixed, varied;
};

// "S1" for the first.
[[nodiscard]] std::string name_of_set_up(std::size_t place);

// Where that is shorter, `fixed` has only the differences from an earlier scenario.
[[nodiscard]] SetUpText text_of_set_up(const std::vector<Overview::SetUp>& all, std::size_t place);

}  // namespace lockstep::sim
