// The memory that large values take on their way through a member.
//
// On its way through a member a value is copied a dozen times, and all that while no heartbeat
// leaves. To fill memory that comes anew from the kernel, page by page, takes up to fifty times as
// long as to fill memory that was used before; a leader was deposed by its first value of 8 MiB.
#pragma once

#include <cstddef>

#include "net/transport/transport.hpp"
#include "node/config/config.hpp"

namespace lockstep::node {

// Keeps what is freed, as much as values of that size need, and takes it from the kernel at once
// where they are above the default of limits.body_bytes. A member with little memory cannot afford
// the gaps between large blocks, and gives each one back instead.
void keep_memory_for(const Config& config);

// Whether a member with little memory has to drop a message, because too much waits for that peer.
// Small messages always pass. Protocols send large ones again, as after an overflow of the queue.
[[nodiscard]] bool overfills_queue(const Config& config, const net::Transport& transport, NodeId to,
                                   std::size_t message_bytes);

}  // namespace lockstep::node
