// Replica: recovery from lost messages. A replica that is stuck reports its status, and its peers
// send what it lacks. Without faults, no message is sent from here.
#include <algorithm>

#include "core/pbft/replica.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace {

// A status is answered with this many bytes of requests, or with one larger proposal.
constexpr std::size_t small_resend = std::size_t{32} * 1024;

std::size_t request_bytes(const std::optional<CommitCertificate>& committed,
                          const std::optional<PrePrepare>& accepted) {
  if (!committed && !accepted) return 0;
  const PrePrepare& proposal = committed ? committed->pre_prepare : *accepted;
  return proposal.request ? bytes_of(*proposal.request) : 0;
}

}  // namespace

void Replica::check_progress() {
  helped_.clear();
  const bool unfinished = has_unfinished_work();
  const bool idle = std::exchange(checked_at_, executed_) == executed_;
  if (std::exchange(was_unfinished_, unfinished) && unfinished && idle) {
    send_status(nobody, false);
    // The client may have reached only this replica.
    if (!pending_.empty()) broadcast(pending_.begin()->second.request);
  } else if (idle) {
    for (NodeId peer(1); peer <= NodeId(committee_.nodes); ++peer) {
      if (peer != self() && reached_[peer] < executed_) send_status(peer, false);
    }
  }
}

bool Replica::has_unfinished_work() const {
  if (changing_view() || !pending_.empty()) return true;
  if (executed_ < std::max(last_accepted_, last_reproposed())) return true;
  if (executed_.value() - stable().value() >= config_.checkpoint_interval) return true;
  return std::any_of(log_.upper_bound(executed_), log_.end(), [](const auto& entry) {
    return entry.second.prepared || entry.second.committed;
  });
}

void Replica::send_status(NodeId to, bool is_answer) {
  send(to, committee_.sign(Status{view_, changing_view(), executed_, stable(), is_answer}));
}

// Each peer gets help once per interval, so that a faulty one cannot cause a storm of messages.
void Replica::help(NodeId peer, const Status& status) {
  if (peer == self() || peer != status.signer) return;
  reached_[peer] = status.executed;
  if (!helped_.insert(peer).second) return;
  if (!status.is_answer) send_status(peer, true);

  if (status.executed < stable()) {
    send(peer, stable_);
  } else if (status.stable < stable()) {
    for (const Checkpoint& vote : stable_.checkpoint.votes) send(peer, vote);
  }
  if (status.view < view_ || (status.view == view_ && status.changing_view)) {
    if (changing_view()) {
      send(peer, view_changes_[self()]);
    } else if (view_ != View() && resends_new_view_to(peer)) {
      send(peer, new_view_);
    }
  }
  std::size_t bytes = 0;
  for (const auto& [sequence, slot] : log_) {
    const bool is_first = bytes == 0;
    if (sequence > status.executed) bytes += request_bytes(slot.committed, slot.proposal);
    resend_slot(status, sequence, slot,
                bytes <= small_resend || (is_first && has_waited_for_large_proposal(status)));
  }
}

// The proposal may still be on its way, and copies of it would only slow the link down further. It
// is repeated for the second, fourth and eighth status, and then for every eighth.
bool Replica::has_waited_for_large_proposal(const Status& status) {
  Stall& stall = stalls_[status.signer];
  if (stall.executed != status.executed) stall = {status.executed, 0};
  ++stall.statuses;
  return stall.statuses == 2 || stall.statuses == 4 || stall.statuses % 8 == 0;
}

// A NewView can hold megabytes, so only the primary and the peer's next neighbours repeat it. If
// none of them does, the primary has failed and another view change may follow.
bool Replica::resends_new_view_to(NodeId peer) const {
  constexpr std::uint32_t neighbours = 6;
  const std::uint32_t nodes = committee_.nodes;
  return is_primary() || (self().value() + nodes - peer.value()) % nodes <= neighbours;
}

void Replica::resend_slot(const Status& status, Sequence sequence, const Slot& slot,
                          bool with_request) {
  const auto resend_own = [&](const auto& votes) {
    if (const auto* vote = votes.find(self())) send(status.signer, *vote);
  };
  if (sequence > status.stable) resend_own(slot.checkpoints);
  if (sequence <= status.executed) return;
  if (slot.committed && with_request) return send(status.signer, *slot.committed);
  if (!slot.proposal || status.view > view_) return;
  if (is_primary() && with_request) send(status.signer, *slot.proposal);
  resend_own(slot.prepares);
  resend_own(slot.commits);
}

}  // namespace built_in
}  // namespace lockstep::pbft
