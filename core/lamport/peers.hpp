// Peers: what each other node holds, as far as this one was told, and what is on its way there.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/lamport/extensions.hpp"
#include "core/lamport/log.hpp"
#include "core/lamport/messages.hpp"
#include "core/lamport/window.hpp"

namespace lockstep::lamport {

// Of one message, and of all that are under way to one node.
struct Limits {
  std::uint32_t entries;
  std::uint32_t bytes;  // of texts; the first one may be longer
  std::uint32_t in_flight;
  std::uint64_t window = UINT64_MAX;  // bytes, as the log counts them; the last entry may exceed it
};

class Peers {
 public:
  struct Peer {
    bool known = false;
    FolderId folder;
    NodeId stream;
    Counts held;                    // durable there
    Counts sent;                    // >= held
    std::optional<Counts> brought;  // what it first said to hold under this node's roster
    std::optional<Instant> heard;   // latest
    bool owed = false;              // it sent copies, and is told when they are durable
    RecordSeq owed_upto = {};       // the record of the last of those copies
    LamportTime reported = {};      // the time of its newest report
    Window window = {};             // of the copies for it
    std::optional<Instant> spoke = {};         // its latest message of any kind
    std::optional<Instant> asked = {};         // its latest request for a gap
    std::optional<Instant> next_request = {};  // the earliest time at which to ask it again
    std::uint32_t requests = 0;                // to it, without progress

    std::optional<MemberStatus> status = {};  // in its newest report
    LamportTime status_time = {};
    std::optional<Instant> status_heard = {};
    std::optional<TermPromise> promise = {};    // for this node's term
    std::optional<Number> confirmed = {};       // of this node's stream, held within that term
    std::optional<ViewPosition> position = {};  // of its committed view
    ViewPosition announced = {};                // to it, of this node's committed view
    bool is_note_owed = false;                  // it does not know this node's position
    // The end of its own stream here, when it last asked. If it holds less, it has lost entries.
    Number own_wanted = {};
    friend bool operator==(const Peer&, const Peer&) = default;
  };

  explicit Peers(std::uint32_t members = 0) { go_by(roster_of(members)); }
  // Of those that stay, what they hold is still known.
  void go_by(const Roster& roster);
  // REQUIRES, here and below: the roster names that node.
  [[nodiscard]] Peer& operator[](NodeId node) { return *peers_.find(node); }
  [[nodiscard]] const Peer& operator[](NodeId node) const { return *peers_.find(node); }

  // What the node said it holds. Nothing is sent to a node before. An older word that comes late
  // takes nothing back. If the newest one asks and `resends` is set, nothing counts as under way.
  void heard(NodeId peer, const Holding& holding, bool resends = true);
  void heard(NodeId peer, const MemberHolding& holding, bool resends = true);
  // Nobody is known, nothing is under way: for a node that begins to send to others.
  void forget();

  // The next entries for a node, of all streams or of one, that the log holds durably and that it
  // was not sent; empty when there are none, or enough is under way.
  [[nodiscard]] std::vector<Entry> next(NodeId peer, const Log& log, NodeId only, Limits limits);

  // Before that: what the node lacks and the log has dropped. It counts as sent.
  [[nodiscard]] Counts pass_over_dropped(NodeId peer, const Log& log);

  [[nodiscard]] Number held(NodeId peer, NodeId stream) const {
    return count_of((*this)[peer].held, stream);
  }
  // Whether the node has said that it holds more of a stream than is here, and that is no more than
  // was before.
  [[nodiscard]] bool ahead(NodeId peer, const Counts& here, const Counts& before) const;
  // The same for streams 1..n, indexed by [node - 1] as Log::lasts() returns them.
  [[nodiscard]] bool ahead(NodeId peer, const std::vector<Number>& here,
                           const std::vector<Number>& before) const;

  friend bool operator==(const Peers&, const Peers&) = default;

 private:
  [[nodiscard]] static std::uint64_t in_flight(const Peer& peer, const Log& log);

  RosterNumber roster_;
  FlatMap<NodeId, Peer> peers_;
};

}  // namespace lockstep::lamport
