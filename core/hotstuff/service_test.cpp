#include <doctest/doctest.h>

#include <deque>

#include "core/base/sha256.hpp"
#include "core/hotstuff/replica.hpp"
#include "core/quorum/ideal_scheme.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

using Verb = ClientOperation::Verb;
constexpr NodeId the_client(client_base + 1);

quorum::Committee with_client(NodeId self) {
  quorum::Committee committee{quorum::ideal_keyring(1, self, 4), 4, {}};
  committee.keys.keys[the_client] = quorum::ideal_public(quorum::ideal_secret(1, the_client));
  committee.leaders.later = {NodeId(1)};  // n1 leads every round
  return committee;
}

std::string appending(std::uint64_t lane, std::string_view value, std::uint64_t serial = 1) {
  return signed_command(
      {the_client, lane * quorum::timestamps_per_lane + serial, Verb::append, "k", value},
      with_client(the_client).keys);
}

// Four replicas without delays. The leader proposes only when the test lets it.
struct StoreCluster {
  struct Node {
    std::optional<Replica> replica;
    std::vector<Record> disk;
    std::size_t recovered = 0;
    std::map<Timer, TimerEpoch> timers;
    std::vector<Answer<Reply>> answers;
  };

  explicit StoreCluster(Config settings = {}, bool has_faulty_leader = false) : config(settings) {
    for (std::uint32_t n = 4; n >= 1; --n) restart(n, has_faulty_leader && n == 1);
  }
  // A faulty replica knows no clients, so it proposes every command unchecked.
  void restart(std::uint32_t n, bool is_faulty = false) {
    Node& node = nodes[n];
    if (node.replica && node.replica->released() != RecordSeq()) {
      const auto obsolete = node.recovered + node.replica->released().value() - 1;
      node.disk.erase(node.disk.begin(), node.disk.begin() + static_cast<std::ptrdiff_t>(obsolete));
    }
    node.recovered = node.disk.size();
    quorum::Committee committee = with_client(NodeId(n));
    if (is_faulty) committee.keys.keys.erase(the_client);
    node.replica.emplace(committee, config, Random(n));
    deliver(n, Started<Record>{node.disk});
  }
  void ask(const std::string& command, const std::vector<std::uint32_t>& to = {1, 2, 3, 4}) {
    for (const std::uint32_t n : to) deliver(n, Requested<Submit>{RequestId(7), {command}});
  }
  void run(int rounds) {
    for (int round = 0; round < rounds; ++round) {
      now = now + config.block_interval;
      deliver(1, TimerFired<Timer>{Timer::propose, nodes[1].timers[Timer::propose]});
    }
  }
  void deliver(std::uint32_t to, Event<Alphabet> event) {
    for (queue.emplace_back(to, std::move(event)); !queue.empty(); queue.pop_front()) {
      const std::uint32_t n = queue.front().first;
      Effects<Alphabet> effects;
      nodes[n].replica->step(now, queue.front().second, effects);
      for (const auto& effect : effects) perform(n, effect);
    }
  }
  void perform(std::uint32_t n, const Effect<Alphabet>& effect) {
    Node& node = nodes[n];
    if (const auto* send = std::get_if<Send<Message>>(&effect)) {
      sent.push_back(send->message);
      if (send->to != cut_off)
        queue.emplace_back(send->to.value(), Received<Message>{NodeId(n), send->message});
    } else if (const auto* write = std::get_if<Persist<Record>>(&effect)) {
      node.disk.push_back(write->records.at(0));
      queue.emplace_back(n, Persisted{RecordSeq(node.disk.size() - node.recovered)});
    } else if (const auto* set = std::get_if<SetTimer<Timer>>(&effect)) {
      node.timers[set->timer] = set->epoch;
    } else if (const auto* answer = std::get_if<Answer<Reply>>(&effect)) {
      node.answers.push_back(*answer);
    }
  }
  template <class T>
  [[nodiscard]] std::vector<T> all_sent() const {
    std::vector<T> found;
    for (const Message& message : sent) {
      if (const auto* one = std::get_if<T>(&message)) found.push_back(*one);
    }
    return found;
  }
  std::string value(std::uint32_t n) {
    const auto values = nodes[n].replica->store().snapshot().values;
    return values.empty() ? "" : values.front().second;
  }

  Config config;
  Instant now;
  NodeId cut_off;
  std::map<std::uint32_t, Node> nodes;
  std::deque<std::pair<std::uint32_t, Event<Alphabet>>> queue;
  std::vector<Message> sent;
};

TEST_CASE("a command holds any operation, and no changed command has a valid signature") {
  const quorum::Keyring keys = with_client(the_client).keys;
  const ClientOperation operation{the_client, 5, Verb::cas, "a b", "1:", ""};
  const std::string command = signed_command(operation, keys);
  CHECK(command.starts_with("request 1 5 cas 3:a b 2:1: 0: "));
  CHECK((parse_command(command) == operation));
  CHECK(is_signed_by(the_client, command, keys));
  for (std::size_t i = 0; i < command.size(); ++i) {
    std::string changed = command;
    changed[i] = changed[i] == '9' ? '8' : '9';
    for (const std::string& wrong : {changed, command.substr(0, i)}) {
      const auto parsed = parse_command(wrong);
      CHECK_FALSE((parsed && is_signed_by(parsed->client, wrong, keys)));
    }
  }
}

TEST_CASE("the store gives each operation its result") {
  ReplicatedStore store;
  std::uint64_t timestamp = 0;
  const auto result = [&](Verb verb, std::string_view value = {},
                          std::optional<std::string_view> expected = {}) {
    return store.execute({the_client, ++timestamp, verb, "k", value, expected})
        .result.value_or("-");
  };
  CHECK(result(Verb::cas, "a", "") == "-");
  CHECK(result(Verb::get) == "-");
  CHECK(result(Verb::cas, "a") == "");
  CHECK(result(Verb::cas, "b") == "-");
  CHECK(result(Verb::cas, "b", "a") == "");
  CHECK(result(Verb::append, "c") == "-");
  CHECK(result(Verb::get) == "bc");
  CHECK((ReplicatedStore(store.snapshot()) == store));
  CHECK(result(Verb::erase) == "-");
  CHECK(result(Verb::get) == "-");
}

TEST_CASE("requests are proposed once, in batches, and answered when their block is committed") {
  StoreCluster cluster({.batch_size = 2});
  const std::vector<std::string> all{appending(0, "a"), appending(1, "b"), appending(2, "c")};
  for (const std::string& command : all) cluster.ask(command);
  cluster.sent.clear();
  cluster.run(3);
  const std::vector<Proposal> proposals = cluster.all_sent<Proposal>();
  CHECK(proposals.at(0).commands == std::vector{all[0], all[1]});
  CHECK(proposals.at(3).commands == std::vector{all[2]});
  CHECK(proposals.at(6).commands.empty());
  CHECK(cluster.nodes[2].answers.empty());
  cluster.run(1);
  const std::vector<Answer<Reply>> first_batch{
      {RequestId(7), Executed{1, {}}},
      {RequestId(7), Executed{quorum::timestamps_per_lane + 1, {}}}};
  CHECK((cluster.nodes[2].answers == first_batch));
  cluster.ask(all[0]);
  CHECK((cluster.nodes[2].answers.at(2) == first_batch[0]));
  cluster.run(5);
  CHECK(cluster.value(2) == "abc");
}

TEST_CASE("a leader can neither forge nor repeat an operation") {
  StoreCluster cluster({}, true);
  std::string forged = appending(1, "b");
  forged.replace(forged.find("1:b"), 3, "1:x");
  cluster.ask(forged, {2, 3, 4});
  for (const std::string& command : {appending(0, "a"), forged, appending(0, "a")})
    cluster.deliver(1, Requested<Submit>{RequestId(1), {command}});
  cluster.run(5);
  CHECK(cluster.nodes[1].answers.size() == 3);  // all are in the log
  CHECK(cluster.value(2) == "a");
  CHECK(cluster.nodes[2].answers.empty());
}

TEST_CASE("a client's signature is no vote") {
  StoreCluster cluster;
  const BlockInfo block{9, 0, 1, sha256("block")};
  for (const NodeId voter : {NodeId(2), NodeId(3), the_client})
    cluster.deliver(1, Received<Message>{NodeId(2), with_client(voter).sign(Vote{block})});
  CHECK(cluster.nodes[1].replica->round() == 2);
}

TEST_CASE("a replica restores a compact proposal, and asks the leader only for what it lacks") {
  StoreCluster cluster({.digests_only = true});
  cluster.ask(appending(0, "a"));
  cluster.ask(appending(1, "b"), {1, 2, 3});
  cluster.run(5);
  CHECK(cluster.all_sent<CompactProposal>().at(0).digests ==
        std::vector{sha256(appending(0, "a")), sha256(appending(1, "b"))});
  CHECK((cluster.all_sent<CommandRequest>() == std::vector{CommandRequest{2, {1}}}));
  CHECK((cluster.all_sent<CommandResponse>() ==
         std::vector{CommandResponse{2, {appending(1, "b")}}}));
  CHECK(cluster.all_sent<BlockRequest>().empty());
  CHECK(cluster.value(4) == "ab");
}

TEST_CASE("a replica that needs pruned blocks installs a checkpoint, if its proof holds") {
  StoreCluster cluster({.retained_blocks = 2, .checkpoint_interval = 4});
  cluster.cut_off = NodeId(4);
  cluster.ask(appending(0, "a"));
  cluster.run(20);
  cluster.deliver(1, Received<Message>{NodeId(4), BlockRequest{}});
  StateResponse forged = cluster.all_sent<StateResponse>().at(0);
  SUBCASE("another value") { forged.checkpoint.snapshot.values.at(0).second = "x"; }
  SUBCASE("another height") { forged.checkpoint.height += 4; }
  SUBCASE("too few votes") { forged.checkpoint.votes.pop_back(); }
  SUBCASE("a repeated vote") { forged.checkpoint.votes[1] = forged.checkpoint.votes[0]; }
  SUBCASE("a false signature") { forged.checkpoint.votes[1].signature = {}; }
  cluster.deliver(4, Received<Message>{NodeId(1), forged});
  CHECK(cluster.nodes[4].replica->commit() == 0);

  cluster.cut_off = nobody;
  cluster.now = cluster.now + seconds(1);
  cluster.run(1);
  CHECK((cluster.nodes[4].answers == std::vector<Answer<Reply>>{{RequestId(7), Executed{1, {}}}}));
  CHECK(cluster.nodes[4].replica->commit() == cluster.nodes[2].replica->commit());
  CHECK(cluster.value(4) == "a");
}

TEST_CASE("a restart restores the store from the records that are not released") {
  for (const int rounds : {4, 9, 30}) {
    StoreCluster cluster({.retained_blocks = 2, .checkpoint_interval = 4});
    for (int serial = 1; serial <= rounds; ++serial) {
      cluster.ask(appending(static_cast<std::uint64_t>(serial), "a"));
      cluster.run(1);
    }
    const ReplicatedStore before = cluster.nodes[2].replica->store();
    cluster.cut_off = NodeId(2);
    cluster.restart(2);
    CHECK(cluster.value(2) == std::string(static_cast<std::size_t>(rounds) - 3, 'a'));
    CHECK((cluster.nodes[2].replica->store() == before));
    CHECK(cluster.nodes[2].replica->blocks().size() <= 8);
  }
}

TEST_CASE("records from before there were clients stand for an empty store") {
  StoreCluster cluster({.retained_blocks = 2, .checkpoint_interval = 4});
  cluster.run(21);
  const Height commit = cluster.nodes[2].replica->commit();
  cluster.restart(2);
  for (Record& record : cluster.nodes[2].disk)
    std::erase_if(record.blocks, [](const Block& block) { return block.round == 0; });
  cluster.restart(2);
  CHECK(cluster.nodes[2].replica->commit() == commit);
  cluster.ask(appending(0, "a"));
  cluster.run(4);
  cluster.restart(2);
  CHECK(cluster.value(2) == "a");
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::hotstuff
