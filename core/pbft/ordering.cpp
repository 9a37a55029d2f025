// Replica: the three phases that order a request within a view, and its execution.
#include <algorithm>

#include "core/pbft/replica.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace {

template <class Vote>
void add_vote(FlatMap<NodeId, Vote>& votes, const Vote& vote) {
  const Vote* const known = votes.find(vote.signer);
  if (known == nullptr || known->view < vote.view) votes[vote.signer] = vote;
}

// Returns `needed` votes for the proposal, or nothing if there are fewer.
template <class Vote>
std::optional<std::vector<Vote>> votes_for(const PrePrepare& proposal,
                                           const FlatMap<NodeId, Vote>& votes, std::size_t needed) {
  if (votes.size() < needed) return std::nullopt;
  std::vector<Vote> found;
  found.reserve(needed);
  for (const auto& [signer, vote] : votes) {
    if (found.size() < needed && matches(vote, proposal)) found.push_back(vote);
  }
  if (found.size() < needed) return std::nullopt;
  return found;
}

}  // namespace

// The primary uses only half of the window, because the backups' checkpoints may lag behind.
void Replica::propose(Instant now, Out& out) {
  if (changing_view() || !is_primary()) return;
  for (; !open_batches_.empty() && open_batches_.front().sequence <= executed_;
       open_batches_.pop_front())
    batch_limit_.observe(open_batches_.front().bytes, now - open_batches_.front().proposed);
  while (!unproposed_.empty() && open_batches_.size() < config_.open_batches) {
    const Sequence last = std::max({last_accepted_, last_reproposed(), executed_});
    if (last.value() - stable().value() >= config_.window() / 2 || exhausts_view(last)) return;
    const std::optional<Request> batch = take_batch(last == executed_);
    if (!batch) return;
    if (config_.batch_size > 1) open_batches_.push_back({last.next(), now, bytes_of(*batch)});
    accept(committee_.sign(PrePrepare{view_, last.next(), digest_of(batch), batch}), out);
  }
}

// A batch that is not full waits until all earlier ones have been executed. Batches therefore grow
// with the load, and a lone request does not wait at all.
std::optional<Request> Replica::take_batch(bool is_idle) {
  std::size_t count = 0, bytes = 0;
  auto end = unproposed_.begin();
  for (; end != unproposed_.end() && count < config_.batch_size; ++end, ++count) {
    bytes += pending_.at(*end).bytes;
    if (count > 0 && bytes > batch_limit_.bytes()) break;
  }
  if (!is_idle && count < config_.batch_size && bytes < batch_limit_.bytes()) return std::nullopt;
  std::vector<Request> requests;
  for (auto next = unproposed_.begin(); next != end; next = unproposed_.erase(next))
    requests.push_back(pending_.at(*next).request);
  return batch_of(std::move(requests));
}

void Replica::on(const PrePrepare& proposal, Out& out) {
  if (proposal.view != view_) return;
  if (changing_view()) {
    if (in_window(proposal.sequence)) log_[proposal.sequence].early = proposal;
  } else if (proposal.sequence > last_reproposed()) {
    accept(proposal, out);
  }
}

void Replica::accept(const PrePrepare& proposal, Out& out) {
  if (!in_window(proposal.sequence)) return;
  Slot& slot = log_[proposal.sequence];
  if (slot.proposal) return;
  slot.proposal = proposal;
  persist(proposal, out);
  vote_for(slot, out);
}

void Replica::vote_for(Slot& slot, Out& out) {
  const PrePrepare& proposal = *slot.proposal;
  last_accepted_ = std::max(last_accepted_, proposal.sequence);
  for (const Request& request : requests_in(proposal.request)) {
    on(request, out);
    if (const auto place = place_of(request)) unproposed_.erase(*place);
  }
  if (!is_primary()) {
    const Prepare vote = committee_.sign(Prepare{view_, proposal.sequence, proposal.digest});
    slot.prepares[self()] = vote;
    broadcast(vote);
  } else if (proposal.sequence > last_reproposed()) {
    broadcast(proposal);
  }
  count_votes(slot, out);
}

void Replica::on(const Prepare& vote, Out& out) {
  if (!in_window(vote.sequence) || vote.view < view_) return;
  Slot& slot = log_[vote.sequence];
  add_vote(slot.prepares, vote);
  count_votes(slot, out);
}

void Replica::on(const Commit& vote, Out& out) {
  Sequence& reached = reached_[vote.signer];
  reached = std::max(reached, vote.sequence);
  if (!in_window(vote.sequence) || vote.view < view_) return;
  Slot& slot = log_[vote.sequence];
  add_vote(slot.commits, vote);
  count_votes(slot, out);
}

void Replica::count_votes(Slot& slot, Out& out) {
  if (!slot.proposal) return;
  const PrePrepare& proposal = *slot.proposal;
  if (!slot.prepared || slot.prepared->pre_prepare.view < view_) {
    auto prepares = votes_for(proposal, slot.prepares, committee_.quorum() - 1);
    if (!prepares) return;
    slot.prepared = {proposal, *std::move(prepares)};
    persist(*slot.prepared, out);
    broadcast(committee_.sign(Commit{view_, proposal.sequence, proposal.digest}));
  }
  if (slot.committed) return;
  if (auto commits = votes_for(proposal, slot.commits, committee_.quorum()))
    on(CommitCertificate{proposal, *std::move(commits)}, out);
}

// A commit certificate is final, whatever view this replica is in.
void Replica::on(const CommitCertificate& certificate, Out& out) {
  if (!in_window(certificate.pre_prepare.sequence)) return;
  Slot& slot = log_[certificate.pre_prepare.sequence];
  if (slot.committed) return;
  slot.committed = certificate;
  persist(certificate, out);
}

void Replica::execute(Out& out) {
  for (auto next = log_.upper_bound(executed_); next != log_.end(); ++next) {
    auto& [sequence, slot] = *next;
    if (sequence != executed_.next() || !slot.committed) break;
    executed_ = sequence;
    const std::optional<Request>& request = slot.committed->pre_prepare.request;
    if (request) service_.execute(sequence, *request);
    out.emplace_back(Notify<Notice>{Decided{sequence, request}});
    for (const Request& one : requests_in(request)) {
      if (const auto place = places_.find(lane_of(one)); place != places_.end())
        answer_executed(place->second, out);
    }
    if (sequence.value() % config_.checkpoint_interval == 0) take_checkpoint(slot);
  }
  if (!changing_view() && exhausts_view(executed_)) start_view_change(view_.next(), out);
}

}  // namespace built_in
}  // namespace lockstep::pbft
