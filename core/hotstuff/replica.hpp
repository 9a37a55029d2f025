// Chained HotStuff (Yin et al., PODC 2019) with the voting rules and the pacemaker of DiemBFT.
//
// The leader of each round proposes a child of the highest certified block. Replicas send their
// votes to the next leader. A QC or a TC for a round moves a replica to the following round.
//
// With at most f Byzantine replicas among 3f + 1, honest replicas commit the same block at each
// height, and they keep committing while messages arrive within the round timeout.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <vector>

#include "core/base/random.hpp"
#include "core/hotstuff/block_store.hpp"
#include "core/hotstuff/mempool.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

LOCKSTEP_ENUM(Role, leader, follower);

class Replica {
 public:
  using Alphabet = hotstuff::Alphabet;
  using Config = hotstuff::Config;

  // REQUIRES: refusal(config, committee.nodes) is empty.
  Replica(quorum::Committee committee, Config config, Random random);

  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

  [[nodiscard]] Role role() const { return leads(round_) ? Role::leader : Role::follower; }
  [[nodiscard]] RecordSeq released() const { return released_; }
  [[nodiscard]] Round round() const { return round_; }
  [[nodiscard]] Height commit() const { return commit_; }
  [[nodiscard]] const SafetyState& safety() const { return safety_; }
  [[nodiscard]] const BlockStore& blocks() const { return blocks_; }
  [[nodiscard]] const std::optional<Vote>& vote() const { return vote_; }
  [[nodiscard]] const Config& config() const { return config_; }

  LOCKSTEP_FIELDS(Replica, round_, commit_);

 private:
  using Out = Effects<Alphabet>;

  // A message that waits for a record to become durable.
  struct Held {
    RecordSeq record;
    Message message;
    friend bool operator==(const Held&, const Held&) = default;
  };

  // Proposing and voting (replica.cpp).
  void fire(const TimerFired<Timer>& fired, Out& out);
  void propose(Out& out);
  void receive(NodeId from, const Proposal& proposal, Out& out);
  void receive(NodeId from, const Vote& vote, Out& out);
  void vote_for(const BlockInfo& info, const Block& block, Out& out);
  void set(Timer timer, Duration delay, Out& out);
  [[nodiscard]] bool leads(Round round) const;

  // Advancing rounds (pacemaker.cpp).
  bool accept_certificates(Round round, const QuorumCertificate& qc, const TimeoutCertificate& tc);
  void adopt(const QuorumCertificate& qc);
  void advance(Out& out);
  void time_out(Out& out);
  void receive(NodeId from, const Timeout& timeout, Out& out);
  [[nodiscard]] Duration round_duration() const;

  // Committing and fetching blocks (commit.cpp).
  void commit_blocks(Out& out);
  void fetch(Out& out);
  void receive(NodeId from, const BlockRequest& request, Out& out);
  void receive(NodeId from, const BlockResponse& response, Out& out);

  // The disk (durability.cpp).
  void recover(const std::vector<Record>& records, Out& out);
  void persist(std::vector<Block> blocks, Out& out);
  void persisted(RecordSeq upto, Out& out);
  void send(const Message& message, Out& out);

  quorum::Committee committee_;
  Config config_;  // with the quorum filled in
  Random random_;
  Instant now_;
  std::array<TimerEpoch, enumerator_count(Timer{})> epochs_{};

  SafetyState safety_;
  Round round_ = 0;  // follows the round of the highest certificate
  std::uint32_t rounds_without_commit_ = 0;
  bool timed_out_ = false;                  // in this round
  std::optional<Vote> vote_;                // in this round
  std::map<NodeId, TimeoutVote> timeouts_;  // in this round
  std::map<NodeId, Vote> votes_;            // the first vote of each replica in its highest round
  Instant next_proposal_;                   // the earliest time

  BlockStore blocks_;
  Height commit_ = 0;
  std::optional<BlockInfo> missing_;
  bool fetching_ = false;
  Mempool mempool_;

  std::vector<Held> held_;                   // of this round, oldest first
  RecordSeq written_, snapshot_, released_;  // released_ <= snapshot_ <= written_
  std::size_t records_since_snapshot_ = 0;
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
