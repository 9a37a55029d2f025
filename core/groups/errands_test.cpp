#include "core/groups/errands.hpp"

#include "core/groups/cluster_for_tests.hpp"

namespace lockstep::groups {
namespace {

// The lock is in group 2. The keys before and after it are in group 1.
struct LockHolder : TestCluster {
  const std::string lock = "locks/job";
  kv::Fence fence;

  LockHolder()
      : TestCluster(3, layout({{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}, {{"", 1}, {"l", 2}, {"m", 1}})) {
    acquire();
  }
  RequestId transact(std::vector<kv::Step> steps, std::optional<kv::Fence> token = {}) {
    kv::Transaction wish{.then = std::move(steps)};
    wish.fence = std::move(token);
    return begin(1, kv::Authorized{.action = std::move(wish)});
  }
  void acquire() {
    fence =
        kv::fence_of_lock(lock, revision_of(transact({{kv::Verb::put, lock, "", kv::LeaseId(1)}})));
  }
  RequestId fenced_put(const std::string& key) { return transact({{kv::Verb::put, key}}, fence); }
};

TEST_CASE_FIXTURE(LockHolder, "a holder's writes wait neither for each other nor for a reader") {
  const Instant begun = now;
  std::vector<RequestId> writes{transact({{kv::Verb::get, lock}, {kv::Verb::put, "x"}})};
  for (int n = 0; n < 32; ++n)
    writes.push_back(fenced_put((n % 2 == 0 ? "a" : "x") + std::to_string(n)));
  for (const RequestId write : writes) revision_of(write);
  CHECK(now - begun <= delay * 2 * 12);
}

TEST_CASE_FIXTURE(LockHolder, "a fenced write succeeds only below the revision of the release") {
  jitter = delay;
  std::size_t accepted = 0, refused = 0;
  for (int round = 0; round < 40; ++round) {
    CAPTURE(round);
    const kv::Revision earlier = revision_of(begin_put(1, "later"));
    // The longer release locks the lock's key and then waits for a key of a fenced write.
    std::vector<kv::Step> steps{{kv::Verb::erase, lock}};
    if (round % 2 == 0) steps.push_back({kv::Verb::put, "x"});
    const std::vector<RequestId> writes{fenced_put("a"), fenced_put("x")};
    run(random.between(Duration(), delay * 12));
    const kv::Revision released = revision_of(transact(steps));
    for (const RequestId write : writes) {
      const bool is_refused = result<kv::FencedOut>(write) != nullptr;
      ++(is_refused ? refused : accepted);
      if (!is_refused) CHECK((earlier < revision_of(write) && revision_of(write) < released));
    }
    CHECK(result<kv::FencedOut>(fenced_put("a")) != nullptr);
    acquire();
  }
  CHECK(accepted > 0);
  CHECK(refused > 0);
}

TEST_CASE_FIXTURE(LockHolder, "transactions that wait for a key add no entries to the log") {
  const auto entries_for = [&](int count) {
    const raft::Log& log = node(2).replica(GroupId(1))->raft().log();
    const raft::LogIndex before = log.last_index();
    std::vector<RequestId> writes;
    for (int n = 0; n < count; ++n)
      writes.push_back(transact({{kv::Verb::put, "a"}, {kv::Verb::put, "l"}}));
    for (const RequestId write : writes) revision_of(write);
    run(seconds(1));
    return log.last_index().value() - before.value();
  };
  const std::uint64_t alone = entries_for(1);
  CHECK(alone > 0);
  CHECK(entries_for(10) == 10 * alone);
}

TEST_CASE("a shard of twenty times the limit spreads at once, and no key moves twice") {
  constexpr std::size_t keys = 160;
  ShardMap first = TestCluster::layout({{1}, {2}, {1}, {2}, {1}}, {{"", 1}});
  first.split_bytes = keys / 20 * kv::weight_of("1000", 1);
  TestCluster cluster(2, first);
  for (std::size_t n = 0; n < keys; ++n) cluster.begin_put(2, std::to_string(1000 + n));
  const ShardMap& map = cluster.node(1).replica(map_group)->state().map();
  for (const Instant end = cluster.now + seconds(3); cluster.now < end;
       cluster.run(cluster.delay)) {
    for (const PendingMove& one : map.moves) REQUIRE(one.move.from == GroupId(1));
  }
  CHECK(map.moves.empty());
  for (std::uint32_t group = 1; group <= 4; ++group) {
    const auto report = std::get<Report>(cluster.await(cluster.begin(1, Survey{GroupId(group)})));
    CHECK((report.keys > keys / 5 && report.keys < keys / 3));
  }
}

}  // namespace
}  // namespace lockstep::groups
