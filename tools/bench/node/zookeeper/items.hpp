// Lists and transactions against one ZooKeeper server, over the znodes of create_items().
//
// ZooKeeper has no ranges. A list is sync and getChildren, which brings all names at once, and then
// a multiRead of getData for each page; the time of the first page includes the names. That is more
// work than the others do in that names travel twice and a Stat comes with each value, and less in
// that one sync serves all pages and the client sorts.
//
// ZooKeeper compares versions and no values, which is less work. A transaction is a multi of check
// and setData; a session reads its versions once and then knows them from its own answers.
//
// What load.hpp says of the protocol, of sessions and of sync holds here too.
#pragma once

#include <cstdint>

#include "core/base/time.hpp"
#include "tools/bench/node/load_result.hpp"

namespace lockstep::processes::zookeeper {

struct ItemTraffic {
  unsigned connections = 1;  // at least 1
  Duration length;
  unsigned items = 1;    // a list expects just so many; transactions use the first so many
  unsigned at_once = 1;  // items of a page or of a transaction; at least 1
  unsigned value_bytes = 1;
};

// Both throw as run_load() does.

// Counts pages. Other names than the items', and a page with a value too few, too many or of
// another size, are an error.
[[nodiscard]] LoadResult run_lists(std::uint16_t port, const ItemTraffic& traffic);

// Each checks the version of one item and sets it and those behind it. No two sessions share an
// item, so that every check holds, as the others' comparisons do; one that fails is an error.
// REQUIRES: items >= connections * at_once.
[[nodiscard]] LoadResult run_transactions(std::uint16_t port, const ItemTraffic& traffic);

}  // namespace lockstep::processes::zookeeper
