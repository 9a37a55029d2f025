// Stamps, what is stamped, and the names of both.
//
// A stamp is a Lamport time and the node whose clock told it (Lamport 1978): all stamps are in one
// total order, which extends happened-before.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/flat_map.hpp"
#include "core/base/strong.hpp"

namespace lockstep::lamport {

using LamportTime = Strong<struct LamportTimeTag>;
// Counts what one node has stamped, from 1 and without a gap.
using Number = Strong<struct NumberTag>;
using ClientId = Strong<struct ClientIdTag>;
// Counts what a client posts, from 1.
using Sequence = Strong<struct SequenceTag>;

// A stream is what one folder of a node has stamped. It is named by the node's id and, where
// rosters name folders, a mark in the bits above it: who lost its folder begins another stream, and
// so gives out no stamp and no number again.
inline constexpr std::uint32_t node_bits = 10, mark_bits = 20;
[[nodiscard]] constexpr NodeId node_of(NodeId stream) {
  return NodeId(stream.value() % (1U << node_bits));
}

// A number for each stream; 0 for those that it lacks.
using Counts = FlatMap<NodeId, Number>;
[[nodiscard]] inline Number count_of(const Counts& counts, NodeId stream) {
  const Number* const found = counts.find(stream);
  return found == nullptr ? Number() : *found;
}

struct Stamp {
  LamportTime time;
  NodeId node;  // its stream; breaks ties
  static constexpr std::string_view name = "stamp";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("node", self.node);
  }
  friend bool operator==(const Stamp&, const Stamp&) = default;
  friend std::strong_ordering operator<=>(const Stamp& a, const Stamp& b) {
    if (a.time != b.time) return a.time <=> b.time;
    return std::pair(node_of(a.node), a.node) <=> std::pair(node_of(b.node), b.node);
  }
};

// A client's name for a message: in every attempt the same, so that it is in the log once.
struct Origin {
  ClientId client;  // never used by two
  Sequence sequence;
  static constexpr std::string_view name = "origin";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("client", self.client);
    visit("sequence", self.sequence);
  }
  friend auto operator<=>(const Origin&, const Origin&) = default;
};

struct Entry {
  Stamp stamp;
  Number number;  // among those of stamp.node; ascends with the stamp
  Origin origin;
  std::string text;
  static constexpr std::string_view name = "entry";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("stamp", self.stamp);
    visit("number", self.number);
    visit("origin", self.origin);
    visit("text", self.text);
  }
  friend bool operator==(const Entry&, const Entry&) = default;
};

}  // namespace lockstep::lamport
