// What a step did, and which earlier messages it completed to a quorum.
#pragma once

#include <string_view>
#include <vector>

#include "sim/report/diagnosis/trace_index.hpp"
#include "sim/report/diagnosis/value_tree.hpp"

namespace lockstep::sim::diagnosis {

// Whether the step changed the node's visible state, wrote to its disk or emitted a notice. True
// for a node that shows no state, because its steps may have changed anything.
[[nodiscard]] bool leaves_a_mark(const LinkedStep& step);
// Whether the step sent, wrote, answered or emitted something. Passing on the message that it
// received does not count.
[[nodiscard]] bool acts(const LinkedStep& step);

// The message that the step received, without a signer that is also its sender.
// REQUIRES: `step.traced.from` is set.
[[nodiscard]] ValueTree message_of(const LinkedStep& step);

// The earlier steps in which the node collected messages of the type on which it acts in
// `decisive`, the latest first. A trace does not say what a node counted, so this is inferred.
[[nodiscard]] std::vector<const LinkedStep*> rest_of_quorum(const LinkedStep& decisive);

// Whether the node has already acted on the same message from another sender.
[[nodiscard]] bool follows_quorum(const LinkedStep& step);

}  // namespace lockstep::sim::diagnosis
