// Commits blocks, and fetches those that the replica has missed.
#include "core/hotstuff/replica.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

void Replica::commit_blocks(Out& out) {
  const BlockStore::Path path = blocks_.path_to(safety_.high_qc.block, commit_, config_);
  for (const BlockInfo& info : path.committable) {
    if (info.height > commit_ + 1)
      out.push_back(Notify<Notice>{BlocksSkipped{commit_ + 1, info.height - 1}});
    const Block& block = *blocks_.find(info);
    out.push_back(Notify<Notice>{Decided{info.height, info.id, block.proposer, block.parent.id}});
    mempool_.committed(info, out);
    commit_ = info.height;
    rounds_without_commit_ = 0;
  }
  blocks_.prune(commit_, config_.retained_blocks);
  missing_ = path.missing;
  if (!fetching_) fetch(out);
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
  const BlockResponse response{request.round, blocks_.ancestry(request.block, request.above)};
  if (!response.blocks.empty()) out.push_back(Send<Message>{from, response});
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
