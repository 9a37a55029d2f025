#include "core/hotstuff/replica.hpp"

#include <algorithm>
#include <utility>

#include "core/base/overloaded.hpp"

namespace lockstep::hotstuff {
inline namespace built_in {
namespace {

bool within_limits(const std::vector<std::string>& commands) {
  std::size_t submitted = 0;
  for (const std::string& command : commands) {
    const bool is_request = is_client_command(command);
    if (command.size() > (is_request ? max_request_bytes : max_command_bytes)) return false;
    if (!is_request) ++submitted;
  }
  return submitted <= max_block_commands &&
         commands.size() <= max_block_commands + quorum::max_batch_size;
}

// Moves the clients' public keys into a keyring of their own.
quorum::Keyring take_client_keys(quorum::Keyring& all) {
  quorum::Keyring clients{all.scheme, all.self, {}, {}};
  const auto first = all.keys.lower_bound(NodeId(client_base));
  for (auto next = first; next != all.keys.end(); ++next)
    clients.keys.insert(next->first, next->second);
  all.keys.erase(first, all.keys.end());
  return clients;
}

}  // namespace

Replica::Replica(quorum::Committee committee, Config config, Random random)
    : committee_(std::move(committee)),
      config_(config),
      random_(random),
      client_keys_(take_client_keys(committee_.keys)),
      serves_(!client_keys_.keys.empty()),
      checkpoints_(config.checkpoint_interval, committee_.f() + 1),
      batch_limit_(config.round_timeout) {
  if (config_.quorum == 0) config_.quorum = committee_.quorum();
}

void Replica::step(Instant now, const Event<Alphabet>& event, Out& out) {
  now_ = now;
  const Overloaded handlers{
      [&](const Started<Record>& started) { recover(started.records, out); },
      [&](const Received<Message>& in) {
        std::visit([&](const auto& message) { receive(in.from, message, out); }, in.message);
      },
      [&](const TimerFired<Timer>& fired) { fire(fired, out); },
      [&](const Requested<Submit>& in) {
        const std::string& command = in.request.command;
        if (serves_ && is_client_command(command)) return ask(in.id, command, out);
        mempool_.submit(in.id, command, out);
      },
      [&](const Persisted& done) { persisted(done.upto, out); },
      [](const Sampled&) {}};
  std::visit(handlers, event);
}

void Replica::fire(const TimerFired<Timer>& fired, Out& out) {
  if (fired.epoch != epochs_[static_cast<std::size_t>(fired.timer)]) return;
  switch (fired.timer) {
    case Timer::round: return time_out(out);
    case Timer::propose: return propose(out);
    case Timer::fetch: return fetch(out);
  }
}

void Replica::propose(Out& out) {
  if (!leads(round_) || round_ <= safety_.last_voted) return;
  if (now_ < next_proposal_) return set(Timer::propose, next_proposal_ - now_, out);
  const auto nonce = static_cast<std::uint32_t>(random_.below(UINT32_MAX));
  Proposal proposal{round_, nonce, {}, safety_.high_qc, safety_.high_tc, committee_.self()};
  if (serves_) proposal.commands = next_batch();
  mempool_.fill(proposal);
  const Block block = proposal.block();
  const BlockInfo info = info_of(block);
  if (serves_) proposed_ = info;
  out.push_back(Notify<Notice>{Proposed{info.height, info.id}});
  // The record of the leader's own vote prevents a second proposal after a restart.
  held_.push_back({written_.next(), committee_.sign(std::move(proposal))});
  vote_for(info, block, out);
}

void Replica::receive(NodeId, const Proposal& proposal, Out& out) {
  if (proposal.round == 0 || proposal.signer != committee_.leader(proposal.round)) return;
  if (!within_limits(proposal.commands) || !committee_.verify(proposal)) return;
  if (!accept_certificates(proposal.round, proposal.qc, proposal.tc)) return;
  const Block block = proposal.block();
  const BlockInfo info = info_of(block);
  const bool is_late = proposal.round < round_ || (proposal.round == round_ && timed_out_);
  if (serves_ && is_late && proposal.round > safety_.high_qc.block.round)
    batch_limit_.observe(bytes_of(block), config_.round_timeout);
  if (info == missing_) blocks_.add(info, block);
  advance(out);
  if (proposal.round != round_ || proposal.round <= safety_.last_voted) return;
  if (may_extend(config_.commit_rule, safety_, block.parent, proposal.tc))
    return vote_for(info, block, out);
  out.push_back(Notify<Notice>{VoteWithheld{round_, proposal.signer, block.parent.round}});
}

// The ancestors may still be missing. They are certified, so honest replicas have stored them.
void Replica::vote_for(const BlockInfo& info, const Block& block, Out& out) {
  blocks_.add(info, block);
  next_proposal_ = now_ + config_.block_interval;
  safety_.last_voted = round_;
  vote_ = committee_.sign(Vote{info});
  persist({block}, out);
  held_.push_back({written_, *vote_});
}

void Replica::receive(NodeId, const Vote& vote, Out& out) {
  if (vote.block.round <= safety_.high_qc.block.round || !committee_.verify(vote)) return;
  Vote& latest = votes_[vote.signer];
  if (vote.block.round <= latest.block.round) return;
  latest = vote;
  QuorumCertificate qc{vote.block, {}};
  for (const auto& [voter, cast] : votes_) {
    if (cast.block == vote.block) qc.votes.push_back({voter, cast.signature});
  }
  if (qc.votes.size() < config_.quorum) return;
  adopt(qc);
  advance(out);
}

void Replica::set(Timer timer, Duration delay, Out& out) {
  out.push_back(SetTimer<Timer>{timer, ++epochs_[static_cast<std::size_t>(timer)], now_ + delay});
}

bool Replica::leads(Round round) const { return committee_.leader(round) == committee_.self(); }

}  // namespace built_in
}  // namespace lockstep::hotstuff
