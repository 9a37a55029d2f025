// What the agenda is asked, and what it answers. A command is an entry of a group's log, so what it
// does is part of that log's format: add alternatives at the end only.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/agenda/records.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::agenda {

// These are about the person, or the room, in whose name they are asked.

struct Enrol {
  Person person;
  static constexpr std::string_view name = "enrol";
  static constexpr void fields(auto& self, auto&& visit) { visit("person", self.person); }
  friend bool operator==(const Enrol&, const Enrol&) = default;
};
struct AddRoom {
  Room room;
  static constexpr std::string_view name = "add_room";
  static constexpr void fields(auto& self, auto&& visit) { visit("room", self.room); }
  friend bool operator==(const AddRoom&, const AddRoom&) = default;
};
// What is empty stays. Another password ends all sessions.
struct ChangePerson {
  Person changes;
  static constexpr std::string_view name = "change_person";
  static constexpr void fields(auto& self, auto&& visit) { visit("changes", self.changes); }
  friend bool operator==(const ChangePerson&, const ChangePerson&) = default;
};
struct SignIn {
  std::string password;  // the hash that was checked, which must still be the person's
  Session session;
  static constexpr std::string_view name = "sign_in";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("password", self.password);
    visit("session", self.session);
  }
  friend bool operator==(const SignIn&, const SignIn&) = default;
};
struct SignOut {
  std::string hash;
  static constexpr std::string_view name = "sign_out";
  static constexpr void fields(auto& self, auto&& visit) { visit("hash", self.hash); }
  friend bool operator==(const SignOut&, const SignOut&) = default;
};

// Who founds it leads it.
struct FoundTeam {
  std::string team;
  std::string title;
  bool has_hierarchy = false;
  static constexpr std::string_view name = "found_team";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("team", self.team);
    visit("title", self.title);
    visit("has_hierarchy", self.has_hierarchy);
  }
  friend bool operator==(const FoundTeam&, const FoundTeam&) = default;
};
enum class Role : std::uint8_t { none, member, leader };
constexpr std::string_view name_of(Role one) {
  constexpr std::array names{"none", "member", "leader"};
  return names.at(static_cast<std::size_t>(one));
}
constexpr std::size_t enumerator_count(Role /*any*/) { return 3; }
// A leader invites, promotes and removes. Of oneself: joins where one is invited, or leaves.
struct SetRole {
  std::string team;
  std::string person;
  Role role = Role::member;
  static constexpr std::string_view name = "set_role";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("team", self.team);
    visit("person", self.person);
    visit("role", self.role);
  }
  friend bool operator==(const SetRole&, const SetRole&) = default;
};
// By who leads both; taking one out, either.
struct Nest {
  std::string outer;
  std::string inner;
  bool is_inside = true;
  static constexpr std::string_view name = "nest";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("outer", self.outer);
    visit("inner", self.inner);
    visit("is_inside", self.is_inside);
  }
  friend bool operator==(const Nest&, const Nest&) = default;
};

// What the asker takes to be there; 0: nothing.
struct Expected {
  std::optional<std::uint64_t> number = {};   // of the entry in its calendar
  std::optional<std::uint64_t> edition = {};  // of the event
  static constexpr std::string_view name = "expected";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("edition", self.edition);
  }
  friend bool operator==(const Expected&, const Expected&) = default;
};
// Makes or changes an event of the asker, with its booking and its invitations. A team's members
// are those of the moment in which it is first named. Saving what is there already does nothing.
struct Save {
  std::string id;
  Plan plan;
  std::vector<std::string> people = {};
  // None: they stay, and `people` has all guests. Else those of these teams stay besides.
  std::optional<std::vector<std::string>> teams = {};
  Expected expected = {};
  static constexpr std::string_view name = "save";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("plan", self.plan);
    visit("people", self.people);
    visit("teams", self.teams);
    visit("expected", self.expected);
  }
  friend bool operator==(const Save&, const Save&) = default;
};
// By its organizer. A guest declines so, and takes it off its own calendar.
struct Cancel {
  std::string id;
  Expected expected = {};
  static constexpr std::string_view name = "cancel";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("expected", self.expected);
  }
  friend bool operator==(const Cancel&, const Cancel&) = default;
};
struct Reply {
  std::string id;
  Answer answer = Answer::accepted;
  std::optional<std::uint64_t> sequence =
      {};  // that is answered: an event that has moved is another
  Expected expected = {};
  static constexpr std::string_view name = "reply";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("answer", self.answer);
    visit("sequence", self.sequence);
    visit("expected", self.expected);
  }
  friend bool operator==(const Reply&, const Reply&) = default;
};
// Takes a later edition of its zone, and books its room for the next two years. Collisions are
// reported, and take nobody's room.
struct Renew {
  std::string id;
  Zone zone;
  static constexpr std::string_view name = "renew";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("zone", self.zone);
  }
  friend bool operator==(const Renew&, const Renew&) = default;
};
// An entry of the asker's calendar that has been gone for gone_kept_for.
struct Forget {
  std::string id;
  static constexpr std::string_view name = "forget";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const Forget&, const Forget&) = default;
};

// The following wishes require an extended command.

// A guest's answers to parts of a series. The parts are applied in the order of the fields.
struct Respond {
  std::string id;
  std::optional<Answer> series = {};     // for occurrences without an answer of their own
  std::optional<Response> onwards = {};  // for that occurrence and all later ones
  std::vector<Response> responses = {};
  std::optional<std::string> alarms = {};
  std::optional<std::uint64_t> sequence = {};  // as in Reply
  Expected expected = {};
  static constexpr std::string_view name = "respond";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("series", self.series);
    visit("onwards", self.onwards);
    visit("responses", self.responses);
    visit("alarms", self.alarms);
    visit("sequence", self.sequence);
    visit("expected", self.expected);
  }
  friend bool operator==(const Respond&, const Respond&) = default;
};
// Ends a series before an occurrence and saves the rest as a new event, which inherits the answers.
struct Split {
  std::string id;
  Day day = 0;
  Save rest;  // its expectation refers to the original series
  static constexpr std::string_view name = "split";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("day", self.day);
    visit("rest", self.rest);
  }
  friend bool operator==(const Split&, const Split&) = default;
};
struct SetAddresses {
  std::vector<std::string> addresses;
  static constexpr std::string_view name = "set_addresses";
  static constexpr void fields(auto& self, auto&& visit) { visit("addresses", self.addresses); }
  friend bool operator==(const SetAddresses&, const SetAddresses&) = default;
};
// Deletes a team that the asker leads.
struct Dissolve {
  std::string team;
  static constexpr std::string_view name = "dissolve";
  static constexpr void fields(auto& self, auto&& visit) { visit("team", self.team); }
  friend bool operator==(const Dissolve&, const Dissolve&) = default;
};
// The first and the last step in removing the asker (removal.hpp).
struct Close {
  bool is_room = false;
  bool is_last = false;
  static constexpr std::string_view name = "close";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("is_room", self.is_room);
    visit("is_last", self.is_last);
  }
  friend bool operator==(const Close&, const Close&) = default;
};
// Takes a closed person or room out of an event. An event that the person organizes is deleted.
struct Withdraw {
  std::string id;
  static constexpr std::string_view name = "withdraw";
  static constexpr void fields(auto& self, auto&& visit) { visit("id", self.id); }
  friend bool operator==(const Withdraw&, const Withdraw&) = default;
};
// Takes a closed person out of a team. If no leader remains, the earliest member leads.
struct Resign {
  std::string team;
  static constexpr std::string_view name = "resign";
  static constexpr void fields(auto& self, auto&& visit) { visit("team", self.team); }
  friend bool operator==(const Resign&, const Resign&) = default;
};

using Wish = std::variant<Enrol, AddRoom, ChangePerson, SignIn, SignOut, FoundTeam, SetRole, Nest,
                          Save, Cancel, Reply, Renew, Forget, Respond, Split, SetAddresses,
                          Dissolve, Close, Withdraw, Resign>;
struct Command {
  Moment now = 0;  // by the clock of who asks
  std::string by;  // who has shown to be that person
  Wish wish;
  // Extension field (encoding.hpp). A command with a quota is called extended, and needs cluster
  // feature level 5. A command without one must always do exactly what it did at level 4.
  std::optional<Usage> quota = {};
  static constexpr std::string_view name = "command";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("now", self.now);
    visit("by", self.by);
    visit("wish", self.wish);
  }
  friend bool operator==(const Command&, const Command&) = default;
};

struct Done {
  std::uint64_t number = 0;       // of the event's entry in the asker's calendar
  std::vector<Day> lacking = {};  // as in its Hold
  static constexpr std::string_view name = "done";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("lacking", self.lacking);
  }
  friend bool operator==(const Done&, const Done&) = default;
};

enum class Why : std::uint8_t {
  malformed,
  no_person,
  no_room,
  no_team,
  no_event,
  name_taken,
  forbidden,
  cycle,
  too_many,
  room_taken,
  outdated,
  damaged,
  over_quota,
  uid_taken,
  address_taken
};
constexpr std::string_view name_of(Why one) {
  constexpr std::array names{"malformed",  "no_person", "no_room",    "no_team",   "no_event",
                             "name_taken", "forbidden", "cycle",      "too_many",  "room_taken",
                             "outdated",   "damaged",   "over_quota", "uid_taken", "address_taken"};
  return names.at(static_cast<std::size_t>(one));
}
constexpr std::size_t enumerator_count(Why /*any*/) { return 15; }
// Nothing was changed.
struct Refusal {
  Why why = Why::malformed;
  std::string about = {};  // the name or key that it is about; of malformed and too_many a sentence
  Span span = {};          // of room_taken: the other booking
  static constexpr std::string_view name = "refusal";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("why", self.why);
    visit("about", self.about);
    visit("span", self.span);
  }
  friend bool operator==(const Refusal&, const Refusal&) = default;
};

// Nothing was changed: ask again, with these keys as well.
struct Needs {
  std::vector<std::string> keys;
  static constexpr std::string_view name = "needs";
  static constexpr void fields(auto& self, auto&& visit) { visit("keys", self.keys); }
  friend bool operator==(const Needs&, const Needs&) = default;
};

using Outcome = std::variant<Done, Refusal, Needs>;

}  // namespace lockstep::agenda

LOCKSTEP_DECLARE_SERIALISATION(lockstep::agenda::Wish);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::agenda::Outcome);
