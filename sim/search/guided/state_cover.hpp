// A small set of runs that together reach every state that any offered run has reached. A state is
// the hash of a situation (observer.hpp). The result depends only on the order of the calls.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::sim::guided {

struct CoveringRun {
  std::string scenario;  // as JSON
  Duration pace;
  std::vector<std::uint64_t> states;
  std::string file = {};  // empty if the run is not stored yet
};

class StateCover {
 public:
  static constexpr std::size_t max_runs = 256;

  // Keeps the run if it reaches a new state.
  void offer(CoveringRun run);
  // Keeps the run until the next reduce().
  void add(CoveringRun run);
  // Removes the runs whose states other runs reach too. If more than `max_runs` are left, it also
  // removes those with the fewest states of their own.
  void reduce();

  [[nodiscard]] const std::vector<CoveringRun>& runs() const { return runs_; }
  [[nodiscard]] std::size_t states() const { return reached_by_.size(); }

 private:
  [[nodiscard]] std::size_t own_states(const CoveringRun& run) const;
  void release(CoveringRun& run);

  std::vector<CoveringRun> runs_;
  std::map<std::uint64_t, std::size_t> reached_by_;  // the number of runs, for each state
};

}  // namespace lockstep::sim::guided
