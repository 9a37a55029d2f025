// ClockReader reads the revision clock in one round trip, however many voters the map group has.
//
// It asks the leader for a reading and, at the same time, the other voters for their terms. If a
// majority has no later term than the reading, no other leader had been elected when the read
// began. This is the check of ReadIndex (Ongaro, section 6.4), made by the caller.
//
// A caller that reaches too few voters falls back to a Tick, which the leader confirms itself. It
// then uses both ways at once until the voters answer first again.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "core/groups/replica.hpp"
#include "core/groups/router.hpp"

namespace lockstep::groups {

class ClockReader {
 public:
  struct Context {
    Instant now;
    const Replica* map;  // null if this node has no replica of the map group
    Router& router;
    Router::Out& routed;
  };
  struct Result {
    Ticket ticket;                   // as returned by begin()
    std::optional<Outcome> outcome;  // as for a Tick
  };

  // `grace` is how much longer than the leader the voters may take before the fallback begins.
  ClockReader(NodeId self, Duration grace) : self_(self), grace_(grace) {}

  // Whether a Tick from this node would take two round trips.
  [[nodiscard]] static bool saves_round_trip(const Replica* map);

  // REQUIRES: the cluster has reached raft::redundancy_level.
  [[nodiscard]] Ticket begin(const Context& context, const Tick& tick);
  [[nodiscard]] bool awaits(Ticket ticket) const {
    return reads_.contains(ticket) || fallbacks_.contains(ticket);
  }
  // REQUIRES: awaits(ticket).
  [[nodiscard]] std::optional<Result> end_call(const Context& context, Ticket ticket,
                                               std::optional<Outcome> outcome);
  [[nodiscard]] std::optional<Result> hear(const Context& context, Ticket ticket, VoterTerm answer);

  friend bool operator==(const ClockReader&, const ClockReader&) = default;

 private:
  struct Read {
    Tick tick;
    std::vector<NodeId> asked = {};
    std::vector<VoterTerm> terms = {};
    std::optional<ClockReading> reading = {};
    std::optional<Ticket> fallback = {};
    friend bool operator==(const Read&, const Read&) = default;

    [[nodiscard]] bool is_confirmed() const;
  };

  void ask_voters(const Context& context, Ticket ticket, const Seats& voters, NodeId leader);
  void fall_back(const Context& context, Ticket ticket, Duration after);
  [[nodiscard]] std::optional<Result> finish_if_confirmed(Router& router, Ticket ticket);
  [[nodiscard]] Result finish(Router& router, Ticket ticket, std::optional<Outcome> outcome);

  NodeId self_;
  Duration grace_;
  std::map<Ticket, Read> reads_;
  std::map<Ticket, Ticket> fallbacks_;  // to the tickets of their reads
  ClockReading latest_;                 // names the voters for a node without a replica
  bool needed_fallback_ = false;        // in the latest read
};

}  // namespace lockstep::groups
