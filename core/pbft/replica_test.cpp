#include <doctest/doctest.h>

#include "core/pbft/cluster_for_tests.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace testing {
namespace {

static_assert(Machine<Replica>);

TEST_CASE("pbft: a request costs 2n(n-1) messages, and an idle cluster sends none") {
  for (const std::uint32_t n : {1u, 2u, 4u, 5u, 7u, 13u}) {
    Cluster cluster({}, n);
    cluster.ask(append(1, "a"));
    cluster.wait(seconds(2));
    CHECK(cluster.sent.size() == 2 * n * (n - 1));
    CHECK(cluster.replies.size() == n);
    CHECK(cluster.value(n) == "a");
  }
}

TEST_CASE("pbft: a request takes effect once, even if the primary orders it twice") {
  Cluster cluster;
  cluster.ask(append(1, "a"));
  for (const std::uint32_t n : {2u, 3u, 4u})
    cluster.deliver(n, Received<Message>{NodeId(1), proposal(0, 2, append(1, "a"))});
  cluster.ask(append(1, "a"));
  CHECK(cluster[2].executed() == Sequence(2));
  CHECK(cluster.value(2) == "a");
  CHECK(cluster.replies.size() == 8);
}

TEST_CASE("pbft: a backup votes after its write, and for one request even after a restart") {
  Cluster cluster;
  cluster.syncs = false;
  cluster.deliver(2, Received<Message>{NodeId(1), proposal(0, 1, append(1, "a"))});
  CHECK(cluster.sent.empty());
  cluster.deliver(2, Persisted{RecordSeq(1)});
  CHECK(cluster.sent.size() == 3);

  cluster.syncs = true;
  cluster.restart(2);
  cluster.sent.clear();
  cluster.deliver(2, Received<Message>{NodeId(1), proposal(0, 1, append(2, "b"))});
  cluster.deliver(2, Received<Message>{NodeId(1), proposal(0, 129, append(2, "b"))});
  CHECK(cluster.sent.empty());
}

TEST_CASE("pbft: a view change keeps the position of a request that only the primary executed") {
  Cluster cluster;
  cluster.drops = [](std::uint32_t to, const Message& message) {
    const auto* commit = std::get_if<Commit>(&message);
    return to != 1 && commit != nullptr && commit->view == View(0);
  };
  cluster.ask(append(1, "a"));
  REQUIRE(cluster.value(1) == "a");
  REQUIRE(cluster.value(2) == "");
  cluster.nodes[1].replica.reset();
  for (const std::uint32_t n : {2u, 3u, 4u}) cluster.restart(n);
  cluster.ask(append(2, "b"));
  cluster.wait(seconds(1));
  CHECK(cluster[3].view() == View(1));
  CHECK(cluster.value(3) == "ab");
}

TEST_CASE("pbft: a pre-prepare that overtakes its new view is kept") {
  Cluster cluster;
  std::optional<Message> late;
  cluster.drops = [&](std::uint32_t to, const Message& message) {
    if (to != 4 || !std::holds_alternative<NewView>(message)) return false;
    late = message;
    return true;
  };
  cluster.nodes[1].replica.reset();
  cluster.ask(append(1, "a"));
  cluster.wait(milliseconds(550));
  REQUIRE(cluster.value(4) == "");
  cluster.deliver(4, Received<Message>{NodeId(2), late.value()});
  CHECK(cluster.value(4) == "a");
}

TEST_CASE("pbft: the replicas skip two dead primaries") {
  Cluster cluster({}, 7);
  cluster.nodes[1].replica.reset();
  cluster.nodes[2].replica.reset();
  cluster.ask(append(1, "a"));
  cluster.wait(milliseconds(1400));
  CHECK(cluster[7].view() == View(1));  // the second timeout is twice as long
  cluster.wait(milliseconds(200));
  CHECK(cluster.value(7) == "a");
}

TEST_CASE("pbft: an isolated replica moves one view ahead, and then follows by state transfer") {
  Cluster cluster({.checkpoint_interval = 2});
  cluster.drops = [](std::uint32_t to, const Message&) { return to == 4; };
  for (std::uint64_t i = 1; i <= 11; ++i) cluster.ask(append(i, "a"));
  cluster.wait(seconds(5));
  CHECK(cluster[4].view() == View(1));
  CHECK(cluster[1].view() == View(0));
  cluster.drops = {};
  cluster.wait(milliseconds(300));
  CHECK(cluster[4].stable() == Sequence(10));
  CHECK(cluster[4].service() == cluster[1].service());
}

TEST_CASE("pbft: a request that reaches only one backup needs no view change") {
  Cluster cluster;
  cluster.deliver(3, Requested<Alphabet::Request>{{}, append(1, "a")});
  cluster.wait(seconds(1));
  CHECK(cluster.value(1) == "a");
  CHECK(cluster[3].view() == View(0));
}

TEST_CASE(
    "pbft: a backup that is always one request behind stays, unless another request starves") {
  for (const bool starves : {false, true}) {
    Cluster cluster({.local_requests = true});
    std::vector<Commit> delayed;
    cluster.drops = [&](std::uint32_t to, const Message& message) {
      const auto* commit = to == 4 ? std::get_if<Commit>(&message) : nullptr;
      if (commit != nullptr) delayed.push_back(*commit);
      return commit != nullptr || std::holds_alternative<Request>(message);
    };
    for (std::uint64_t i = 1; i <= 20; ++i) {
      const std::vector<Commit> due = std::exchange(delayed, {});
      cluster.ask(append(i, "a"));
      if (starves && i == 1)
        cluster.deliver(4, Requested<Alphabet::Request>{{}, Submit{kv::Get{"k"}}});
      for (const Commit& vote : due) cluster.deliver(4, Received<Message>{vote.signer, vote});
      cluster.wait(milliseconds(50));
    }
    CHECK(cluster[4].changing_view() == starves);
  }
}

TEST_CASE("pbft: the replicas share one copy of a new view, which only a few of them repeat") {
  Cluster cluster({}, 13);
  cluster.ask(append(1, "a"));
  cluster.nodes[1].replica.reset();
  cluster.ask(append(2, "b"));
  cluster.wait(seconds(1));
  const NewView& entered = cluster[2].last_new_view();
  REQUIRE(entered.view == View(1));
  CHECK(&entered.view_changes[0] == &cluster[9].last_new_view().view_changes[0]);

  NewView changed = entered;
  changed.view_changes[0].prepared.pop_back();
  CHECK(entered.view_changes[0].prepared.size() == 1);

  int repeated = 0;
  cluster.drops = [&](std::uint32_t, const Message& message) {
    repeated += std::holds_alternative<NewView>(message);
    return true;
  };
  for (std::uint32_t n = 2; n <= 13; ++n)
    cluster.deliver(n, Received<Message>{NodeId(3), member(3, 13).sign(Status{})});
  CHECK(repeated == 7);
}

TEST_CASE("pbft: a flood of status messages is answered once") {
  Cluster cluster;
  for (int i = 0; i < 10; ++i) {
    cluster.deliver(1, Received<Message>{NodeId(2), member(2).sign(Status{})});
    cluster.deliver(1, Received<Message>{NodeId(2), member(3).sign(Status{})});
  }
  CHECK(cluster.sent.size() == 1);
}

TEST_CASE("pbft: a restart needs none of the released records") {
  Cluster cluster({.checkpoint_interval = 2, .requests_per_view = 2});
  for (std::uint64_t i = 1; i <= 5; ++i) cluster.ask(append(i, "a"));
  const std::uint64_t released = cluster[2].released().value();
  REQUIRE(released > 12);
  cluster.drops = [](std::uint32_t, const Message&) { return true; };
  for (std::uint64_t i = 1; i < released; ++i) {
    cluster.nodes[2].disk.erase(cluster.nodes[2].disk.begin());
    cluster.restart(2);
    CHECK(cluster[2].view() == View(2));
    CHECK(cluster.value(2) == "aaaaa");
  }
}

TEST_CASE("pbft: a replica submits its operator's requests in order, if that is allowed") {
  for (const bool allowed : {false, true}) {
    Cluster cluster({.local_requests = allowed});
    for (const char* value : {"a", "b"})
      cluster.queue.emplace_back(2,
                                 Requested<Alphabet::Request>{{}, Submit{kv::Append{"k", value}}});
    cluster.deliver(2, Sampled{});
    CHECK(cluster.value(4) == (allowed ? "ab" : ""));
    CHECK(cluster.replies.size() == (allowed ? 2 : 0));
  }
}

}  // namespace
}  // namespace testing
}  // namespace built_in
}  // namespace lockstep::pbft
