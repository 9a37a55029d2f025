// The few, bold candidates that a failing run suggests. They treat a fault and the faults that
// follow it by `after` as one episode, and move no fault into the start-up of the nodes.
#pragma once

#include <cstddef>

#include "sim/search/fuzz/shrink.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"

namespace lockstep::sim {

[[nodiscard]] std::size_t count_episodes(const Json& scenario);
// Whether the run ends before a fault that may undo an earlier one.
[[nodiscard]] bool cuts_off_episode(const Json& scenario);

// Ends the run after a fault that may have caused the failure, or else after the failure.
[[nodiscard]] Candidates ended_early(const Json& scenario, const Look& seen);
[[nodiscard]] Candidates last_round_alone(const Json& scenario);
[[nodiscard]] Candidates without_breaks(const Json& scenario);
[[nodiscard]] Candidates single_episodes(const Json& scenario);
[[nodiscard]] Json without_episode(const Json& scenario, std::size_t index);
[[nodiscard]] Candidates earlier_episode(const Json& scenario, std::size_t index, const Look& seen);
[[nodiscard]] Candidates shorter_episode(const Json& scenario, std::size_t index);
// Without a torn write, or with fewer victims.
[[nodiscard]] Candidates milder_faults(const Json& scenario);
// With an instant in place of a trigger.
[[nodiscard]] Candidates plainer_triggers(const Json& scenario);
// Scripts of the suspect operations, then of all operations on their keys, then of all.
[[nodiscard]] Candidates suspect_scripts(const Json& scenario, const Look& seen);

}  // namespace lockstep::sim
