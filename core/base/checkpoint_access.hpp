// The friend through which checkpoints of the journal save and restore private members. It is
// defined in core/journal/store_state.cpp, with a list of the members of each class.
#pragma once

namespace lockstep {

struct CheckpointAccess;

}  // namespace lockstep
