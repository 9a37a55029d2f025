// Many watchers of one busy prefix, each on a connection of its own, from one thread.
//
// It is a closed loop around the watchers too: a put is followed by the next when the last watcher
// has its change. So neither server can gain by taking writes that it does not deliver.
#pragma once

#include <cstdint>

#include "core/base/time.hpp"
#include "tools/bench/node/kind.hpp"
#include "tools/bench/node/load_result.hpp"

namespace lockstep::processes {

inline constexpr unsigned watcher_count = 1000;

// With `window` puts under way. per_s: changes that watchers got, from the first put until all have
// all; p50_ms: from a put until the last watcher has it. Throws std::runtime_error unless every
// watcher gets as many changes as were put. REQUIRES: Kind::lockstep, Kind::etcd or
// Kind::zookeeper.
[[nodiscard]] LoadResult run_watchers(Kind kind, std::uint16_t port, unsigned window,
                                      Duration length);

}  // namespace lockstep::processes
