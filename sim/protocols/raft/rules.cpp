#include "sim/protocols/raft/rules.hpp"
#include "sim/base/member_name.hpp"

#include <algorithm>

namespace lockstep::sim {

namespace {

using raft::LogIndex;
using raft::RoleName;
using raft::Term;

[[gnu::cold]] std::string number(auto strong) { return std::to_string(strong.value()); }

}  // namespace

RaftRules::RaftRules(std::uint32_t servers, bool told)
    : servers_(servers), promises_(servers), told_(told) {
  for (std::uint32_t n = 1; n <= servers; ++n) everybody_.voters.push_back({NodeId(n), {}});
}

void RaftRules::founded(NodeId node, LogIndex index, Term term) {
  LogPrints& log = at(node).log;
  while (log.last_index() < index) {
    append(node, {{{term, raft::EntryKind::noop, {}}}});
    committed_.push_back({log.print_at(log.last_index()), term, term});
  }
  led_to_ = index;
}

void RaftRules::started(Instant now, NodeId node, const std::vector<raft::Record>& durable,
                        raft::FolderId folder) {
  now_ = now;
  promises_.has_folder(node, folder);
  Server& server = at(node);
  server.view = {};
  server.records = {};
  recover(node, durable);
  for (const raft::Record& record : durable) {
    server.view.term = record.term;
    server.view.vote = record.vote;
  }
  server.view.last_index = server.log.last_index();
  server.view.last_term = server.log.last_term();
  promises_.started(node, durable, server.log);
}

void RaftRules::changed(Instant now, NodeId node, const RaftView& view,
                        std::span<const raft::Record> persisted) {
  now_ = now;
  Server& server = at(node);
  const RaftView before = server.view;
  for (const raft::Record& record : persisted) {
    ++server.records;
    check_vote(node, record);
    check_append_only(node, view, record);
    const std::size_t configurations = server.configurations.size();
    const LogIndex changed = follow(node, record);
    if (view.role == RoleName::leader) check_change(node, view, configurations);
    promises_.persisted(node, server.records, record, server.log, changed);
  }
  server.view = view;
  seen_.candidate = seen_.candidate || view.term != before.term;
  check_log(node);
  check_term_and_vote(node, before);
  if (view.role == RoleName::leader && (before.role != view.role || before.term != view.term)) {
    check_votes(node);
    check_new_leader(node);
  }
  if (view.commit != before.commit || view.last_index < view.commit) check_commit(node, before);
}

// Leader append-only: a leader never overwrites or deletes entries in its log; it only appends.
// State machine safety, the half a single server can break: what it has committed stays.
[[gnu::always_inline]] inline void RaftRules::check_append_only(NodeId node, const RaftView& view,
                                                                const raft::Record& record) {
  Server& server = at(node);
  if (record.first == LogIndex() || record.first > server.log.last_index()) return;
  if (server.view.role == RoleName::leader && server.view.term == view.term)
    report(node, Rule::leader_append_only,
           member_name(node) + " leads term " + number(view.term) +
               " and replaces its log from index " + number(record.first) + ", where it ended at " +
               number(server.log.last_index()));
  if (record.first <= server.view.commit)
    report(node, Rule::state_machine_safety,
           member_name(node) + " replaces its log from index " + number(record.first) +
               " and had committed up to " + number(server.view.commit));
}

// Log matching: if two logs contain an entry with the same index and term, then the logs are
// identical in all entries up through that index.
LogIndex RaftRules::follow(NodeId node, const raft::Record& record) {
  if (record.first == LogIndex()) return follow_snapshot(node, record);
  LogPrints& log = at(node).log;
  auto& configurations = at(node).configurations;
  while (!configurations.empty() && configurations.back().first >= record.first)
    configurations.pop_back();
  if (record.first > log.last_index().next())
    report(node, Rule::log_matching,
           member_name(node) + " persists entries from index " + number(record.first) +
               " on, but its log ends at " + number(log.last_index()));
  log.truncate_from(record.first);
  append(node, record.entries);
  return record.first;
}

void RaftRules::append(NodeId node, std::span<const raft::Entry> entries) {
  LogPrints& log = at(node).log;
  for (const raft::Entry& entry : entries) {
    log.append(entry);
    const LogIndex index = log.last_index();
    const std::uint64_t print = log.print_at(index);
    if (entry.kind == raft::EntryKind::configuration) {
      if (auto named = raft::configuration_in(entry))
        at(node).configurations.emplace_back(index, *std::move(named));
    }
    if (registry_.record(index, entry.term, print) != print)
      report(node, Rule::log_matching,
             member_name(node) + " holds an entry of term " + number(entry.term) + " at index " +
                 number(index) +
                 ", as another log did, but the two logs differ at or before that index");
  }
}

// A server's own snapshot changes nothing of its log; that of a leader takes its place.
LogIndex RaftRules::follow_snapshot(NodeId node, const raft::Record& record) {
  if (record.entries.empty()) return {};
  const auto piece = raft::piece_in(record.entries.front());
  if (!piece) return {};
  auto& snapshot = at(node).snapshot;
  if (const auto* begin = std::get_if<raft::SnapshotBegin>(&*piece)) {
    snapshot = *begin;
    if (begin->own) check_own_snapshot(node, *begin);
  } else if (std::get<raft::SnapshotPart>(*piece).last && snapshot) {
    const raft::SnapshotBegin whole = *std::exchange(snapshot, std::nullopt);
    if (whole.own) return {};
    const LogPrints& log = at(node).log;
    const LogIndex last = log.last_index();
    const bool agrees = whole.index <= last && log.term_at(whole.index) == whole.term;
    install(node, whole);
    append(node, std::span(record.entries).subspan(1));
    // They may have been acknowledged (Raft, figure 13, step 6).
    if (agrees && log.last_index() < last)
      report(node, Rule::log_matching,
             member_name(node) + " drops its entries up to index " + number(last) +
                 " for a snapshot up to " + number(whole.index) +
                 ", although they match the snapshot");
    return LogIndex(1);
  }
  return {};
}

// State machine safety: what a snapshot stands for is what was committed up to there. No server
// need still hold those entries: a delayed snapshot can arrive after all of them lost their disks.
void RaftRules::install(NodeId node, const raft::SnapshotBegin& snapshot) {
  Server& server = at(node);
  const LogIndex index = snapshot.index;
  const bool known = index != LogIndex() && index.value() <= committed_.size();
  if (!known || committed_[index.value() - 1].of != snapshot.term) {
    return report(node, Rule::state_machine_safety,
                  member_name(node) + " takes a snapshot up to index " + number(index) +
                      " in term " + number(snapshot.term) + ", which was not committed");
  }
  server.log.clear();
  for (const Committed& entry : std::span(committed_).first(index.value()))
    server.log.append_print(entry.of, entry.print);
  server.configurations = {{snapshot.configured, snapshot.configuration}};
}

// State machine safety: the same entries give the same state, applied or read from a snapshot.
void RaftRules::has_state(Instant now, NodeId node, LogIndex index, std::uint64_t print) {
  now_ = now;
  if (states_.try_emplace(index, print).first->second != print)
    report(node, Rule::state_machine_safety,
           member_name(node) + " has a state after index " + number(index) +
               " that differs from the snapshot taken at that index");
}

// Who reads by lease has no successor, and knows all that is committed (dissertation,
// section 6.4.1).
void RaftRules::reads_by_lease(Instant now, NodeId node) {
  now_ = now;
  seen_.lease = true;
  const RaftView& view = at(node).view;
  const Term newest = leaders_.empty() ? view.term : leaders_.back().first;
  if (view.term < newest || view.commit.value() < committed_.size())
    report(node, Rule::stale_lease,
           member_name(node) + " has a lease in term " + number(view.term) + " at index " +
               number(view.commit) + ", when term " + number(newest) + " has a leader and " +
               std::to_string(committed_.size()) + " is committed");
}

void RaftRules::votes(Instant now, NodeId node, Instant silent_until) {
  now_ = now;
  if (now < silent_until)
    report(node, Rule::stale_lease,
           member_name(node) + " votes " + to_text(silent_until - now) +
               " before its promise not to vote expires, on which a leader's lease depends");
}

// Configuration safety: a server goes by the newest configuration in its log (section 6), …
void RaftRules::goes_by(Instant now, NodeId node, LogIndex configured) {
  now_ = now;
  const auto& logged = at(node).configurations;
  const LogIndex newest = logged.empty() ? LogIndex() : logged.back().first;
  if (configured != newest)
    report(node, Rule::configuration_safety,
           member_name(node) + " uses the membership from index " + number(configured) +
               ", but the latest membership in its log is at index " + number(newest));
}

// … a snapshot holds the newest one among its entries, …
void RaftRules::check_own_snapshot(NodeId node, const raft::SnapshotBegin& snapshot) {
  const auto& logged = at(node).configurations;
  const auto newest = std::find_if(logged.rbegin(), logged.rend(),
                                   [&](const auto& one) { return one.first <= snapshot.index; });
  if (newest == logged.rend() || *newest != std::pair(snapshot.configured, snapshot.configuration))
    report(node, Rule::configuration_safety,
           member_name(node) + " begins a snapshot up to index " + number(snapshot.index) +
               " with a membership that differs from its log at that index");
}

// … and each one that a leader adds to the `known` ones follows a committed one, whose voters still
// decide.
[[gnu::always_inline]] inline void RaftRules::check_change(NodeId node, const RaftView& view,
                                                           std::size_t known) {
  const auto& logged = at(node).configurations;
  for (std::size_t i = std::max<std::size_t>(known, 1); i < logged.size(); ++i) {
    const raft::Configuration &old = logged[i - 1].second, &next = logged[i].second;
    const bool overlaps = old.voters == (next.is_joint() ? next.outgoing : next.voters);
    if (!overlaps || view.commit < logged[i - 1].first)
      report(node, Rule::configuration_safety,
             member_name(node) + " changes the members at index " + number(logged[i].first) +
                 (overlaps ? " before the last change is committed"
                           : " without a joint configuration that includes the previous voters"));
  }
}

// The newest whole snapshot, and the log behind it; without one the log from its beginning.
void RaftRules::recover(NodeId node, const std::vector<raft::Record>& durable) {
  Server& server = at(node);
  std::optional<std::pair<std::size_t, raft::SnapshotBegin>> open, whole;
  std::size_t from = 0;
  for (std::size_t i = 0; i < durable.size(); ++i) {
    if (durable[i].first != LogIndex() || durable[i].entries.empty()) continue;
    const auto piece = raft::piece_in(durable[i].entries.front());
    if (!piece) continue;
    if (const auto* begin = std::get_if<raft::SnapshotBegin>(&*piece)) {
      open = {i, *begin};
    } else if (std::get<raft::SnapshotPart>(*piece).last && open) {
      whole = std::exchange(open, std::nullopt);
      from = whole->second.own ? whole->first : i;
    }
  }
  server.snapshot.reset();
  if (whole) {
    install(node, whole->second);
    append(node, std::span(durable[from].entries).subspan(1));
    ++from;
  } else {
    server.log.clear();
    server.configurations.clear();
  }
  for (std::size_t i = from; i < durable.size(); ++i) {
    if (durable[i].first != LogIndex()) follow(node, durable[i]);
  }
}

// Log matching: a log changes through its records only, or what follows from them is void.
[[gnu::always_inline]] inline void RaftRules::check_log(NodeId node) {
  const Server& server = at(node);
  if (server.view.last_index != server.log.last_index() ||
      server.view.last_term != server.log.last_term())
    report(node, Rule::log_matching,
           member_name(node) + " says its log ends at index " + number(server.view.last_index) +
               " in term " + number(server.view.last_term) + ", but by its records it ends at " +
               number(server.log.last_index()) + " in term " + number(server.log.last_term()));
}

void RaftRules::log_differs(Instant now, NodeId node, LogIndex index) {
  now_ = now;
  report(node, Rule::log_matching,
         "the log of " + member_name(node) + " differs at index " + number(index) +
             " from what it persisted");
}

// A server's term never goes back. In one term it votes for one server at most, also across
// restarts: a vote it was told is durable binds every later incarnation.
[[gnu::always_inline]] inline void RaftRules::check_term_and_vote(NodeId node,
                                                                  const RaftView& before) {
  const Server& server = at(node);
  const RaftView& view = server.view;
  if (view.term < before.term)
    report(
        node, Rule::term_goes_back,
        member_name(node) + " goes from term " + number(before.term) + " to " + number(view.term));
  const auto report_change = [&](Term term, NodeId vote) {
    report(node, Rule::vote_changed,
           member_name(node) + " voted for " + member_name(vote) + " in term " + number(term) +
               ", but then changed its vote to " + member_name(view.vote));
  };
  const auto bound_by = [&](Term term, NodeId vote) {
    if (view.term == term && vote != nobody && view.vote != vote) [[unlikely]]
      report_change(term, vote);
  };
  bound_by(before.term, before.vote);
  const auto& promised = promises_.last_vote(node);
  if (view.vote != nobody) bound_by(promised.term, promised.vote);
}

// A vote that is granted and entries that are accepted are on stable storage (figure 2).
void RaftRules::sent(Instant now, NodeId node, NodeId to, const raft::Message& message) {
  if (!told_) return;
  now_ = now;
  const auto* vote = raft::answer_in<raft::VoteGranted>(message);
  if (vote != nullptr && !promises_.votes_for(node, vote->term, to))
    report(node, Rule::said_before_durable,
           member_name(node) + " grants " + member_name(to) + " its vote of term " +
               number(vote->term) + ", which is not durable");
  const auto* accepted = raft::answer_in<raft::AppendAccepted>(message);
  seen_.promise = seen_.promise || vote != nullptr || accepted != nullptr;
  if (accepted == nullptr) return;
  const LogPrints& log = at(node).log;
  const bool there = accepted->match <= log.last_index();
  if (!there || !promises_.holds(node, accepted->match, log.print_at(accepted->match)))
    report(node, Rule::said_before_durable,
           member_name(node) + " accepts entries up to index " + number(accepted->match) +
               ", which are not all durable");
}

// Within an incarnation the commit index never goes back, and it never passes the end of the log.
[[gnu::always_inline]] inline void RaftRules::check_commit(NodeId node, const RaftView& before) {
  const RaftView& view = at(node).view;
  if (view.commit < before.commit)
    report(node, Rule::commit_goes_back,
           member_name(node) + " goes from commit index " + number(before.commit) + " to " +
               number(view.commit));
  if (view.commit > view.last_index)
    report(node, Rule::commit_beyond_log,
           member_name(node) + " has commit index " + number(view.commit) +
               ", and its log ends at " + number(view.last_index));
  if (view.commit <= before.commit) return;
  check_copies(node, before);
  check_committed(node);
}

// A leader commits what a majority holds, durably, and of that only what ends with an entry of its
// own term (Raft, section 5.4.2); a follower commits what a leader has committed. What a leader
// appends in the same step, another configuration above all, is after that.
[[gnu::always_inline]] inline void RaftRules::check_copies(NodeId node, const RaftView& before) {
  const Server& server = at(node);
  const LogIndex commit = std::min(server.view.commit, server.log.last_index());
  if (!told_ || commit <= led_to_) return;
  if (server.view.role != RoleName::leader)
    return report(node, Rule::commit_without_copies,
                  member_name(node) + " commits up to index " + number(commit) +
                      ", but no leader has committed beyond " + number(led_to_));
  led_to_ = commit;
  const Share copies = share(node, before.last_index, [&](const auto& members) {
    return promises_.copies(members, commit, server.log.print_at(commit));
  });
  if (!copies.is_majority())
    report(node, Rule::commit_without_copies,
           member_name(node) + " commits up to index " + number(commit) + " in term " +
               number(server.view.term) + ", but that entry is durable on only " +
               std::to_string(copies.those) + " of " + std::to_string(copies.of) + " servers");
  if (server.log.term_at(commit) != server.view.term)
    report(node, Rule::commit_of_older_term,
           member_name(node) + " leads term " + number(server.view.term) +
               " and commits up to index " + number(commit) + ", which is from term " +
               number(server.log.term_at(commit)));
}

// State machine safety: if a server has applied an entry at a given index to its state machine, no
// other server will ever apply a different entry for the same index.
[[gnu::always_inline]] inline void RaftRules::check_committed(NodeId node) {
  const Server& server = at(node);
  const LogIndex upto = std::min(server.view.commit, server.log.last_index());
  const LogIndex known(std::min<std::uint64_t>(upto.value(), committed_.size()));
  if (known != LogIndex() && !server.log.has(known, committed_[known.value() - 1].print)) {
    const auto agrees = [&](const Committed& c) {
      return server.log.has(LogIndex(static_cast<std::uint64_t>(&c - committed_.data()) + 1),
                            c.print);
    };
    const auto other = std::partition_point(committed_.begin(), committed_.end(), agrees);
    const LogIndex first(static_cast<std::uint64_t>(other - committed_.begin()) + 1);
    return report(node, Rule::state_machine_safety,
                  member_name(node) + " commits another entry at index " + number(first) +
                      " than was committed there before, of term " +
                      number(server.log.term_at(first)));
  }
  if (upto == known) return;
  const Term in =
      committed_.empty() ? server.view.term : std::max(committed_.back().in, server.view.term);
  for (LogIndex i = known.next(); i <= upto; ++i)
    committed_.push_back({server.log.print_at(i), in, server.log.term_at(i)});
  check_other_leaders(node);
}

// Leader completeness, for the leaders of later terms there are when an entry is committed.
[[gnu::always_inline]] inline void RaftRules::check_other_leaders(NodeId node) {
  const LogIndex last(committed_.size());
  for (std::uint32_t n = 1; n <= servers_.size(); ++n) {
    const Server& leader = at(NodeId(n));
    if (leader.view.role != RoleName::leader || leader.view.term <= at(node).view.term ||
        leader.log.has(last, committed_.back().print))
      continue;
    report(NodeId(n), Rule::leader_completeness,
           member_name(NodeId(n)) + " leads term " + number(leader.view.term) +
               " and lacks entries up to " + number(last) + ", which " + member_name(node) +
               " commits in term " + number(at(node).view.term));
  }
}

// A vote goes to a candidate whose log is at least as up to date as the voter's (section 5.4.1).
// What the candidate has appended since only makes it more so.
[[gnu::always_inline]] inline void RaftRules::check_vote(NodeId node, const raft::Record& record) {
  if (record.vote == nobody || record.vote == node || record.vote.value() > servers_.size()) return;
  const Server& voter = at(node);
  const Server& candidate = at(record.vote);
  const bool known = voter.view.term == record.term && voter.view.vote == record.vote;
  const bool stands =
      candidate.view.term == record.term &&
      (candidate.view.role == RoleName::candidate || candidate.view.role == RoleName::leader);
  if (known || !stands) return;
  seen_.vote = true;
  const auto end = [](const Server& server) {
    return std::pair(server.log.last_term(), server.log.last_index());
  };
  if (end(candidate) < end(voter))
    report(node, Rule::vote_for_older_log,
           member_name(node) + ", whose log ends at index " + number(voter.log.last_index()) +
               " in term " + number(voter.log.last_term()) + ", votes in term " +
               number(record.term) + " for " + member_name(record.vote) +
               ", whose log ends at index " + number(candidate.log.last_index()) + " in term " +
               number(candidate.log.last_term()));
}

// A leader has the votes of a majority (section 5.2), each durable before it counts.
void RaftRules::check_votes(NodeId node) {
  const Server& server = at(node);
  const Term term = server.view.term;
  const Share votes = share(node, server.log.last_index(), [&](const auto& members) {
    return promises_.votes(members, term, node);
  });
  if (told_ && !votes.is_majority())
    report(node, Rule::leader_without_votes,
           member_name(node) + " leads term " + number(term) + ", but its durable votes are only " +
               std::to_string(votes.those) + " of " + std::to_string(votes.of));
}

// Election safety: at most one leader can be elected in a given term.
// Leader completeness: if an entry is committed in a given term, it is present in the logs of the
// leaders of all later terms.
void RaftRules::check_new_leader(NodeId node) {
  const Server& server = at(node);
  const Term term = server.view.term;
  const auto place = std::lower_bound(leaders_.begin(), leaders_.end(), std::pair(term, nobody));
  if (place == leaders_.end() || place->first != term) {
    leaders_.insert(place, {term, node});
  } else if (place->second != node) {
    report(node, Rule::election_safety,
           member_name(node) + " and " + member_name(place->second) + " both lead term " +
               number(term));
  }
  const auto later = std::partition_point(committed_.begin(), committed_.end(),
                                          [&](const Committed& c) { return c.in < term; });
  if (later == committed_.begin()) return;
  seen_.successor = true;
  const LogIndex last(static_cast<std::uint64_t>(later - committed_.begin()));
  if (!server.log.has(last, std::prev(later)->print))
    report(node, Rule::leader_completeness,
           member_name(node) + " leads term " + number(term) + " and lacks entries up to " +
               number(last) + ", which were committed in term " + number(std::prev(later)->in) +
               " or before; its log ends at " + number(server.log.last_index()));
}

void RaftRules::report(NodeId node, Rule rule, const std::string& text) {
  static constexpr const char* names[] = {
      "election safety",      "leader append-only",   "log matching",
      "leader completeness",  "state machine safety", "term goes back",
      "commit goes back",     "vote changed",         "commit beyond log",
      "vote for older log",   "leader without votes", "commit without copies",
      "commit of older term", "said before durable",  "configuration safety",
      "stale lease"};
  const std::uint32_t bit = std::uint32_t{1} << static_cast<unsigned>(rule);
  if ((at(node).reported & bit) != 0) return;
  at(node).reported |= bit;
  violations_.push_back({names[static_cast<std::size_t>(rule)], text, node, now_});
}

}  // namespace lockstep::sim
