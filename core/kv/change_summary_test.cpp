#include "core/kv/change_summary.hpp"

#include <doctest/doctest.h>

#include <map>

#include "core/base/random.hpp"
#include "core/kv/acting_store_for_tests.hpp"
#include "core/kv/lone_replica_for_tests.hpp"

namespace lockstep::kv {
namespace {

TEST_CASE("across snapshots no watch misses a change, and with enough space no idle watch ends") {
  constexpr std::uint64_t ample = 1 << 20;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Random random(seed);
    const std::uint64_t feed_bytes = seed % 4 == 1 ? 500 : ample,
                        space = seed % 4 == 2 ? 30 : ample;
    ActingStore s;
    s.feed = Feed(feed_bytes);
    s.feed.begin_after(s.index);
    std::map<std::string, Revision> changed;
    for (int round = 0; round < 100; ++round) {
      const std::string written = std::to_string(random.below(20));
      const bool deletes = s.store.data().contains(written) && random.below(2) == 0;
      s.run(deletes ? Operation(Delete{written}) : Put{written, ""});
      changed[written] = s.index;
      if (random.below(3) != 0) continue;
      const SavedDeletions deletions = s.feed.deletions(space);
      CHECK(deletions.keys.size() * deletion_overhead <= space);
      s.feed.begin_after(s.index);
      s.feed.summarise(deletions, s.store.stamps());
      for (const auto& [key, revision] : changed) {
        REQUIRE(s.feed.is_too_old(Span{key}, revision.previous()));
        REQUIRE(s.feed.is_too_old(Span{key.substr(0, 1), true}, revision.previous()));
        if (feed_bytes == space) REQUIRE_FALSE(s.feed.is_too_old(Span{key}, revision));
      }
    }
  }
}

TEST_CASE("a snapshot lists deletions only at a level at which all members can read them") {
  for (const std::uint32_t level : {raft::bound_leases_level, raft::redundancy_level}) {
    LoneReplica first;
    first.ask(RaiseLevel{level, {}});
    const Revision position = first.replica.applied();
    first.ask(ClientRequest{first.open(), Serial(1), {}, Put{"other", ""}});
    first.ask(TakeSnapshot{});
    first.pass(seconds(1));
    const LoneReplica restarted({}, first.disk);
    CHECK(restarted.replica.feed().is_too_old(Span{"other"}, position));
    CHECK(restarted.replica.feed().is_too_old(Span{"idle"}, position) ==
          (level < raft::redundancy_level));
  }
}

}  // namespace
}  // namespace lockstep::kv
