// All that the nodes of an advanced Bully election say to one another.
//
// Every field is a peer's to get wrong. What is signed is believed, and a sender's own name; the
// rest may cost time, and nothing else.
#pragma once

#include <optional>
#include <variant>

#include "core/advanced_bully/election_messages.hpp"
#include "core/advanced_bully/leader_messages.hpp"
#include "core/base/machine.hpp"
#include "core/base/roster.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::advanced_bully {

// The sender goes by other lists than before, and so holds no lease of theirs.
struct Moved {
  bool asks = false;  // say the same
  static constexpr std::string_view name = "moved";
  static constexpr void fields(auto& self, auto&& visit) { visit("asks", self.asks); }
  friend bool operator==(Moved, Moved) = default;
};

// Of a new voter to an old one, under a joint roster: what its resource keeps from that key on.
struct ValuesWanted {
  std::string from;
  static constexpr std::string_view name = "values_wanted";
  static constexpr void fields(auto& self, auto&& visit) { visit("from", self.from); }
  friend bool operator==(const ValuesWanted&, const ValuesWanted&) = default;
};
struct Values {
  std::string from;
  std::vector<fencing::Action> piece;  // empty: there are no more
  static constexpr std::string_view name = "values";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("from", self.from);
    visit("piece", self.piece);
  }
  friend bool operator==(const Values&, const Values&) = default;
};

// On the wire an alternative is its place here: add at the end only.
template <class... More>
using Words = std::variant<Election, Answer, VoteCast, VoteRefused, Coordinator, WhoLeads,
                           Heartbeat, HeartbeatAnswer, HandOverAsked, Resigned, Accusation, Act,
                           ActAccepted, ActRefused, Weighed, Moved, ValuesWanted, Values, More...>;

// Under a roster that names folders every word says which; one of other lists is not heard.
struct Seal {
  RosterNumber roster;
  quorum::ClusterId lists;  // lists.hpp
  friend bool operator==(const Seal&, const Seal&) = default;
};
struct Sealed {
  Seal seal;
  Words<> word;
  static constexpr std::string_view name = "sealed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("roster", self.seal.roster);
    visit("lists", self.seal.lists);
    visit("word", self.word);
  }
  friend bool operator==(const Sealed&, const Sealed&) = default;
};

using Message = Words<Sealed>;

// One that has a seal keeps it.
void seal(Message& message, Seal with);
// Leaves the word alone; nothing where it had no seal.
std::optional<Seal> unseal(Message& message);

// Goes with every heartbeat to those who are taken for dead.
inline constexpr WhoLeads are_you_back{};

// Where a world has a channel that never makes a message wait (datagrams), it may go there: twice,
// late and out of order do no harm. All others are worth as much when they are late.
[[nodiscard]] inline bool is_worthless_later(const Message& message) {
  const auto is_beat = [](const auto& word) {
    if (const auto* asks = std::get_if<WhoLeads>(&word)) return *asks == are_you_back;
    return std::holds_alternative<Heartbeat>(word) || std::holds_alternative<HeartbeatAnswer>(word);
  };
  const auto* sealed = std::get_if<Sealed>(&message);
  return sealed != nullptr ? is_beat(sealed->word) : is_beat(message);
}

// It carries guarded values: it may be large, and a full disk cannot take it.
[[nodiscard]] inline bool is_bulk(const Message& message) {
  const auto has_values = [](const auto& word) {
    return std::holds_alternative<Act>(word) || std::holds_alternative<Values>(word);
  };
  const auto* sealed = std::get_if<Sealed>(&message);
  return sealed != nullptr ? has_values(sealed->word) : has_values(message);
}

}  // namespace lockstep::advanced_bully

LOCKSTEP_DECLARE_SERIALISATION(lockstep::advanced_bully::Words<>);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::advanced_bully::Message);
LOCKSTEP_DECLARE_DIGEST(lockstep::advanced_bully::Message);
