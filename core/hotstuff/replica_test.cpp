#include "core/hotstuff/replica.hpp"

#include <doctest/doctest.h>

#include "core/quorum/ideal_scheme.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

quorum::Committee member(std::uint32_t node) {
  quorum::Committee committee{quorum::ideal_keyring(1, NodeId(node), 4), 4, {}};
  committee.leaders.later = {NodeId(1)};  // n1 leads every round
  return committee;
}

QuorumCertificate certify(const Proposal& proposal) {
  QuorumCertificate qc{info_of(proposal.block()), {}};
  for (const std::uint32_t n : {1u, 2u, 3u})
    qc.votes.push_back({NodeId(n), member(n).sign(Vote{qc.block}).signature});
  return qc;
}

// Comes with a TC if it needs one, whose signers report a QC of the round `reported`.
Proposal proposal_in(Round round, const QuorumCertificate& qc = {}, Round reported = 0) {
  Proposal proposal{round, 0, {}, qc, {}};
  for (std::uint32_t n = 1; n <= 3 && round != qc.block.round + 1; ++n)
    proposal.tc.push_back(member(n).sign(TimeoutVote{round - 1, reported}));
  return member(1).sign(proposal);
}

std::vector<Proposal> chain_of(const std::vector<Round>& rounds) {
  std::vector<Proposal> chain;
  for (const Round round : rounds)
    chain.push_back(chain.empty() ? proposal_in(round) : proposal_in(round, certify(chain.back())));
  return chain;
}

Timeout first_timeout_of(std::uint32_t node, std::optional<Vote> vote = {}) {
  return {member(node).sign(TimeoutVote{1, 0}), {}, {}, vote};
}

// One replica with its disk.
struct Harness {
  explicit Harness(Config config = {}, std::uint32_t node = 4, std::vector<Record> records = {})
      : replica(member(node), config, Random(1)) {
    step(Started<Record>{std::move(records)});
    sync();
  }
  void step(const Event<Alphabet>& event) {
    Effects<Alphabet> effects;
    replica.step(Instant(), event, effects);
    for (const auto& effect : effects) {
      if (const auto* write = std::get_if<Persist<Record>>(&effect))
        disk.push_back(write->records.at(0));
      if (const auto* send = std::get_if<Send<Message>>(&effect)) outbox.push_back(send->message);
      const auto* timer = std::get_if<SetTimer<Timer>>(&effect);
      if (timer != nullptr && timer->timer == Timer::round) round_timeout = timer->at - Instant();
    }
  }
  void sync() { step(Persisted{RecordSeq(disk.size())}); }
  void deliver(const Message& message) {
    outbox.clear();
    step(Received<Message>{NodeId(2), message});
    sync();
  }
  template <class T>
  [[nodiscard]] bool sent() const {
    return !outbox.empty() && std::holds_alternative<T>(outbox.back());
  }
  bool votes_for(const Proposal& proposal) {
    deliver(proposal);
    return sent<Vote>();
  }

  Replica replica;
  Duration round_timeout;
  std::vector<Record> disk;
  std::vector<Message> outbox;
};

Harness after_chain(const std::vector<Round>& rounds, Config config = {}) {
  Harness node(config);
  for (const Proposal& proposal : chain_of(rounds)) node.deliver(proposal);
  return node;
}

TEST_CASE("a replica votes once in a round, and only after the vote is durable") {
  Harness node;
  node.step(Received<Message>{NodeId(1), proposal_in(1)});
  CHECK(node.outbox.empty());
  node.sync();
  CHECK(node.sent<Vote>());
  const Proposal other = member(1).sign(Proposal{1, 7, {}, {}, {}});
  CHECK(Harness().votes_for(other));
  CHECK_FALSE(node.votes_for(other));
  CHECK_FALSE(Harness({}, 4, node.disk).votes_for(other));
}

TEST_CASE("a restarted leader does not propose again in the same round") {
  const Harness leader({}, 1);
  CHECK(leader.outbox.size() == 3);
  CHECK(Harness({}, 1, leader.disk).outbox.empty());
}

TEST_CASE("an invalid proposal changes nothing") {
  Proposal proposal = chain_of({1, 3}).back();
  REQUIRE(Harness().votes_for(proposal));
  std::uint32_t signer = 1;
  SUBCASE("not the leader") { signer = 2; }
  SUBCASE("too few votes") { proposal.qc.votes.pop_back(); }
  SUBCASE("a repeated vote") { proposal.qc.votes[1] = proposal.qc.votes[0]; }
  SUBCASE("votes for another block") { ++proposal.qc.block.height; }
  SUBCASE("too few timeouts") { proposal.tc.pop_back(); }
  SUBCASE("a repeated timeout") { proposal.tc[1] = proposal.tc[0]; }
  SUBCASE("a timeout of another round") { proposal.tc[1] = first_timeout_of(2).expired; }
  SUBCASE("a QC that nobody shows") { proposal.tc[0] = member(1).sign(TimeoutVote{2, 9}); }
  SUBCASE("a round that has not begun") { ++proposal.round; }
  SUBCASE("too many commands") { proposal.commands.resize(max_block_commands + 1); }
  Harness node;
  node.deliver(member(signer).sign(proposal));
  CHECK((node.replica == Harness().replica));
}

TEST_CASE("each commit rule needs its own chain") {
  const auto committed = [](CommitRule rule, const std::vector<Round>& rounds) {
    return after_chain(rounds, {.commit_rule = rule}).replica.commit();
  };
  CHECK(committed(CommitRule::three_chain, {1, 2, 3}) == 0);
  CHECK(committed(CommitRule::three_chain, {1, 2, 3, 5}) == 1);
  CHECK(committed(CommitRule::three_chain, {1, 2, 4, 5, 6}) == 0);
  CHECK(committed(CommitRule::three_chain, {1, 2, 4, 5, 6, 7}) == 3);
  CHECK(committed(CommitRule::three_chain_with_gaps, {1, 3, 5, 7}) == 1);
  CHECK(committed(CommitRule::two_chain, {1, 2, 3}) == 1);
  CHECK(committed(CommitRule::two_chain, {1, 3, 5}) == 0);
  CHECK(committed(CommitRule::two_chain_with_gaps, {1, 3, 5}) == 1);
}

TEST_CASE("each voting rule forbids its own forks") {
  const QuorumCertificate first = certify(proposal_in(1));
  const auto allows = [](CommitRule rule, const Proposal& fork) {
    const Config config{.commit_rule = rule};
    return Harness(config, 4, after_chain({1, 2, 3}, config).disk).votes_for(fork);
  };
  CHECK_FALSE(allows(CommitRule::three_chain, proposal_in(5)));
  CHECK(allows(CommitRule::three_chain, proposal_in(5, first, 2)));
  CHECK_FALSE(allows(CommitRule::two_chain, proposal_in(5, first, 2)));
  CHECK(allows(CommitRule::two_chain, proposal_in(5, first, 1)));
  CHECK_FALSE(allows(CommitRule::two_phase, proposal_in(5, first, 1)));
}

TEST_CASE("a replica joins f + 1 timeouts, and a quorum of them ends the round") {
  Harness node;
  node.deliver(first_timeout_of(1));
  node.deliver(first_timeout_of(1));
  CHECK(node.outbox.empty());
  node.deliver(first_timeout_of(2));
  CHECK(node.sent<Timeout>());
  CHECK(node.replica.round() == 2);
}

TEST_CASE("a replica does not vote after its timeout") {
  Harness node;
  node.step(TimerFired<Timer>{Timer::round, TimerEpoch(1)});
  CHECK_FALSE(node.votes_for(proposal_in(1)));
}

TEST_CASE("the round timeout is bounded, or doubles without overflowing") {
  const auto after_failed_rounds = [](Round count, TimeoutGrowth growth) {
    Harness node({.timeout_growth = growth});
    for (Round round = 2; round <= count + 1; ++round) node.deliver(proposal_in(round));
    return node.round_timeout;
  };
  CHECK(after_failed_rounds(100, TimeoutGrowth::bounded) < milliseconds(900));
  CHECK(after_failed_rounds(0, TimeoutGrowth::doubling) == milliseconds(100));
  CHECK(after_failed_rounds(10, TimeoutGrowth::doubling) == milliseconds(102'400));
  CHECK(after_failed_rounds(100, TimeoutGrowth::doubling) == seconds(365 * 24 * 3600));
}

TEST_CASE("a doubled timeout shrinks only in rounds that commit") {
  const Config config{.timeout_growth = TimeoutGrowth::doubling};
  CHECK(after_chain({2, 4, 6, 7, 8}, config).round_timeout == milliseconds(800));
  CHECK(after_chain({2, 4, 6, 7, 8, 9}, config).round_timeout == milliseconds(400));
  CHECK(after_chain({2, 4, 6, 7, 8, 9, 10, 11, 12}, config).round_timeout == milliseconds(100));
}

TEST_CASE("the votes within timeouts form a QC") {
  Harness node;
  node.deliver(proposal_in(1));
  const Vote vote = node.replica.vote().value();
  for (const std::uint32_t n : {1u, 2u}) node.deliver(first_timeout_of(n, member(n).sign(vote)));
  CHECK(node.replica.safety().high_qc.block.round == 1);
}

TEST_CASE("missing blocks are fetched and checked against their hashes") {
  const std::vector<Round> rounds{1, 2, 3, 4, 5, 6, 7, 8};
  for (const std::uint32_t retained : {2u, 64u}) {
    const Config config{.retained_blocks = retained};
    Harness peer = after_chain(rounds, config), late(config);
    CHECK(late.votes_for(chain_of(rounds).back()));
    peer.deliver(late.outbox.front());
    REQUIRE(peer.sent<BlockResponse>());
    auto forged = std::get<BlockResponse>(peer.outbox.back());
    ++forged.blocks[0].nonce;
    late.deliver(forged);
    CHECK(late.replica.blocks().size() == 1);
    late.deliver(peer.outbox.back());
    CHECK(late.replica.commit() == 5);
  }
}

TEST_CASE("memory and disk stay bounded, and released records are not needed") {
  const Config config{.retained_blocks = 4};
  std::vector<Round> rounds;
  while (rounds.size() < 100) rounds.push_back(rounds.size() + 1);
  const Harness node = after_chain(rounds, config);
  CHECK(node.replica.blocks().size() == 7);
  const auto first_needed = static_cast<std::ptrdiff_t>(node.replica.released().value());
  REQUIRE(first_needed > 90);
  const Harness restarted(config, 4, {node.disk.begin() + first_needed - 1, node.disk.end()});
  CHECK((restarted.replica.blocks() == node.replica.blocks()));
  CHECK((restarted.replica.safety() == node.replica.safety()));
}

TEST_CASE("a command is proposed again only when its block can no longer be committed") {
  Mempool mempool;
  Effects<Alphabet> out;
  const auto filled = [&](Proposal proposal) {
    mempool.fill(proposal);
    return proposal.block();
  };
  mempool.submit(RequestId(1), "x", out);
  CHECK(filled(proposal_in(1)).commands.size() == 1);
  CHECK(filled(proposal_in(2)).commands.empty());
  mempool.committed(info_of(proposal_in(2).block()), out);
  mempool.committed(info_of(filled(chain_of({2, 3}).back())), out);
  CHECK((out == Effects<Alphabet>{Answer<Reply>{RequestId(1), Committed{2}}}));
  mempool.submit(RequestId(2), std::string(max_command_bytes + 1, 'x'), out);
  CHECK(std::holds_alternative<Rejected>(std::get<Answer<Reply>>(out.back()).reply));
  CHECK((mempool == Mempool()));
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::hotstuff
