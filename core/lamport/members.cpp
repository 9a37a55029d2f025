// Members that change, by rosters (core/base/roster.hpp).
//
// Replicated: under a joint roster a message is safe with a majority of each list. What was
// acknowledged before is among what any majority of the old voters brought to that roster; it is
// left when a majority of the new ones holds that, and both majorities have accepted a new term.
//
// Multicast: only the new voters count, since one who goes may be dead. Each first takes what all
// of them brought (the flush of Birman, Schiper and Stephenson, 1991), and from nobody else. So one
// voter has to stay, and who comes has to bring nothing.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {
namespace {

// Of each stream; who is behind by no more keeps no post waiting for long.
constexpr std::uint64_t near_enough = 4096;

bool covers(const Counts* these, const Counts* those, std::uint64_t but_for = 0) {
  return these != nullptr && those != nullptr && includes(*these, *those, but_for);
}

bool most_of(const Seats& seats, const auto& holds) {
  return static_cast<std::size_t>(std::count_if(seats.begin(), seats.end(), holds)) >
         seats.size() / 2;
}

}  // namespace

void Lamport::adopt(Turn turn, const Roster& roster) {
  if (!roster.follows(roster_)) return;
  if (roster.names_folders()) due_ = Due::binding;
  if (roster.names_folders() && !roster_.names_folders()) {
    stream_ = nobody;
    // A newcomer has been a learner first.
    if (is_among(roster.is_joint() ? roster.outgoing : roster.voters, {self_, folder_}))
      begin_stream();
  }
  go_by(turn, roster);
}

void Lamport::go_by(Turn turn, const Roster& roster) {
  roster_ = roster;
  others_ = roster_.nodes();
  std::erase(others_, self_);
  peers_.go_by(roster_);
  brought_.reset();
  if (!roster_.names_folders() && votes()) stream_ = self_;
  auto* multicast = std::get_if<Multicast>(&mode_);
  if (multicast == nullptr) {
    if (roster_.is_joint()) claim_.reset();
    review_versions(turn);
    rank(turn);
    return appoint(turn, std::get<Replicated>(mode_).nominee);
  }
  multicast->flushed = false;
  multicast->awaited = {};
  parked_.clear();
  to_pass_.clear();
}

// A newcomer stamps once it has heard the clocks of those who were there.
void Lamport::join() {
  if (!is_bound()) return;
  if (!brought_) brought_ = log_.durable();
  auto* multicast = std::get_if<Multicast>(&mode_);
  if (multicast != nullptr && !multicast->flushed) {
    const auto is_here = [&](const Seat& voter) {
      return covers(&log_.durable(), brought_by(voter));
    };
    multicast->flushed =
        votes() && std::all_of(roster_.voters.begin(), roster_.voters.end(), is_here);
  }
  if (stream_ == nobody &&
      (multicast != nullptr ? multicast->flushed : has_heard_ || others_.empty()))
    begin_stream();
}

// A folder's id is random; of the marks of earlier folders those are avoided that anybody has told.
void Lamport::begin_stream() {
  const auto is_taken = [&] {
    return log_.last(stream_) != Number() ||
           std::any_of(others_.begin(), others_.end(),
                       [&](NodeId peer) { return peers_.held(peer, stream_) != Number(); });
  };
  constexpr std::uint32_t marks = (1U << mark_bits) - 1;
  std::uint64_t mark = folder_.value();
  do {
    stream_ = NodeId(static_cast<std::uint32_t>(mark++ % marks + 1) << node_bits | self_.value());
  } while (is_taken());
  own_stream_ = OwnStream::verified;
  lacks_own_since_.reset();
  due_ = Due::binding;
}

// Stamped by a clock that has slept, a message would be the oldest and the first to be dropped.
bool Lamport::may_stamp() const {
  const bool is_up_to_date = config_.keep_bytes == 0 || has_heard_ || roster_.voters.size() == 1;
  return stream_ != nobody && holds_copies() && is_up_to_date && !lacks_own_since_;
}

// Null where that node has another folder.
const Counts* Lamport::held_by(const Seat& seat) const {
  if (seat == roster_.named({self_, folder_})) return &log_.durable();
  const bool is_it = is_peer(seat.node) && peers_[seat.node].folder == seat.folder;
  return is_it ? &peers_[seat.node].held : nullptr;
}

const Counts* Lamport::brought_by(const Seat& seat) const {
  if (held_by(seat) == nullptr) return nullptr;
  const std::optional<Counts>& brought = seat.node == self_ ? brought_ : peers_[seat.node].brought;
  return brought ? &*brought : nullptr;
}

bool Lamport::is_heard(Instant now, const Seat& seat) const {
  constexpr std::int64_t syncs = 20;
  return brought_by(seat) != nullptr &&
         (seat.node == self_ || now - config_.sync * syncs < peers_[seat.node].heard);
}

bool Lamport::is_handed_over(const Seat& from) const {
  return most_of(roster_.voters,
                 [&](const Seat& voter) { return covers(held_by(voter), brought_by(from)); });
}

bool Lamport::may_join(Instant now, const Seat& newcomer) const {
  if (!is_heard(now, newcomer)) return false;
  if (std::holds_alternative<Multicast>(mode_))
    return held_by(newcomer)->empty() && peers_[newcomer.node].stream == nobody;
  return most_of(roster_.voters, [&](const Seat& voter) {
    return is_heard(now, voter) && covers(held_by(newcomer), held_by(voter), near_enough);
  });
}

bool Lamport::consents(Instant now, const Seats& next) const {
  if (!roster_.names_folders()) return false;
  const Seat self{self_, folder_};
  const bool multicast = std::holds_alternative<Multicast>(mode_);
  // Nothing was shown without a voter that has a stream.
  if (multicast && (stream_ == nobody || !votes() || !is_among(next, self))) return false;
  if (roster_.is_joint()) {
    if (multicast) return is_among(roster_.outgoing, self) && is_handed_over(self);
    if (!is_mixed_ && !is_term_open()) return false;
    return most_of(roster_.outgoing, [&](const Seat& voter) { return is_handed_over(voter); });
  }
  const auto heard = [&](const Seat& seat) { return is_heard(now, seat); };
  const auto fits = [&](const Seat& seat) {
    return is_among(roster_.voters, seat) || may_join(now, seat);
  };
  return (multicast || most_of(roster_.voters, heard)) && most_of(next, heard) &&
         std::all_of(next.begin(), next.end(), fits);
}

}  // namespace lockstep::lamport
