// Every member's side of the terms: it promises, accepts views, and passes on what is committed.
// The leader's side is in claiming.cpp.
//
// While a member without terms takes part, the cluster is mixed. All members then work as that one
// does: they show each durable entry, and any majority acknowledges it.
#include <algorithm>
#include <utility>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

// Under a roster without folders, a version that reads no Summary may open the records again.
bool Lamport::supports_terms() const {
  return std::holds_alternative<Replicated>(mode_) && (is_fixed_ || roster_.names_folders());
}

bool Lamport::has_accepted() const {
  return agreement_.accepted.term == agreement_.promised && !agreement_.interrupted && is_saved();
}

Number Lamport::status_for(NodeId node) const {
  const bool is_backed =
      claim_ && claim_->is_rival && node == std::get<Replicated>(mode_).coordinator();
  return packed(MemberStatus{.promised = agreement_.promised,
                             .has_accepted = has_accepted(),
                             .follows = node == leader() || is_backed,
                             .has_bad_disk = has_bad_disk_,
                             .hears_earlier_version = hears_earlier_version_});
}

void Lamport::save_agreement() {
  if (!supports_terms()) return;
  due_ = std::max(due_, Due::summary);
  agreement_record_.reset();
}

// `held` is what the same report says about this node's stream, if its copies count.
void Lamport::hear_status(Turn turn, NodeId from, LamportTime time, Number stamped,
                          std::optional<Number> held) {
  Peers::Peer& peer = peers_[from];
  if (!supports_terms() || time < peer.status_time) return;
  const std::optional<MemberStatus> status = status_in(stamped);
  // The reports of one step have the same time.
  if (time == peer.status_time && status && peer.status && status->promised < peer.status->promised)
    return;
  peer.status = status;
  peer.status_time = time;
  peer.status_heard = turn.now;
  fitness_.note_disk(from, status && status->has_bad_disk);
  if (is_mixed_ || !status || status->hears_earlier_version) review_versions(turn);
  if (is_mixed_ || !status) return;
  if (claim_ && status->promised == claim_->term && status->has_accepted && held)
    peer.confirmed = held;
  // Under an appointment, the Bully's coordinator may still lead others and need this node.
  if (from != leader() && from == std::get<Replicated>(mode_).coordinator() &&
      from == node_of(stream_of(status->promised)))
    peer.owed = true;
  if (status->promised <= agreement_.promised) return;
  // Only the term of a leader and its own followers matters, or two leaders would outbid each other
  // without end.
  const bool is_followed = status_in(status_for(from)).value_or(MemberStatus()).follows;
  if (!(is_followed || (leads() && status->follows)) || fitness_.is_full()) return;
  agreement_.promised = status->promised;
  save_agreement();
}

void Lamport::review_versions(Turn turn) {
  if (!std::holds_alternative<Replicated>(mode_) || roster_.voters.empty()) return;
  bool is_mixed = !supports_terms();
  hears_earlier_version_ = false;
  for (const NodeId node : others_) {
    const Peers::Peer& peer = peers_[node];
    if (!peer.status_heard || turn.now - *peer.status_heard >= silence_timeout(config_)) continue;
    hears_earlier_version_ = hears_earlier_version_ || !peer.status;
    is_mixed = is_mixed || !peer.status || peer.status->hears_earlier_version;
  }
  if (std::exchange(is_mixed_, is_mixed) || !is_mixed) return;
  claim_.reset();
  offer_.reset();
  if (!std::exchange(agreement_.interrupted, true)) save_agreement();
  show_durable(turn.out);
  if (leads()) stamp_pending(turn.out);
}

TermPromise Lamport::own_promise() const {
  View view = agreement_.accepted;
  for (const auto& [stream, durable] : log_.durable()) {
    if (agreement_.interrupted || stream == stream_of(view.term)) view.upto[stream] = durable;
  }
  return {agreement_.promised, roster_.number, folder_, std::move(view), agreement_.interrupted};
}

void Lamport::accept_view(View view) {
  agreement_.accepted = std::move(view);
  agreement_.interrupted = false;
  save_agreement();
}

void Lamport::consider_offer() {
  if (offer_ && offer_->term != agreement_.promised) offer_.reset();
  if (!offer_ || fitness_.is_full() || !includes(log_.durable(), offer_->upto)) return;
  accept_view(std::move(*offer_));
  offer_.reset();
}

void Lamport::adopt_committed(const View& view) {
  agreement_.committed = view;
  if (agreement_.promised < view.term) {
    agreement_.promised = view.term;
    save_agreement();
  }
  withdraw_provisional();
}

void Lamport::hear_note(NodeId from, const Note& note) {
  if (!supports_terms() || is_mixed_) return;
  View& committed = agreement_.committed;
  if (note.committed && committed.term < note.committed->term) {
    adopt_committed(*note.committed);
  } else if (committed.term == note.position.term && committed.term != LeaderTerm()) {
    Number& number = committed.upto[stream_of(committed.term)];
    number = std::max(number, note.position.number);
    if (!agreement_.interrupted && agreement_.accepted.term == committed.term)
      withdraw_provisional();
  }
  Peers::Peer& peer = peers_[from];
  peer.position = note.position;
  peer.is_note_owed = note.expected != announced_position();
  if (note.proposal && (agreement_.accepted.term < note.proposal->term || agreement_.interrupted) &&
      note.proposal->term == agreement_.promised)
    offer_ = note.proposal;
  if (!note.promise || !claim_ || note.promise->term != claim_->term) return;
  // A term under a joint roster shows that no leader of an earlier roster can follow it.
  const bool fits_roster = roster_.is_joint() ? note.promise->roster == roster_.number
                                              : note.promise->roster <= roster_.number;
  if (fits_roster && note.promise->folder == peer.folder) peer.promise = note.promise;
}

// A view from before the cluster was mixed would make others withdraw the messages of that time.
ViewPosition Lamport::announced_position() const {
  return provisional_.empty() ? agreement_.committed.position() : ViewPosition();
}

void Lamport::send_note(NodeId to, Note note) {
  Peers::Peer& peer = peers_[to];
  note.position = peer.announced = announced_position();
  note.expected = peer.position;
  if (peer.position.value_or(ViewPosition()).term < note.position.term)
    note.committed = agreement_.committed;
  peer.is_note_owed = false;
  send_copies(to, {}, packed(note));
}

// Follows each report, so a lost promise or proposal is repeated.
void Lamport::negotiate(NodeId with) {
  const Peers::Peer& peer = peers_[with];
  // A promise can overtake the report that went with it.
  const bool is_undecided =
      peer.status && peer.status->promised >= agreement_.promised
          ? peer.status->promised == agreement_.promised && !peer.status->has_accepted
          : claim_ && peer.promise;
  if (is_mixed_ || !is_undecided || !is_saved()) return;
  Note note;
  if (claim_ && claim_->term == agreement_.promised && has_accepted()) {
    note.proposal = agreement_.accepted;
  } else if (with == node_of(stream_of(agreement_.promised))) {
    note.promise = own_promise();
  } else {
    return;
  }
  send_note(with, std::move(note));
}

void Lamport::announce_commit(NodeId to) {
  const Peers::Peer& peer = peers_[to];
  if (!is_mixed_ && peer.status && peer.announced < announced_position()) send_note(to, {});
}

// Under load, a follower without posts of its own hears of most commits at the next tick.
void Lamport::announce_commit() {
  constexpr std::uint32_t most_between_ticks = 1;
  if (!claim_ || announcements_ == most_between_ticks) return;
  const std::size_t said = said_.size();
  for (const NodeId node : others_) announce_commit(node);
  if (said_.size() > said) ++announcements_;
}

// At each tick. The committed view is stored only so that a restart shows it without a leader.
void Lamport::spread_committed(Instant now) {
  constexpr std::int64_t ticks_between_records = 20;
  if (!supports_terms() || is_mixed_) return;
  announcements_ = 0;
  for (const NodeId node : others_) {
    Peers::Peer& peer = peers_[node];
    if (!peer.status || !has_spoken(now, node)) continue;
    if (peer.position < announced_position()) peer.owed = true;  // it may have to ask for entries
    if (peer.is_note_owed || peer.position != announced_position()) send_note(node, {});
  }
  if (stored_position_ != agreement_.committed.position() && !has_bad_disk_ &&
      now - stored_at_ >= config_.sync * ticks_between_records)
    due_ = std::max(due_, Due::summary);
}

}  // namespace lockstep::lamport
