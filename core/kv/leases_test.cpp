// Leases and revisions at a leader: what it proposes by itself, and when.
#include <doctest/doctest.h>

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

}  // namespace
}  // namespace lockstep::kv
