// Leases and revisions at a leader: what it proposes by itself, and when.
#include <doctest/doctest.h>

#include "core/base/random.hpp"
#include "core/kv/acting_store_for_tests.hpp"
#include "core/kv/lone_replica_for_tests.hpp"
#include "core/kv/refounding.hpp"

namespace lockstep::kv {
namespace {

struct ActingReplica : LoneReplica {
  using LoneReplica::LoneReplica;
  Reply attempt(Action action) {
    return ask(ClientRequest{session, ++serial, {}, Authorized{.action = std::move(action)}});
  }
  Result act(Action action) { return std::get<Completed>(attempt(std::move(action))).result; }
  [[nodiscard]] bool has(const char* key) const { return replica.store().data().contains(key); }

  SessionId session = open();
  Serial serial;
};

Transaction put_for(Duration ttl) { return {.then = {{Verb::put, "a", "1"}}, .ttl = ttl}; }

TEST_CASE("below its level no action enters the log") {
  ActingReplica lone;
  const raft::LogIndex last = lone.replica.raft().log().last_index();
  CHECK(lone.attempt(put_for({})) == Reply(Busy{Serial(1)}));
  CHECK(lone.attempt(Range{{"a"}}) == Reply(Busy{Serial(2)}));
  CHECK(lone.replica.raft().log().last_index() == last);
  lone.ask(RaiseLevel{});
  CHECK(lone.replica.store().stamps().since() == last.next().next());
  CHECK(std::holds_alternative<Committed>(lone.act(put_for({}))));
}

TEST_CASE("a lease lasts its time to live, and a sixteenth and two heartbeats more at most") {
  ActingReplica lone;
  lone.ask(RaiseLevel{});
  lone.pass(seconds(40));
  const LeaseId lease(std::get<Committed>(lone.act(put_for(seconds(16)))).revision.value());
  lone.pass(milliseconds(15'990));
  CHECK(std::holds_alternative<Committed>(lone.act(KeepAlive{lease})));
  lone.pass(milliseconds(15'999));
  CHECK(lone.has("a"));
  lone.pass(milliseconds(1101));
  CHECK_FALSE(lone.has("a"));
  const raft::LogIndex last = lone.replica.applied();
  lone.pass(seconds(30));
  CHECK(lone.replica.applied() == last);
}

TEST_CASE(
    "what a lease has counted outlasts its leaders, and the time without one does not count") {
  ActingReplica first;
  first.ask(RaiseLevel{});
  first.act(put_for(seconds(10)));
  std::vector<raft::Record> disk = first.disk;
  for (int office = 1; office <= 4; ++office) {
    ActingReplica next({}, disk, Instant() + seconds(1000) * office);
    next.pass(milliseconds(3500));
    CHECK(next.has("a") == (office < 4));
    disk = next.disk;
  }
}

TEST_CASE("a cluster that is founded anew has the old one's leases for no longer than a tick") {
  ActingReplica old;
  old.ask(RaiseLevel{});
  const LeaseId lease(std::get<Committed>(old.act(put_for(seconds(600)))).revision.value());
  Store store = old.replica.store();
  Refounding anew(raft::LogIndex(1000), raft::Term(9));
  std::vector records{anew.begin(LoneReplica::self, raft::ClusterId(2), raft::newest_level)};
  store.begin_scan();
  for (auto part = store.next_part(1); !part.empty(); part = store.next_part(1))
    records.push_back(anew.add(std::move(part)));
  records.push_back(anew.finish());
  ActingReplica lone({}, records);
  CHECK(lone.act(KeepAlive{lease}) == Result(Refused{Why::no_lease}));
  CHECK(lone.act(Follow{{"a"}, Revision(lease.value())}) == Result(Refused{Why::too_old}));
  lone.pass(milliseconds(100));
  CHECK_FALSE(lone.has("a"));
}

LeaseId put_with_ttl(ActingStore& s, const std::vector<std::string>& keys) {
  Transaction write{.ttl = seconds(60)};
  for (const std::string& key : keys) write.then.push_back({Verb::put, key});
  return lease_granted(std::get<Committed>(s.act(write)), 0);
}

TEST_CASE("refreshing a key leaves one lease, but an older log replays as it was written") {
  ActingStore s;
  for (int i = 0; i < 3; ++i) put_with_ttl(s, {"a"});
  CHECK(s.store.leases().size() == 3);
  s.apply(BeginBoundLeases{});
  for (int i = 0; i < 200; ++i) put_with_ttl(s, {"a"});
  CHECK(s.store.leases().size() == 4);
}

TEST_CASE("a bound lease ends with its last key, unless a client has used its id") {
  ActingStore s;
  s.apply(BeginBoundLeases{});
  const std::uint64_t weight = s.store.stamps().weight();
  const LeaseId lease = put_with_ttl(s, {"a", "b"});
  s.run(Delete{"a"});
  s.run(Append{"b", "x"});
  REQUIRE(s.store.leases().find(lease) != nullptr);
  bool stays = true;
  SUBCASE("unused") { stays = false; }
  SUBCASE("renewed") { s.act(KeepAlive{lease}); }
  SUBCASE("attached in the transaction that deletes the last key") {
    s.act(Transaction{.then = {{Verb::erase, "b"}, {Verb::put, "b", "", lease}}});
  }
  s.run(Delete{"b"});
  CHECK((s.store.leases().find(lease) != nullptr) == stays);
  CHECK(s.store.stamps().weight() == weight + (stays ? lease_weight : 0));
}

TEST_CASE("a transaction that deletes its own key leaves no lease") {
  ActingStore s;
  s.apply(BeginBoundLeases{});
  s.act(Transaction{.then = {{Verb::put, "a"}, {Verb::erase, "a"}}, .ttl = seconds(60)});
  CHECK(s.store.leases().size() == 0);
}

TEST_CASE("a full store accepts a refresh, but an older log replays as it was written") {
  ActingStore s;
  s.apply(BeginBoundLeases{});
  s.act(put_for(seconds(60)));
  s.capacity = s.store.stamps().weight();
  CHECK(s.act(put_for(seconds(60))) == Result(Refused{Why::store_full}));
  s.apply(BeginLeaseRefunds{});
  s.store.begin_scan();
  s.store = restored_from(s.store, [] {});
  CHECK(std::holds_alternative<Committed>(s.act(put_for(seconds(60)))));
  CHECK(s.store.stamps().weight() == s.capacity);
}

TEST_CASE("a quota counts an ending lease only for the token that owns the lease") {
  ActingStore s;
  s.apply(BeginLeaseRefunds{});
  const TokenId owner = s.add_token("owner", {.admin = true}, weight_of("a", 1) + lease_weight);
  const TokenId other = s.add_token("other", {.admin = true}, weight_of("a", 1));
  for (int i = 0; i < 3; ++i)
    CHECK(std::holds_alternative<Committed>(s.act(put_for(seconds(60)), owner)));
  CHECK(s.act(put_for(seconds(60)), other) == Result(Refused{Why::over_quota}));
}

TEST_CASE("a full store refuses exactly the writes that would make it grow") {
  Random random(5);
  ActingStore s;
  s.apply(BeginLeaseRefunds{});
  for (int round = 0; round < 500; ++round) {
    Transaction write{.ttl = seconds(random.below(2) == 0 ? 0 : 60)};
    for (const char* key : {"a", "b", "c"}) {
      if (random.below(2) == 0) continue;
      const Verb verb = random.below(2) == 0 ? Verb::put : static_cast<Verb>(random.below(4));
      write.then.push_back({verb, key, std::string(100 * random.below(3), 'x'),
                            random.below(8) == 0 ? s.store.item("a").lease : LeaseId{}});
    }
    ActingStore full = s;
    full.capacity = s.store.stamps().weight();
    s.act(write);
    REQUIRE((full.act(write) == Result(Refused{Why::store_full})) ==
            (s.store.stamps().weight() > full.capacity));
  }
}

TEST_CASE("a snapshot records which leases are bound") {
  for (const int count : {0, 16, 40}) {
    ActingStore s;
    s.apply(BeginBoundLeases{});
    for (int i = 0; i < count; ++i) put_with_ttl(s, {std::to_string(i)});
    s.grant(seconds(5));
    s.store.begin_scan();
    const Store restored = restored_from(s.store, [] {});
    CHECK(restored.leases() == s.store.leases());
  }
}

TEST_CASE("when a client's use of a bound lease races with its collection, the first one wins") {
  for (const bool collected_first : {false, true}) {
    ActingStore s;
    s.apply(BeginBoundLeases{});
    const LeaseId lease = lease_granted(std::get<Committed>(s.act(GrantBoundLease{seconds(5)})), 0);
    s.act(UnbindLease{lease, collected_first});
    const Result second = s.act(UnbindLease{lease, !collected_first});
    CHECK((second == Result(Refused{Why::no_lease})) == collected_first);
    CHECK((s.store.leases().find(lease) == nullptr) == collected_first);
  }
}

}  // namespace
}  // namespace lockstep::kv
