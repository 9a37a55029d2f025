// The advanced Bully election: the fittest live node leads, hands over before it fails, and never
// acts beside another.
//
// Promises, with at most f faulty nodes and mode byzantine (majority: crash faults only):
// at most one certified leader an epoch; once messages between honest nodes arrive in less than
// half an answer_timeout, a quorum of them has a leader that all of it follow; a guarded resource
// takes no action of an older leader after one of a newer. Epochs only grow, across restarts as
// well. Refuses: to stop a liar from leading, who may claim any score that is possible; it is
// passed over once it fell silent. Mode none and degraded split when the network does, and only the
// resource keeps the two apart.
// Nobody acts in a new epoch before the old lease is out or was given back (granting.cpp), as long
// as clocks keep within the lease's margin.
// Votes weigh what their voters are worth: by the configured table and by weights that leaders find
// from how reliably the members answer (weighing.hpp). A leader needs a quorum by both.
//
// A member whose disk is full or stalled does not stand, and hands over if it leads (disk.cpp).
//
// Members are the nodes 1..count for good, or whom rosters name (members.cpp).
//
// Where it differs from the textbook: ELECTION goes to everybody, since fitness is not known before
// it is said, and asks for a vote in the same message; who is less fit votes, who is fitter says
// ANSWER and stands in the next epoch.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/advanced_bully/alphabet.hpp"
#include "core/advanced_bully/config.hpp"
#include "core/advanced_bully/intents.hpp"
#include "core/advanced_bully/lists.hpp"
#include "core/advanced_bully/peers.hpp"
#include "core/advanced_bully/roles.hpp"
#include "core/base/compiled_once.hpp"
#include "core/base/disk_watch.hpp"
#include "core/fencing/resource.hpp"

namespace lockstep::advanced_bully {

class AdvancedBully {
 public:
  using Alphabet = advanced_bully::Alphabet;
  using Out = Effects<Alphabet>;

  // REQUIRES: 1 <= keyring.self <= count, the keyring has everybody's key, refusal(config, count)
  // is empty.
  AdvancedBully(quorum::Keyring keyring, std::uint32_t count, Config config, std::uint64_t seed);
  // Says and writes nothing until it has a Roster, in its records or as a request.
  AdvancedBully(quorum::Keyring keyring, FolderId folder, Config config, std::uint64_t seed);
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(AdvancedBully);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] NodeId self() const { return keyring_.self; }
  [[nodiscard]] const Roster& roster() const { return roster_; }
  // That these be the voters of the next roster (core/base/roster.hpp).
  [[nodiscard]] bool consents(Instant now, const Seats& next) const;
  // The same for a caller that keeps the guarded values elsewhere.
  [[nodiscard]] bool consents_without_values(Instant now, const Seats& next) const;
  // It is a new voter, old voters may lie, and it cannot yet rule out that it misses a value.
  [[nodiscard]] bool lacks_values() const;
  // The lowest key for which an old voter reports a newer value that has too few witnesses.
  [[nodiscard]] std::optional<std::string> disputed_key() const;
  [[nodiscard]] RecordSeq released() const { return released_; }
  [[nodiscard]] RoleName role() const { return static_cast<RoleName>(role_.index()); }
  // Whom this node takes for the leader; nobody while it does not know.
  [[nodiscard]] NodeId leader() const;
  // Of the newest leader known, and the newest voted in.
  [[nodiscard]] Epoch epoch() const { return ruled_.epoch; }
  [[nodiscard]] Epoch newest() const { return std::max(ruled_.epoch, voted_); }
  // It leads and may act.
  [[nodiscard]] bool may_act(Instant now) const;
  // Its disk is good enough to lead.
  [[nodiscard]] bool is_able(Instant now) const;
  [[nodiscard]] fencing::Token token() const;  // {}: does not lead
  // Until when the leader's lease is good, and when a follower heard its leader; nothing otherwise.
  [[nodiscard]] std::optional<Instant> lease_until() const;
  [[nodiscard]] std::optional<Instant> heard() const;
  // By whom and how the next vote is counted; of two lists, the new one.
  [[nodiscard]] quorum::Table electorate() const {
    return weighed(without(lists_.candidates(), struck_), weights_).in(newest());
  }
  [[nodiscard]] const std::optional<Coordinator>& ruling() const { return ruling_; }
  [[nodiscard]] const fencing::Resource& resource() const { return resource_; }
  // No action of its own is under way, and what its resource took is durable.
  [[nodiscard]] bool resource_rests() const;
  [[nodiscard]] const audit::Trail& trail() const { return trail_; }
  [[nodiscard]] const Proofs& struck() const { return struck_; }
  // In tenths, by the newest that a leader said; empty: as configured.
  [[nodiscard]] const Weights& weights() const { return weights_; }
  [[nodiscard]] const bully::Hospital& hospital() const { return hospital_; }
  [[nodiscard]] predict::Assessment assessment() const;
  [[nodiscard]] bully::Breakdown breakdown(Instant now) const;
  // What the wall clock shows, by the latest SetClock.
  [[nodiscard]] Instant wall_clock(Instant now) const { return now + clock_ahead_; }

  static constexpr std::string_view name = "advanced_bully";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("self", self.self());
    visit("role", self.role());
    visit("leader", self.leader());
    visit("epoch", self.ruled_.epoch);
    visit("voted", self.voted_);
    visit("token", self.token());
    visit("seen", self.resource_.seen());
  }
  friend bool operator==(const AdvancedBully&, const AdvancedBully&);

 private:
  // follower     -> electing      the leader is silent or resigned, a request
  // electing     -> waiting       ANSWER from somebody, ELECTION of somebody fitter
  // electing     -> coordinator   a quorum voted, and nobody fitter is waited for
  // waiting      -> electing      no COORDINATOR in time
  // coordinator  -> follower      no lease, a later leader, resigned
  // any          -> follower      a COORDINATOR with a certificate
  using Role = std::variant<Following, Electing, Waiting, Leading>;  // in RoleName's order

  struct Turn {
    Instant now;
    Out& out;
    std::vector<Record> records{};  // to persist when the step ends
  };
  struct Owed {
    RecordSeq record;
    NodeId to;
    Message message;
    friend bool operator==(const Owed&, const Owed&) = default;
  };

  struct Gathering {
    struct Source {
      std::string next;                       // key
      std::uint64_t told = 0;                 // in this pass over its keys
      std::set<Hash> witnessed;               // the writes whose value or intent it has reported
      std::vector<fencing::Action> disputed;  // of its latest piece; the next piece waits for them
      bool at_end = false;                    // of this pass
      bool is_covered = false;                // some pass has reached the end
      friend bool operator==(const Source&, const Source&) = default;
    };
    FlatMap<NodeId, Source> sources;
    FlatMap<NodeId, ValuesWanted> early;  // requests that wait for `listed`
    RecordSeq listed, copied;             // the records of the roster and of the latest copy
    std::optional<Instant> retry_at;      // set once a quorum has answered, but with a dispute
    friend bool operator==(const Gathering&, const Gathering&) = default;
  };
  struct Checkpointing {
    RecordSeq first, latest;
    std::string key;  // the values from here on are to come
    friend bool operator==(const Checkpointing&, const Checkpointing&) = default;
  };

  // advanced_bully.cpp: events in, effects out
  void start(Turn& turn, const std::vector<Record>& records);
  void receive(Turn& turn, NodeId from, const Message& message);
  void request(Turn& turn, RequestId id, const Request& request);
  void persisted(Turn& turn, RecordSeq upto);
  void fire(Turn& turn, Timer timer, TimerEpoch epoch);
  void finish(Turn& turn);
  void send(Turn& turn, NodeId to, Message message) const;
  void send_to_others(Turn& turn, const Message& message) const;
  RecordSeq persist(Turn& turn, Record record);
  // Sends it once everything written so far is durable; to itself: counts it.
  void owe(Turn& turn, NodeId to, Message message);
  void pay(Turn& turn, NodeId to, const Message& message);
  void note(Turn& turn, audit::What what);
  void take_role(Turn& turn, Role role, Instant alarm);
  void arm(Turn& turn, Instant at);
  [[nodiscard]] Timer timer() const;
  void count_beats(Turn& turn, std::uint32_t beats, std::uint32_t missed);
  void keep_history(Turn& turn);
  void keep_hospital(Turn& turn);

  // granting.cpp: one lease at a time
  [[nodiscard]] Duration longest_lease() const;
  [[nodiscard]] std::optional<Instant> bound_until(Instant now) const;
  [[nodiscard]] Instant or_when_free(Instant now, Instant alarm) const;
  [[nodiscard]] Ruled ruled_record() const;
  void recall_grant();
  void take_ruler(Turn& turn, Ruled ruled);
  void grant_when_free(Turn& turn);
  void take_back(NodeId from, Epoch epoch);

  // disk.cpp: full and stalled disks
  void take_vitals(const Vitals& vitals);
  void tend_disk(Turn& turn);
  [[nodiscard]] bool is_cut_from_good_disks(Instant now) const;

  // absence.cpp: who is down
  void note_silent(Turn& turn);
  void call_absent(Turn& turn);

  // members.cpp: other lists
  void adopt(Turn& turn, const Roster& roster);
  bool go_by(const Roster& roster);
  void assume_grants();
  [[nodiscard]] bool waits_for_old_lease(Turn& turn);
  void on(Turn& turn, NodeId from, const Moved& message);
  void on(Turn& turn, NodeId from, const Sealed& message);
  [[nodiscard]] bool may_lead() const;
  [[nodiscard]] bool has_vote() const;
  [[nodiscard]] bool is_moving() const { return moved_in_ == ruled_.epoch; }  // nobody led since
  [[nodiscard]] bool is_peer(NodeId node) const {
    return std::binary_search(others_.begin(), others_.end(), node);
  }

  // gathering.cpp: the guarded values of the old list
  [[nodiscard]] bool is_vouched(const Intent& intent) const;
  [[nodiscard]] bool has_gathered(bool counts_disputed) const;
  [[nodiscard]] bool new_voters_have_values() const;
  void review_disputes(Turn& turn);
  void keep_gathering(Turn& turn);
  void answer_early_requests(Turn& turn);
  void begin_gathering();
  void ask_for_values(Turn& turn, NodeId of);
  [[nodiscard]] bool waits_for_values(Turn& turn);
  void on(Turn& turn, NodeId from, const ValuesWanted& message);
  void on(Turn& turn, NodeId from, const Values& message);

  // checkpoint.cpp
  void begin_checkpoint(Turn& turn);
  void continue_checkpoint(Turn& turn);

  // election.cpp: standing and voting
  void hold_election(Turn& turn, bool again = false);
  void on(Turn& turn, NodeId from, const Election& message);
  void on(Turn& turn, NodeId from, const Answer& message);
  void on(Turn& turn, NodeId from, const VoteCast& message);
  void on(Turn& turn, NodeId from, const VoteRefused& message);
  void vote_for(Turn& turn, const Election& election);
  void count(Turn& turn, const quorum::Vote& vote);
  void outdo(Turn& turn, NodeId from, Epoch epoch);
  void heard_all_but(Turn& turn, NodeId from);
  [[nodiscard]] bool is_hopeless(const Electing& electing) const;
  [[nodiscard]] std::optional<quorum::Certificate> certificate(const Electing& electing) const;
  void conclude(Turn& turn);
  [[nodiscard]] std::uint64_t threshold_of(const Electing& electing) const;
  void give_up(Turn& turn, bool again);
  void wait_for(Turn& turn, NodeId whom);
  void indulge(Turn& turn, const Election& election);
  [[nodiscard]] Duration pause(Epoch epoch) const;

  // judging.cpp: whom it hears and listens to, and what votes weigh
  [[nodiscard]] bool hears_leader(Instant now) const;
  [[nodiscard]] bool is_silent(Instant now, NodeId node) const;
  [[nodiscard]] bool reaches(Instant now, NodeId from, Epoch epoch);
  [[nodiscard]] bool insists(Instant now, NodeId from);
  [[nodiscard]] quorum::Table table(Epoch epoch, const Proofs& struck,
                                    const Weights& weights = {}) const;
  [[nodiscard]] bool is_member(NodeId node, const Proofs& struck) const;

  // evidence.cpp: who voted twice
  bool adopt(Turn& turn, const quorum::Evidence& evidence);
  void adopt_all(Turn& turn, const Proofs& proofs);
  bool teach(Turn& turn, NodeId to, const Proofs& known);
  void convict(Turn& turn, const quorum::Evidence& evidence);
  void witness(Turn& turn, const quorum::Vote& vote);
  void report(Turn& turn, Epoch epoch, const quorum::Evidence& evidence);
  void vote_twice(Turn& turn);
  [[nodiscard]] bool are_proofs(const Proofs& proofs) const;
  void on(Turn& turn, NodeId from, const Accusation& message);

  // following.cpp: believing a leader
  void on(Turn& turn, NodeId from, const Coordinator& message);
  void on(Turn& turn, NodeId from, const Heartbeat& message);
  void on(Turn& turn, NodeId from, const Resigned& message);
  void on(Turn& turn, NodeId from, const Weighed& message);
  [[nodiscard]] std::optional<quorum::Offence> flaw_of(const Coordinator& ruling) const;
  void follow(Turn& turn, Coordinator ruling);
  void answer_beat(Turn& turn, HeartbeatAnswer answer);  // and says how fit this node is
  void watch(Turn& turn, Following& following, const Heartbeat& message);
  void suspect(Turn& turn);
  [[nodiscard]] std::int64_t strain() const;

  // leading.cpp: lease, heartbeats, hand-over
  void lead(Turn& turn, const quorum::Certificate& certificate);
  void beat_when_due(Turn& turn);
  void beat(Turn& turn);
  void remember_beat(Turn& turn);
  void weigh(Turn& turn);
  void step_down(Turn& turn);
  void hand_over(Turn& turn);
  void on(Turn& turn, NodeId from, const WhoLeads& message);
  void on(Turn& turn, NodeId from, const HeartbeatAnswer& message);
  void on(Turn& turn, NodeId from, const HandOverAsked& message);
  void renew(Turn& turn, Renewal renewal, NodeId member);
  [[nodiscard]] Duration usual_round_trip(Instant now) const;
  [[nodiscard]] std::optional<bully::Fitness> successor(Instant now) const;
  [[nodiscard]] bool is_better_off(Instant now, const bully::Fitness& heir) const;

  // guarded.cpp: actions on the resources
  void guard(Turn& turn, RequestId id, const Guard& guard);
  void next_action(Turn& turn);
  void announce_action(Turn& turn);
  void write_action(Turn& turn);
  RecordSeq keep_intent(Turn& turn, const Intent& intent);
  void end_action(Turn& turn, Reply reply);
  void accepted_by(Turn& turn, NodeId host, ActionId id);
  void refuse(Turn& turn, NodeId from, const Act& act, const fencing::Refused& refused);
  [[nodiscard]] fencing::Token office_token() const;
  void on(Turn& turn, NodeId from, const Act& message);
  void on(Turn& turn, NodeId from, const ActAccepted& message);
  void on(Turn& turn, NodeId from, const ActRefused& message);

  quorum::Keyring keyring_;
  FolderId folder_;
  Config config_;
  bool announces_;  // each write begins with an intent
  std::uint64_t seed_;
  Roster roster_;  // durable where it names folders
  Lists lists_;
  std::vector<NodeId> others_;  // that it names

  // Durable.
  Epoch voted_;
  std::optional<quorum::Vote> vote_;  // in that epoch
  Ruled ruled_;
  std::optional<Epoch> moved_in_;  // Listed::ruled
  Proofs struck_;
  fencing::Resource resource_;
  Intents intents_;
  audit::Trail trail_;
  History history_;  // but for the latest beats
  Weights weights_;  // the newest known

  std::optional<Coordinator> ruling_;  // what proves ruled_; not after a restart
  Office office_;                      // that of ruled_
  Role role_;
  Vitals vitals_;
  bully::Hospital hospital_;
  bool hospital_kept_ = false;  // some record has its figures
  std::optional<Grant> grant_;
  std::optional<RecordSeq> backing_;  // the record that names the leader of ruled_
  Duration clock_ahead_;
  Duration round_trip_;  // to the leader
  Instant started_;
  bool restarted_ = false;      // it had records then
  Instant asked_;               // the leader to hand over, latest
  Epoch asked_of_;              // … and of which epoch
  std::uint32_t attempts_ = 0;  // to be elected, since somebody led
  Peers peers_;
  Gathering gathering_;
  ActionId next_action_;
  Renewal newest_round_;  // of the lease
  RecordSeq written_, durable_, released_;
  std::optional<Checkpointing> checkpoint_;
  std::vector<Owed> owed_;
  TimerEpoch epoch_;    // of the latest SetTimer
  bool armed_ = false;  // timer() is pending
  DiskWatch disk_;
  bool doubts_disk_ = false;  // it was unusable, and has taken no record in time since
};

}  // namespace lockstep::advanced_bully
