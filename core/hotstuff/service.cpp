// Serves the key-value store: takes clients' requests, executes committed blocks, and transfers the
// store to replicas that need blocks which nobody retains.
#include <set>
#include <utility>

#include "core/base/sha256.hpp"
#include "core/hotstuff/replica.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

void Replica::ask(RequestId id, const std::string& command, Out& out) {
  const auto operation = parse_command(command);
  if (!operation || command.size() > max_request_bytes) return;
  const RequestPool::Entry* const known = pool_.find(operation->lane());
  if (known != nullptr && known->timestamp > operation->timestamp) return;
  if (!is_genuine(*operation, command, known)) return;
  if (const LatestResult* latest = store_.executed(operation->lane(), operation->timestamp))
    return answer(id, operation->timestamp, *latest, out);
  const auto digest = config_.digests_only ? std::optional(sha256(command)) : std::nullopt;
  pool_.put({operation->lane(), operation->timestamp, command, id, digest});
  if (digest) supply(*digest, command, out);
}

bool Replica::is_genuine(const ClientOperation& operation, const std::string& command,
                         const RequestPool::Entry* known) const {
  if (known != nullptr && known->command == command) return true;
  return is_signed_by(operation.client, command, client_keys_);
}

void Replica::answer(RequestId id, std::uint64_t timestamp, const LatestResult& latest,
                     Out& out) const {
  if (latest.timestamp != timestamp) return;  // the client has moved on
  out.push_back(
      Answer<Reply>{id, Executed{timestamp, latest.result, declared_size(config_.reply_bytes)}});
}

void Replica::answer_if_executed(quorum::Lane lane, Out& out) {
  const RequestPool::Entry* const waiting = pool_.find(lane);
  const LatestResult* const latest = waiting ? store_.executed(lane, waiting->timestamp) : nullptr;
  if (latest == nullptr) return;
  answer(waiting->asked, waiting->timestamp, *latest, out);
  pool_.erase(lane);
}

// Leaves out what the new block's ancestors hold. If an ancestor is missing, a request may be
// proposed twice, but it is executed only once.
std::vector<std::string> Replica::next_batch() const {
  std::set<std::string_view> proposed;
  BlockInfo ancestor = safety_.high_qc.block;
  while (const Block* const block = ancestor.height > commit_ ? blocks_.find(ancestor) : nullptr) {
    proposed.insert(block->commands.begin(), block->commands.end());
    ancestor = block->parent;
  }
  return pool_.batch(proposed, config_.batch_size, batch_limit_.bytes());
}

// A faulty leader can propose anything, so a command counts only with its client's signature.
void Replica::execute(const Block& block, Out& out) {
  for (const std::string& command : block.commands) {
    const auto operation = parse_command(command);
    if (!operation) continue;
    const quorum::Lane lane = operation->lane();
    if (store_.executed(lane, operation->timestamp) != nullptr) continue;
    if (!is_genuine(*operation, command, pool_.find(lane))) continue;
    store_.execute(*operation);
    answer_if_executed(lane, out);
  }
  if (!checkpoints_.is_due(commit_)) return;
  const CheckpointVote vote = committee_.sign(checkpoints_.take(commit_, store_.snapshot()));
  checkpoints_.add(vote);
  broadcast(vote, out);
}

void Replica::receive(NodeId, const CheckpointVote& vote, Out&) {
  if (serves_ && checkpoints_.wants(vote.height, commit_) && committee_.verify(vote))
    checkpoints_.add(vote);
}

// The store can be large, and the peer repeats its request long before the store has arrived.
void Replica::send_state(NodeId peer, Round round, Out& out) {
  Instant& next = next_state_.try_emplace(peer, now_).first->second;
  if (now_ < next) return;
  next = now_ + config_.round_timeout * 10;
  out.push_back(Send<Message>{peer, StateResponse{round, checkpoints_.stable()}});
}

void Replica::receive(NodeId, const StateResponse& response, Out& out) {
  const StableCheckpoint& checkpoint = response.checkpoint;
  if (!serves_ || checkpoint.height <= commit_ || !is_valid(checkpoint, committee_)) return;
  out.push_back(Notify<Notice>{BlocksSkipped{commit_ + 1, checkpoint.height}});
  install(checkpoint);
  for (const quorum::Lane& lane : pool_.lanes()) answer_if_executed(lane, out);
  fetching_ = false;
  commit_blocks(out);
}

void Replica::install(StableCheckpoint checkpoint) {
  commit_ = checkpoint.height;
  store_ = ReplicatedStore(checkpoint.snapshot);
  checkpoints_.adopt(std::move(checkpoint));
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
