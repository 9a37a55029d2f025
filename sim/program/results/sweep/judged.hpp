// The claims about a sweep, judged from the text of runs.csv alone: whoever performed its shards.
//
// A mean or quantile of runs of which some lack the figure is not there: those that never recovered
// must not make recovery look quick. A claim about lower bounds holds only if it holds whatever the
// true values are.
#pragma once

#include <string>
#include <vector>

#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct JudgedSweep {
  std::string table;                // claims.csv: "claim,point,value,holds"; empty without claims
  std::vector<std::string> broken;  // a line for each row that does not hold
  std::size_t rows = 0;
  std::vector<std::string> warnings = {};  // a line for each row about a rule that no run checked
};

// Throws OutputError where `runs` is not of this scenario.
[[nodiscard]] JudgedSweep judge_sweep(const Scenario& scenario, const std::string& runs);
// What does not hold, and unless `quiet` how much does.
void print_judged(const JudgedSweep& judged, bool quiet);

}  // namespace lockstep::sim
