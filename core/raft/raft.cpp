// The server as a whole: its events, its durable record, its clients.
#include "core/raft/raft.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/base/visit.hpp"
#include "core/raft/recovery.hpp"

namespace lockstep::raft {

std::string flaw_in(const std::vector<Record>& records) { return recover(records).flaw; }

Raft::Raft(NodeId self, std::vector<NodeId> members, Config config, std::uint64_t seed)
    : self_(self),
      configurations_{{LogIndex{}, configuration_of(members)}},
      electorate_(configurations_.back().is, self, true),
      config_(config),
      random_(seed) {
  check(std::is_sorted(members.begin(), members.end()), "members are sorted");
  check(std::adjacent_find(members.begin(), members.end()) == members.end(),
        "a member is listed once");
  check(flaw_in(config_).empty(), "the configuration has no flaw");
  check(electorate_.nodes().size() == members.size(), "a server is one of the members");
}

Raft::Raft(Member self, Config config, std::uint64_t seed)
    : self_(self.node),
      folder_(self.folder),
      configurations_(1),
      electorate_(configurations_.back().is, self.node),
      config_(config),
      random_(seed) {
  check(folder_ != FolderId{}, "a member that the log can name has a folder");
  check(flaw_in(config_).empty(), "the configuration has no flaw");
}

Raft::Raft(Member self, const std::vector<NodeId>& members, Config config, std::uint64_t seed)
    : Raft(self.node, members, config, seed) {
  folder_ = self.folder;
  check(folder_ != FolderId{}, "a member that the log can name has a folder");
}

NodeId Raft::leader() const {
  if (std::holds_alternative<Leader>(role_)) return self_;
  const auto* follower = std::get_if<Follower>(&role_);
  return follower ? follower->leader : nobody;
}

NodeId Raft::successor() const {
  const auto* leader = std::get_if<Leader>(&role_);
  return leader && leader->transfer ? leader->transfer->to : nobody;
}

std::span<const Progress> Raft::progress() const {
  const auto* leader = std::get_if<Leader>(&role_);
  return leader ? std::span<const Progress>(leader->members) : std::span<const Progress>{};
}

void Raft::step(Instant now, const Event<Alphabet>& event, Out& out) {
  std::visit(Overloaded{
                 [&](const Started<Record>& e) { start(now, e.records, out); },
                 [&](const Received<Message>& e) { receive(now, e.from, e.message, out); },
                 [&](const TimerFired<Timer>& e) { fire(now, e.timer, e.epoch, out); },
                 [&](const Requested<Request>& e) { request(now, e.id, e.request, out); },
                 [&](const Persisted& e) { persisted(now, e.upto, out); },
                 [&](const Sampled& e) { disk_filled(now, e.vitals.disk_full, out); },
             },
             event);
}

void Raft::start(Instant now, const std::vector<Record>& records, Out& out) {
  check(term_ == Term{} && log_.last_index() == LogIndex{}, "a server starts once");
  Recovered found = recover(records);
  check(found.flaw.empty(), "what a server starts from has no flaw");
  term_ = found.term;
  vote_ = found.vote;
  log_ = std::move(found.log);
  if (found.snapshot.index != LogIndex{}) {
    commit_ = snapshot_ = found.snapshot.index;
    for (const Bytes& part : found.state) snapshot_bytes_ += part.size();
    arrived_ = {true, std::move(found.state), true, commit_};
    configurations_ = {{found.snapshot.configured, std::move(found.snapshot.configuration)}};
    configure();
  }
  found_configurations(log_.base().next());
  durability_.started(log_.last_index());
  started_ = followed_ = now;
  Turn turn{now, out};
  become_follower(turn, term_, nobody);
  reset_election_timer(turn);
  finish(turn);
}

void Raft::receive(Instant now, NodeId from, const Message& message, Out& out) {
  const auto place = electorate_.place_of(from);
  if (from == self_ || (!place && folder_ == FolderId{})) return;
  Turn turn{now, out};
  visit_inline(
      [&]<class Kind>(const Kind& m) {
        if constexpr (std::is_same_v<Kind, PreVoteRequest> || std::is_same_v<Kind, VoteRequest> ||
                      std::is_same_v<Kind, AppendEntries> || std::is_same_v<Kind, TimeoutNow> ||
                      std::is_same_v<Kind, InstallSnapshot> ||
                      std::is_same_v<Kind, SuccessorVoteRequest>) {
          on(turn, from, m);
        } else if (place) {
          on(turn, *place, m);
        }
      },
      message);
  finish(turn);
}

void Raft::fire(Instant now, Timer timer, TimerEpoch epoch, Out& out) {
  Turn turn{now, out};
  switch (timer) {
    case Timer::election:
      switch (election_.ring(now, epoch)) {
        case ElectionTimer::Ring::stale: break;
        case ElectionTimer::Ring::early:
          out.emplace_back(SetTimer<Timer>{timer, election_.epoch(), election_.alarm()});
          break;
        case ElectionTimer::Ring::due: start_campaign(turn); break;
      }
      break;
    case Timer::heartbeat:
      if (epoch != heartbeat_) break;
      if (std::holds_alternative<Leader>(role_)) {
        on_heartbeat(turn);
      } else if (std::holds_alternative<Follower>(role_)) {
        on_gap_timer(turn);
      } else {
        ask_for_votes(turn);
      }
      break;
  }
  finish(turn);
}

void Raft::request(Instant now, RequestId id, const Request& request, Out& out) {
  Turn turn{now, out};
  std::visit([&](const auto& r) { on(turn, id, r); }, request);
  finish(turn);
}

void Raft::persisted(Instant now, RecordSeq upto, Out& out) {
  if (!durability_.persisted(upto)) return;
  Turn turn{now, out};
  settle(turn);
  settle_snapshot(turn);
  if (std::holds_alternative<Candidate>(role_) && durability_.holds_vote()) count_own_vote(turn);
  if (auto* leader = std::get_if<Leader>(&role_)) {
    leader->members[electorate_.own_place()].match = durability_.log();
    advance_commit(turn);
  }
  finish(turn);
}

// A full disk still takes votes and a no-op; who else takes that has room, see leave_full_disk().
void Raft::disk_filled(Instant now, bool full, Out& out) {
  const bool fills = full && !disk_full_;
  disk_full_ = full;
  snapshot_asked_ = false;
  auto* leader = std::get_if<Leader>(&role_);
  if (!fills || !leader) return;
  Turn turn{now, out};
  append(turn, Entry{term_, EntryKind::noop, {}});
  leader->trial = log_.last_index();
  replicate(turn);
  finish(turn);
}

// A promise made in a term that is over is broken by nobody who stays silent.
void Raft::settle(Turn& turn) {
  durability_.settle([&](const Owed& owed) {
    std::visit(
        [&](const auto& answer) {
          if (answer.term == term_) send(turn, owed.to, answer);
        },
        owed.answer);
  });
}

// Term, vote and entries that changed in a step go into one record.
void Raft::write_record(Turn& turn) {
  Persist<Record> persist{std::vector<Record>(1)};
  Record& record = persist.records.front();
  record.term = term_;
  record.vote = vote_;
  record.first = turn.log_from;
  std::uint64_t bytes = 0;
  if (turn.log_from != LogIndex{}) {
    const auto entries = log_.slice(turn.log_from, log_.last_index().value());
    record.entries.assign(entries.begin(), entries.end());
    bytes = log_.bytes_between(turn.log_from.previous(), log_.last_index());
  }
  durability_.wrote(turn.now, log_.last_index(), turn.vote_changed, bytes);
  emit(turn.out, [&] { return std::move(persist); });
}

void Raft::changed_from(Turn& turn, LogIndex from) {
  check(LogIndex{} < from, "the log starts at 1");
  if (turn.log_from == LogIndex{} || from < turn.log_from) turn.log_from = from;
}

void Raft::notify(Turn& turn, Notice notice) {
  emit(turn.out, [&] { return Notify<Notice>{notice}; });
}

void Raft::answer(Turn& turn, RequestId id, Reply reply) {
  emit(turn.out, [&] { return Answer<Reply>{id, reply}; });
}

// Sends the promise as soon as everything this server has decided so far is durable.
void Raft::owe(Turn& turn, NodeId to, const Promise& promise) {
  const RecordSeq latest = turn.changed() ? durability_.written().next() : durability_.written();
  if (durability_.holds(latest)) {
    std::visit([&](const auto& message) { send(turn, to, message); }, promise);
  } else {
    durability_.owe({latest, to, promise});
  }
}

void Raft::commit_to(Turn& turn, LogIndex index) {
  check(commit_ < index, "the commit index only grows");
  check(log_.holds(index), "a server commits what it holds");
  commit_ = index;
  if (coming_ && coming_->begin.index <= index) coming_.reset();  // it came too late
  const Term term = log_.term_at(index);
  emit(turn.out, [&] { return Notify<Notice>{Committed{index, term}}; });
}

void Raft::on(Turn& turn, RequestId id, const Propose& propose) {
  const auto* leading = std::get_if<Leader>(&role_);
  if (!leading) return answer(turn, id, NotLeader{leader()});
  if (leading->transfer || disk_full_ || outruns_snapshot()) return answer(turn, id, Busy{});
  const std::uint64_t uncommitted = log_.bytes_between(commit_, log_.last_index());
  Entry entry{term_, EntryKind::command, propose.command};
  if (uncommitted + size_in_bytes(entry) > config_.max_uncommitted_bytes)
    return answer(turn, id, Busy{});
  append(turn, std::move(entry));
  answer(turn, id, Proposed{log_.last_index(), term_});
  replicate(turn);
}

void Raft::on(Turn& turn, RequestId id, const Read&) {
  auto* leader = std::get_if<Leader>(&role_);
  if (!leader) return answer(turn, id, NotLeader{this->leader()});
  if (config_.leases && turn.now < lease_end()) return answer(turn, id, ReadReady{commit_});
  leader->reads.add(id);
  if (leader->reads.wants_round()) begin_read_round(turn);
}

void Raft::on(Turn& turn, RequestId id, const Campaign&) {
  // Who was removed may never hear that this is committed; forced, it would unseat a good leader.
  if (!may_stand() || !electorate_.decides(electorate_.own_place()))
    return answer(turn, id, NobodyToLead{});
  if (is_silent(turn.now)) return answer(turn, id, NotLeader{leader()});
  answer(turn, id, CampaignStarted{});
  if (!std::holds_alternative<Leader>(role_)) become_candidate(turn, true);
}

void Raft::on(Turn& turn, RequestId id, const TransferLeadership& wish) {
  auto* leading = std::get_if<Leader>(&role_);
  if (!leading) return answer(turn, id, NotLeader{leader()});
  const auto to = wish.to == nobody ? fittest_member(turn.now) : electorate_.place_of(wish.to);
  if (!to || *to == electorate_.own_place() || !electorate_.may_lead(*to))
    return answer(turn, id, NobodyToLead{});
  begin_transfer(turn, *to);
  answer(turn, id, TransferStarted{members()[*to]});
  continue_transfer(turn);
}

void Raft::on(Turn& turn, std::size_t from, const MemberAnswer& message) {
  turn.folder = message.folder;
  turn.silence = message.silence;
  std::visit([&](const auto& said) { on(turn, from, said); }, message.answer);
}

LOCKSTEP_DEFINE_SPECIAL_MEMBERS(Raft);
bool operator==(const Raft&, const Raft&) = default;

}  // namespace lockstep::raft
