#include "core/pbft/batch.hpp"

#include <doctest/doctest.h>

#include "core/pbft/client.hpp"
#include "core/pbft/cluster_for_tests.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace testing {
namespace {

Request on_lane(std::uint64_t lane, const std::string& value, std::uint64_t serial = 1) {
  return append(lane * quorum::timestamps_per_lane + serial, value.c_str());
}

// The contents of the pre-prepares, each of which goes to three backups.
std::vector<std::vector<Request>> proposed_batches(const Cluster& cluster) {
  std::vector<std::vector<Request>> batches;
  std::size_t copies = 0;
  for (const Message& message : cluster.sent) {
    const auto* const proposal = std::get_if<PrePrepare>(&message);
    if (proposal != nullptr && copies++ % 3 == 0) batches.push_back(requests_in(proposal->request));
  }
  return batches;
}

// The primary's disk is stalled while the requests arrive.
void ask_at_once(Cluster& cluster, const std::vector<Request>& requests) {
  cluster.syncs = false;
  for (const Request& request : requests) cluster.ask(request);
  cluster.syncs = true;
  cluster.deliver(1, Persisted{RecordSeq(cluster.nodes[1].disk.size())});
}

TEST_CASE("pbft: a lone request goes at once, and later ones wait for a full batch or their turn") {
  Cluster cluster({.batch_size = 3});
  std::vector<Request> all;
  for (const char* value : {"a", "b", "c", "d", "e", "f"})
    all.push_back(on_lane(all.size(), value));
  ask_at_once(cluster, all);
  CHECK(proposed_batches(cluster) ==
        std::vector<std::vector<Request>>{{all[0]}, {all[1], all[2], all[3]}, {all[4], all[5]}});
  CHECK(cluster.value(4) == "abcdef");
  CHECK(cluster.replies.size() == 6 * 4);
}

TEST_CASE("pbft: the primary keeps to open_batches, and to a limit in bytes") {
  Cluster cluster({.batch_size = 100, .open_batches = 2});
  cluster.drops = [](std::uint32_t, const Message&) { return true; };
  const std::string large(quorum::BatchLimit::initial / 3, 'x');
  for (std::uint64_t lane = 0; lane < 10; ++lane) cluster.ask(on_lane(lane, large));
  CHECK(proposed_batches(cluster) ==
        std::vector<std::vector<Request>>{{on_lane(0, large)},
                                          {on_lane(1, large), on_lane(2, large)}});
}

TEST_CASE("pbft: a batch is valid only with each client's signature, and only in a pre-prepare") {
  const quorum::Committee committee = member(2);
  const Config config;
  const Validator validator(committee, config);
  Request forged = on_lane(1, "b");
  const Request batch = batch_of({on_lane(0, "a"), forged});
  CHECK(validator.valid(proposal(0, 1, batch)));
  CHECK_FALSE(validator.valid(member(client).sign(batch)));
  forged.operation = kv::Delete{"k"};
  CHECK_FALSE(validator.valid(proposal(0, 1, batch_of({on_lane(0, "a"), forged}))));
}

TEST_CASE("pbft: each lane executes a request once, also after a state transfer") {
  Service service;
  service.execute(Sequence(1), batch_of({on_lane(1, "a", 2), on_lane(0, "b"), on_lane(1, "a", 2)}));
  Service restored(service.snapshot());
  restored.execute(Sequence(2), batch_of({on_lane(1, "old"), on_lane(0, "b"), on_lane(0, "c", 2)}));
  CHECK(restored.store().data().at("k") == "abc");
}

TEST_CASE("pbft: a view change and a restart keep a batch that only the primary executed") {
  Cluster cluster({.batch_size = 2});
  cluster.drops = [](std::uint32_t to, const Message& message) {
    const auto* commit = std::get_if<Commit>(&message);
    return to != 1 && commit != nullptr && commit->view == View(0);
  };
  ask_at_once(cluster, {on_lane(0, "a"), on_lane(1, "b"), on_lane(2, "c")});
  REQUIRE(cluster.value(1) == "abc");
  cluster.nodes[1].replica.reset();
  for (const std::uint32_t n : {2u, 3u, 4u}) cluster.restart(n);
  cluster.ask(on_lane(3, "d"));
  cluster.wait(seconds(1));
  CHECK(cluster.value(3) == "abcd");
}

TEST_CASE("pbft: a large proposal is not repeated for every status") {
  Cluster cluster({.view_timeout = seconds(2)});
  cluster.drops = [](std::uint32_t to, const Message& message) {
    return to != 1 && !std::holds_alternative<Status>(message);
  };
  cluster.ask(on_lane(0, std::string(70'000, 'x')));
  cluster.wait(milliseconds(1950));
  CHECK(proposed_batches(cluster).size() == 3);  // once, and for the statuses 5 and 10
}

TEST_CASE("pbft: a client with a pipeline has several requests open, and takes any order") {
  Client machine(member(client), {.pipeline = 2});
  Effects<Client::Alphabet> out;
  for (const std::uint64_t id : {1u, 2u, 3u})
    machine.step({}, Requested<Operation>{RequestId(id), kv::Append{"k", "v"}}, out);
  using Sent = Send<Client::Alphabet::Message>;
  REQUIRE(out.size() == 2 * (4 + 1));
  CHECK(std::get<Sent>(out[0]) == Sent{NodeId(1), on_lane(0, "v")});
  CHECK(std::get<Sent>(out[5]) == Sent{NodeId(1), on_lane(1, "v")});
  out.clear();
  for (const std::uint32_t n : {1u, 2u}) {
    const Reply reply =
        member(n).sign(Reply{NodeId(client), on_lane(1, "v").timestamp, kv::Done{}});
    machine.step({}, Received<Client::Alphabet::Message>{NodeId(n), reply}, out);
  }
  CHECK(std::get<Answer<kv::ClientReply>>(out.at(0)).id == RequestId(2));
  CHECK(std::get<Sent>(out.at(1)) == Sent{NodeId(1), on_lane(1, "v", 2)});
}

}  // namespace
}  // namespace testing
}  // namespace built_in
}  // namespace lockstep::pbft
