// How a leader of three voters learns whether a silent member is down or only cut off from it.
//
//   leader -> successor -> silent member    link_probe
//   silent member -> successor              link_answer, if its disk has space
//   successor -> leader                     link_probe
//
// Nobody asks for pre-votes in these terms, so earlier versions ignore both messages.
#pragma once

#include "core/raft/raft.hpp"

namespace lockstep::raft {

inline constexpr PreVoteGranted link_probe{Term{}};
inline constexpr PreVoteGranted link_answer{highest_term.next().next()};

}  // namespace lockstep::raft
