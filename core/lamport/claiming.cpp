// The leader's side of a term. The steps are those of Paxos (Lamport, "Paxos Made Simple", 2001).
//
// 1. The leader claims a term in its reports. Its followers promise it, and return their views.
// 2. It collects the entries of the latest of these views, and proposes that view for its term.
// 3. Once a majority has accepted the view, the term is open. Each entry that the leader stamps now
//    extends the view, and is committed when a majority holds it without a later promise.
//
// The leader's clock has passed every stamp of the view, so the log only grows at its end.
#include <algorithm>
#include <utility>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {
namespace {

// A member that has turned to another leader may just stop reporting.
auto is_follower(Instant now, const Config& config) {
  return [now, timeout = silence_timeout(config)](const Peers::Peer& peer) {
    return peer.status && peer.status->follows && peer.status_heard &&
           now - *peer.status_heard < timeout;
  };
}

}  // namespace

void Lamport::pursue_term(Instant now) {
  if (!leads() || stream_ == nobody) return claim_.reset();
  // Members may disagree about an appointment for long, so that no leader has a quorum. An
  // appointed rival therefore leaves the term to the Bully's coordinator, as do its followers.
  if (claim_ && is_appointed() && !std::get<Replicated>(mode_).coordinates() &&
      !is_quorum(is_follower(now, config_))) {
    if (claim_->is_open) claim_term(now);
    if (claim_->is_rival) return;
  }
  if (!claim_ || claim_->term != agreement_.promised) claim_term(now);
  // A Summary is written before the entries of its step, and must not name any of them.
  if (agreement_.accepted.term != claim_->term && records_.empty() && may_extend_stream())
    propose_view();
  if (!has_accepted()) return;
  if (agreement_.committed.term != claim_->term) {
    if (!is_quorum([](const Peers::Peer& peer) { return peer.confirmed.has_value(); })) return;
    adopt_committed(agreement_.accepted);
  }
  Number& committed = agreement_.committed.upto[stream_];
  if (committed < log_.durable(stream_)) committed = std::max(committed, held_by_quorum(stream_));
}

// The claim need not be durable: the view is, before anybody hears of it.
void Lamport::claim_term(Instant now) {
  for (const NodeId node : others_) {
    Peers::Peer& peer = peers_[node];
    if (peer.status) agreement_.promised = std::max(agreement_.promised, peer.status->promised);
    peer.promise.reset();
    peer.confirmed.reset();
  }
  agreement_.promised = term_after(agreement_.promised, stream_);
  claim_ = Claim{agreement_.promised, claim_ && !claim_->is_open ? claim_->since : now};
  for (const NodeId node : others_) say_holding(node, false);
}

// Any quorum will do, so the leader does not depend on a member whose entries fail to arrive.
void Lamport::propose_view() {
  const auto is_collected = [&](const Peers::Peer& peer) {
    return peer.promise && includes(log_.durable(), peer.promise->view.upto);
  };
  if (!is_quorum(is_collected)) return;
  TermPromise latest = own_promise();
  for (const NodeId node : others_) {
    const std::optional<TermPromise>& promise = peers_[node].promise;
    if (promise && is_collected(peers_[node]) &&
        std::pair(promise->view.term, promise->interrupted) >
            std::pair(latest.view.term, latest.interrupted))
      latest = *promise;
  }
  View& view = latest.view;
  // Only after a restore or a forced recovery does a quorum lack a committed view.
  if (view.term < agreement_.committed.term) view = agreement_.committed;
  const Counts held = log_.accepted();
  view.limit_to(held);
  for (const auto& [stream, last] : held) {
    if (!latest.interrupted && stream != stream_of(view.term))
      view.exclude({stream, count_of(view.upto, stream).next(), last});
  }
  view.term = agreement_.promised;
  view.upto = held;
  own_stream_ = OwnStream::used;
  accept_view(std::move(view));
}

// A term opens once its view is shown, so that the leader recognises every repeated post.
void Lamport::use_term(Turn turn) {
  if (!claim_) return;
  if (!claim_->is_open && agreement_.committed.term == claim_->term &&
      includes(examined_, agreement_.committed.upto)) {
    claim_->is_open = true;
    claim_->is_rival = false;
    stamp_pending(turn.out);
  }
  if (claim_->is_open) return adopt_orphans(turn);
  if (claim_->is_rival || turn.now - claim_->since < config_.election.heartbeat_timeout ||
      is_quorum(is_follower(turn.now, config_)))
    return;
  claim_->is_rival = true;
  stamp_pending(turn.out);
}

void Lamport::adopt_orphans(Turn turn) {
  const View& view = agreement_.committed;
  for (const auto& [stream, durable] : log_.durable()) {
    const Number end = stream == stream_ ? count_of(agreement_.accepted.upto, stream) : durable;
    const Number done = std::max(count_of(adopted_, stream), log_.dropped(stream));
    if (end <= done) continue;
    const auto adopt_range = [&](EntryRange range) {
      for (Number next = std::max(range.first, done.next()); next <= range.last; ++next)
        adopt_orphan(turn, log_.at(range.stream, next));
    };
    for (const EntryRange& range : view.excluded) {
      if (range.stream == stream) adopt_range(range);
    }
    adopt_range({stream, count_of(view.upto, stream).next(), end});
    adopted_[stream] = end;
  }
}

// An orphan's message gets a new stamp, unless the log has it or may have dropped it.
void Lamport::adopt_orphan(Turn turn, const Entry& orphan) {
  if (orphan.stamp <= log_.horizon()) return;
  // A new stamp may add a stream to the log, which moves the entries.
  const Origin origin = orphan.origin;
  const Stamp dropped = orphan.stamp;
  std::optional<Stamp> kept = safe_stamp(origin);
  if (!kept) {
    Pending& post = pending_for(turn.now, origin, orphan.text);
    stamp_if_due(origin, post, turn.out);
    kept = post.stamp;
  }
  turn.out.emplace_back(Notify<Notice>{Merged{*kept, dropped}});
}

}  // namespace lockstep::lamport
