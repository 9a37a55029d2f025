// A log of messages in the order of Lamport's clocks (Lamport, "Time, Clocks, and the Ordering of
// Events in a Distributed System", 1978), on each member of a cluster.
//
// Both modes: what a node stamps leaves it once it is durable there, numbered without a gap, so
// that the others know what they miss and ask for it. Messages are shown in the order of
// (time, node), and what is shown only grows at its end. A post is in the log once, however often
// it is tried, by whatever node.
//
// Replicated: any node takes a post and passes it to the leader, whom the plain Bully elects; the
// leader stamps it and sends it to all. It is acknowledged and shown once a majority holds it
// durably within the leader's term (claiming.cpp). Several leaders at a time do no harm, because
// only one of them has the latest term. So a leader may as well be appointed (Appoint), at each
// node by itself: nothing is lost whoever is, and posts go on while a majority follows one leader.
// A member with a bad disk or without a majority gives way, and does not stand (fitness.hpp).
//
// Multicast: the node that takes a post stamps it, and everybody shows it once every member holds
// it and every clock has passed its stamp. What is shown is final, and nothing is shown while a
// member is away. A node that restarts shows nothing until it has heard from everybody again.
//
// Members are the nodes 1..count for good, or whom rosters name (members.cpp); then a limit may
// drop the oldest messages (retention.hpp), and with them the memory that they were posted.
//
// A node whose disk has lost its last entries copies them back (own_stream.cpp).
//
// Refuses: liars, and disks that forget anything else. What is kept is in memory as well.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/compiled_once.hpp"
#include "core/base/machine.hpp"
#include "core/bully/bully.hpp"
#include "core/lamport/alphabet.hpp"
#include "core/lamport/clock.hpp"
#include "core/lamport/config.hpp"
#include "core/lamport/fitness.hpp"
#include "core/lamport/forwarding.hpp"
#include "core/lamport/log.hpp"
#include "core/lamport/peers.hpp"
#include "core/lamport/recent_drops.hpp"
#include "core/lamport/retention.hpp"

namespace lockstep::lamport {

class Lamport {
 public:
  using Alphabet = lamport::Alphabet;
  using Out = Effects<Alphabet>;

  // REQUIRES: 1 <= self <= count <= most_members, refusal(config) is empty.
  Lamport(NodeId self, std::uint32_t count, Config config, std::uint64_t seed);
  // Says and writes nothing until it has a Roster, in its records or as a request. REQUIRES: ids
  // below 2^node_bits.
  Lamport(Seat self, Config config);
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Lamport);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] NodeId self() const { return self_; }
  [[nodiscard]] const Roster& roster() const { return roster_; }
  // That these be the voters of the next roster (core/base/roster.hpp).
  [[nodiscard]] bool consents(Instant now, const Seats& next) const;
  // It is a newcomer among them, and has been a member with this folder before.
  [[nodiscard]] bool comes_back(const Seats& next) const {
    return !votes() && is_among(next, {self_, folder_}) &&
           (stream_ != nobody || !log_.durable().empty());
  }
  // Otherwise what it would have to stamp itself is answered Busy.
  [[nodiscard]] bool may_stamp() const;
  // Entries that this node has stamped, that a peer holds, and that are not on this node's disk.
  [[nodiscard]] std::uint64_t lost_entries() const;
  [[nodiscard]] std::uint64_t obsolete() const { return obsolete_; }
  [[nodiscard]] LamportTime time() const { return clock_.time(); }
  [[nodiscard]] const Log& log() const { return log_; }
  [[nodiscard]] const Agreement& agreement() const { return agreement_; }
  // Entries are shown although no view has them, because the cluster is mixed (agreeing.cpp).
  [[nodiscard]] bool is_order_provisional() const { return is_mixed_ || !provisional_.empty(); }
  // No message will be shown before the last one.
  [[nodiscard]] bool is_order_final() const { return !is_order_provisional() && awaited_.empty(); }
  // Where a reader that has reached this stamp continues in log().order().
  [[nodiscard]] std::map<Stamp, Number>::const_iterator first_after(Stamp stamp) const;
  [[nodiscard]] Messages page(const Read& read) const;
  // The record that ends a backup of these entries.
  [[nodiscard]] Summary summary_for_backup(const Counts& held) const;
  [[nodiscard]] std::string_view role() const;  // Bully's, or "member" in multicast
  [[nodiscard]] NodeId leader() const;          // nobody: not known, or multicast
  [[nodiscard]] bool leads() const { return leader() == self_; }
  [[nodiscard]] bool is_appointed() const;    // leader() is, and was not elected
  [[nodiscard]] std::size_t waiting() const;  // posts without an answer
  // Why this voter takes no part in the election.
  [[nodiscard]] Obstacle obstacle() const { return fitness_.obstacle(); }
  // Its disk is neither full nor stalled, and it has caught up. Otherwise it declines to be
  // appointed.
  [[nodiscard]] bool may_lead(Instant now) const {
    return disk_obstacle(now) == Obstacle::none && obstacle() != Obstacle::behind;
  }
  // Entries that arrived before what stands before them.
  [[nodiscard]] std::size_t parked() const { return parked_.size(); }
  // Since the start: see CausalityViolation; and all entries that came into the log behind a later
  // stamp, those that were caught up on too.
  [[nodiscard]] std::uint64_t violations() const { return violations_; }
  [[nodiscard]] std::uint64_t sorted_in() const { return sorted_in_; }
  // Entries that arrived after any entry with a later stamp, including those that were held back.
  [[nodiscard]] std::uint64_t out_of_order() const { return out_of_order_; }

  friend bool operator==(const Lamport&, const Lamport&);

 private:
  // Entries that one step delivers or drops.
  static constexpr std::uint32_t most_in_a_step = 4096;

  using Place = std::pair<NodeId, Number>;
  struct Turn {
    Instant now;
    Out& out;
  };
  // Who waits for a message to be safe: a client of this node, or another node.
  struct Asker {
    NodeId node;   // nobody: a client
    RequestId id;  // of the client
    Origin origin;
    friend bool operator==(const Asker&, const Asker&) = default;
  };
  // A post that this node has to stamp, until it is safe.
  struct Pending {
    std::vector<Asker> askers;
    std::string text;
    Instant since;              // of the latest attempt
    Stamp stamp;                // within the open term, if there is one
    bool may_be_known = false;  // to another leader
    friend bool operator==(const Pending&, const Pending&) = default;
  };
  struct Claim {
    LeaderTerm term;
    Instant since;
    bool is_open = false;
    bool is_rival = false;  // no majority follows this leader
    friend bool operator==(const Claim&, const Claim&) = default;
  };
  struct Replicated {
    std::optional<bully::Bully> bully;  // knows the nodes by their places, from 1, in …
    std::vector<NodeId> ranks;          // … this list of the voters
    NodeId heard;                       // leads, for a node that has no Bully
    NodeId nominee;                     // of the latest Appoint
    NodeId appointed;                   // the nominee while it is a voter, else nobody
    Forwarding waiting;                 // empty while leading
    Counts committed;                   // held by a majority, in a mixed cluster
    Instant in_office;                  // the elected leader has been that since then
    [[nodiscard]] NodeId coordinator() const;  // whatever is appointed
    [[nodiscard]] bool coordinates() const {
      return bully && bully->role() == bully::RoleName::coordinator;
    }
    friend bool operator==(const Replicated&, const Replicated&) = default;
  };
  // At `time` a node had stamped `count` messages.
  struct Promise {
    LamportTime time;
    Number count;
    friend bool operator==(const Promise&, const Promise&) = default;
  };
  struct Multicast {
    FlatMap<NodeId, LamportTime> passed;  // by stream: all of it up to here is durable here
    FlatMap<NodeId, Promise> promised;    // by stream: what will be passed once the count is here
    std::map<Stamp, Number> unshown;  // durable
    bool flushed = false;             // what any voter brought to this roster is here
    std::map<Origin, std::set<Place>> repeats;  // the entries of messages that have several
    Stamp delivered;                            // the latest
    Stamp droppable;                   // all entries of the messages up to here are durable
    std::pair<Stamp, Counts> awaited;  // the next such stamp, and the entries that it needs
    friend bool operator==(const Multicast&, const Multicast&) = default;
  };
  struct Written {
    RecordSeq record;
    LamportTime bound;  // 0: an entry
    Place place;
    std::uint64_t obsolete = 0;  // once it is durable
    friend bool operator==(const Written&, const Written&) = default;
  };

  // Unverified: peers may hold more of it. Used: it has grown, or got a term, since the start.
  enum class OwnStream : std::uint8_t { unverified, verified, used };

  // lamport.cpp
  void start(Turn turn, const std::vector<Record>& records);
  void receive(Turn turn, NodeId from, const Message& message);
  void request(Turn turn, RequestId id, const Request& request);
  void persisted(Turn turn, RecordSeq upto);
  void settle(Place place);
  void finish(Turn turn);
  void write(Turn turn);
  void tell(Out& out);

  // members.cpp
  void adopt(Turn turn, const Roster& roster);
  void go_by(Turn turn, const Roster& roster);
  void join();
  void begin_stream();
  [[nodiscard]] const Counts* held_by(const Seat& seat) const;
  [[nodiscard]] const Counts* brought_by(const Seat& seat) const;
  [[nodiscard]] bool is_heard(Instant now, const Seat& seat) const;
  [[nodiscard]] bool is_handed_over(const Seat& from) const;
  [[nodiscard]] bool may_join(Instant now, const Seat& newcomer) const;

  // own_stream.cpp
  [[nodiscard]] bool has_heard_quorum_since_restart() const;
  void review_own_stream(Turn turn);
  [[nodiscard]] bool may_extend_stream() const {
    return own_stream_ != OwnStream::unverified && !lacks_own_since_;
  }
  [[nodiscard]] bool copies_back() const {
    return own_stream_ != OwnStream::used && lacks_own_since_;
  }

  // dropping.cpp
  void drop_oldest(Instant now);
  void await_repeats(Multicast& multicast);
  void exclude_repeats(Multicast& multicast, const Entry& entry);
  [[nodiscard]] Note note_of_dropped() const;
  void hear_dropped(const Counts& dropped, const Note& note);
  void pass_over();
  [[nodiscard]] bool is_needed(const Entry& entry) const;

  // electing.cpp
  void rank(Turn turn);
  void join_election(Turn turn, bool start_with_highest);
  void hear(Turn turn, NodeId from, const bully::Message& word);
  [[nodiscard]] NodeId rank_of(NodeId node) const;
  void elect(Turn turn, const Event<bully::Alphabet>& event);
  void appoint(Turn turn, NodeId nominee);
  void change_leader(Turn turn, NodeId before);
  void took_office(Turn turn);
  void take_back_posts(Instant now);
  void follow(Turn turn);

  // claiming.cpp
  void pursue_term(Instant now);
  void claim_term(Instant now);
  void propose_view();
  void use_term(Turn turn);
  void adopt_orphans(Turn turn);
  void adopt_orphan(Turn turn, const Entry& orphan);

  // agreeing.cpp
  [[nodiscard]] bool supports_terms() const;
  [[nodiscard]] bool has_accepted() const;
  [[nodiscard]] Number status_for(NodeId node) const;
  void save_agreement();
  void hear_status(Turn turn, NodeId from, LamportTime time, Number stamped,
                   std::optional<Number> held);
  void review_versions(Turn turn);
  [[nodiscard]] TermPromise own_promise() const;
  void accept_view(View view);
  void consider_offer();
  void adopt_committed(const View& view);
  void hear_note(NodeId from, const Note& note);
  [[nodiscard]] ViewPosition announced_position() const;
  void send_note(NodeId to, Note note);
  void negotiate(NodeId with);
  void announce_commit(NodeId to);
  void announce_commit();
  void spread_committed(Instant now);

  // showing.cpp
  [[nodiscard]] const Entry* next_committed();
  void show_committed(Turn turn, std::size_t most);
  void show_durable(Out& out);
  void withdraw_provisional();

  // standing.cpp
  [[nodiscard]] bool is_behind(Instant now) const;
  [[nodiscard]] bool others_can_store(Instant now) const;
  [[nodiscard]] Obstacle disk_obstacle(Instant now) const;
  void note_contact(Instant now, NodeId from, const Message& message);
  void probe(Instant now);
  void answer_probe(NodeId from);
  void review_standing(Turn turn);
  void step_aside(Turn turn, Obstacle obstacle);
  void consider_return(Turn turn);
  void hear_aside(Turn turn, NodeId from, const bully::Message& word);

  // posting.cpp
  void post(Turn turn, RequestId id, const Post& post);
  void wait(Turn turn, RequestId id, const Post& post);
  void forward(Instant now);
  [[nodiscard]] const Log::Place* entry_of(const Origin& origin) const;
  [[nodiscard]] std::optional<Stamp> safe_stamp(const Origin& origin) const;
  void take_post(Turn turn, const Asker& asker, const std::string& text);
  Pending& pending_for(Instant now, const Origin& origin, const std::string& text);
  void stamp_if_due(const Origin& origin, Pending& post, Out& out);
  void stamp_pending(Out& out);
  void acknowledge(const Asker& asker, Stamp stamp);
  void acknowledged(Instant now, const Acknowledged& message);
  void commit();
  [[nodiscard]] Number held_by_majority(const Seats& of, NodeId stream) const;
  [[nodiscard]] Number held_by_quorum(NodeId stream) const;
  void answer_askers(const Origin& origin, Stamp stamp);
  void give_up(const Pending& post);
  void retry_waiting(Turn turn);

  // copying.cpp
  void hear(Turn turn, NodeId from, const Holding& holding);
  void hear(Turn turn, NodeId from, const MemberHolding& holding);
  void heard(Turn turn, NodeId from, Promise promise, bool asks);
  void take(Turn turn, NodeId from, const MemberCopies& copies);
  void take(Turn turn, NodeId from, LamportTime told, const std::vector<Entry>& entries);
  [[nodiscard]] bool fits(LamportTime told, const Entry& entry) const;
  [[nodiscard]] bool is_late(const Entry& entry) const;
  [[nodiscard]] bool is_caught_up_on(NodeId from, const Entry& entry) const;
  void accept(Entry entry);
  void unpark(NodeId stream);
  [[nodiscard]] Stamp last_stamp(NodeId stream) const;
  void tick(Turn turn);
  void say_holding(NodeId to, bool asks);

  // sending.cpp
  void note_report(Instant now, NodeId from, bool asks);
  void pump(Instant now);
  [[nodiscard]] bool takes_copies(NodeId node) const;
  [[nodiscard]] bool is_sent_by_owner(Instant now, NodeId stream) const;
  std::uint64_t copy_to(Instant now, NodeId node, NodeId stream, std::uint64_t sent);
  void send_copies(NodeId to, Counts dropped, std::vector<Entry> entries);

  // asking.cpp
  [[nodiscard]] bool has_spoken(Instant now, NodeId node) const;
  [[nodiscard]] bool is_stuck(NodeId stream) const;
  void ask(Turn turn, NodeId node);
  void ask_for_gaps(Turn turn);
  [[nodiscard]] bool is_awaited(Instant now, NodeId node) const;
  void choose_source(Instant now);

  // delivering.cpp
  void pass(NodeId node, LamportTime time, Number count);
  void deliver(Out& out);
  Stamp show(Place place, Out& out);

  template <class Agrees>
  [[nodiscard]] bool is_quorum(const Agrees& agrees) const;
  [[nodiscard]] bool is_peer(NodeId node) const {
    return std::binary_search(others_.begin(), others_.end(), node);
  }
  [[nodiscard]] bool votes() const {
    return is_among(roster_.voters, roster_.named({self_, folder_}));
  }
  // In multicast only voters hold messages: another's might turn up after later ones were shown.
  [[nodiscard]] bool holds_copies() const {
    return std::holds_alternative<Replicated>(mode_) || votes();
  }
  // The roster, the stream and what was passed over are durable: others may hear of them.
  [[nodiscard]] bool is_bound() const { return due_ != Due::binding && binding_ <= last_durable_; }
  // The promise and the accepted view are durable.
  [[nodiscard]] bool is_saved() const {
    return agreement_record_ && *agreement_record_ <= last_durable_;
  }
  [[nodiscard]] bool is_term_open() const { return claim_ && claim_->is_open; }
  void send(NodeId to, Message message) {
    said_.emplace_back(Send<Message>{to, std::move(message)});
  }
  void answer(RequestId id, Reply reply) {
    said_.emplace_back(Answer<Reply>{id, std::move(reply)});
  }

  NodeId self_;
  FolderId folder_;
  Roster roster_;
  std::vector<NodeId> others_;     // that it names
  NodeId stream_;                  // which this node stamps; nobody: none yet
  std::optional<Counts> brought_;  // what was here when the roster was durable
  bool has_heard_ = false;         // what somebody holds, since the start
  Config config_;
  LamportClock clock_;
  Log log_;
  Peers peers_;
  std::variant<Replicated, Multicast> mode_;
  std::map<Origin, Pending> pending_;
  std::size_t askers_ = 0;                       // in pending_
  std::map<Place, Entry> parked_;                // arrived before what stands before them
  Stamp highest_arrived_;
  std::uint64_t violations_ = 0, sorted_in_ = 0, out_of_order_ = 0;
  Fitness fitness_;
  NodeId source_;         // of what nobody sends unasked
  Instant source_heard_;  // when it was chosen, or last sent copies
  std::uint32_t source_changes_ = 0;
  Counts durable_at_tick_;
  Counts to_pass_;  // dropped by a source, and not yet passed over here
  TimerEpoch epoch_;                  // of the latest sync timer
  RecordSeq last_record_;             // asked to be persisted
  std::deque<Written> written_;       // of these, what is not durable
  RecordSeq last_durable_, binding_;  // see is_bound()
  enum class Due : std::uint8_t { nothing, summary, binding };
  Due due_ = Due::nothing;  // to be written in this step
  Retention retention_;
  RecentDrops recent_drops_;
  std::uint64_t obsolete_ = 0;
  std::vector<Record> records_;       // of this step
  Out said_;                          // messages and answers of this step
  Out held_;                          // those that wait until the clock may tell its time

  bool is_fixed_ = false;  // the members are the nodes 1..count
  bool is_mixed_ = false;
  bool hears_earlier_version_ = false;
  bool has_bad_disk_ = false;  // at the latest tick
  Agreement agreement_;
  std::optional<RecordSeq> agreement_record_ = RecordSeq();  // nothing: written in this step
  ViewPosition stored_position_;  // of the committed view in the latest Summary
  Instant stored_at_;
  std::optional<Claim> claim_;  // of this node, while it leads
  std::optional<View> offer_;   // proposed, but some of its entries are not durable here
  Counts examined_;             // committed, and shown unless excluded
  Counts provisional_;          // shown without being committed
  Counts adopted_;              // searched for orphans
  Counts backlog_;              // committed, and perhaps still missing here
  Instant backlog_since_;
  std::uint32_t announcements_ = 0;  // of commits, since the latest tick

  OwnStream own_stream_ = OwnStream::verified;
  LamportTime restart_time_;
  std::optional<Instant> lacks_own_since_;  // see lost_entries()
  // The view that ended the provisional order, until all of it is shown. An entry that is still
  // missing here may belong before the provisional ones.
  Counts awaited_;
};

// This node always agrees with itself.
template <class Agrees>
bool Lamport::is_quorum(const Agrees& agrees) const {
  const auto is_majority = [&](const Seats& seats) {
    const auto count = std::count_if(seats.begin(), seats.end(), [&](const Seat& seat) {
      return held_by(seat) != nullptr && (seat.node == self_ || agrees(peers_[seat.node]));
    });
    return static_cast<std::size_t>(count) > seats.size() / 2;
  };
  return is_majority(roster_.voters) && (!roster_.is_joint() || is_majority(roster_.outgoing));
}

}  // namespace lockstep::lamport
