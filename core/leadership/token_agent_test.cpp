#include "core/leadership/token_agent.hpp"

#include <doctest/doctest.h>

#include "core/kv/lone_replica_for_tests.hpp"

namespace lockstep::leadership {
namespace {

struct AgentAtStore {
  std::optional<kv::Operation> next() {
    return agent.next(store.now, store.replica, token, resource);
  }
  void run(kv::Operation operation) {
    const auto reply =
        store.ask(kv::ClientRequest{store.open(), kv::Serial(1), {}, std::move(operation)});
    agent.ended(store.now, kv::Finished{std::get<kv::Completed>(reply).result});
  }

  kv::LoneReplica store;
  TokenAgent agent;
  fencing::Token token;
  fencing::Resource resource;
};

TEST_CASE("a leader acts when its token is granted, which waits for the level") {
  AgentAtStore one;
  one.token = {Epoch(4), 7};
  const kv::Grant grant{{election_issuer, one.token}, NodeId(1)};
  CHECK_FALSE(one.next());
  one.store.ask(kv::RaiseLevel{});
  CHECK(one.next() == kv::Operation(grant));
  CHECK_FALSE(one.next());
  CHECK_FALSE(fence_of(one.store.replica, one.token));
  one.run(grant);
  CHECK(fence_of(one.store.replica, one.token) == grant.fence);
  CHECK_FALSE(fence_of(one.store.replica, {Epoch(5), 1}));
}

TEST_CASE("values are brought piece by piece, a failed piece again, and one that came meanwhile") {
  AgentAtStore one;
  one.store.ask(kv::RaiseLevel{});
  for (std::uint64_t n = 1; n <= 9; ++n)
    one.resource.take_over({{Epoch(1), n}, std::to_string(n), std::string(60'000, 'v')});
  const auto first = one.next();
  CHECK(std::get<kv::TakeOver>(first.value()).values.size() == 5);
  one.agent.ended(one.store.now, kv::Unknown{});
  CHECK_FALSE(one.next());
  one.store.pass(seconds(1));
  REQUIRE(one.next() == first);
  one.run(*first);
  one.resource.take_over({{Epoch(1), 10}, "1", "later"});
  for (int i = 0; i < 3; ++i) one.run(one.next().value());
  const kv::GuardedValues& values = one.store.replica.store().guarded();
  CHECK(values.taken_over().ended);
  CHECK(values.size() == 9);
  CHECK(values.read("1").value == "later");
  CHECK_FALSE(one.next());
}

}  // namespace
}  // namespace lockstep::leadership
