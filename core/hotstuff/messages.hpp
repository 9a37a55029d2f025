// HotStuff's messages, requests, records and notices.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/machine.hpp"
#include "core/hotstuff/checkpoints.hpp"
#include "core/hotstuff/safety_rules.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

struct Proposal {
  Round round = 0;
  std::uint32_t nonce = 0;
  std::vector<std::string> commands;
  QuorumCertificate qc;   // certifies the parent
  TimeoutCertificate tc;  // of the previous round, unless the parent belongs to that round
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(Proposal, round, nonce, commands, qc, tc, signer, signature);

  [[nodiscard]] Block block() const { return {round, qc.block, signer, nonce, commands}; }
};

struct Timeout {
  TimeoutVote expired;
  QuorumCertificate qc;  // These two let the receiver catch up with the sender's round.
  TimeoutCertificate tc;
  // The sender's vote in this round, so that a QC can form although the next leader is down.
  // Otherwise a three-chain would need four working leaders in a row.
  std::optional<Vote> vote;
  LOCKSTEP_FIELDS(Timeout, expired, qc, tc, vote);
};

// Asks for a block and its ancestors above a height.
struct BlockRequest {
  Round round = 0;  // the sender's current round
  BlockInfo block;
  Height above = 0;
  LOCKSTEP_FIELDS(BlockRequest, round, block, above);
};

// Needs no signature, because the receiver knows the hash that it is looking for.
struct BlockResponse {
  Round round = 0;            // copied from the request
  std::vector<Block> blocks;  // newest first
  LOCKSTEP_FIELDS(BlockResponse, round, blocks);
};

// Answers a BlockRequest for blocks that a stable checkpoint has replaced.
struct StateResponse {
  Round round = 0;  // copied from the request
  StableCheckpoint checkpoint;
  LOCKSTEP_FIELDS(StateResponse, round, checkpoint);
};

// A proposal without its first commands. The signature is that of the whole proposal.
struct CompactProposal {
  Proposal proposal;
  std::vector<Hash> digests;  // SHA-256 of each command that is left out
  LOCKSTEP_FIELDS(CompactProposal, proposal, digests);
};

// Asks the leader for commands that its CompactProposal has left out.
struct CommandRequest {
  Round round = 0;
  std::vector<std::uint32_t> positions;  // ascending, from 0
  LOCKSTEP_FIELDS(CommandRequest, round, positions);
};

struct CommandResponse {
  Round round = 0;
  std::vector<std::string> commands;
  LOCKSTEP_FIELDS(CommandResponse, round, commands);
};

using Message = std::variant<Proposal, Vote, Timeout, BlockRequest, BlockResponse, CheckpointVote,
                             StateResponse, CompactProposal, CommandRequest, CommandResponse>;

// Returns a CompactProposal, or the proposal itself if it does not begin with a client's request.
[[nodiscard]] Message compact(Proposal proposal);

// Asks a replica to propose a command when it next leads.
struct Submit {
  std::string command;
  LOCKSTEP_FIELDS(Submit, command);
};
struct Committed {
  Height height = 0;
  LOCKSTEP_FIELDS(Committed, height);
};
struct Rejected {
  std::string reason;
  LOCKSTEP_FIELDS(Rejected, reason);
};

// A client sends this to every replica, which takes it as a Submit. A request without a valid
// signature gets no answer.
struct ClientRequest {
  std::string command;          // see operation.hpp
  std::int64_t wire_size = -1;  // see docs/reference/message_sizes.md
  LOCKSTEP_FIELDS(ClientRequest, command, wire_size);

  [[nodiscard]] Submit request() && { return {std::move(command)}; }
};
struct Executed {
  std::uint64_t timestamp = 0;
  std::optional<std::string> result;  // as in LatestResult
  std::int64_t wire_size = -1;
  LOCKSTEP_FIELDS(Executed, timestamp, result, wire_size);
};

using Reply = std::variant<Committed, Rejected, Executed>;

// The latest record holds the state. The blocks of all records add up. A block of round 0 holds a
// checkpoint of the store (checkpoints.hpp).
struct Record {
  SafetyState safety;
  Height commit = 0;
  std::vector<Block> blocks;
  LOCKSTEP_FIELDS(Record, safety, commit, blocks);
};

struct Proposed {
  Height slot = 0;
  Hash value;
  LOCKSTEP_FIELDS(Proposed, slot, value);
};
struct Decided {
  Height slot = 0;
  Hash value;
  NodeId proposer;
  Hash parent;
  LOCKSTEP_FIELDS(Decided, slot, value, proposer, parent);
};
// The voting rule forbade a vote for a timely and valid proposal.
struct VoteWithheld {
  Round round = 0;
  NodeId leader;
  Round parent_round = 0;
  LOCKSTEP_FIELDS(VoteWithheld, round, leader, parent_round);
};
// The replica has continued after these heights, whose blocks its peers no longer retain.
struct BlocksSkipped {
  Height first = 0;
  Height last = 0;
  LOCKSTEP_FIELDS(BlocksSkipped, first, last);
};
using Notice = std::variant<Proposed, Decided, VoteWithheld, BlocksSkipped>;

LOCKSTEP_ENUM(Timer, round, propose, fetch);

struct Alphabet {
  using Message = hotstuff::Message;
  using Request = Submit;
  using ClientRequest = hotstuff::ClientRequest;
  using Reply = hotstuff::Reply;
  using Record = hotstuff::Record;
  using Timer = hotstuff::Timer;
  using Notice = hotstuff::Notice;
};

}  // namespace built_in
}  // namespace lockstep::hotstuff
