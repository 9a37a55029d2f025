#include "core/kv/fences.hpp"

#include <doctest/doctest.h>

#include "core/base/random.hpp"
#include "core/kv/lone_replica_for_tests.hpp"
#include "core/kv/refounding.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::kv {
namespace {

Fence fence(std::uint64_t epoch, std::uint64_t number, std::string issuer = "election") {
  return {std::move(issuer), {Epoch(epoch), number}};
}
Result issued(std::uint64_t epoch, std::uint64_t number) { return Issued{{Epoch(epoch), number}}; }
Result fenced_out(std::uint64_t epoch, std::uint64_t number) {
  return FencedOut{{Epoch(epoch), number}};
}

struct FencedStore {
  FencedStore() { store.apply(++index, OpenSession{}); }
  Result run(Operation operation) { return again(++serial, std::move(operation)); }
  Result again(Serial of, Operation operation) {
    const ClientRequest request{SessionId(1), of, {}, std::move(operation)};
    return std::get<Completed>(store.apply(++index, request)).result;
  }
  void bring(std::uint32_t member, std::vector<fencing::Action> values) {
    run(TakeOver{NodeId(member), std::move(values), {NodeId(1), NodeId(2)}});
  }

  Store store;
  raft::LogIndex index;
  Serial serial;
};

TEST_CASE("after a grant older tokens fail on every key, and ungranted ones change nothing") {
  FencedStore one;
  CHECK(one.run(Fenced{fence(0, 0), Put{"a", "0"}}) == fenced_out(0, 0));
  CHECK(one.run(Grant{fence(8, 1), NodeId(1)}) == issued(8, 1));
  CHECK(one.run(Fenced{fence(8, 1), Put{"a", "8"}}) == Result(Done{}));
  CHECK(one.run(Grant{fence(9, 1), NodeId(2)}) == issued(9, 1));
  for (const Fence& bad : {fence(8, 1), fence(9, 0), fence(9, 2), fence(999999, 0)}) {
    CHECK(one.run(Fenced{bad, Put{"untouched", "x"}}) == fenced_out(9, 1));
    CHECK(one.run(Fenced{bad, Delete{"a"}}) == fenced_out(9, 1));
    CHECK(one.run(Guard{bad, "bed", "x"}) == fenced_out(9, 1));
  }
  CHECK(one.run(Grant{fence(8, 7), NodeId(1)}) == fenced_out(9, 1));
  CHECK(one.run(Fenced{fence(9, 1, "lock"), Delete{"a"}}) == fenced_out(0, 0));
  CHECK(one.run(Grant{fence(50, 1, "lock"), NodeId(3)}) == issued(50, 1));
  CHECK(one.run(Fenced{fence(9, 1), Append{"a", "9"}}) == Result(Done{}));
  CHECK(one.store.data() == Data{{"a", "89"}});
  CHECK(one.store.guarded().size() == 0);
}

TEST_CASE("a second holder of an epoch gets the next token, and the same holder the same") {
  FencedStore one;
  one.run(Grant{fence(3, 1), NodeId(1)});
  CHECK(one.run(Guard{fence(3, 1), "bed", "a"}) == issued(3, 2));
  CHECK(one.run(Grant{fence(3, 1), NodeId(1)}) == issued(3, 1));
  CHECK(one.run(Grant{fence(3, 1), NodeId(2)}) == issued(3, 3));
  CHECK(one.run(Guard{fence(3, 2), "bed", "b"}) == fenced_out(3, 3));
}

TEST_CASE("a fenced write that is asked again is answered as the first time") {
  FencedStore one;
  const Operation script[] = {Guard{fence(3, 1), "bed", "early"},
                              Grant{fence(3, 1), NodeId(1)},
                              Guard{fence(3, 1), "bed", "a"},
                              Put{"k", "v"},
                              Fenced{fence(3, 1), CompareAndSet{"k", "other", "w"}},
                              Put{"k", "later"},
                              Grant{fence(4, 1), NodeId(2)}};
  std::vector<Result> results;
  for (const Operation& operation : script) results.push_back(one.run(operation));
  CHECK(results[4] == Result(NotSwapped{"v"}));
  for (std::size_t i = 0; i < results.size(); ++i)
    CHECK(one.again(Serial(i + 1), script[i]) == results[i]);
  CHECK(one.store.guarded().read("bed") == GuardedValue{{Epoch(3), 2}, "a"});
  CHECK(one.store.read("bed") == Result(Missing{}));
}

TEST_CASE("of what members bring the highest token counts, and nothing deleted comes back") {
  FencedStore one;
  const GuardedValues& values = one.store.guarded();
  one.bring(1, {{{Epoch(1), 5}, "a", "old"}, {{Epoch(2), 2}, "b", "new"}});
  one.bring(1, {});
  one.run(Grant{fence(3, 1), NodeId(1)});
  one.run(Guard{fence(3, 1), "c", std::nullopt});
  CHECK_FALSE(values.first_from("c"));
  one.bring(
      2, {{{Epoch(2), 3}, "a", "new"}, {{Epoch(1), 9}, "b", "old"}, {{Epoch(2), 4}, "c", "old"}});
  CHECK(values.size() == 3);
  one.bring(2, {});
  one.bring(7, {{{Epoch(2), 4}, "c", "old"}});
  CHECK(values.taken_over().ended);
  CHECK(values.size() == 2);
  CHECK(values.read("a").value == "new");
  CHECK(values.read("b").value == "new");
}

TEST_CASE("a scan has the tokens and guarded values of its moment, whatever follows") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    FencedStore one;
    const auto change = [&] {
      const Fence good{"election", one.store.fences().granted("election").first};
      const std::string key = std::to_string(random.below(8)),
                        value = std::to_string(one.index.value());
      const Operation some[] = {Grant{fence(random.below(9), 1), NodeId(1)},
                                Guard{good, key, value}, Guard{good, key, std::nullopt},
                                Fenced{good, Put{key, value}}};
      one.run(some[random.below(std::size(some))]);
      if (random.below(20) == 0) one.bring(1 + static_cast<std::uint32_t>(random.below(2)), {});
    };
    for (int i = 0; i < 30; ++i) change();
    const Store then = one.store;
    Store restored;
    one.store.begin_scan();
    for (auto part = one.store.next_part(1); !part.empty(); part = one.store.next_part(1)) {
      std::string bytes;
      wire::encode(part, bytes);
      restored.restore(wire::decode<std::vector<Saved>>(bytes).value());
      change();
    }
    REQUIRE(restored == then);
  }
}

TEST_CASE("a grant waits for the level, and no token outlives a restore") {
  LoneReplica old;
  const auto run = [](LoneReplica& at, Operation operation) {
    return at.ask(ClientRequest{at.open(), Serial(1), {}, std::move(operation)});
  };
  const Grant grant{fence(1, 1), NodeId(1)};
  CHECK(run(old, grant) == Reply(Busy{Serial(1)}));
  old.ask(RaiseLevel{});
  CHECK(run(old, grant) == Reply(Completed{Serial(1), issued(1, 1)}));
  run(old, Guard{fence(1, 1), "bed", "taken"});
  run(old, Grant{fence(9, 1), NodeId(2)});

  Store copy = old.replica.store();
  Refounding anew(raft::LogIndex(5000), raft::Term(50));
  std::vector records{anew.begin(LoneReplica::self, raft::ClusterId(2), raft::fencing_level)};
  copy.begin_scan();
  for (auto part = copy.next_part(1); !part.empty(); part = copy.next_part(1))
    records.push_back(anew.add(std::move(part)));
  records.push_back(anew.finish());
  LoneReplica fresh({}, records);
  CHECK(run(fresh, grant) == Reply(Completed{Serial(1), issued(1, 5000)}));
  CHECK(run(fresh, Guard{fence(1, 1), "bed", "x"}) ==
        Reply(Completed{Serial(1), fenced_out(1, 5000)}));
  CHECK(fresh.replica.store().guarded().read("bed").value == "taken");
}

}  // namespace
}  // namespace lockstep::kv
