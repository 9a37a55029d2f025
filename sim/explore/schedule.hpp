// Schedules: paths as the lines of text that the scenario key `schedule` holds.
#pragma once

#include "sim/explore/transitions.hpp"

namespace lockstep::sim::explore {

// The last line of a schedule whose final state is checked as the end of a run.
inline constexpr const char* end_of_schedule = "end";

[[nodiscard]] std::vector<std::string> schedule_of(const Model& model,
                                                   const std::vector<Move>& path);

// The result of following a scenario's schedule as far as possible.
struct Followed {
  State state;
  std::vector<Move> moves = {};
  std::vector<const Step*> steps = {};  // for each move; null if a message is lost
  bool ends = false;
  std::vector<Violation> violations = {};
  std::string obstacle = {};  // why the next line is not possible
};

[[nodiscard]] Followed follow_schedule(Model& model);

}  // namespace lockstep::sim::explore
