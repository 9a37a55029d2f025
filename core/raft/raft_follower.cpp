// Following a leader: Raft, section 5.3, the receiver's half of figure 2's AppendEntries.
#include <algorithm>

#include "core/base/check.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::raft {
namespace {

// What a correct leader sends: terms rise along its log up to its own.
bool is_well_formed(const AppendEntries& message) {
  if (message.term == Term{} || message.term > highest_term) return false;
  if ((message.prev_index == LogIndex{}) != (message.prev_term == Term{})) return false;
  Term highest = message.prev_term;
  for (const Entry& entry : message.entries) {
    if (entry.term < highest || entry.term == Term{}) return false;
    if (entry.kind == EntryKind::configuration && !configuration_in(entry)) return false;
    highest = entry.term;
  }
  return highest <= message.term;
}

LogIndex last_index_of(const AppendEntries& message) {
  return LogIndex(message.prev_index.value() + message.entries.size());
}

// Whether the leader has more than a few small entries in flight. The follower's last entry stands
// for the size of those that it has not seen.
bool has_long_queue(const AppendEntries& message, const Log& log) {
  constexpr std::uint64_t few_entries = 4, small_entry_bytes = 256;
  return message.prev_index.value() > message.commit.value() + few_entries ||
         (log.base() < log.last_index() &&
          size_in_bytes(log.entry(log.last_index())) > small_entry_bytes);
}

// On a busy link, only heartbeats are short enough to overtake an append, and a needless rejection
// makes the leader repeat its whole queue. The gap before a heartbeat therefore gets extra time.
Instant gap_deadline(const EarlyAppends& early, const Log& log, const Config& config) {
  const bool waits_longer = early.first().entries.empty() && has_long_queue(early.first(), log);
  return early.deadline() + (waits_longer ? config.heartbeat / 8 : Duration());
}

}  // namespace

void Raft::on(Turn& turn, NodeId leader, const AppendEntries& message) {
  if (!is_well_formed(message)) return;
  if (message.term < term_) return reject(turn, leader, message);
  if (!follow(turn, leader, message.term)) return;
  keep_up(turn, message.commit);
  if (!log_.matches(message.prev_index, message.prev_term))
    return on_mismatch(turn, leader, message);
  if (!take_entries(turn, message)) return;
  const LogIndex verified = take_early(turn, message);
  const LogIndex committed = std::min(message.commit, verified);
  if (committed > commit_) {
    commit_to(turn, committed);
    std::get<Follower>(role_).nearer = turn.now;
  }
  accept(turn, leader, message, verified);
}

// False when the term has another leader already: one of the two lies.
bool Raft::follow(Turn& turn, NodeId leader, Term term) {
  if (term == term_ && std::holds_alternative<Leader>(role_)) return false;
  auto* follower = std::get_if<Follower>(&role_);
  if (term > term_ || !follower || follower->leader == nobody) {
    become_follower(turn, term, leader);
  } else if (follower->leader != leader) {
    return false;
  } else {
    follower->heard = turn.now;
  }
  followed_ = turn.now;
  reset_election_timer(turn);
  return true;
}

void Raft::keep_up(Turn& turn, LogIndex committed) {
  auto& follower = std::get<Follower>(role_);
  follower.committed = std::max(follower.committed, committed);
  if (commit_ >= follower.committed) follower.nearer = turn.now;
}

bool Raft::is_left_behind(Instant now) const {
  const auto* follower = std::get_if<Follower>(&role_);
  return follower && commit_ < follower->committed &&
         now >= follower->nearer + config_.election_timeout_high;
}

// Entries that are here already stay as they are: the message may be older than what followed it.
// False when an entry contradicts a committed one, which no leader has.
bool Raft::take_entries(Turn& turn, const AppendEntries& message) {
  const std::size_t known = log_.count_agreeing(message.prev_index, message.entries);
  if (known == message.entries.size()) return true;
  const LogIndex first(message.prev_index.value() + known + 1);
  if (first <= commit_) return false;
  const LogIndex before = configured_at();
  if (log_.holds(first)) {
    log_.truncate_from(first);
    forget_configurations(first);
    durability_.truncated(first);
    notify(turn, LogTruncated{first});
  }
  for (std::size_t i = known; i < message.entries.size(); ++i) log_.append(message.entries[i]);
  found_configurations(first);
  if (configured_at() != before) notify(turn, ConfigurationChanged{configured_at()});
  changed_from(turn, first);
  return true;
}

// Takes the kept appends that now fit, exactly as if they had arrived after this message. Returns
// the index up to which the log is known to equal the leader's.
LogIndex Raft::take_early(Turn& turn, const AppendEntries& message) {
  LogIndex verified = last_index_of(message);
  EarlyAppends& early = std::get<Follower>(role_).early;
  if (early.empty()) return verified;
  // Once the gap before a heartbeat is reported, its repair looks exactly like a late original.
  if (!early.first().entries.empty() || turn.now < gap_deadline(early, log_, config_))
    early.learn_from(turn.now, message, config_.heartbeat);
  while (const auto next = early.take(log_.last_index())) {
    if (log_.matches(next->prev_index, next->prev_term) && take_entries(turn, *next))
      verified = std::max(verified, last_index_of(*next));
  }
  return verified;
}

// A log that ends in the current term is a prefix of the leader's log, so it only lacks entries
// that may still be on their way. A heartbeat is answered at once, because reads wait for it.
void Raft::on_mismatch(Turn& turn, NodeId leader, const AppendEntries& message) {
  EarlyAppends& early = std::get<Follower>(role_).early;
  const bool opens_gap = early.empty();
  const bool is_early = log_.last_term() == term_ && !log_.holds(message.prev_index);
  if (!is_early || !early.keep(turn.now, message, config_.max_bytes_in_flight) ||
      gap_deadline(early, log_, config_) <= turn.now)
    return reject(turn, leader, message);
  if (opens_gap) set_heartbeat_timer(turn, gap_deadline(early, log_, config_) - turn.now);
  if (message.entries.empty()) accept(turn, leader, message, log_.last_index());
}

// A follower sends no heartbeats, so it uses that timer for its oldest gap.
void Raft::on_gap_timer(Turn& turn) {
  Follower& follower = std::get<Follower>(role_);
  if (follower.early.empty()) return;
  const Instant deadline = gap_deadline(follower.early, log_, config_);
  if (turn.now < deadline) return set_heartbeat_timer(turn, deadline - turn.now);
  follower.early.narrow();
  reject(turn, follower.leader, follower.early.first());
}

// Entries are acknowledged when they are durable. A heartbeat's answer does not wait for the disk:
// it acknowledges what is down, or a slow disk would look like a dead server. The term is durable
// before either: a server that forgot it could let an older leader overwrite what it acknowledged.
void Raft::accept(Turn& turn, NodeId leader, const AppendEntries& message, LogIndex verified) {
  check(log_.holds(verified), "what was verified is in the log");
  const bool term_is_down = !turn.vote_changed && durability_.holds_vote();
  const LogIndex down = std::min(verified, durability_.log());
  if (term_is_down && (down == verified || message.entries.empty())) {
    send(turn, leader, AppendAccepted{term_, down, message.round});
  } else {
    owe(turn, leader, AppendAccepted{term_, verified, message.round});
  }
}

void Raft::reject(Turn& turn, NodeId leader, const AppendEntries& message) {
  const LogIndex hint = log_.newest_not_above(message.prev_index, message.prev_term);
  const Term hint_term = hint == LogIndex{} ? Term{} : log_.term_at(hint);
  // Rounds count within a term, and the sender of an older one may lead this one as well.
  const ReadRound round = message.term == term_ ? message.round : ReadRound{};
  send(turn, leader, AppendRejected{term_, message.prev_index, hint, hint_term, round});
}

}  // namespace lockstep::raft
