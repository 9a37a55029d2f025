// Members that change, by rosters (core/base/roster.hpp).
//
// Other lists end the office. The leader of a joint roster has the votes of a quorum of each list,
// so its epoch is above every one of the old list and below every one of the new; that roster is
// left once it has its lease and the values are copied (gathering.cpp). Nobody votes by other lists
// while a lease may hold that it has helped to renew: until that has run out, or its holder is
// heard to have moved as well.
#include <algorithm>

#include "core/advanced_bully/advanced_bully.hpp"

namespace lockstep::advanced_bully {

void AdvancedBully::adopt(Turn& turn, const Roster& roster) {
  if (!roster.follows(roster_)) return;
  const bool is_first = roster_.voters.empty();
  const bool moves = go_by(roster);
  if (is_first) assume_grants();
  if (moves) moved_in_ = ruled_.epoch;
  if (roster.names_folders()) persist(turn, Listed{roster, *moved_in_});
  if (!moves && !is_first) return;
  gathering_.listed = gathering_.copied = written_;
  if (role() == RoleName::coordinator) step_down(turn);
  ruling_.reset();
  owed_.clear();
  attempts_ = 0;
  peers_.forget_patience();
  peers_.forget_standing();
  // Long enough to hear a leader after a start, and otherwise for the others to be told.
  take_role(turn, Following{}, turn.now + config_.answer_timeout / (is_first ? 1 : 4));
  if (moves) send_to_others(turn, Moved{true});
}

// True when its lists are others.
bool AdvancedBully::go_by(const Roster& roster) {
  const quorum::ClusterId before = lists_.name();
  roster_ = roster;
  lists_ = Lists(config_, roster);
  others_ = roster.nodes();
  std::erase(others_, self());
  const bool moves = lists_.name() != before;
  if (moves) struck_.clear();
  if (moves) begin_gathering();
  if (moves || !are_weights(lists_.table(), weights_)) weights_.clear();
  return moves;
}

// Whom it has answered before a crash is not written down.
void AdvancedBully::assume_grants() {
  if (!restarted_ || folder_ == FolderId()) return;
  for (const quorum::Member& member : lists_.table().members) {
    if (member.node != self()) peers_[member.node].granted = started_;
  }
}

// Asks the holders.
bool AdvancedBully::waits_for_old_lease(Turn& turn) {
  if (!is_moving()) return false;
  bool waits = false;
  for (const auto& [node, peer] : peers_) {
    if (!peer.granted || *peer.granted + longest_lease() <= turn.now) continue;
    waits = true;
    if (is_peer(node)) send(turn, node, Moved{true});
  }
  return waits;
}

void AdvancedBully::on(Turn& turn, NodeId from, const Moved& message) {
  if (message.asks && roster_.names_folders()) send(turn, from, Moved{false});
  ask_for_values(turn, from);
}

void AdvancedBully::on(Turn& turn, NodeId from, const Sealed& message) {
  if (message.seal.lists != lists_.name()) return;
  if (is_moving() && message.seal.roster >= roster_.number) peers_[from].granted.reset();
  std::visit([&](const auto& word) { on(turn, from, word); }, message.word);
}

bool AdvancedBully::may_lead() const {
  return is_among(roster_.voters, roster_.named({self(), folder_}));
}

bool AdvancedBully::has_vote() const {
  return may_lead() || (is_among(roster_.outgoing, {self(), folder_}) &&
                        lists_.candidates().find(self()) == nullptr);
}

bool AdvancedBully::consents(Instant now, const Seats& next) const {
  return consents_without_values(now, next) && new_voters_have_values();
}

// To a change only where the joint roster can elect, since that cannot be taken back. Whoever asks
// knows that the newcomers are there.
bool AdvancedBully::consents_without_values(Instant now, const Seats& next) const {
  if (!roster_.names_folders() || !may_act(now)) return false;
  if (roster_.is_joint()) return true;
  Roster there{.number = {}, .voters = {}, .outgoing = {}, .learners = {self()}};
  for (const auto& [node, report] : std::get<Leading>(role_).reports) {
    if (now < report.heard + suspicious(config_)) there.learners.push_back(node);
  }
  for (const Seat& seat : next) {
    if (!is_among(roster_.voters, seat)) there.voters.push_back(seat);
  }
  return Lists(config_, {roster_.number, next, roster_.voters, {}}).is_quorum(there.nodes(), {});
}

}  // namespace lockstep::advanced_bully
