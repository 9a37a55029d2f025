#include "core/hotstuff/mempool.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

void Mempool::submit(RequestId id, const std::string& command, Effects<Alphabet>& out) {
  const auto reject = [&](const std::string& reason) {
    out.push_back(Answer<Reply>{id, Rejected{reason}});
  };
  if (command.size() > max_command_bytes)
    return reject("the command exceeds " + std::to_string(max_command_bytes) + " bytes; split it");
  if (pending_.size() == max_pending_commands)
    return reject(std::to_string(max_pending_commands) + " commands are waiting; try again later");
  pending_.push_back({id, command, std::nullopt});
}

void Mempool::fill(Proposal& proposal) {
  std::vector<Pending*> taken;
  for (Pending& pending : pending_) {
    if (pending.proposed_in || taken.size() == max_block_commands) continue;
    proposal.commands.push_back(pending.command);
    taken.push_back(&pending);
  }
  if (taken.empty()) return;
  const BlockInfo block = info_of(proposal.block());
  for (Pending* pending : taken) pending->proposed_in = block;
}

void Mempool::committed(const BlockInfo& block, Effects<Alphabet>& out) {
  for (Pending& pending : pending_) {
    if (pending.proposed_in == block) {
      out.push_back(Answer<Reply>{pending.id, Committed{block.height}});
    } else if (pending.proposed_in && pending.proposed_in->height == block.height) {
      pending.proposed_in.reset();
    }
  }
  std::erase_if(pending_, [&](const Pending& pending) {
    return pending.proposed_in && pending.proposed_in->height <= block.height;
  });
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
