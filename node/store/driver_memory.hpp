// Memory that is ready before a large value comes.
//
// On its way through a member a value is copied a dozen times, and all that while no heartbeat
// leaves. To fill memory that comes anew from the kernel, page by page, takes up to fifty times as
// long as to fill memory that was used before; a leader was deposed by its first value of 8 MiB.
#pragma once

#include <cstddef>

namespace lockstep::node {

// Keeps what is freed, as much as values of that size need, and takes it from the kernel at once
// where they are above the default of limits.body_bytes.
void keep_memory_for(std::size_t body_bytes);

}  // namespace lockstep::node
