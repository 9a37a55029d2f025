// What the agenda owes to the clients that meet (meetings.hpp), judged by what they were told
// alone, and so in both worlds. Rules: room sold twice, answer lost, wrong notice,
// free room refused, wrong view.
#pragma once

#include <vector>

#include "sim/protocols/store/check/findings.hpp"
#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::sharded {

// Of meetings and of transactions on lists: each kind of call by its rules.
void check_calls(const std::vector<store::Call>& calls, store::Findings& findings);

}  // namespace lockstep::sim::sharded
