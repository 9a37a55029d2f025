#include "sim/protocols/hotstuff/invariants.hpp"

#include <algorithm>

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

// The rounds and heights that the invariants remember. Agreement is checked at all heights.
constexpr std::size_t remembered = 2048;

template <class T>
const T* sent_in(const Effect<Alphabet>& effect) {
  const auto* send = std::get_if<Send<Message>>(&effect);
  return send == nullptr ? nullptr : std::get_if<T>(&send->message);
}

}  // namespace

Round message_round(const Message& message) {
  return std::visit(Overloaded{[](const Vote& vote) { return vote.block.round; },
                               [](const Timeout& timeout) { return timeout.expired.round; },
                               [](const CompactProposal& one) { return one.proposal.round; },
                               [](const CheckpointVote&) { return Round{0}; },
                               [](const auto& other) { return other.round; }},
                    message);
}

std::string VotingRules::operator()(const Replicas& cluster) {
  const Replica& replica = *cluster.running.at(cluster.node);
  auto& [closed, locked] = promises_[cluster.node];
  for (const auto& effect : cluster.effects) {
    if (const auto* timeout = sent_in<Timeout>(effect))
      closed = std::max(closed, timeout->expired.round);
    const auto* vote = sent_in<Vote>(effect);
    if (vote == nullptr) continue;
    if (vote->block.round <= closed)
      return concat(cluster.node, " votes in round ", vote->block.round,
                    " after a vote or timeout in round ", closed);
    if (vote->block.parent_round < locked)
      return concat(cluster.node, " votes for a child of round ", vote->block.parent_round,
                    " although it is locked on round ", locked);
    closed = vote->block.round;
    const Block* const block = replica.blocks().find(vote->block);
    if (block != nullptr && chain_length(replica.config().commit_rule) == 3)
      locked = std::max(locked, block->parent.parent_round);
  }
  if (replica.safety().locked >= locked) return "";
  return concat(cluster.node, " is locked on round ", replica.safety().locked,
                ", although its votes require round ", locked);
}

std::string DurableVotes::operator()(const Replicas& cluster) {
  Disk& disk = disks_[cluster.node];
  if (const auto* started = std::get_if<Started<Record>>(&cluster.event))
    disk = {{}, started->records.empty() ? 0 : started->records.back().safety.last_voted};
  if (const auto* done = std::get_if<Persisted>(&cluster.event)) {
    for (; disk.synced < done->upto; ++disk.synced) {
      disk.durable = disk.written.at(0);
      disk.written.pop_front();
    }
  }
  for (const auto& effect : cluster.effects) {
    if (const auto* write = std::get_if<Persist<Record>>(&effect)) {
      for (const Record& record : write->records) disk.written.push_back(record.safety.last_voted);
    }
    const bool proposes = sent_in<Proposal>(effect) || sent_in<CompactProposal>(effect);
    if (!proposes && !sent_in<Vote>(effect) && !sent_in<Timeout>(effect)) continue;
    const Message& message = std::get<Send<Message>>(effect).message;
    if (message_round(message) > disk.durable)
      return concat(cluster.node, " sends a ", alternative_name(message), " of round ",
                    message_round(message), ", but its disk has only round ", disk.durable);
  }
  return "";
}

std::string GenuineCertificates::operator()(const Replicas& cluster) {
  const Replica& replica = *cluster.running.at(cluster.node);
  if (const auto& vote = replica.vote())
    cast_[vote->block.round].try_emplace({vote->block.id, cluster.node}, vote->block);
  for (; cast_.size() > remembered; cast_.erase(cast_.begin()))
    forgotten_ = std::max(forgotten_, cast_.begin()->first);
  const auto& [block, votes] = replica.safety().high_qc;
  if (std::exchange(checked_[cluster.node], block.round) >= block.round) return "";
  if (block.round <= forgotten_) return "";
  const auto& genuine = cast_[block.round];
  std::set<NodeId> voters;
  for (const Endorsement& vote : votes) {
    const auto cast = genuine.find({block.id, vote.voter});
    if (cluster.faulty.contains(vote.voter) || (cast != genuine.end() && cast->second == block))
      voters.insert(vote.voter);
  }
  if (voters.size() >= replica.config().quorum) return "";
  return concat(cluster.node, " accepts a QC of round ", block.round, " with only ", voters.size(),
                " genuine votes");
}

std::string CommittedChain::operator()(const Replicas& cluster) {
  for (const auto& effect : cluster.effects) {
    const auto* decided = notice_in<Decided>(effect);
    if (decided == nullptr) continue;
    // A second block at the same height is a matter for the agreement check.
    if (!committed_.emplace(decided->slot, decided->value).second) continue;
    const auto previous = committed_.find(decided->slot - 1);
    if (previous != committed_.end() && previous->second != decided->parent)
      return concat(cluster.node, " commits a block at height ", decided->slot,
                    " that does not extend the committed chain");
  }
  while (committed_.size() > remembered) committed_.erase(committed_.begin());
  return "";
}

std::string EqualState::operator()(const Replicas& cluster) {
  for (const auto& effect : cluster.effects) {
    const auto* vote = sent_in<CheckpointVote>(effect);
    if (vote != nullptr &&
        digests_.emplace(vote->height, vote->digest).first->second != vote->digest)
      return concat(cluster.node, " has another store at height ", vote->height,
                    " than an earlier checkpoint");
  }
  while (digests_.size() > remembered) digests_.erase(digests_.begin());
  return "";
}

std::string justified_commit(const Replicas& cluster) {
  if (std::none_of(cluster.effects.begin(), cluster.effects.end(), notice_in<Decided>)) return "";
  const Replica& replica = *cluster.running.at(cluster.node);
  const CommitRule rule = replica.config().commit_rule;
  if (rule != CommitRule::three_chain && rule != CommitRule::two_chain) return "";
  // A timeout can bring one QC and complete another, which then hides the reason for the commit.
  const auto* in = std::get_if<Received<Message>>(&cluster.event);
  const auto* timeout = in == nullptr ? nullptr : std::get_if<Timeout>(&in->message);
  if (timeout != nullptr && timeout->qc.block != replica.safety().high_qc.block) return "";
  std::vector<Round> rounds;  // of the certified chain, from the committed block upwards
  BlockInfo info = replica.safety().high_qc.block;
  while (const Block* const block = replica.blocks().find(info)) {
    rounds.insert(rounds.begin(), info.round);
    if (info.height == replica.commit()) break;
    info = block->parent;
  }
  const std::size_t descendants = rule == CommitRule::three_chain ? 2 : 1;
  if (rounds.size() > descendants && rounds[descendants] == rounds[0] + descendants) return "";
  return concat(cluster.node, " commits height ", replica.commit(), " with QCs of the rounds ",
                rounds, ", which do not begin with a ", rule);
}

std::string responsiveness(const Replicas& cluster) {
  for (const auto& effect : cluster.effects) {
    const auto* withheld = notice_in<VoteWithheld>(effect);
    if (withheld != nullptr && !cluster.faulty.contains(withheld->leader))
      return concat(cluster.node, " cannot vote for the honest leader ", withheld->leader,
                    " in round ", withheld->round, ", which missed a QC above round ",
                    withheld->parent_round);
  }
  return "";
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
