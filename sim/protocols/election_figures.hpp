// The metrics that the plain and the advanced Bully both have.
#pragma once

#include "sim/scenario/figures.hpp"

namespace lockstep::sim::election_figures {

inline constexpr FigureSpec elections{"elections", FigureKind::count,
                                      "Elections started by any node"};
inline constexpr FigureSpec messages{
    "election_messages", FigureKind::count,
    "Messages between nodes, excluding heartbeats, guarded writes and the answers to both"};
inline constexpr FigureSpec changes{"coordinator_changes", FigureKind::count,
                                    "Times that a different node became coordinator"};
inline constexpr FigureSpec last_coordinator{"last_coordinator", FigureKind::number,
                                             "ID of the last coordinator; 0 if there was none"};
inline constexpr FigureSpec last_takeover{
    "last_coordinator_ms", FigureKind::instant,
    "Time at which the last coordinator took over; no value if there was none",
    "last_coordinator_at_ms"};
inline constexpr FigureSpec longest_vacancy{
    "longest_vacancy_ms", FigureKind::duration,
    "Longest time in which no running leader was allowed to act, after the first that was; "
    "includes all of an outage in which the run ends"};

}  // namespace lockstep::sim::election_figures
