#include "core/groups/router.hpp"

#include <doctest/doctest.h>

namespace lockstep::groups {
namespace {

// The map is at n9. Group 1 is n1 n2 n3 and has all keys; group 2 is n4.
struct Routed {
  Config config{.raft = {}, .map_members = {NodeId(9)}, .limits = {}};
  Router router{config, 1};
  Router::Out out;
  Instant now;
  Ticket ticket = router.call(now, kv::ClientRequest{{}, {}, {}, kv::Get{"k"}}, out);
  Ticket map_ticket = out.asks.at(0).second.ticket;

  Routed() {
    REQUIRE(asked() == "read_map@9");
    tell_map(1, 1);
    REQUIRE(asked() == "client_request@1");
  }

  std::string asked() {
    std::string text;
    for (const auto& [to, ask] : std::exchange(out.asks, {})) {
      text += (text.empty() ? "" : " ") + std::string(alternative_name(ask.word)) + "@" +
              std::to_string(to.value());
    }
    return text;
  }
  void tell_map(std::uint64_t number, std::uint32_t owner) {
    ShardMap map{MapNumber(number), {}, {}, {}};
    map.groups[GroupId(1)].members = {NodeId(1), NodeId(2), NodeId(3)};
    map.groups[GroupId(2)].members = {NodeId(4)};
    map.shards[""] = {GroupId(owner), map.number};
    router.hear(now, NodeId(9), {map_ticket, map_group, map}, out);
  }
  std::string after(std::uint32_t node, const Outcome& outcome) {
    router.hear(now, NodeId(node), {ticket, GroupId(node == 4 ? 2 : 1), outcome}, out);
    return asked();
  }
  std::string when_due() {
    now = *router.due();
    router.fire(now, out);
    return asked();
  }
};

TEST_CASE_FIXTURE(Routed, "a call for later is made then, with all of its patience") {
  router.cancel(ticket);
  ticket = router.call(now, Touch{GroupId(2)}, out, seconds(9));
  CHECK(asked().empty());
  CHECK(when_due() == "touch@4");
  CHECK(now.since_start() == seconds(9));
  while (out.ended.empty()) when_due();
  CHECK(now.since_start() == seconds(9) + config.patience());
}

TEST_CASE_FIXTURE(Routed, "the map's refusal is certain only if the change was sent once") {
  router.cancel(ticket);
  const ChangeMap split{SplitShard{"k"}};
  for (const bool is_repeated : {false, true}) {
    ticket = router.call(now, split, out);
    if (is_repeated) when_due();
    router.hear(now, NodeId(9), {ticket, map_group, MapChanged{split, {}, NoChange::moving}}, out);
    REQUIRE(out.ended.back().first == ticket);
    CHECK(out.ended.back().second.has_value() == !is_repeated);
  }
}

TEST_CASE_FIXTURE(Routed, "a hint is followed at once, and the next one after a pause") {
  CHECK(after(1, NotLeader{NodeId(3)}) == "client_request@3");
  CHECK(after(1, NotLeader{NodeId(2)}).empty());
  CHECK(after(3, NotLeader{NodeId(1)}).empty());
  CHECK(when_due() == "client_request@1");
  CHECK(now.since_start() <= milliseconds(21));
  CHECK(after(1, Done{}).empty());
  CHECK(out.ended == decltype(out.ended){{ticket, Done{}}});
  CHECK_FALSE(router.due());
}

TEST_CASE_FIXTURE(Routed,
                  "a newer owner is followed at once, and never gives way to an older one") {
  CHECK(after(1, Elsewhere{{"a", "z"}, {GroupId(2), MapNumber(5)}}) == "client_request@4");
  CHECK(after(4, Elsewhere{{}, {GroupId(1), MapNumber(3)}}).empty());
  tell_map(4, 1);
  CHECK(router.owner_of("k") == Owner{GroupId(2), MapNumber(5)});
  CHECK(router.owner_of("z") == Owner{GroupId(1), MapNumber(4)});
  CHECK(when_due() == "client_request@4");
}

TEST_CASE_FIXTURE(Routed, "a stranger for a leader and a range without keys are no news") {
  CHECK(after(1, NotLeader{NodeId(77)}).empty());
  CHECK(when_due() == "client_request@2");
  after(2, Elsewhere{{"z", "a"}, {GroupId(2), MapNumber(5)}});
  CHECK(router.owner_of("z") == Owner{GroupId(1), MapNumber(1)});
}

TEST_CASE_FIXTURE(Routed, "silence drops a leader and has the map read again") {
  CHECK(when_due() == "read_map@9 client_request@2");
  CHECK(now.since_start() == config.attempt_timeout());
  tell_map(3, 2);
  CHECK(asked() == "client_request@4");
}

TEST_CASE_FIXTURE(Routed, "a slow leader on this node is kept until it says that it is none") {
  router.cancel(ticket);
  router.use_relays(NodeId(1));
  router.reach(raft::redundancy_level);
  ticket = router.call(now, Prepare{{}, {"k"}}, out);
  CHECK(asked() == "prepare@1");
  CHECK(when_due() == "prepare@1");
  CHECK(when_due() == "prepare@1");
  CHECK(out.relays.empty());
  CHECK(after(1, NotLeader{NodeId(3)}) == "prepare@3");
  CHECK(when_due() == "read_map@9 prepare@1");
  CHECK(out.relays.size() == 1);
}

TEST_CASE_FIXTURE(Routed, "a call that nobody answers ends with its patience") {
  while (router.due()) when_due();
  CHECK(now.since_start() == config.patience());
  CHECK(out.ended == decltype(out.ended){{ticket, std::nullopt}});
}

}  // namespace
}  // namespace lockstep::groups
