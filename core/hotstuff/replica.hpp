// Chained HotStuff (Yin et al., PODC 2019) with the voting rules and the pacemaker of DiemBFT.
//
// The leader of each round proposes a child of the highest certified block. Replicas send their
// votes to the next leader. A QC or a TC for a round moves a replica to the following round.
//
// With at most f Byzantine replicas among 3f + 1, honest replicas commit the same block at each
// height, and they keep committing while messages arrive within the round timeout.
//
// If the committee has keys of clients, the replicas also serve a key-value store. A replica then
// executes every block up to its committed height, or installs a stable checkpoint in their place.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <vector>

#include "core/base/random.hpp"
#include "core/hotstuff/block_store.hpp"
#include "core/hotstuff/mempool.hpp"
#include "core/hotstuff/request_pool.hpp"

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
  [[nodiscard]] const ReplicatedStore& store() const { return store_; }

  LOCKSTEP_FIELDS(Replica, round_, commit_);

 private:
  using Out = Effects<Alphabet>;

  // A message that waits for a record to become durable.
  struct Held {
    RecordSeq record;
    Message message;
    friend bool operator==(const Held&, const Held&) = default;
  };

  // A compact proposal whose commands have not all arrived.
  struct Incomplete {
    Proposal proposal;
    std::multimap<Hash, std::uint32_t> missing;  // the positions of the commands, by digest
    friend bool operator==(const Incomplete&, const Incomplete&) = default;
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
  void adapt_timeout(Duration took);
  [[nodiscard]] Duration round_duration() const;

  // Committing and fetching blocks (commit.cpp).
  void commit_blocks(Out& out);
  [[nodiscard]] Height pruned_height() const;
  void fetch(Out& out);
  void receive(NodeId from, const BlockRequest& request, Out& out);
  void receive(NodeId from, const BlockResponse& response, Out& out);

  // The key-value store (service.cpp).
  void ask(RequestId id, const std::string& command, Out& out);
  [[nodiscard]] bool is_genuine(const ClientOperation& operation, const std::string& command,
                                const RequestPool::Entry* known) const;
  void answer(RequestId id, std::uint64_t timestamp, const LatestResult& latest, Out& out) const;
  void answer_if_executed(quorum::Lane lane, Out& out);
  [[nodiscard]] std::vector<std::string> next_batch() const;
  void execute(const Block& block, Out& out);
  void receive(NodeId from, const CheckpointVote& vote, Out& out);
  void send_state(NodeId peer, Round round, Out& out);
  void receive(NodeId from, const StateResponse& response, Out& out);
  void install(StableCheckpoint checkpoint);

  // Proposals with digests (compact_proposals.cpp).
  void receive(NodeId from, const CompactProposal& message, Out& out);
  void receive(NodeId from, const CommandRequest& request, Out& out);
  void receive(NodeId from, const CommandResponse& response, Out& out);
  void supply(const Hash& digest, const std::string& command, Out& out);
  [[nodiscard]] bool is_stale(Round round) const { return round + 2 < round_; }

  // The disk (durability.cpp).
  void recover(const std::vector<Record>& records, Out& out);
  void persist(std::vector<Block> blocks, Out& out);
  void persisted(RecordSeq upto, Out& out);
  void send(const Message& message, Out& out);
  void broadcast(const Message& message, Out& out) const;

  quorum::Committee committee_;  // without the clients' keys, because clients do not vote
  Config config_;                // with the quorum filled in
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

  quorum::Keyring client_keys_;
  bool serves_ = false;
  ReplicatedStore store_;  // after the block at the height commit_
  RequestPool pool_;
  Checkpoints checkpoints_;
  bool has_checkpoint_on_disk_ = false;
  std::map<NodeId, Instant> next_state_;     // the earliest time to send the store to each peer
  std::map<NodeId, Incomplete> incomplete_;  // by leader
  BlockInfo proposed_;                       // this replica's latest block
  quorum::BatchLimit batch_limit_;
  Instant round_began_;

  std::vector<Held> held_;                   // of this round, oldest first
  RecordSeq written_, snapshot_, released_;  // released_ <= snapshot_ <= written_
  std::size_t records_since_snapshot_ = 0;

  Duration doubled_timeout_ = config_.round_timeout;  // only for TimeoutGrowth::doubling
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
