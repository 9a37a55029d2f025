// Raft (Ongaro and Ousterhout, 2014; Ongaro's dissertation, 2014) as a Machine.
//
// Promises figure 3 of the paper as long as what it was told is durable is durable. Nothing that
// promises durability leaves before the record it rests on is down: VoteGranted, AppendAccepted,
// and VoteRequest too, since a candidate that lost its term in a crash could ask again in the same
// term with a shorter log and be believed for its first request. A step persists at most one
// record.
//
// Its members are a list, for good or until the log names them, or what the newest configuration in
// its log says, committed or not; they change by joint consensus (raft_members.cpp). Where they are
// a list for good a message from outside it changes nothing. Else entries and requests for votes
// count whoever they come from, since a server may not know yet who has become a member.
//
// A message that no correct member can send changes nothing. Refuses records in which flaw_in()
// finds a flaw: ask before Started.
//
// Where the log names its members, snapshots take the place of its beginning (raft_snapshot.cpp).
// Whoever owns the state machine asks after each step whether one is wanted, or its next part.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/compiled_once.hpp"
#include "core/base/emit.hpp"
#include "core/base/machine.hpp"
#include "core/base/random.hpp"
#include "core/raft/alphabet.hpp"
#include "core/raft/config.hpp"
#include "core/raft/configuration.hpp"
#include "core/raft/durability.hpp"
#include "core/raft/election_timer.hpp"
#include "core/raft/electorate.hpp"
#include "core/raft/log.hpp"
#include "core/raft/roles.hpp"

namespace lockstep::raft {

// Why these records cannot be the durable state of a server, or empty when they can.
[[nodiscard]] std::string flaw_in(const std::vector<Record>& records);

// Terms above this are refused: no cluster gets there, and the next one must exist.
inline constexpr Term highest_term{std::uint64_t{1} << 62};

class Raft {
  friend CheckpointAccess;  // clang 14 crashes if this follows the friend operator==

 public:
  using Alphabet = raft::Alphabet;
  using Out = Effects<Alphabet>;

  // REQUIRES: members sorted, without doubles, self among them; no flaw_in(config).
  Raft(NodeId self, std::vector<NodeId> members, Config config, std::uint64_t seed);
  // Of a cluster whose log names its members. Until there is a configuration in its own log it
  // takes entries, gives its vote to others, and does not stand itself. REQUIRES: a folder.
  Raft(Member self, Config config, std::uint64_t seed);
  // Goes by this list until the log names its members, which a leader begins when it is asked to
  // (NameMembers). REQUIRES: a folder, and of the list what the first constructor does; until then
  // no answer reaches it from a folder that took the place of another one.
  Raft(Member self, const std::vector<NodeId>& members, Config config, std::uint64_t seed);
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Raft);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  // The same steps without building an Event.
  void start(Instant now, const std::vector<Record>& records, Out& out);
  void receive(Instant now, NodeId from, const Message& message, Out& out);
  void fire(Instant now, Timer timer, TimerEpoch epoch, Out& out);
  void request(Instant now, RequestId id, const Request& request, Out& out);
  void persisted(Instant now, RecordSeq upto, Out& out);
  // Its disk has room for votes only, or has room again.
  void disk_filled(Instant now, bool full, Out& out);

  [[nodiscard]] NodeId self() const { return self_; }
  // Whom it talks to, itself included, sorted: voters, and where the log names them learners.
  [[nodiscard]] const std::vector<NodeId>& members() const { return electorate_.nodes(); }
  [[nodiscard]] const Configuration& configuration() const { return configurations_.back().is; }
  [[nodiscard]] LogIndex configured_at() const { return configurations_.back().at; }  // 0: not yet
  // What all members are known to understand: that of the committed configuration, or 1.
  [[nodiscard]] std::uint32_t level() const;
  // The committed configuration, for machines that go by the same list, and its number alone.
  [[nodiscard]] Roster roster() const;
  [[nodiscard]] RosterNumber roster_number() const;
  // It leads, and would change the voters now but for Config::asks_consent.
  [[nodiscard]] std::optional<Consent> wants_consent(Instant now) const;
  [[nodiscard]] FolderId folder() const { return folder_; }
  [[nodiscard]] const Config& config() const { return config_; }
  [[nodiscard]] Term term() const { return term_; }
  [[nodiscard]] NodeId vote() const { return vote_; }  // in term(); nobody if none
  [[nodiscard]] RoleName role() const { return static_cast<RoleName>(role_.index()); }
  [[nodiscard]] NodeId leader() const;  // of term(), itself included; nobody if unknown
  [[nodiscard]] LogIndex commit() const { return commit_; }
  [[nodiscard]] const Log& log() const { return log_; }

  // Its own snapshot. wants_snapshot(): begin one of the state after commit(), as it is then; a
  // part is asked for while wants_part(). A step may end one, or another's may come in its place.
  // One that is due by the length of the log alone waits for `least_bytes` of entries.
  [[nodiscard]] bool wants_snapshot(Instant now, std::uint64_t least_bytes = 0) const;
  void begin_snapshot(Instant now, Out& out);
  [[nodiscard]] bool writes_snapshot() const { return writing_.has_value() && !writing_->whole; }
  [[nodiscard]] bool wants_part() const;
  // By how much the log has grown faster than the parts so far. REQUIRES: writes_snapshot().
  [[nodiscard]] std::uint64_t bytes_ahead_of_snapshot() const;
  // About what the rest of this snapshot, or the next one, takes at most: the newest one and all
  // that was written since.
  [[nodiscard]] std::uint64_t bytes_for_snapshot() const;
  void add_part(Instant now, Bytes state, bool last, Out& out);
  // Another's, or what a start found: since this was last taken, parts of the state after an entry
  // came. `ends`: that entry is commit(), or was when the step began to commit more.
  struct Arrived {
    bool begins = false;  // what came before is void
    std::vector<Bytes> parts;
    bool ends = false;
    LogIndex index{};  // of the entry, where it ends
    friend bool operator==(const Arrived&, const Arrived&) = default;
  };
  [[nodiscard]] bool receives_snapshot() const { return coming_.has_value(); }
  [[nodiscard]] Arrived take_arrived() { return std::exchange(arrived_, {}); }
  [[nodiscard]] bool has_arrived() const { return arrived_.begins || !arrived_.parts.empty(); }
  // Records below this one, of this incarnation, and all of earlier ones where it is not 0, are
  // never needed again: a start without them comes to the same.
  [[nodiscard]] RecordSeq released() const { return released_; }
  [[nodiscard]] LogIndex snapshot_index() const { return snapshot_; }  // of the newest; 0: none

  [[nodiscard]] LogIndex durable_index() const { return durability_.log(); }
  // Whom it hands its leadership to; nobody unless it is about to.
  [[nodiscard]] NodeId successor() const;
  // One per member, in the order of members(); empty unless it leads.
  [[nodiscard]] std::span<const Progress> progress() const;
  // It follows, its leader has committed what it lacks, and for the longest election timeout it has
  // come no nearer to that: it is not well, though it answers.
  [[nodiscard]] bool is_left_behind(Instant now) const;
  // Before this it answers a read without asking anybody; the zero instant: it has no lease.
  [[nodiscard]] Instant lease_end() const;

  friend bool operator==(const Raft&, const Raft&);

 private:
  // One step: what it was given, and what it changed that must become durable.
  struct Turn {
    Instant now;
    Out& out;
    bool vote_changed = false;  // term or vote
    LogIndex log_from{};        // first index that changed; 0: none
    FolderId folder{};          // of the member that answers
    Duration silence{};         // that it promises
    [[nodiscard]] bool changed() const { return vote_changed || log_from != LogIndex{}; }
  };

  // raft.cpp
  void finish(Turn& turn) {
    if (log_.unfreed() > 0) log_.free_some();
    if (turn.changed()) write_record(turn);
  }
  void write_record(Turn& turn);
  static void changed_from(Turn& turn, LogIndex from);
  // Built in place: moving a variant with a vector in it is the dearest part of a small message.
  template <class Kind>
  void send(Turn& turn, NodeId to, Kind message) const {
    if constexpr (std::constructible_from<decltype(MemberAnswer::answer), Kind>) {
      if (folder_ != FolderId{})
        return send(turn, to, MemberAnswer{folder_, std::move(message), silence()});
    }
    emit(turn.out, [&] { return Send<Message>{to, std::move(message)}; });
  }
  static void notify(Turn& turn, Notice notice);
  static void answer(Turn& turn, RequestId id, Reply reply);
  void owe(Turn& turn, NodeId to, const Promise& promise);
  void settle(Turn& turn);
  void commit_to(Turn& turn, LogIndex index);
  void on(Turn& turn, RequestId id, const Propose& propose);
  void on(Turn& turn, RequestId id, const Read& read);
  void on(Turn& turn, RequestId id, const Campaign& campaign);
  void on(Turn& turn, RequestId id, const TransferLeadership& wish);
  void on(Turn& turn, std::size_t from, const MemberAnswer& message);

  // raft_election.cpp
  void reset_election_timer(Turn& turn);
  void become_follower(Turn& turn, Term term, NodeId leader);
  void step_down(Turn& turn, StepDown reason);
  void lay_down_leadership(Turn& turn, StepDown reason, NodeId successor);
  [[nodiscard]] bool is_current(Turn& turn, Term term);
  void count_own_vote(Turn& turn);
  void start_campaign(Turn& turn);
  void ask(Turn& turn, const Votes& votes, const Message& request);
  void ask_for_votes(Turn& turn);
  void become_pre_candidate(Turn& turn);
  void become_candidate(Turn& turn, bool forced);
  void become_leader(Turn& turn);
  [[nodiscard]] bool may_stand() const;
  [[nodiscard]] bool has_live_leader(Instant now) const;
  [[nodiscard]] bool quorum_is_fresh(Instant now) const;
  [[nodiscard]] bool disk_is_stalled(Instant now) const;
  [[nodiscard]] bool would_vote(NodeId candidate, Term term, LogIndex last, Term last_term) const;
  void on(Turn& turn, NodeId from, const PreVoteRequest& message);
  void on(Turn& turn, std::size_t from, const PreVoteGranted& message);
  void on(Turn& turn, std::size_t from, const PreVoteRefused& message);
  void on(Turn& turn, NodeId from, const VoteRequest& message);
  void vote_on(Turn& turn, NodeId from, const VoteRequest& message);
  void on(Turn& turn, std::size_t from, const VoteGranted& message);
  void on(Turn& turn, std::size_t from, const VoteRefused& message);
  void on(Turn& turn, NodeId from, const TimeoutNow& message);

  // raft_follower.cpp
  [[nodiscard]] bool follow(Turn& turn, NodeId leader, Term term);
  void keep_up(Turn& turn, LogIndex committed);
  [[nodiscard]] bool take_entries(Turn& turn, const AppendEntries& message);
  [[nodiscard]] LogIndex take_early(Turn& turn, const AppendEntries& message);
  void on_mismatch(Turn& turn, NodeId leader, const AppendEntries& message);
  void on_gap_timer(Turn& turn);
  void accept(Turn& turn, NodeId leader, const AppendEntries& message, LogIndex verified);
  void reject(Turn& turn, NodeId leader, const AppendEntries& message);
  void on(Turn& turn, NodeId from, const AppendEntries& message);

  // raft_leader.cpp
  void set_heartbeat_timer(Turn& turn, Duration wait);
  void on_heartbeat(Turn& turn);
  [[nodiscard]] Progress fresh_progress(Instant now, FolderId folder) const;
  void append(Turn& turn, Entry entry);
  [[nodiscard]] std::size_t batch_for(const Progress& progress) const;
  void send_append(Turn& turn, std::size_t to, std::size_t count);
  void send_heartbeats(Turn& turn);
  void replicate_to(Turn& turn, std::size_t to);
  void replicate(Turn& turn);
  void advance_commit(Turn& turn);
  void begin_read_round(Turn& turn);
  void confirm_reads(Turn& turn);
  [[nodiscard]] std::optional<std::size_t> fittest_member(Instant now) const;
  void begin_transfer(Turn& turn, std::size_t to);
  void continue_transfer(Turn& turn);
  void leave_full_disk(Turn& turn);
  [[nodiscard]] Progress* heard_from(Turn& turn, std::size_t from, Term term, ReadRound round);
  [[nodiscard]] bool has_lost(Progress& progress, const AppendRejected& message);
  void on(Turn& turn, std::size_t from, const AppendAccepted& message);
  void on(Turn& turn, std::size_t from, const AppendRejected& message);

  // raft_lease.cpp
  [[nodiscard]] Duration silence() const {
    return config_.leases && was_named_ ? config_.election_timeout_low : Duration{};
  }
  [[nodiscard]] bool is_silent(Instant now) const;
  void begin_lease_round(Instant now);
  void extend_lease(Progress& member, ReadRound round, Duration promised) const;
  void on(Turn& turn, NodeId from, const SuccessorVoteRequest& message);

  // raft_members.cpp
  void configure();
  void found_configurations(LogIndex from);
  void forget_configurations(LogIndex from);
  void reseat(Turn& turn);
  void change_members(Turn& turn, bool consented = false);
  [[nodiscard]] bool needs_consent(const Configuration& next) const;
  void on(Turn& turn, RequestId id, const Consent& consent);
  void on(Turn& turn, RequestId id, const RaiseLevel& wish);
  [[nodiscard]] bool may_change() const;
  [[nodiscard]] bool is_there(Instant now, std::size_t place) const;
  [[nodiscard]] bool has_caught_up(Instant now, std::size_t place) const;
  [[nodiscard]] Configuration next_configuration(Instant now) const;
  [[nodiscard]] std::optional<std::size_t> fittest_of(Instant now,
                                                      const std::vector<Member>& those) const;
  [[nodiscard]] std::optional<NoChange> refusal(Instant now, const std::vector<NodeId>& wish) const;
  void adopt(Turn& turn, Configuration next);
  [[nodiscard]] std::optional<NoChange> refusal_to_name(Instant now) const;
  void on(Turn& turn, RequestId id, const ChangeMembers& wish);
  void on(Turn& turn, RequestId id, const ListMembers& list);
  void on(Turn& turn, RequestId id, const NameMembers& wish);
  // raft_snapshot.cpp
  struct Writing {
    LogIndex index;
    Term term;
    RecordSeq began, latest;   // its first and its newest record
    std::uint32_t pieces = 0;  // so far
    std::vector<SnapshotPiece> window;  // the newest ones, as long as a receiver lacks them
    std::uint64_t window_bytes = 0;
    std::uint64_t print = 0, bytes = 0;
    bool whole = false;  // the newest is the last
    friend bool operator==(const Writing&, const Writing&) = default;
  };
  struct Coming {
    std::pair<Term, RecordSeq> cut;  // two of the same state may be divided differently
    SnapshotBegin begin;
    RecordSeq began;
    std::uint32_t pieces = 0;
    std::uint64_t print = 0, bytes = 0;
    friend bool operator==(const Coming&, const Coming&) = default;
  };
  [[nodiscard]] bool lacks_entries(const Progress& progress) const;
  [[nodiscard]] bool receives(Instant now, const Progress& progress) const;
  void write_piece(Turn& turn, SnapshotPiece piece, std::span<const Entry> behind);
  [[nodiscard]] std::uint64_t bytes_between_snapshots() const;
  [[nodiscard]] bool may_write_snapshot() const { return !disk_full_ || snapshot_asked_; }
  [[nodiscard]] bool outruns_snapshot() const;
  [[nodiscard]] LogIndex unneeded_until(Instant now) const;
  void send_pieces(Turn& turn);
  void probe_receivers(Turn& turn);
  void on(Turn& turn, RequestId id, const TakeSnapshot& wish);
  void settle_snapshot(Turn& turn);
  void on(Turn& turn, std::size_t from, const SnapshotTaken& message);

  // raft_install.cpp
  void take_part(Turn& turn, const SnapshotPart& part);
  void install(Turn& turn, const Coming& whole, const SnapshotPart& last);
  void on(Turn& turn, NodeId leader, const InstallSnapshot& message);

  // What a majority of the members has reached, by what this leader knows of each.
  template <class ValueOf>
  [[nodiscard]] auto reached(ValueOf value_of) const {
    const auto& members = std::get<Leader>(role_).members;
    return electorate_.reached([&](std::size_t place, FolderId folder) {
      if (config_.dynamic_quorum && members[place].heard <= gone_until_)
        return value_of(electorate_.own_place());
      return electorate_.is_same(folder, members[place].folder) ? value_of(place)
                                                                : decltype(value_of(place)){};
    });
  }

  struct Configured {
    LogIndex at;  // 0: it was started with it
    Configuration is;
    friend bool operator==(const Configured&, const Configured&) = default;
  };

  [[nodiscard]] const Configured& committed_configuration() const;

  NodeId self_;
  FolderId folder_;                         // 0: members are known by their nodes alone
  std::vector<Configured> configurations_;  // one at least, oldest first
  Electorate electorate_;                   // of the newest
  Config config_;
  Random random_;

  Term term_;
  NodeId vote_;      // in term_
  LogIndex commit_;  // <= log_.last_index()
  Log log_;
  Role role_;
  ElectionTimer election_;
  bool was_named_ = false;  // its log has named members, in this incarnation: it makes promises
  Instant started_;
  Instant followed_;      // when it last heard a leader, of any term, or started
  // Config::dynamic_quorum: who was last heard by then does not count.
  Instant gone_until_{std::numeric_limits<std::int64_t>::min()};
  TimerEpoch heartbeat_;  // of the latest heartbeat alarm
  Durability durability_;
  bool disk_full_ = false;

  LogIndex snapshot_;                 // of the newest whole one
  std::uint64_t snapshot_bytes_ = 0;  // of its parts
  bool snapshot_asked_ = false;
  std::optional<Writing> writing_;
  std::optional<Coming> coming_;
  Arrived arrived_;
  RecordSeq released_;
  // Once the second of these records is down, those below the first are released.
  std::optional<std::pair<RecordSeq, RecordSeq>> release_;
};

}  // namespace lockstep::raft
