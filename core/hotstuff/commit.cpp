// Commits blocks, and fetches those that the replica has missed.
#include <algorithm>
#include <utility>

#include "core/hotstuff/replica.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

void Replica::commit_blocks(Out& out) {
  // The store depends on every block, so only a checkpoint lets its replica skip any.
  Config rules = config_;
  if (serves_) rules.retained_blocks = UINT32_MAX;
  const BlockStore::Path path = blocks_.path_to(safety_.high_qc.block, commit_, rules);
  for (const BlockInfo& info : path.committable) {
    if (info.height > commit_ + 1)
      out.push_back(Notify<Notice>{BlocksSkipped{commit_ + 1, info.height - 1}});
    const Block& block = *blocks_.find(info);
    out.push_back(Notify<Notice>{Decided{info.height, info.id, block.proposer, block.parent.id}});
    mempool_.committed(info, out);
    commit_ = info.height;
    rounds_without_commit_ = 0;
    if (serves_) execute(block, out);
  }
  blocks_.prune(pruned_height(), 0);
  missing_ = path.missing;
  if (!fetching_) fetch(out);
}

// The blocks up to this height are no longer kept.
Height Replica::pruned_height() const {
  const Height old = commit_ - std::min<Height>(commit_, config_.retained_blocks);
  return serves_ ? std::min(old, checkpoints_.stable().height) : old;
}

// Asks a random peer, so that a silent peer delays the replica only briefly.
void Replica::fetch(Out& out) {
  fetching_ = missing_ && committee_.nodes > 1;
  if (!fetching_) return;
  const auto skipped = static_cast<std::uint32_t>(random_.below(committee_.nodes - 1));
  const NodeId peer((committee_.self().value() + skipped) % committee_.nodes + 1);
  out.push_back(Send<Message>{peer, BlockRequest{round_, *missing_, commit_}});
  set(Timer::fetch, config_.round_timeout / 2, out);
}

void Replica::receive(NodeId from, const BlockRequest& request, Out& out) {
  BlockResponse response{request.round, blocks_.ancestry(request.block, request.above)};
  if (serves_) {
    const StableCheckpoint& stable = checkpoints_.stable();
    const bool lacks_blocks = response.blocks.empty() || request.above < pruned_height();
    if (lacks_blocks && request.above < stable.height && !stable.votes.empty())
      return send_state(from, request.round, out);
    // The response must not hold up this replica's next proposal.
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < response.blocks.size() && bytes < batch_limit_.bytes();)
      bytes += bytes_of(response.blocks[count++]);
    response.blocks.resize(count);
  }
  if (!response.blocks.empty()) out.push_back(Send<Message>{from, std::move(response)});
}

void Replica::receive(NodeId, const BlockResponse& response, Out& out) {
  for (const Block& block : response.blocks) {
    if (!missing_ || info_of(block) != *missing_) continue;
    blocks_.add(*missing_, block);
    missing_ = block.parent;
    fetching_ = false;
  }
  commit_blocks(out);
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
