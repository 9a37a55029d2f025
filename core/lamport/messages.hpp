// What the nodes of a Lamport log say to one another. Every message carries its sender's clock.
#pragma once

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/roster.hpp"
#include "core/bully/messages.hpp"
#include "core/lamport/stamp.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::lamport {

// A word of the Bully election.
struct Election {
  LamportTime time;
  bully::Message word;
  static constexpr std::string_view name = "election";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("word", self.word);
  }
  friend bool operator==(const Election&, const Election&) = default;
};

// To the leader: somebody posted this here.
struct Forward {
  LamportTime time;
  Origin origin;
  std::string text;
  static constexpr std::string_view name = "forward";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("origin", self.origin);
    visit("text", self.text);
  }
  friend bool operator==(const Forward&, const Forward&) = default;
};

// The answer to Forward: a majority holds it.
struct Acknowledged {
  LamportTime time;
  Origin origin;
  Stamp stamp;
  static constexpr std::string_view name = "acknowledged";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("origin", self.origin);
    visit("stamp", self.stamp);
  }
  friend bool operator==(const Acknowledged&, const Acknowledged&) = default;
};

// Copies; those of one node in the order of their numbers.
struct Copies {
  LamportTime time;
  std::vector<Entry> entries;  // each durable at the sender and stamped before `time`
  static constexpr std::string_view name = "copies";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("entries", self.entries);
  }
  friend bool operator==(const Copies&, const Copies&) = default;
};

// What the sender holds: the acknowledgement of Copies, and how everybody learns of gaps.
// In replicated mode, `stamped` holds a MemberStatus instead (extensions.hpp).
struct Holding {
  LamportTime time;
  std::vector<Number> numbers;  // [node - 1]: everything of that node up to here is durable
  Number stamped;               // at `time` the sender had stamped this many itself
  bool asks = false;            // send what is above `numbers`
  static constexpr std::string_view name = "holding";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("numbers", self.numbers);
    visit("stamped", self.stamped);
    visit("asks", self.asks);
  }
  friend bool operator==(const Holding&, const Holding&) = default;
};

// In place of Copies and Holding, under a roster that names folders.
struct MemberCopies {
  LamportTime time;
  RosterNumber roster;
  Counts dropped;  // the sender has none up to here, and the receiver lacks some of them
  std::vector<Entry> entries;
  static constexpr std::string_view name = "member_copies";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("roster", self.roster);
    visit("dropped", self.dropped);
    visit("entries", self.entries);
  }
  friend bool operator==(const MemberCopies&, const MemberCopies&) = default;
};

struct MemberHolding {
  LamportTime time;
  RosterNumber roster;  // durable at the sender, as is all that it took before
  FolderId folder;
  NodeId stream;  // the sender's; nobody: it has none yet
  Counts held;
  Number stamped;
  bool asks = false;
  static constexpr std::string_view name = "member_holding";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("time", self.time);
    visit("roster", self.roster);
    visit("folder", self.folder);
    visit("stream", self.stream);
    visit("held", self.held);
    visit("stamped", self.stamped);
    visit("asks", self.asks);
  }
  friend bool operator==(const MemberHolding&, const MemberHolding&) = default;
};

// On the wire an alternative is its place here: add at the end only.
using Message =
    std::variant<Election, Forward, Acknowledged, Copies, Holding, MemberCopies, MemberHolding>;

// These entries are no copies, but a Note (extensions.hpp).
[[nodiscard]] inline bool is_note(const std::vector<Entry>& entries) {
  return entries.size() == 1 && entries.front().number == Number();
}

// A node with a full disk takes none of these.
[[nodiscard]] inline bool needs_room(const Message& message) {
  if (const auto* copies = std::get_if<Copies>(&message)) return !is_note(copies->entries);
  if (const auto* copies = std::get_if<MemberCopies>(&message))
    return !is_note(copies->entries) || !copies->dropped.empty();
  return std::holds_alternative<Forward>(message);
}

// Elections, reports and notes may overtake these.
[[nodiscard]] inline bool is_bulk(const Message& message) {
  if (!needs_room(message)) return false;
  if (const auto* copies = std::get_if<Copies>(&message)) return !copies->entries.empty();
  if (const auto* copies = std::get_if<MemberCopies>(&message))
    return !copies->entries.empty() || !copies->dropped.empty();
  return true;
}

// The next one says it again.
[[nodiscard]] inline bool is_worthless_later(const Message& message) {
  const auto* election = std::get_if<Election>(&message);
  return election != nullptr && std::holds_alternative<bully::Heartbeat>(election->word);
}

}  // namespace lockstep::lamport

LOCKSTEP_DECLARE_SERIALISATION(lockstep::lamport::Message);
LOCKSTEP_DECLARE_DIGEST(lockstep::lamport::Message);
