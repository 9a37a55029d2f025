// Replica: the view change, which replaces the primary and keeps every prepared request.
#include <algorithm>
#include <functional>

#include "core/pbft/replica.hpp"
#include "core/pbft/validation.hpp"

namespace lockstep::pbft {
inline namespace built_in {

void Replica::move_to(View view) {
  if (view <= view_) return;
  view_ = view;
  view_alarm_.running = false;
  last_accepted_ = {};
  for (auto& [sequence, slot] : log_) slot.proposal.reset();
  for (const auto& [place, pending] : pending_) unproposed_.insert(place);
  open_batches_.clear();
}

void Replica::start_view_change(View view, Out& out) {
  move_to(view);
  view_timeout_ = std::min(view_timeout_ * 2, config_.max_view_timeout);
  ViewChange change{view, stable_.checkpoint, {}};
  for (const auto& [sequence, slot] : log_) {
    if (slot.prepared) change.prepared.push_back(*slot.prepared);
  }
  change = committee_.sign(std::move(change));
  persist(change, out);
  broadcast(change);
  on(change, out);
}

void Replica::on(const ViewChange& change, Out& out) {
  ViewChange& known = view_changes_[change.signer];
  if (change.view <= known.view) return;
  known = change;
  // Among f+1 replicas at least one is correct.
  const View suggested = view_reached_by(committee_.f() + 1);
  if (suggested > view_) return start_view_change(suggested, out);
  if (!changing_view() || !is_primary() || view_reached_by(committee_.quorum()) < view_) return;

  NewView new_view{view_, {}, {}};
  for (const auto& [signer, one] : view_changes_) {
    if (one.view == view_) new_view.view_changes.push_back(one);
  }
  if (new_view.view_changes.size() < committee_.quorum()) return;
  for (PrePrepare& proposal : reproposals(view_, new_view.view_changes))
    new_view.pre_prepares.push_back(committee_.sign(std::move(proposal)));
  on(committee_.sign(std::move(new_view)), out);
}

void Replica::on(const NewView& new_view, Out& out) {
  if (new_view.view < view_ || new_view.view == new_view_.view) return;
  move_to(new_view.view);
  new_view_ = new_view;
  persist(new_view, out);
  if (is_primary()) broadcast(new_view);
  out.emplace_back(Notify<Notice>{EnteredView{view_, primary()}});
  accept_reproposals(out);
  for (auto& [sequence, slot] : log_) {
    if (const auto early = std::exchange(slot.early, {})) on(*early, out);
  }
}

void Replica::accept_reproposals(Out& out) {
  if (changing_view()) return;
  for (const PrePrepare& proposal : new_view_.pre_prepares) accept(proposal, out);
}

// The highest view that so many replicas have asked for or passed.
View Replica::view_reached_by(std::size_t replicas) const {
  if (view_changes_.size() < replicas) return {};
  std::vector<View> views;
  views.reserve(view_changes_.size());
  for (const auto& [signer, change] : view_changes_) views.push_back(change.view);
  std::sort(views.begin(), views.end(), std::greater<>());
  return views[replicas - 1];
}

// The primary is free to assign only the sequence numbers above this one.
Sequence Replica::last_reproposed() const {
  return new_view_.pre_prepares.empty() ? latest_checkpoint(new_view_.view_changes)
                                        : new_view_.pre_prepares.back().sequence;
}

bool Replica::exhausts_view(Sequence sequence) const {
  return config_.requests_per_view > 0 &&
         sequence.value() >= last_reproposed().value() + config_.requests_per_view;
}

}  // namespace built_in
}  // namespace lockstep::pbft
