// Writes the safety state, holds messages back until it is durable, and restores it after a crash.
#include <algorithm>
#include <utility>

#include "core/hotstuff/replica.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

// With a store, the replica returns to its checkpoint and commits the later blocks again. Records
// without a checkpoint were written before there were clients, so the store is empty.
void Replica::recover(const std::vector<Record>& records, Out& out) {
  const Block* genesis = nullptr;
  for (const Record& record : records) {
    safety_ = record.safety;
    commit_ = record.commit;
    for (const Block& block : record.blocks) {
      if (block.round == 0) {
        genesis = &block;
      } else {
        blocks_.add(info_of(block), block);
      }
    }
  }
  has_checkpoint_on_disk_ = genesis != nullptr;
  serves_ = serves_ || has_checkpoint_on_disk_;
  if (serves_) install(genesis != nullptr ? checkpoint_in(*genesis) : StableCheckpoint{commit_});
  records_since_snapshot_ = records.size();
  next_proposal_ = now_;
  advance(out);
}

// Some records are snapshots, which hold all blocks and so replace the earlier records.
void Replica::persist(std::vector<Block> blocks, Out& out) {
  ++written_;
  const std::size_t interval = std::max<std::size_t>(config_.retained_blocks, blocks_.size());
  if (++records_since_snapshot_ > interval && released_ == snapshot_) {
    blocks = blocks_.all();
    snapshot_ = written_;
    records_since_snapshot_ = 0;
  }
  if (serves_ && (!std::exchange(has_checkpoint_on_disk_, true) || snapshot_ == written_))
    blocks.push_back(as_genesis(checkpoints_.stable()));
  Persist<Record> write;
  write.records.push_back({safety_, commit_, std::move(blocks)});
  out.push_back(std::move(write));
}

void Replica::persisted(RecordSeq upto, Out& out) {
  if (upto >= snapshot_) released_ = snapshot_;
  // Sending may start the next round, which changes held_.
  while (!held_.empty() && held_.front().record <= upto) {
    const Message message = std::move(held_.front().message);
    held_.erase(held_.begin());
    send(message, out);
  }
}

// A vote goes to the next leader. Proposals and timeouts go to all replicas.
void Replica::send(const Message& message, Out& out) {
  const NodeId self = committee_.self();
  if (const auto* vote = std::get_if<Vote>(&message)) {
    const NodeId collector = committee_.leader(vote->block.round + 1);
    if (collector == self) return receive(self, *vote, out);
    return out.push_back(Send<Message>{collector, message});
  }
  const auto* const proposal = std::get_if<Proposal>(&message);
  if (proposal != nullptr && config_.digests_only) return broadcast(compact(*proposal), out);
  broadcast(message, out);
  if (const auto* timeout = std::get_if<Timeout>(&message)) receive(self, *timeout, out);
}

void Replica::broadcast(const Message& message, Out& out) const {
  for (NodeId peer(1); peer <= NodeId(committee_.nodes); ++peer) {
    if (peer != committee_.self()) out.push_back(Send<Message>{peer, message});
  }
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
