// Replica: recovery from lost messages. A replica that is stuck reports its status, and its peers
// send what it lacks. Without faults, no message is sent from here.
#include <algorithm>

#include "core/pbft/replica.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace {

// The bytes of requests and values that may answer a status. Batches can keep the primary's link
// full, so they leave less room for copies, unless the peer has waited for a long time.
constexpr std::size_t usual_allowance = std::size_t{12} * 1024;
constexpr std::size_t allowance_with_batches = std::size_t{2} * 1024;
constexpr std::size_t allowance_after_waiting = std::size_t{64} * 1024;

std::size_t payload_of(const PrePrepare& proposal) {
  return proposal.request ? bytes_of(*proposal.request) : 0;
}

// A NewView holds several copies of each request, which count once.
std::size_t payload_of(const Message& message) {
  std::size_t bytes = 0;
  if (const auto* proposal = std::get_if<PrePrepare>(&message)) {
    bytes = payload_of(*proposal);
  } else if (const auto* certificate = std::get_if<CommitCertificate>(&message)) {
    bytes = payload_of(certificate->pre_prepare);
  } else if (const auto* change = std::get_if<ViewChange>(&message)) {
    for (const PreparedCertificate& one : change->prepared) bytes += payload_of(one.pre_prepare);
  } else if (const auto* new_view = std::get_if<NewView>(&message)) {
    for (const PrePrepare& one : new_view->pre_prepares) bytes += payload_of(one);
  } else if (const auto* state = std::get_if<State>(&message)) {
    for (const kv::Put& put : state->snapshot.values) bytes += put.key.size() + put.value.size();
  }
  return bytes;
}

}  // namespace

void Replica::check_progress() {
  helped_.clear();
  const bool unfinished = has_unfinished_work();
  const bool is_stalled = std::exchange(checked_at_, executed_) == executed_;
  const bool is_delayed = backlog_.explains_stall(is_stalled, config_.status_interval);
  const bool idle = is_stalled && (!is_delayed || has_gap());
  if (std::exchange(was_unfinished_, unfinished) && unfinished && idle) {
    send_status(nobody, false);
    if (pending_.empty()) return;
    // The client may have reached only this replica.
    const Pending& oldest = pending_.begin()->second;
    const Allowance allowance =
        allowance_for({.view = view_, .executed = executed_, .stable = stable(), .signer = self()});
    if (allowance.one_larger || oldest.bytes * (committee_.nodes - 1) <= allowance.bytes)
      broadcast(oldest.request);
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

// A backlog keeps the requests in order. If a later one is further along, a message was lost.
bool Replica::has_gap() const {
  const auto phase = [](const Slot& slot) {
    return slot.committed ? 3 : slot.prepared ? 2 : slot.proposal ? 1 : 0;
  };
  const auto next = log_.find(executed_.next());
  const int reached = next == log_.end() ? 0 : phase(next->second);
  return std::any_of(log_.upper_bound(executed_), log_.end(),
                     [&](const auto& entry) { return phase(entry.second) > reached; });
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

  Allowance allowance = allowance_for(status);
  if (status.executed < stable()) {
    resend(peer, stable_, allowance);
  } else if (status.stable < stable()) {
    for (const Checkpoint& vote : stable_.checkpoint.votes) send(peer, vote);
  }
  if (status.view < view_ || (status.view == view_ && status.changing_view)) {
    if (changing_view()) {
      resend(peer, view_changes_[self()], allowance);
    } else if (view_ != View() && resends_new_view_to(peer)) {
      resend(peer, new_view_, allowance);
    }
  }
  for (const auto& [sequence, slot] : log_) resend_slot(status, sequence, slot, allowance);
}

// A large message may still be on its way, and copies of it would only slow the link down further.
// It is repeated after a quarter of the view timeout without progress, after half, and then once in
// each view timeout.
Replica::Allowance Replica::allowance_for(const Status& status) {
  Stall& stall = stalls_[status.signer];
  if (stall.view != status.view || stall.executed != status.executed)
    stall = {status.view, status.executed, 0};
  const std::int64_t count = ++stall.statuses;
  const std::int64_t quarter =
      std::max<std::int64_t>(2, config_.view_timeout.ns() / config_.status_interval.ns() / 4);
  if (count == quarter || count == 2 * quarter || count % (4 * quarter) == 0)
    return {allowance_after_waiting, true};
  return {config_.batch_size > 1 ? allowance_with_batches : usual_allowance, false};
}

void Replica::resend(NodeId peer, Message message, Allowance& allowance) {
  const std::size_t bytes = payload_of(message);
  const bool fits = bytes <= allowance.bytes;
  allowance.bytes = fits ? allowance.bytes - bytes : 0;
  if (fits || std::exchange(allowance.one_larger, false)) send(peer, std::move(message));
}

// A NewView can hold megabytes, so only the primary and the peer's next neighbours repeat it. If
// none of them does, the primary has failed and another view change may follow.
bool Replica::resends_new_view_to(NodeId peer) const {
  constexpr std::uint32_t neighbours = 6;
  const std::uint32_t nodes = committee_.nodes;
  return is_primary() || (self().value() + nodes - peer.value()) % nodes <= neighbours;
}

void Replica::resend_slot(const Status& status, Sequence sequence, const Slot& slot,
                          Allowance& allowance) {
  const auto resend_own = [&](const auto& votes) {
    if (const auto* vote = votes.find(self())) send(status.signer, *vote);
  };
  if (sequence > status.stable) resend_own(slot.checkpoints);
  if (sequence <= status.executed) return;
  if (slot.committed) return resend(status.signer, *slot.committed, allowance);
  if (!slot.proposal || status.view > view_) return;
  if (is_primary()) resend(status.signer, *slot.proposal, allowance);
  resend_own(slot.prepares);
  resend_own(slot.commits);
}

}  // namespace built_in
}  // namespace lockstep::pbft
