// Whether the machines beside the store let a change of members take its next step.
//
// One that no majority of the old voters runs has promised nothing, and is not waited for.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/base/roster.hpp"
#include "node/services/reconfiguration_vote.hpp"

namespace lockstep::node {

// Of each member that has answered: one for each such machine that it runs.
using ReconfigurationVotes = std::map<NodeId, std::vector<ReconfigurationVote>>;

// Completes one member's votes once a conversion has begun. The groups start shortly afterwards,
// and their silence until then is no consent.
void require_vote_of_groups(std::vector<ReconfigurationVote>& votes);

// What the step from that roster to these voters waits for, and what to do; empty: nothing.
[[nodiscard]] std::string obstacle_to_step(const Roster& roster, const Seats& next,
                                           const ReconfigurationVotes& opinions);

}  // namespace lockstep::node
