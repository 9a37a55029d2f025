// Leaders that are appointed, at each node by itself.
#include <doctest/doctest.h>

#include "core/lamport/mini_network_test.hpp"

namespace lockstep::lamport {
namespace {

void appoint_everywhere(MiniNetwork& network, std::optional<NodeId> leader) {
  for (NodeId id(1); id <= network.highest(); ++id) network.order(id, Appoint{leader});
}

MiniNetwork three_that_have_elected(Config config = {}) {
  MiniNetwork network(3, config, 1);
  network.start_all();
  network.run_for(seconds(1));
  network.notices.clear();
  return network;
}

TEST_CASE("the appointed one leads and stamps, and of the Bully nothing is told") {
  MiniNetwork network = three_that_have_elected();
  appoint_everywhere(network, NodeId(1));
  appoint_everywhere(network, NodeId(1));
  CHECK(network.machine(NodeId(1)).role() == "coordinator");
  CHECK(network.machine(NodeId(3)).role() == "follower");
  network.crash(NodeId(3));
  network.run_for(seconds(2));
  const Notice leads = bully::Notice(bully::BecameCoordinator{});
  const Notice follows = bully::Notice(bully::AcceptedCoordinator{NodeId(1)});
  CHECK(network.notices ==
        decltype(network.notices){{NodeId(1), leads}, {NodeId(2), follows}, {NodeId(3), follows}});
  const Origin origin = network.post(NodeId(2), 1);
  network.run_for(milliseconds(20));
  CHECK(network.posted.at(origin).node == NodeId(1));
}

TEST_CASE("posts wait for a dead appointed leader, and go on at once when it is withdrawn") {
  MiniNetwork network = three_that_have_elected();
  appoint_everywhere(network, NodeId(3));
  network.crash(NodeId(3));
  const Origin origin = network.post(NodeId(1), 1);
  network.run_for(seconds(2));
  CHECK(network.posted.empty());
  appoint_everywhere(network, std::nullopt);
  network.run_for(milliseconds(40));  // three round trips, two of them for the term
  CHECK(network.posted.at(origin).node == NodeId(2));
}

TEST_CASE("a leader that has missed a message stamps after it whether or not it is told the time") {
  for (const bool sends_time : {false, true}) {
    MiniNetwork network = three_that_have_elected();
    network.cut = [](NodeId from, NodeId to) { return from == NodeId(1) || to == NodeId(1); };
    Origin first;
    for (std::uint64_t sequence = 1; sequence <= 10; ++sequence) {
      first = network.post(NodeId(2), sequence);
      network.run_for(milliseconds(20));
    }
    const Stamp earlier = network.posted.at(first);
    network.cut = [](NodeId, NodeId) { return false; };
    appoint_everywhere(network, NodeId(1));
    const Origin second = network.post(NodeId(1), 11, sends_time ? earlier.time : LamportTime());
    network.run_for(seconds(2));
    CHECK(network.posted.at(second) > earlier);
    CHECK(network.agree());
  }
}

TEST_CASE("an appointment holds while its member is a voter") {
  MiniNetwork network = three_that_have_elected();
  const Lamport& first = network.machine(NodeId(1));
  network.order(NodeId(1), Appoint{NodeId(2)});
  network.cut = [](NodeId, NodeId) { return true; };
  Roster roster = roster_of(3);
  ++roster.number;
  roster.voters.erase(roster.voters.begin() + 1);
  network.order(NodeId(1), roster);
  CHECK_FALSE(first.is_appointed());
  ++roster.number;
  roster.voters = roster_of(3).voters;
  network.order(NodeId(1), roster);
  CHECK(first.is_appointed());
  CHECK(first.leader() == NodeId(2));
}

TEST_CASE("nobody is appointed in multicast") {
  Config config;
  config.mode = Mode::multicast;
  MiniNetwork network = three_that_have_elected(config);
  appoint_everywhere(network, NodeId(2));
  CHECK(network.machine(NodeId(2)).leader() == nobody);
}

// Of each post, the acknowledged one with the latest stamp that its client knew of.
using Causes = std::map<Origin, Origin>;

Causes post_under_any_appointments(MiniNetwork& network, Random& random) {
  const auto any = [&](std::uint32_t strangers = 0) {
    return NodeId(
        static_cast<std::uint32_t>(1 + random.below(network.highest().value() + strangers)));
  };
  const auto anybody = [&] { return random.below(4) == 0 ? std::nullopt : std::optional(any(1)); };
  Causes causes;
  for (std::uint64_t sequence = 1; sequence <= 80; ++sequence) {
    std::pair<Stamp, Origin> latest;
    for (const auto& [origin, stamp] : network.posted) latest = std::max(latest, {stamp, origin});
    network.post(any(), sequence, latest.first.time);
    const Origin origin = network.post(any(), sequence, latest.first.time);
    if (latest.first != Stamp{}) causes[origin] = latest.second;
    network.run_for(milliseconds(random.between(0, 30)));
    const NodeId one = any();
    network.order(one, Appoint{anybody()});
    if (random.below(6) == 0) appoint_everywhere(network, anybody());
    if (random.below(8) == 0) network.crash(any());
    if (random.below(2) == 0) network.start(any());
    if (random.below(6) == 0)
      network.cut = [alone = any(3)](NodeId a, NodeId b) { return (a == alone) != (b == alone); };
    network.run_for(milliseconds(random.between(0, 150)));
  }
  network.cut = [](NodeId, NodeId) { return false; };
  network.loss = {};
  network.start_all();
  appoint_everywhere(network, anybody());
  return causes;
}

TEST_CASE("whoever is appointed nothing is lost or misordered, and posts go on once all agree") {
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    MiniNetwork network(static_cast<std::uint32_t>(3 + seed % 3), {}, seed);
    network.loss = {1, 10};
    network.doubles = {1, 5};
    network.latency_high = milliseconds(20);
    network.start_all();
    Random random(seed);
    const Causes causes = post_under_any_appointments(network, random);
    CHECK(network.posted.size() > 10);
    std::vector<Origin> last;
    for (NodeId id(1); id <= network.highest(); ++id)
      last.push_back(network.post(id, 100 + id.value()));
    network.run_for(seconds(3));
    REQUIRE(network.agree());
    for (const Origin& origin : last) CHECK(network.posted.contains(origin));
    for (NodeId id(1); id <= network.highest(); ++id) CHECK(network.machine(id).waiting() == 0);
    const Log& log = network.machine(NodeId(1)).log();
    for (const auto& [effect, cause] : causes) {
      if (const Log::Place* place = log.find(effect)) CHECK(log.find(cause)->stamp < place->stamp);
    }
  }
}

}  // namespace
}  // namespace lockstep::lamport
