// A voter leaves the Bully election while it could not complete posts, and returns afterwards.
//
// No message says so. An empty Copies message is a probe: every version answers it with a report,
// unless its disk is full.
#include <algorithm>

#include "core/lamport/lamport.hpp"

namespace lockstep::lamport {

Obstacle Lamport::disk_obstacle(Instant now) const {
  if (roster_.voters.size() == 1) return Obstacle::none;  // nobody could take over
  if (fitness_.is_full()) return Obstacle::full_disk;
  return fitness_.is_slow(now, config_) ? Obstacle::slow_disk : Obstacle::none;
}

// A leader cannot stamp before it has the whole log. If that takes long, a voter that has the log
// leads meanwhile.
bool Lamport::is_behind(Instant now) const {
  if (lacks_own_since_ && now - *lacks_own_since_ >= config_.election.heartbeat_timeout)
    return true;
  if (is_mixed_ || now - backlog_since_ < config_.election.heartbeat_timeout) return false;
  return std::any_of(roster_.voters.begin(), roster_.voters.end(), [&](const Seat& voter) {
    const Counts* const held = held_by(voter);
    return held != nullptr && includes(*held, backlog_) &&
           fitness_.can_store(now, voter.node, majority_timeout(config_));
  });
}

bool Lamport::others_can_store(Instant now) const {
  const Seats& voters = roster_.voters;
  const auto count = std::count_if(voters.begin(), voters.end(), [&](const Seat& voter) {
    return fitness_.can_store(now, voter.node, majority_timeout(config_));
  });
  return static_cast<std::size_t>(count) > voters.size() / 2;
}

// A coordinator reports to everybody unasked, so its reports do not show that it hears this node.
void Lamport::note_contact(Instant now, NodeId from, const Message& message) {
  peers_[from].spoke = now;
  if (!std::holds_alternative<Replicated>(mode_)) return;
  if (const auto* election = std::get_if<Election>(&message)) {
    if (std::holds_alternative<bully::Answer>(election->word)) {
      fitness_.answered(now, from);
    } else if (!std::holds_alternative<bully::Election>(election->word)) {
      fitness_.claimed(now, from);
    }
  }
  const bool is_report =
      std::holds_alternative<Holding>(message) || std::holds_alternative<MemberHolding>(message);
  if (std::holds_alternative<Forward>(message) ||
      (is_report && !fitness_.claims(now, from, config_.election.heartbeat_timeout)))
    fitness_.answered(now, from);
}

void Lamport::probe(Instant now) {
  const Duration recently = majority_timeout(config_) / 2;
  for (const auto& [voter, folder] : roster_.voters) {
    if (voter == self_ || fitness_.has_answered(now, voter, recently)) continue;
    send_copies(voter, {}, {});
  }
}

// The Bully ignores an ANSWER from below, and takes one from its coordinator for what it is.
void Lamport::answer_probe(NodeId from) {
  const auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated != nullptr && replicated->coordinates()) send(from, Election{{}, bully::Answer{}});
}

void Lamport::review_standing(Turn turn) {
  auto* replicated = std::get_if<Replicated>(&mode_);
  if (replicated == nullptr) return;
  has_bad_disk_ =
      fitness_.is_full() || fitness_.is_lenient() || fitness_.is_slow(turn.now, config_);
  if (includes(log_.durable(), backlog_)) {
    backlog_ = agreement_.committed.upto;
    backlog_since_ = turn.now;
  }
  if (!votes()) return;
  appoint(turn, replicated->nominee);
  if (leader() != nobody) fitness_.saw_leader(turn.now, leads() && !others_can_store(turn.now));
  if (fitness_.stands_aside()) return consider_return(turn);
  if (const Obstacle obstacle = disk_obstacle(turn.now); obstacle != Obstacle::none)
    return step_aside(turn, obstacle);
  if (leads() && is_behind(turn.now)) return step_aside(turn, Obstacle::behind);
  // Followers report to an appointed leader, and whoever appoints it watches its majority.
  if (!replicated->coordinates() || is_appointed()) {
    replicated->in_office = turn.now;
    return;
  }
  const auto lacks_majority = [&](Duration within) {
    return turn.now - replicated->in_office >= within &&
           !fitness_.has_majority(turn.now, roster_.voters, self_, within);
  };
  if (lacks_majority(majority_timeout(config_))) return step_aside(turn, Obstacle::no_majority);
  if (lacks_majority(majority_timeout(config_) / 2)) probe(turn.now);
}

void Lamport::step_aside(Turn turn, Obstacle obstacle) {
  auto& replicated = std::get<Replicated>(mode_);
  const NodeId coordinator = replicated.coordinator();
  fitness_.step_aside(turn.now, config_, obstacle, coordinator == self_);
  replicated.heard = coordinator == self_ ? nobody : coordinator;
  replicated.bully.reset();
  // Heartbeats that wait for a stalled disk must not win followers when the disk returns.
  const auto is_election = [](const Effect<Alphabet>& effect) {
    const auto* sent = std::get_if<Send<Message>>(&effect);
    return sent != nullptr && std::holds_alternative<Election>(sent->message);
  };
  std::erase_if(held_, is_election);
  std::erase_if(said_, is_election);
  if (!leads()) take_back_posts(turn.now);
}

void Lamport::consider_return(Turn turn) {
  auto& replicated = std::get<Replicated>(mode_);
  if (replicated.heard != nobody &&
      !fitness_.claims(turn.now, replicated.heard, config_.election.heartbeat_timeout)) {
    if (!is_appointed())
      turn.out.emplace_back(Notify<Notice>{bully::SuspectedCoordinator{replicated.heard}});
    replicated.heard = nobody;
    fitness_.forget_answers();  // it may be this node that has gone deaf
  }
  const NodeId heard = replicated.heard;
  Obstacle obstacle = disk_obstacle(turn.now);
  if (obstacle == Obstacle::none) {
    probe(turn.now);
    if (is_behind(turn.now)) obstacle = Obstacle::behind;
    if (!fitness_.has_majority(turn.now, roster_.voters, self_, majority_timeout(config_)))
      obstacle = Obstacle::no_majority;
  }
  if (!fitness_.serve_probation(turn.now, config_, obstacle, heard != nobody)) return;
  fitness_.stand(turn.now);
  join_election(turn, false);
  if (heard > self_) elect(turn, Received<bully::Message>{rank_of(heard), bully::Heartbeat{}});
}

// Of two coordinators the higher one stays, as in the election.
void Lamport::hear_aside(Turn turn, NodeId from, const bully::Message& word) {
  auto& replicated = std::get<Replicated>(mode_);
  const bool is_claim = std::holds_alternative<bully::Heartbeat>(word) ||
                        std::holds_alternative<bully::Coordinator>(word);
  if (!is_claim || from <= replicated.heard) return;
  replicated.heard = from;
  if (is_appointed()) return;
  turn.out.emplace_back(Notify<Notice>{bully::AcceptedCoordinator{from}});
  follow(turn);
}

}  // namespace lockstep::lamport
