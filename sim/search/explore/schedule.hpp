// Schedules: paths as the lines of text that the scenario key `schedule` holds.
#pragma once

#include "sim/search/explore/transitions.hpp"

namespace lockstep::sim::explore {

// A schedule has an order but no times. This distance keeps the steps apart in a report.
inline constexpr Duration step_distance = milliseconds(1);

// The last line of a schedule whose final state is checked as the end of a run.
inline constexpr const char* end_of_schedule = "end";
// The steps between these two lines can be repeated forever. The second one ends the schedule.
inline constexpr const char* cycle_begins = "cycle begins";
inline constexpr const char* cycle_repeats = "cycle repeats";

[[nodiscard]] std::vector<std::string> schedule_of(const Model& model,
                                                   const std::vector<Move>& path);

// The end of the line of a step in which a machine made these choices. Empty without any.
[[nodiscard]] std::string choices_suffix(const hosted::Choices& choices);

// The nodes start before the first move, so their choices are the first line of a schedule.
[[nodiscard]] std::string start_line(const hosted::Choices& choices);
// The script for the run that precedes the moves. Nothing if that is an ordinary run up to `from`.
[[nodiscard]] std::optional<hosted::Choices> start_choices(const Exploration& plan);
// Why the schedule does not fit the choices that the nodes made at the start, or an empty string.
[[nodiscard]] std::string start_obstacle(const Exploration& plan, const hosted::Choices& taken);

// The result of following a scenario's schedule as far as possible.
struct Followed {
  State state;
  std::vector<Move> moves = {};
  std::vector<const Step*> steps = {};  // for each move; null if a message is lost
  bool ends = false;
  std::vector<Violation> violations = {};
  std::string obstacle = {};                // why the next line is not possible
  bool has_cycle = false, repeats = false;  // the two lines of a cycle were reached
  std::vector<State> cycle = {};            // the state before each move of the cycle
};

[[nodiscard]] Followed follow_schedule(Model& model);

// The bounds on faults and timers count from the end of the scenario's own schedule.
[[nodiscard]] State with_fresh_bounds(Model& model, State state);

}  // namespace lockstep::sim::explore
