// Proposals that name the clients' requests by their digests. Clients send each request to every
// replica, so a replica can usually restore the proposal by itself. It asks the leader for the
// rest.
#include <utility>

#include "core/base/sha256.hpp"
#include "core/hotstuff/replica.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {

Message compact(Proposal proposal) {
  std::vector<Hash> digests;
  auto next = proposal.commands.begin();
  for (; next != proposal.commands.end() && is_client_command(*next); ++next)
    digests.push_back(sha256(*next));
  if (digests.empty()) return proposal;
  proposal.commands.erase(proposal.commands.begin(), next);
  return CompactProposal{std::move(proposal), std::move(digests)};
}

// The signature can be verified only at the end, so each leader can displace only its own proposal.
void Replica::receive(NodeId from, const CompactProposal& message, Out& out) {
  const Round round = message.proposal.round;
  if (from != committee_.leader(round) || is_stale(round)) return;
  if (message.digests.size() > quorum::max_batch_size + max_block_commands) return;
  Incomplete incomplete{message.proposal, {}};
  std::vector<std::string>& commands = incomplete.proposal.commands;
  commands.insert(commands.begin(), message.digests.size(), std::string());
  CommandRequest request{round, {}};
  for (std::uint32_t position = 0; position < message.digests.size(); ++position) {
    if (const RequestPool::Entry* entry = pool_.find(message.digests[position])) {
      commands[position] = entry->command;
    } else {
      incomplete.missing.emplace(message.digests[position], position);
      request.positions.push_back(position);
    }
  }
  if (incomplete.missing.empty()) return receive(from, incomplete.proposal, out);
  incomplete_[from] = std::move(incomplete);
  out.push_back(Send<Message>{from, std::move(request)});
}

void Replica::receive(NodeId from, const CommandRequest& request, Out& out) {
  const Block* const block = request.round == proposed_.round ? blocks_.find(proposed_) : nullptr;
  if (block == nullptr) return;
  CommandResponse response{request.round, {}};
  std::size_t lowest = 0;
  for (const std::size_t position : request.positions) {
    if (position < lowest || position >= block->commands.size()) return;
    response.commands.push_back(block->commands[position]);
    lowest = position + 1;
  }
  out.push_back(Send<Message>{from, std::move(response)});
}

void Replica::receive(NodeId from, const CommandResponse& response, Out& out) {
  for (const std::string& command : response.commands) {
    if (incomplete_.contains(from)) supply(sha256(command), command, out);
  }
}

void Replica::supply(const Hash& digest, const std::string& command, Out& out) {
  std::vector<Proposal> complete;
  for (auto next = incomplete_.begin(); next != incomplete_.end();) {
    auto& [proposal, missing] = next->second;
    while (const auto found = missing.extract(digest)) proposal.commands[found.mapped()] = command;
    const bool is_over = missing.empty() || is_stale(proposal.round);
    if (missing.empty()) complete.push_back(std::move(proposal));
    next = is_over ? incomplete_.erase(next) : std::next(next);
  }
  for (const Proposal& proposal : complete) receive(proposal.signer, proposal, out);
}

}  // namespace built_in
}  // namespace lockstep::hotstuff
