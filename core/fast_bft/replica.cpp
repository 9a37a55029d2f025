#include "core/fast_bft/replica.hpp"

#include <utility>

namespace lockstep::fast_bft {
inline namespace built_in {
namespace {

template <class T>
std::vector<T> values_of(const std::map<NodeId, T>& collected) {
  std::vector<T> values;
  for (const auto& entry : collected) values.push_back(entry.second);
  return values;
}

}  // namespace

Replica::Replica(quorum::Committee committee, Config config, Random random)
    : committee_(std::move(committee)),
      config_(config),
      input_(static_cast<Value>(random.below(1'000'000))) {}

void Replica::step(Instant now, const Event<Alphabet>& event, Out& out) {
  if (std::holds_alternative<Started<Nothing>>(event)) return enter_next_view(now, out);
  if (const auto* in = std::get_if<Received<Message>>(&event))
    return send(committee_.self(), in->message, out);
  const auto* fired = std::get_if<TimerFired<Timer>>(&event);
  if (fired == nullptr || fired->epoch != TimerEpoch(view_)) return;
  if (fired->timer == Timer::view) return enter_next_view(now, out);
  start_slow_path(out);
}

void Replica::enter_next_view(Instant now, Out& out) {
  const TimerEpoch epoch(++view_);
  statuses_.clear();
  votes_.clear();
  confirmations_.clear();
  out.push_back(SetTimer<Timer>{Timer::view, epoch, now + config_.view_duration});
  if (leader() == committee_.self()) {
    out.push_back(SetTimer<Timer>{Timer::slow_path, epoch, now + config_.view_duration / 2});
    if (view_ == 1) propose(out);
  }
  if (view_ > 1) send(leader(), committee_.sign(Status{view_, last_vote_, certificate_}), out);
}

void Replica::receive(const Status& status, Out& out) {
  if (leader() != committee_.self() || view_ == 1 || !is_valid(status)) return;
  if (statuses_.emplace(status.signer, status).second && statuses_.size() == quorum_size())
    propose(out);
}

void Replica::propose(Out& out) {
  const std::vector<Status> statuses = values_of(statuses_);
  const auto value = select_value(config_.selection, statuses, committee_.f(), input_);
  if (!value) return out.push_back(Notify<Notice>{Stuck{view_}});
  if (*value == input_) out.push_back(Notify<Notice>{Proposed{input_}});
  broadcast(committee_.sign(Proposal{{view_, *value}, statuses}), out);
}

void Replica::receive(const Proposal& proposal, Out& out) {
  if (proposal.ballot.view != view_ || last_vote_.view == view_) return;
  if (proposal.signer != leader() || !committee_.verify(proposal)) return;
  if (view_ > 1 && !is_justified(proposal)) return;
  last_vote_ = proposal.ballot;
  send(leader(), committee_.sign(Vote{last_vote_, false}), out);
}

void Replica::receive(const Vote& vote, Out& out) {
  if (vote.ballot != last_vote_ || vote.ballot.view != view_ || !committee_.verify(vote)) return;
  auto& collected = vote.confirms ? confirmations_ : votes_;
  const std::uint32_t needed = vote.confirms ? quorum_size() : committee_.nodes;
  if (collected.emplace(vote.signer, vote).second && collected.size() == needed)
    broadcast(Decision{last_vote_, values_of(collected)}, out);
}

void Replica::start_slow_path(Out& out) {
  if (votes_.size() >= quorum_size() && votes_.size() < committee_.nodes)
    broadcast(Certificate{last_vote_, values_of(votes_)}, out);
}

void Replica::receive(const Certificate& certificate, Out& out) {
  const Ballot& ballot = certificate.ballot;
  if (ballot.view != view_ || !proves(certificate.votes, {ballot, false}, quorum_size())) return;
  certificate_ = certificate;
  send(leader(), committee_.sign(Vote{ballot, true}), out);
}

void Replica::receive(const Decision& decision, Out& out) {
  if (decided_) return;
  const bool fast = proves(decision.votes, {decision.ballot, false}, committee_.nodes);
  if (!fast && !proves(decision.votes, {decision.ballot, true}, quorum_size())) return;
  decided_ = decision.ballot.value;
  out.push_back(Notify<Notice>{Decided{*decided_, fast}});
}

bool Replica::is_valid(const Status& status) const {
  const Certificate& certificate = status.certificate;
  return status.view == view_ && committee_.verify(status) &&
         (certificate == Certificate{} ||
          proves(certificate.votes, {certificate.ballot, false}, quorum_size()));
}

bool Replica::is_justified(const Proposal& proposal) const {
  NodeId previous;
  for (const Status& status : proposal.statuses) {
    if (status.signer <= previous || !is_valid(status)) return false;
    previous = status.signer;
  }
  const Value value = proposal.ballot.value;
  return proposal.statuses.size() == quorum_size() &&
         select_value(config_.selection, proposal.statuses, committee_.f(), value) == value;
}

// Whether enough different replicas have signed the statement.
bool Replica::proves(const std::vector<Vote>& votes, const Vote& statement,
                     std::uint32_t needed) const {
  NodeId previous;
  for (const Vote& vote : votes) {
    if (vote.ballot != statement.ballot || vote.confirms != statement.confirms) return false;
    if (vote.signer <= previous || !committee_.verify(vote)) return false;
    previous = vote.signer;
  }
  return votes.size() >= needed;
}

// A message to this replica is handled at once.
void Replica::send(NodeId to, const Message& message, Out& out) {
  if (to != committee_.self()) return out.push_back(Send<Message>{to, message});
  std::visit([&](const auto& one) { receive(one, out); }, message);
}

void Replica::broadcast(const Message& message, Out& out) {
  for (NodeId to(1); to <= NodeId(committee_.nodes); ++to) send(to, message, out);
}

}  // namespace built_in
}  // namespace lockstep::fast_bft
