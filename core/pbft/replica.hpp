// A replica of PBFT (Castro and Liskov, OSDI 1999), in the variant that signs every message.
//
// While at most f of 3f+1 replicas are faulty, all others execute the same requests in the same
// order. A replica that restarts with its records does not count as faulty: no message leaves
// before all earlier records are durable.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/pbft/alphabet.hpp"
#include "core/pbft/backlog.hpp"
#include "core/pbft/batch.hpp"
#include "core/pbft/service.hpp"
#include "core/pbft/validation.hpp"
#include "core/quorum/batch_limit.hpp"
#include "core/quorum/committee.hpp"

namespace lockstep::pbft {
inline namespace built_in {

class Replica {
 public:
  using Alphabet = pbft::Alphabet;

  Replica(quorum::Committee committee, const Config& config);
  void step(Instant now, const Event<Alphabet>& event, Effects<Alphabet>& out);

  [[nodiscard]] View view() const { return view_; }
  [[nodiscard]] const NewView& last_new_view() const { return new_view_; }
  [[nodiscard]] bool changing_view() const { return view_ != new_view_.view; }
  [[nodiscard]] NodeId primary() const { return committee_.leader(view_.value()); }
  [[nodiscard]] bool is_primary() const { return primary() == self(); }
  [[nodiscard]] Sequence executed() const { return executed_; }
  [[nodiscard]] Sequence stable() const { return stable_.checkpoint.sequence; }
  [[nodiscard]] const Service& service() const { return service_; }
  [[nodiscard]] RecordSeq released() const { return released_; }

  friend bool operator==(const Replica&, const Replica&) = default;

 private:
  using Out = Effects<Alphabet>;

  // Everything about one sequence number.
  struct Slot {
    std::optional<PrePrepare> proposal;  // accepted in the current view
    std::optional<PrePrepare> early;     // has overtaken the much larger NewView of its view
    FlatMap<NodeId, Prepare> prepares;   // each replica's first vote in its highest view
    FlatMap<NodeId, Commit> commits;
    std::optional<PreparedCertificate> prepared;  // of the highest view
    std::optional<CommitCertificate> committed;
    FlatMap<NodeId, Checkpoint> checkpoints;
    std::optional<State> state;  // this replica's checkpoint, still without votes
    friend bool operator==(const Slot&, const Slot&) = default;
  };
  using Place = std::uint64_t;  // in the queue of pending requests
  // The latest request of a client's lane, until it is executed.
  struct Pending {
    Request request;
    std::optional<RequestId> asked;  // none: a replica has forwarded it
    // The request that holds this place in the queue. The client may have sent a later one, because
    // it needs the replies of only f+1 replicas.
    Timestamp awaited = request.timestamp;
    std::size_t bytes = bytes_of(request);
    friend bool operator==(const Pending&, const Pending&) = default;
  };
  struct OpenBatch {
    Sequence sequence;
    Instant proposed;
    std::size_t bytes = 0;
    friend bool operator==(const OpenBatch&, const OpenBatch&) = default;
  };
  // A peer's statuses that reported the same view and executed sequence number.
  struct Stall {
    View view;
    Sequence executed;
    std::uint32_t statuses = 0;
    friend bool operator==(const Stall&, const Stall&) = default;
  };
  // What may still be sent in answer to a status.
  struct Allowance {
    std::size_t bytes = 0;
    bool one_larger = false;
  };
  struct Held {
    RecordSeq until;
    NodeId to;  // nobody: every replica
    Message message;
    friend bool operator==(const Held&, const Held&) = default;
  };
  struct Alarm {
    TimerEpoch epoch;
    bool running = false;
    friend bool operator==(const Alarm&, const Alarm&) = default;
  };

  [[nodiscard]] NodeId self() const { return committee_.self(); }
  [[nodiscard]] bool in_window(Sequence sequence) const {
    return sequence > stable() && sequence.value() - stable().value() <= config_.window();
  }

  // replica.cpp
  [[nodiscard]] bool is_redundant(const Message& message) const;
  [[nodiscard]] Validator validator() const;
  void receive(const Received<Message>& received, Out& out);
  void fire(const TimerFired<Timer>& fired, Out& out);
  void set_timers(Instant now, Out& out);
  void send(NodeId to, Message message);
  void broadcast(Message message) { send(nobody, std::move(message)); }
  void flush(Out& out);

  // requests.cpp
  void ask(const Requested<Alphabet::Request>& asked, Out& out);
  void on(const Request& request, Out& out, std::optional<RequestId> asked = {});
  void submit_next(Out& out);
  void enqueue(Pending pending, bool proposed);
  void answer_executed(Out& out);
  void answer_executed(Place place, Out& out);
  void answer(RequestId id, const Request& request, Out& out) const;
  // Nothing unless exactly this request is pending.
  [[nodiscard]] std::optional<Place> place_of(const Request& request) const;

  // ordering.cpp
  void propose(Instant now, Out& out);
  [[nodiscard]] std::optional<Request> take_batch(bool is_idle);
  void on(const PrePrepare& proposal, Out& out);
  void on(const Prepare& vote, Out& out);
  void on(const Commit& vote, Out& out);
  void on(const CommitCertificate& certificate, Out& out);
  void accept(const PrePrepare& proposal, Out& out);
  void vote_for(Slot& slot, Out& out);
  void count_votes(Slot& slot, Out& out);
  void execute(Out& out);

  // checkpoints.cpp
  void take_checkpoint(Slot& slot);
  void on(const Checkpoint& vote, Out& out);
  void on(const State& state, Out& out);
  void adopt(State state);
  void stabilise(State state, Out& out);

  // view_change.cpp
  void move_to(View view);
  void start_view_change(View view, Out& out);
  void on(const ViewChange& change, Out& out);
  void on(const NewView& new_view, Out& out);
  void accept_reproposals(Out& out);
  [[nodiscard]] View view_reached_by(std::size_t replicas) const;
  [[nodiscard]] Sequence last_reproposed() const;
  [[nodiscard]] bool exhausts_view(Sequence sequence) const;

  // retransmission.cpp
  void check_progress();
  void send_status(NodeId to, bool is_answer);
  void help(NodeId peer, const Status& status);
  [[nodiscard]] bool resends_new_view_to(NodeId peer) const;
  [[nodiscard]] Allowance allowance_for(const Status& status);
  void resend(NodeId peer, Message message, Allowance& allowance);
  void resend_slot(const Status& status, Sequence sequence, const Slot& slot, Allowance& allowance);
  [[nodiscard]] bool has_unfinished_work() const;
  [[nodiscard]] bool has_gap() const;

  // records.cpp
  void persist(Record record, Out& out);
  void compact(Out& out);
  void persisted(RecordSeq upto);
  void recover(const std::vector<Record>& records, Out& out);
  void restore(const Record& record);

  quorum::Committee committee_;
  Config config_;

  View view_;
  NewView new_view_;                          // of the latest view entered; its view <= view_
  FlatMap<NodeId, ViewChange> view_changes_;  // each replica's highest
  Duration view_timeout_;
  Alarm view_alarm_, status_alarm_;

  State stable_;
  std::map<Sequence, Slot> log_;  // only sequence numbers that are in_window()
  Sequence last_accepted_;        // in the current view
  Sequence executed_;             // >= stable()
  Service service_;

  std::map<Place, Pending> pending_;  // oldest first
  std::map<quorum::Lane, Place> places_;
  std::set<Place> unproposed_;          // in the current view
  std::deque<OpenBatch> open_batches_;  // of this primary, in the current view
  quorum::BatchLimit batch_limit_;
  std::deque<Requested<Submit>> submitted_;
  Timestamp own_timestamp_;

  FlatMap<NodeId, Sequence> reached_;  // the highest sequence number that each peer knows of
  Sequence checked_at_;                // executed_ at the last check_progress()
  bool was_unfinished_ = false;        // at that time
  std::set<NodeId> helped_;            // since then
  FlatMap<NodeId, Stall> stalls_;
  Backlog backlog_{config_.view_timeout};

  RecordSeq written_, durable_, released_;
  std::deque<std::pair<RecordSeq, RecordSeq>> compactions_;  // first and last record; not durable
  std::deque<Held> outbox_;
};

}  // namespace built_in
}  // namespace lockstep::pbft
