// The log only grows at its end, whoever leads, and its extensions fit the released formats.
#include <doctest/doctest.h>

#include "core/lamport/handlers_for_tests.hpp"
#include "core/lamport/mini_network_test.hpp"
#include "core/lamport/records.hpp"

namespace lockstep::lamport {
namespace {

struct ThreeMembers {
  ThreeMembers() {
    network.start_all();
    network.run_for(seconds(1));
  }
  void isolate(NodeId member) {
    network.cut = [=](NodeId from, NodeId to) { return from == member || to == member; };
  }
  MiniNetwork network{3, {}, 1};
};

TEST_CASE_FIXTURE(ThreeMembers, "a post at a leader that was cut off goes to the end of the log") {
  isolate(n3);
  const Origin late = network.post(n3, 1);
  network.run_for(seconds(1));
  for (std::uint64_t i = 2; i <= 200; ++i) network.post(n2, i);
  network.run_for(seconds(1));
  CHECK(network.shown(n3).empty());
  isolate(nobody);
  network.run_for(seconds(3));
  REQUIRE(network.agree());
  CHECK(network.shown(n1).size() == 200);
  CHECK(network.shown(n1).back().stamp == network.posted.at(late));

  const std::vector<Entry> before = network.shown(n3);
  isolate(n3);
  network.crash(n3);
  network.start(n3);
  CHECK(network.shown(n3) == before);
}

TEST_CASE_FIXTURE(ThreeMembers, "both leaders of one follower complete posts") {
  network.cut = [](NodeId from, NodeId to) { return from != n1 && to != n1; };
  network.run_for(seconds(3));
  Stamp last;
  for (std::uint64_t i = 1; i <= 20; ++i) {
    const Origin post = network.post(i % 2 == 0 ? n2 : n3, i);
    network.run_for(milliseconds(500));
    REQUIRE(network.posted.contains(post));
    CHECK(std::exchange(last, network.posted.at(post)) < network.posted.at(post));
  }
}

TEST_CASE_FIXTURE(ThreeMembers, "a leader with a long backlog gives way until it has caught up") {
  network.crash(n3);
  network.text_bytes = 50'000;
  for (std::uint64_t i = 1; i <= 200; ++i) network.post(n2, i);
  network.run_for(seconds(3));
  network.bytes_a_second = 1'000'000;
  network.start(n3);
  network.run_for(milliseconds(100));
  const Origin post = network.post(n1, 201);
  network.run_for(seconds(2));
  CHECK(network.posted.contains(post));
  CHECK(network.machine(n3).obstacle() == Obstacle::behind);
  network.run_for(seconds(20));
  CHECK(network.machine(n1).leader() == n3);
  CHECK(network.agree());
}

TEST_CASE_FIXTURE(ThreeMembers, "posts succeed if the only majority includes a slow disk") {
  network.crash(n1);
  network.slow_disks[n2] = milliseconds(1500);
  for (std::uint64_t i = 1; i <= 30; ++i) {
    network.post(n3, i);
    network.run_for(seconds(1));
  }
  const Origin post = network.post(n3, 31);
  network.run_for(seconds(4));
  CHECK(network.posted.contains(post));
}

TEST_CASE("posts succeed everywhere although a bare majority disagrees about an appointment") {
  for (const bool has_follower : {false, true}) {
    MiniNetwork network(5, {}, 1);
    for (const NodeId member : {n1, n2, n3}) {
      network.start(member);
      network.order(member, Appoint{n1});
    }
    network.run_for(seconds(2));
    network.order(n3, Appoint{});
    if (!has_follower) network.order(n2, Appoint{});
    network.run_for(seconds(2));
    for (const NodeId member : {n1, n2, n3}) network.post(member, member.value());
    network.run_for(seconds(1));
    CHECK(network.posted.size() == 3);
    for (const NodeId member : {n2, n3}) network.order(member, Appoint{n1});
    const Origin post = network.post(n2, 4);
    network.run_for(milliseconds(300));
    CHECK(network.posted.at(post).node == n1);
    CHECK(network.agree());
  }
}

TEST_CASE("excluded ranges merge, and are skipped") {
  View view;
  view.exclude({n1, Number(5), Number(6)});
  view.exclude({n2, Number(1), Number(9)});
  view.exclude({n1, Number(2), Number(3)});
  CHECK(view.next_after(n1, Number(1)) == Number(4));
  view.exclude({n1, Number(4), Number(4)});
  CHECK(view.next_after(n1, Number(1)) == Number(7));
  CHECK_FALSE(view.excludes(n1, Number(1)));
  CHECK_FALSE(view.excludes(n1, Number(7)));
  CHECK(view.excludes(n2, Number(9)));
}

TEST_CASE("a status survives packing, and an earlier version's count is none") {
  const MemberStatus status{term_after(term_after({}, n3), n2), true, false, true, false};
  CHECK(status_in(packed(status)) == status);
  CHECK(stream_of(status.promised) == n2);
  CHECK_FALSE(status_in(Number(1'000'000'000'000)));
}

TEST_CASE("the records show whether an earlier version has run on them") {
  constexpr std::uint32_t block = 4096;
  Agreement agreement;
  agreement.promised = term_after({}, n2);
  agreement.committed.exclude({n3, Number(1), Number(300)});
  Summary summary{roster_of(3), n1, LamportTime(5000), {}, {}};
  const auto agreement_in = [](const std::vector<Record>& records) {
    Summary newest = summary_in(records);
    return take_extension(newest, records, block).agreement;
  };
  CHECK(agreement_in({summary}).interrupted);
  extend(summary, agreement, {});
  CHECK(agreement_in({summary, ClockBound{LamportTime(9098)}}) == agreement);
  CHECK(agreement_in({summary, ClockBound{LamportTime(9097)}}).interrupted);
  ++summary.bound;
  CHECK(agreement_in({summary}).interrupted);
}

}  // namespace
}  // namespace lockstep::lamport
