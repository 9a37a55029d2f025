// Many watchers of one busy parent in ZooKeeper, each with a session of its own, from one thread:
// the closed loop of ../watchers.hpp, over the znodes of create_items().
//
// A watcher is addWatch in the mode PERSISTENT_RECURSIVE. That is less work than the others do: an
// event names the znode and carries neither its value nor its version, and no watcher asks for
// them.
#pragma once

#include <cstdint>

#include "core/base/time.hpp"
#include "tools/bench/node/load_result.hpp"

namespace lockstep::processes::zookeeper {

struct WatchTraffic {
  unsigned watchers = 1;  // at least 1
  unsigned window = 1;    // writes under way, and sessions that write; at least 1
  Duration length;
  unsigned keys = 1;  // written one after another
  unsigned value_bytes = 1;
  Duration patience = seconds(60);    // with a server that does not answer
  Duration ping_every = seconds(10);  // a third of a session's time-out
};

// per_s: events that watchers got, from the first write until all have all; p50_ms: from a write
// until the last watcher has its event. An event is an error unless it tells of changed data, and
// of the same child for all watchers. Throws std::runtime_error with a sentence when a session
// breaks, a request is refused, or a watcher gets more or fewer events than there were writes.
[[nodiscard]] LoadResult run_watches(std::uint16_t port, const WatchTraffic& traffic);

}  // namespace lockstep::processes::zookeeper
