// The system group is the plain store of a cluster. It runs beside the Node, and holds the members,
// tokens, leases and session ids.
//
// A plain cluster becomes sharded by an ordinary move (moves.hpp) of all keys from the system group
// to the first data group. These functions are the source's side of that move.
#pragma once

#include <optional>

#include "core/groups/alphabet.hpp"
#include "core/kv/replica.hpp"

namespace lockstep::groups {

// A driver handles these messages itself, and does not pass them to the Node. A Node may address
// them to its own id.
[[nodiscard]] bool is_for_system_group(const Message& message);

// REQUIRES: the store has applied everything that was committed when the call arrived.
[[nodiscard]] Outcome answer_to(const CheckFence& call, const kv::Fences& fences);

// Changes a bootstrap map so that one group receives all keys from the system group.
void begin_with_conversion(ShardMap& map);

// The step that the local store must be asked for before the call is answered, if any.
[[nodiscard]] std::optional<kv::HandoverStep> handover_step_for(const kv::Replica& system,
                                                                const Call& call);
// The answer, whether or not that step has succeeded.
[[nodiscard]] Told answer_of_system_group(const kv::Replica& system, const Ask& ask,
                                          std::size_t piece_bytes,
                                          const std::optional<kv::Reply>& step_reply = {});

}  // namespace lockstep::groups
