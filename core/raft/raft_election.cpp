// Elections: Raft, sections 5.2 and 5.4.1; pre-vote and stickiness: dissertation, sections 9.6 and
// 4.2.3; check-quorum: section 6.2; leadership transfer: section 3.10.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/raft/link_probe.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::raft {
namespace {

// What a correct member asks for: terms start at 1.
bool is_sane(Term term) { return Term{} < term && term <= highest_term; }

}  // namespace

void Raft::reset_election_timer(Turn& turn) {
  // A fixed timeout leaves the generator alone, so that an exhaustive search sees fewer states.
  const Duration low = config_.election_timeout_low, high = config_.election_timeout_high;
  const Duration wait = low == high ? low : random_.between(low, high);
  if (election_.reset(turn.now + wait)) {
    turn.out.emplace_back(SetTimer<Timer>{Timer::election, election_.epoch(), election_.alarm()});
  }
}

// The vote belongs to the term: it is forgotten when the term ends and at no other time.
void Raft::become_follower(Turn& turn, Term term, NodeId leader) {
  check(term >= term_, "the term never goes back");
  if (const auto* leading = std::get_if<Leader>(&role_)) {
    check(term > term_, "a leader of this term steps down by itself");
    lay_down_leadership(turn, leading->transfer ? StepDown::transferred : StepDown::higher_term,
                        leader);
  }
  if (term > term_) {
    term_ = term;
    vote_ = nobody;
    turn.vote_changed = true;
  }
  role_ = Follower{leader, turn.now, {}, turn.now};
  notify(turn, BecameFollower{term_, leader});
}

void Raft::step_down(Turn& turn, StepDown reason) {
  lay_down_leadership(turn, reason, nobody);
  role_ = Follower{nobody, turn.now, {}, turn.now};
  notify(turn, BecameFollower{term_, nobody});
}

void Raft::lay_down_leadership(Turn& turn, StepDown reason, NodeId successor) {
  auto& leader = std::get<Leader>(role_);
  notify(turn, SteppedDown{term_, reason});
  for (const RequestId read : leader.reads.give_up()) answer(turn, read, NotLeader{successor});
  turn.out.emplace_back(CancelTimer<Timer>{Timer::heartbeat});
  ++heartbeat_;
  reset_election_timer(turn);
}

// Whether a message of `term` counts here; a higher term ends this server's own.
bool Raft::is_current(Turn& turn, Term term) {
  if (term > highest_term) return false;
  if (term > term_) become_follower(turn, term, nobody);
  return term == term_;
}

void Raft::start_campaign(Turn& turn) {
  check(!std::holds_alternative<Leader>(role_), "a leader does not campaign");
  if (disk_is_stalled(turn.now) || !may_stand()) {
    // Its vote for itself would not go down, or not count; its higher term would only disturb the
    // others. Like a candidate it forgets the silent leader, so as not to send clients there.
    if (leader() != nobody) become_follower(turn, term_, nobody);
    reset_election_timer(turn);
  } else if (config_.pre_vote) {
    become_pre_candidate(turn);
  } else {
    become_candidate(turn, false);
  }
}

void Raft::become_pre_candidate(Turn& turn) {
  auto& votes = role_.emplace<PreCandidate>(PreCandidate{Votes(members().size())}).votes;
  notify(turn, BecamePreCandidate{term_});
  reset_election_timer(turn);
  votes.grant(electorate_.own_place(), folder_);
  if (electorate_.elects(votes)) return become_candidate(turn, false);
  ask_for_votes(turn);
}

// Calls that are not answered are repeated (Raft, section 5.1). A refusal is an answer: who gave it
// is asked again in the next campaign. A late refusal of the last campaign counts as one of this,
// since it does not say which it answers; then a lost call costs a campaign, as it would
// unrepeated.
void Raft::ask_for_votes(Turn& turn) {
  if (const auto* asking = std::get_if<PreCandidate>(&role_)) {
    ask(turn, asking->votes, PreVoteRequest{term_.next(), log_.last_index(), log_.last_term()});
  } else if (const auto* standing = std::get_if<Candidate>(&role_);
             standing && standing->votes.granted_by(electorate_.own_place())) {
    const VoteRequest request{term_, log_.last_index(), log_.last_term(), standing->forced};
    ask(turn, standing->votes,
        standing->succeeds ? SuccessorVoteRequest{request} : Message(request));
  }
}

void Raft::ask(Turn& turn, const Votes& votes, const Message& request) {
  for (std::size_t i = 0; i < members().size(); ++i) {
    if (!votes.answered_by(i) && electorate_.decides(i)) send(turn, members()[i], request);
  }
  set_heartbeat_timer(turn, patience_for_votes(config_));
}

// The requests leave when the vote for itself is durable, see count_own_vote().
void Raft::become_candidate(Turn& turn, bool forced) {
  check(!std::holds_alternative<Leader>(role_), "a leader does not campaign");
  term_ = term_.next();
  vote_ = self_;
  turn.vote_changed = true;
  role_ = Candidate{Votes(members().size()), forced};
  notify(turn, BecameCandidate{term_});
  notify(turn, VoteCast{term_, self_});
  reset_election_timer(turn);
}

void Raft::count_own_vote(Turn& turn) {
  Votes& votes = std::get<Candidate>(role_).votes;
  check(vote_ == self_, "a candidate votes for itself");
  const std::size_t own_place = electorate_.own_place();
  if (votes.granted_by(own_place)) return;
  votes.grant(own_place, folder_);
  if (electorate_.elects(votes)) return become_leader(turn);
  ask_for_votes(turn);
}

void Raft::become_leader(Turn& turn) {
  check(electorate_.elects(std::get<Candidate>(role_).votes), "a leader was elected");
  Leader leader;
  for (std::size_t i = 0; i < members().size(); ++i)
    leader.members.push_back(fresh_progress(turn.now, electorate_.folder_at(i)));
  Progress& own = leader.members[electorate_.own_place()];
  own.sending = Sending::replicate;  // to its own disk
  own.match = durability_.log();
  own.folder = folder_;
  leader.term_start = leader.trial = log_.last_index().next();
  leader.mark = leader.term_start;
  role_ = std::move(leader);
  notify(turn, BecameLeader{term_});
  if (election_.cancel()) turn.out.emplace_back(CancelTimer<Timer>{Timer::election});
  append(turn, Entry{term_, EntryKind::noop, {}});
  replicate(turn);
  set_heartbeat_timer(turn, config_.heartbeat);
}

// Who votes by the newest configuration or by the committed one: where only the newest counted, an
// uncommitted removal could exclude the one server whose log the others need.
bool Raft::may_stand() const {
  auto it = configurations_.rbegin();
  for (; it != configurations_.rend(); ++it) {
    // A list from outside the log names no folders.
    if (it->is.counts({self_, it->at == LogIndex{} ? FolderId{} : folder_})) return true;
    if (it->at <= commit_) return false;
  }
  return false;
}

bool Raft::has_live_leader(Instant now) const {
  if (std::holds_alternative<Leader>(role_)) return quorum_is_fresh(now);
  const auto* follower = std::get_if<Follower>(&role_);
  return follower && follower->leader != nobody &&
         now < follower->heard + config_.election_timeout_low;
}

bool Raft::quorum_is_fresh(Instant now) const {
  const auto& members = std::get<Leader>(role_).members;
  const std::size_t own_place = electorate_.own_place();
  const Instant heard =
      reached([&](std::size_t i) { return i == own_place ? now : members[i].heard; });
  return now < heard + config_.election_timeout_low;
}

bool Raft::disk_is_stalled(Instant now) const {
  if (!config_.check_disk) return false;
  const auto since = durability_.waits_since();
  return since && now >= *since + config_.election_timeout_high;
}

bool Raft::would_vote(NodeId candidate, Term term, LogIndex last, Term last_term) const {
  const bool vote_is_free =
      term > term_ || (term == term_ && (vote_ == nobody || vote_ == candidate));
  return vote_is_free && log_.is_at_most(last, last_term);
}

void Raft::on(Turn& turn, NodeId from, const PreVoteRequest& message) {
  // Its vote would never follow. A candidate that counted on it could raise the term for ever.
  if (disk_is_stalled(turn.now)) return send(turn, from, PreVoteRefused{term_});
  if (!is_sane(message.term)) return;
  const bool sticks = (config_.sticky && has_live_leader(turn.now)) || is_silent(turn.now);
  if (sticks || !would_vote(from, message.term, message.last_index, message.last_term))
    return send(turn, from, PreVoteRefused{term_});
  send(turn, from, PreVoteGranted{message.term});
}

void Raft::on(Turn& turn, std::size_t from, const PreVoteGranted& message) {
  if (const auto* leading = std::get_if<Leader>(&role_)) {
    const Progress& member = leading->members[from];
    if (message == link_probe && disk_full_ && !leading->transfer &&
        member.match >= leading->trial && electorate_.may_lead(from, member.folder))
      begin_transfer(turn, from);
  } else if (message == link_answer) {
    if (leader() != nobody && leader() != members()[from]) send(turn, leader(), link_probe);
  } else if (message == link_probe && leader() == members()[from]) {
    for (std::size_t i = 0; i < members().size(); ++i) {
      if (i != from && i != electorate_.own_place() && electorate_.decides(i))
        send(turn, members()[i], link_probe);
    }
  } else if (message == link_probe && !disk_full_ && !disk_is_stalled(turn.now)) {
    send(turn, members()[from], link_answer);
  }
  auto* pre_candidate = std::get_if<PreCandidate>(&role_);
  if (!pre_candidate || message.term != term_.next()) return;
  pre_candidate->votes.grant(from, turn.folder);
  if (electorate_.elects(pre_candidate->votes)) become_candidate(turn, false);
}

void Raft::on(Turn& turn, std::size_t from, const PreVoteRefused& message) {
  (void)is_current(turn, message.term);
  if (auto* pre_candidate = std::get_if<PreCandidate>(&role_)) pre_candidate->votes.refuse(from);
}

void Raft::on(Turn& turn, NodeId from, const VoteRequest& message) {
  if (is_silent(turn.now)) return send(turn, from, VoteRefused{term_});
  vote_on(turn, from, message);
}

void Raft::vote_on(Turn& turn, NodeId from, const VoteRequest& message) {
  if (!is_sane(message.term)) return;
  if (config_.sticky && !message.forced && has_live_leader(turn.now))
    return send(turn, from, VoteRefused{term_});
  if (message.term > term_) become_follower(turn, message.term, nobody);
  if (!would_vote(from, message.term, message.last_index, message.last_term))
    return send(turn, from, VoteRefused{term_});
  if (vote_ != from) {
    vote_ = from;
    turn.vote_changed = true;
    notify(turn, VoteCast{term_, from});
  }
  reset_election_timer(turn);
  owe(turn, from, VoteGranted{term_});
}

void Raft::on(Turn& turn, std::size_t from, const VoteGranted& message) {
  if (!is_current(turn, message.term)) return;
  auto* candidate = std::get_if<Candidate>(&role_);
  if (!candidate || !candidate->votes.granted_by(electorate_.own_place())) return;
  candidate->votes.grant(from, turn.folder);
  if (electorate_.elects(candidate->votes)) become_leader(turn);
}

void Raft::on(Turn& turn, std::size_t from, const VoteRefused& message) {
  (void)is_current(turn, message.term);
  auto* candidate = std::get_if<Candidate>(&role_);
  if (candidate && candidate->votes.granted_by(electorate_.own_place()))
    candidate->votes.refuse(from);
}

void Raft::on(Turn& turn, NodeId from, const TimeoutNow& message) {
  const auto* follower = std::get_if<Follower>(&role_);
  if (message.term != term_ || !follower || follower->leader != from) return;
  if (disk_is_stalled(turn.now) || !may_stand()) return;
  become_candidate(turn, true);
  std::get<Candidate>(role_).succeeds = silence() != Duration{};
}

}  // namespace lockstep::raft
