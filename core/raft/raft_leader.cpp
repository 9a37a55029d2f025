// Leading: replication and commitment (Raft, sections 5.3 and 5.4.2), ReadIndex (dissertation,
// section 6.4).
#include <algorithm>
#include <utility>

#include "core/base/check.hpp"
#include "core/raft/link_probe.hpp"
#include "core/raft/raft.hpp"

namespace lockstep::raft {
namespace {

// A longer append saves little, and on a slow link it can outlast the follower's election timeout.
constexpr std::uint64_t full_batch_bytes = std::uint64_t{16} * 1024;

bool answers_heartbeats(const Progress& member, Instant now, const Config& config) {
  return now < member.heard + config.election_timeout_low;
}

// A member that gets entries uses receipt.able as one that gets a snapshot does: it has stored
// nothing since then. The time is zero while the member owes nothing, and each new entry clears it.
void note_waiting(Progress& member, LogIndex last, Instant now, const Config& config) {
  if (member.sending == Sending::snapshot) return;
  Instant& able = member.receipt.able;
  if (member.match == last || !answers_heartbeats(member, now, config)) {
    able = {};
  } else if (able == Instant{}) {
    able = now;
  }
}

bool answers_without_storing(const Progress& member, Instant now, const Config& config) {
  return answers_heartbeats(member, now, config) && member.receipt.able != Instant{} &&
         now >= member.receipt.able + config.election_timeout_high * 4;
}

}  // namespace

void Raft::set_heartbeat_timer(Turn& turn, Duration wait) {
  ++heartbeat_;
  turn.out.emplace_back(SetTimer<Timer>{Timer::heartbeat, heartbeat_, turn.now + wait});
}

void Raft::on_heartbeat(Turn& turn) {
  if (config_.dynamic_quorum) {
    gone_until_ = turn.now - config_.election_timeout_low;
    advance_commit(turn);
    confirm_reads(turn);
  }
  if (config_.check_quorum && !quorum_is_fresh(turn.now))
    return step_down(turn, StepDown::lost_quorum);
  if (disk_is_stalled(turn.now)) return step_down(turn, StepDown::stalled_disk);
  // Members with bad disks may be all that keeps this leader in office. It makes way if a majority
  // can exist without them and without itself, which takes five voters. Otherwise it serves reads.
  if (config_.check_quorum && config_.check_disk && members().size() >= 5) {
    std::vector<Progress>& all = std::get<Leader>(role_).members;
    for (Progress& member : all) note_waiting(member, log_.last_index(), turn.now, config_);
    const std::size_t own = electorate_.own_place();
    const auto stores = [&](std::size_t i) {
      return i != own && !answers_without_storing(all[i], turn.now, config_);
    };
    const auto helps = [&](std::size_t i) {
      return i == own || (stores(i) && answers_heartbeats(all[i], turn.now, config_));
    };
    const auto is_majority = [&](const auto& counts) {
      return reached([&](std::size_t i) { return LogIndex(counts(i) ? 1 : 0); }) != LogIndex{};
    };
    if (!is_majority(helps) && is_majority(stores)) {
      step_down(turn, StepDown::lost_quorum);
      // The others campaign first. The timer that is set already rings earlier, and is set again.
      (void)election_.reset(turn.now + config_.election_timeout_high * 3);
      return;
    }
  }
  if (config_.leases) begin_lease_round(turn.now);
  send_heartbeats(turn);
  probe_receivers(turn);
  settle_snapshot(turn);
  leave_full_disk(turn);
  continue_transfer(turn);
  change_members(turn);
  LogIndex& mark = std::get<Leader>(role_).mark;
  mark = std::max(mark, commit_);
  set_heartbeat_timer(turn, config_.heartbeat);
}

Progress Raft::fresh_progress(Instant now, FolderId folder) const {
  Progress fresh;
  fresh.next = log_.last_index().next();
  fresh.heard = now;
  fresh.folder = folder;
  return fresh;
}

void Raft::append(Turn& turn, Entry entry) {
  check(std::holds_alternative<Leader>(role_) && entry.term == term_, "a leader appends its term");
  log_.append(std::move(entry));
  changed_from(turn, log_.last_index());
  std::get<Leader>(role_).members[electorate_.own_place()].next = log_.last_index().next();
}

// Empty appends after everything that was sent: a member that lost something rejects one.
void Raft::send_heartbeats(Turn& turn) {
  for (std::size_t i = 0; i < members().size(); ++i) {
    if (i != electorate_.own_place()) send_append(turn, i, 0);
  }
}

void Raft::send_append(Turn& turn, std::size_t to, std::size_t count) {
  const auto& leader = std::get<Leader>(role_);
  // To who lacks entries that are gone: a sign of life, which every log matches.
  const bool lacks = lacks_entries(leader.members[to]);
  if (lacks) count = 0;
  const LogIndex next = lacks ? log_.base().next() : leader.members[to].next;
  const auto entries = log_.slice(next, count);
  check(entries.size() == count, "what is sent is in the log");
  send(turn, members()[to],
       AppendEntries{.term = term_,
                     .prev_index = lacks ? LogIndex{} : next.previous(),
                     .prev_term = lacks ? Term{} : log_.term_at(next.previous()),
                     .commit = commit_,
                     .round = leader.reads.newest(),
                     .entries = {entries.begin(), entries.end()}});
}

// How many entries the next append to this member carries; 0 while its limit in flight is reached.
std::size_t Raft::batch_for(const Progress& progress) const {
  const LogIndex sent = progress.next.previous();
  std::uint64_t count = std::min<std::uint64_t>(log_.last_index().value() - sent.value(),
                                                config_.max_entries_per_message);
  std::uint64_t room = config_.max_bytes_per_message;
  if (progress.sending == Sending::replicate) {
    const std::uint64_t flying = progress.entries_in_flight();
    if (flying >= config_.max_entries_in_flight) return 0;
    const std::uint64_t bytes = log_.bytes_between(std::max(progress.match, log_.base()), sent);
    if (bytes >= config_.max_bytes_in_flight) return 0;
    room = config_.max_bytes_in_flight - bytes;
    count = std::min(count, config_.max_entries_in_flight - flying);
    // Under load an append waits until it carries a fair share of what is in flight: messages grow
    // in size, not in number, and an acknowledgement is never more than a round trip away.
    if (count < flying / 8 &&
        log_.bytes_between(sent, LogIndex(sent.value() + count)) < full_batch_bytes)
      return 0;
  }
  if (count == 0) return 0;
  // A backlog for a majority leaves in short appends: after an election, and at the limit in
  // flight. Long appends would cause another election, whose winner has the same backlog.
  if (commit_ < std::get<Leader>(role_).term_start) room = 0;
  return log_.count_within(
      sent, count, std::min(std::max(room, full_batch_bytes), config_.max_bytes_per_message));
}

void Raft::replicate_to(Turn& turn, std::size_t to) {
  Progress& progress = std::get<Leader>(role_).members[to];
  if (lacks_entries(progress) && progress.sending != Sending::snapshot) {
    progress.sending = Sending::snapshot;
    progress.receipt = {.able = progress.heard};
  }
  if (progress.sending == Sending::snapshot) return;
  if (progress.sending == Sending::probe) {
    if (progress.waiting) return;
    progress.waiting = true;
    return send_append(turn, to, batch_for(progress));
  }
  while (progress.next != log_.last_index().next()) {
    const std::size_t count = batch_for(progress);
    if (count == 0) return;
    send_append(turn, to, count);
    progress.next = LogIndex(progress.next.value() + count);
  }
}

void Raft::replicate(Turn& turn) {
  for (std::size_t i = 0; i < members().size(); ++i) {
    if (i != electorate_.own_place()) replicate_to(turn, i);
  }
}

// Only an entry of the leader's own term is committed by counting; it takes the older ones with it
// (Raft, figure 8).
void Raft::advance_commit(Turn& turn) {
  auto& leader = std::get<Leader>(role_);
  const LogIndex held = reached([&](std::size_t i) { return leader.members[i].match; });
  if (held <= commit_ || log_.term_at(held) != term_) return;
  commit_to(turn, held);
  if (leader.reads.wants_round()) begin_read_round(turn);
}

// Before an entry of its term is committed, a leader's commit index may lag behind its
// predecessor's: reads wait until then.
void Raft::begin_read_round(Turn& turn) {
  auto& leader = std::get<Leader>(role_);
  if (commit_ < leader.term_start) return;
  leader.reads.begin_round(commit_);
  send_heartbeats(turn);
  confirm_reads(turn);
}

void Raft::confirm_reads(Turn& turn) {
  auto& leader = std::get<Leader>(role_);
  if (!leader.reads.outstanding()) return;
  const ReadRound asked_in = leader.reads.asked_in();
  const ReadRound confirmed = reached([&](std::size_t i) {
    return i == electorate_.own_place() ? asked_in : leader.members[i].round;
  });
  if (confirmed < asked_in) return;
  for (const RequestId read : leader.reads.finish_round()) {
    answer(turn, read, ReadReady{leader.reads.index()});
  }
  if (leader.reads.wants_round()) begin_read_round(turn);
}

// Who needs the fewest entries, among those that were heard within an election timeout.
std::optional<std::size_t> Raft::fittest_member(Instant now) const {
  const auto& members = std::get<Leader>(role_).members;
  std::optional<std::size_t> fittest;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (i == electorate_.own_place() || !electorate_.may_lead(i, members[i].folder)) continue;
    if (now >= members[i].heard + config_.election_timeout_low) continue;
    if (!fittest || members[*fittest].match < members[i].match) fittest = i;
  }
  return fittest;
}

// Asking again does not put its end off: writes wait for that.
void Raft::begin_transfer(Turn& turn, std::size_t to) {
  auto& transfer = std::get<Leader>(role_).transfer;
  if (!transfer || transfer->to != members()[to] || turn.now >= transfer->until)
    transfer = Transfer{members()[to], turn.now + config_.election_timeout_low};
  notify(turn, TransferBegan{term_, members()[to]});
}

// A leader whose disk is full hands over when a majority of others took an entry since. With fewer
// no successor could commit either, and this one can still answer reads. So the office goes to no
// full member, and two of them do not send it back and forth.
//
// A silent member may be cut off from this leader alone, so among five or more voters it counts as
// having room. Among three, a single crash would be enough to end the reads as well, so the
// successor first has to get an answer from that member (link_probe.hpp).
void Raft::leave_full_disk(Turn& turn) {
  const auto& leader = std::get<Leader>(role_);
  if (!disk_full_ || leader.transfer) return;
  std::size_t voters = 0;
  for (std::size_t i = 0; i < members().size(); ++i) voters += electorate_.decides(i) ? 1U : 0U;
  const LogIndex taken = reached([&](std::size_t i) {
    if (i == electorate_.own_place()) return LogIndex{};
    const Progress& member = leader.members[i];
    const bool may_be_cut_off = voters >= 5 && !answers_heartbeats(member, turn.now, config_);
    return may_be_cut_off ? leader.trial : member.match;
  });
  const auto to = fittest_member(turn.now);
  if (!to || leader.members[*to].match < leader.trial) return;
  if (taken >= leader.trial) return begin_transfer(turn, *to);
  if (voters != 3) return;
  for (std::size_t i = 0; i < members().size(); ++i) {
    if (i != electorate_.own_place() && electorate_.decides(i) &&
        !answers_heartbeats(leader.members[i], turn.now, config_))
      return send(turn, members()[*to], link_probe);
  }
}

// The successor is told when it holds the whole log, and again with each heartbeat: the message may
// be lost. A successor that does not take over in time is given up.
void Raft::continue_transfer(Turn& turn) {
  auto& leader = std::get<Leader>(role_);
  if (!leader.transfer) return;
  const auto place = electorate_.place_of(leader.transfer->to);
  if (turn.now >= leader.transfer->until || !place) {
    leader.transfer.reset();
  } else if (leader.members[*place].match == log_.last_index()) {
    leader.renounced = true;
    send(turn, leader.transfer->to, TimeoutNow{term_});
  }
}

// The member's progress, when its answer is one to this leader in this term.
Progress* Raft::heard_from(Turn& turn, std::size_t from, Term term, ReadRound round) {
  if (!is_current(turn, term)) return nullptr;
  auto* leader = std::get_if<Leader>(&role_);
  if (!leader) return nullptr;
  Progress& progress = leader->members[from];
  if (progress.folder != turn.folder) {
    progress = fresh_progress(turn.now, turn.folder);
    leader->changes = true;
  }
  progress.heard = turn.now;
  if (round > progress.round && round <= leader->reads.newest()) {
    progress.round = round;
    confirm_reads(turn);
  }
  return &progress;
}

void Raft::on(Turn& turn, std::size_t from, const AppendAccepted& message) {
  Progress* progress = heard_from(turn, from, message.term, message.round);
  if (!progress || !log_.holds(message.match) || message.round < progress->since) return;
  if (config_.leases) extend_lease(*progress, message.round, turn.silence);
  if (progress->sending == Sending::snapshot && message.match < log_.base()) return;
  const bool grew = message.match > progress->match;
  progress->accepted(message.match);
  if (grew) {
    progress->learnt = std::get<Leader>(role_).reads.newest();
    if (commit_ < log_.last_index()) advance_commit(turn);
  }
  replicate_to(turn, from);
  if (!grew) return;
  leave_full_disk(turn);
  continue_transfer(turn);
  change_members(turn);
}

// What the member had is rejected. Either that is late, or it lost something (progress.hpp); if the
// round does not tell, the answer to the next heartbeat will, which carries a new one.
bool Raft::has_lost(Progress& progress, const AppendRejected& message) {
  Reads& reads = std::get<Leader>(role_).reads;
  // No correct member rejects the beginning of the log, or answers what was not asked.
  if (message.prev_index == LogIndex{} || message.round > reads.newest()) return false;
  if (progress.is_loss(message.prev_index, message.round)) {
    progress.lost(reads.begin_empty_round());
    return true;
  }
  if (reads.newest() == progress.learnt) reads.begin_empty_round();
  return false;
}

// Skips back over every term the follower cannot have: the logs agree at most where this log's
// term is not above the hint's.
void Raft::on(Turn& turn, std::size_t from, const AppendRejected& message) {
  Progress* progress = heard_from(turn, from, message.term, message.round);
  if (!progress) return;
  if (progress->sending == Sending::snapshot) return;
  const bool had_it = message.prev_index <= progress->match;
  if (had_it ? !has_lost(*progress, message) : !progress->is_news(message.prev_index)) return;
  const LogIndex agree = log_.newest_not_above(message.hint_index, message.hint_term);
  progress->rejected(std::min(agree, message.prev_index.previous()));
  replicate_to(turn, from);
}

}  // namespace lockstep::raft
