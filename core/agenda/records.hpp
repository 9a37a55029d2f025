// What the agenda keeps, and under which keys (docs/explanation/agenda.md). The encodings of these
// records are part of what people store: a later version adds other keys or extension fields
// (encoding.hpp), and changes none of these.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/agenda/event.hpp"

namespace lockstep::agenda {

// Of a person, a room or a team: a small letter, then up to 39 of those, digits and ._-
[[nodiscard]] bool is_name(std::string_view text);
// An event is "ORGANIZER~NAME", whose name has 1 to 200 bytes and no slash, tilde or control.
[[nodiscard]] bool is_event_id(std::string_view text);
[[nodiscard]] inline std::string event_id(const std::string& organizer, std::string_view name) {
  return std::string(organizer).append("~").append(name);
}
[[nodiscard]] inline std::string organizer_of(const std::string& id) {
  return id.substr(0, id.find('~'));
}

struct Session {
  std::string hash;  // of its token
  Moment ends = 0;
  static constexpr std::string_view name = "session";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("hash", self.hash);
    visit("ends", self.ends);
  }
  friend bool operator==(const Session&, const Session&) = default;
};
struct Person {
  std::string title;                   // as others see it
  std::string zone;                    // of times that name none
  std::string password;                // a slow hash, which is made outside
  std::string secret = {};             // of its subscription's address
  std::vector<Session> sessions = {};  // oldest first
  // Extension fields (encoding.hpp).
  std::vector<std::string> addresses = {};  // mail addresses, in lower case
  static constexpr std::string_view name = "person";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("title", self.title);
    visit("zone", self.zone);
    visit("password", self.password);
    visit("secret", self.secret);
    visit("sessions", self.sessions);
  }
  friend bool operator==(const Person&, const Person&) = default;
};
inline constexpr std::string_view people_prefix = "users/";
[[nodiscard]] std::string person_key(std::string_view person);

// An index entry: the person who has a mail address, or the event that has a UID in a calendar.
struct Claim {
  std::string holder;
  static constexpr std::string_view name = "claim";
  static constexpr void fields(auto& self, auto&& visit) { visit("holder", self.holder); }
  friend bool operator==(const Claim&, const Claim&) = default;
};
inline constexpr std::string_view addresses_prefix = "addresses/";
[[nodiscard]] std::string address_key(std::string_view address);
[[nodiscard]] std::string uid_key(std::string_view person, std::string_view uid);

// The events that a person organizes, or the limit on them.
struct Usage {
  std::uint64_t events = 0;
  std::uint64_t bytes = 0;
  static constexpr std::string_view name = "usage";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("events", self.events);
    visit("bytes", self.bytes);
  }
  friend bool operator==(const Usage&, const Usage&) = default;
};
[[nodiscard]] std::string usage_key(std::string_view person);

struct Room {
  std::string title;
  static constexpr std::string_view name = "room";
  static constexpr void fields(auto& self, auto&& visit) { visit("title", self.title); }
  friend bool operator==(const Room&, const Room&) = default;
};
inline constexpr std::string_view rooms_prefix = "rooms/";
[[nodiscard]] std::string room_key(std::string_view room);

// People say "group"; here that word is Raft's.
struct Member {
  std::string person;
  bool leads = false;
  bool has_joined = false;  // until then it is only invited, and has no superior by this
  static constexpr std::string_view name = "member";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("person", self.person);
    visit("leads", self.leads);
    visit("has_joined", self.has_joined);
  }
  friend bool operator==(const Member&, const Member&) = default;
};
struct Team {
  std::string title;
  bool has_hierarchy = false;
  std::vector<Member> members = {};     // none: it is dissolved, and keeps its name
  std::vector<std::string> inner = {};  // teams; never itself, at any depth
  static constexpr std::string_view name = "team";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("title", self.title);
    visit("has_hierarchy", self.has_hierarchy);
    visit("members", self.members);
    visit("inner", self.inner);
  }
  friend bool operator==(const Team&, const Team&) = default;
};
inline constexpr std::string_view teams_prefix = "groups/";
[[nodiscard]] std::string team_key(std::string_view team);

// What a change is to the person who is told. `refreshed` is nothing to be told of: its own
// doing, or another guest's answer.
enum class News : std::uint8_t {
  refreshed,
  invited,
  moved,
  changed,
  cancelled,
  answered,
  collided,
  asked_to_join
};
constexpr std::string_view name_of(News one) {
  constexpr std::array names{"refreshed", "invited",  "moved",    "changed",
                             "cancelled", "answered", "collided", "asked_to_join"};
  return names.at(static_cast<std::size_t>(one));
}
constexpr std::size_t enumerator_count(News /*any*/) { return 8; }
struct Notice {
  std::uint64_t number = 0;
  News news = News::refreshed;
  std::string about;  // an event; of asked_to_join a team
  std::string by;
  Answer answer = Answer::open;  // of answered
  static constexpr std::string_view name = "notice";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("news", self.news);
    visit("about", self.about);
    visit("by", self.by);
    visit("answer", self.answer);
  }
  friend bool operator==(const Notice&, const Notice&) = default;
};

// Numbers the changes of one calendar, from 1. A room has one too, to keep its name.
struct Feed {
  bool is_room = false;
  std::uint64_t number = 0;         // of the latest
  std::uint64_t forgotten = 0;      // the highest number of an entry that is not kept
  std::uint64_t dropped = 0;        // and of a notice that is not, `refreshed` aside
  std::vector<Notice> latest = {};  // ascending
  // Extension fields (encoding.hpp).
  bool is_closed = false;   // the removal of its owner has begun
  bool is_removed = false;  // the removal is complete, and the name is free
  static constexpr std::string_view name = "feed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("is_room", self.is_room);
    visit("number", self.number);
    visit("forgotten", self.forgotten);
    visit("dropped", self.dropped);
    visit("latest", self.latest);
  }
  friend bool operator==(const Feed&, const Feed&) = default;
};
inline constexpr std::size_t changes_kept = 16, notices_kept = 64;
[[nodiscard]] std::string feed_key(std::string_view owner);

// An event in a calendar: the event itself in its organizer's.
struct Invited {
  static constexpr std::string_view name = "invited";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const Invited&, const Invited&) = default;
};
struct Gone {
  std::string title;
  Moment at = 0;
  static constexpr std::string_view name = "gone";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("title", self.title);
    visit("at", self.at);
  }
  friend bool operator==(const Gone&, const Gone&) = default;
};
struct Entry {
  std::uint64_t number = 0;  // of its latest change, in that calendar
  std::variant<Event, Invited, Gone> is;
  static constexpr std::string_view name = "entry";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("number", self.number);
    visit("is", self.is);
  }
  friend bool operator==(const Entry&, const Entry&) = default;
};
inline constexpr Seconds gone_kept_for = 90 * one_day;
inline constexpr std::string_view calendars_prefix = "events/";
// Without an id: what all of that person begin with.
[[nodiscard]] std::string entry_key(std::string_view person, std::string_view id);

// What a room is booked for in one week; a booking stands in each week that it touches.
struct Booking {
  Span span;
  std::string event;
  static constexpr std::string_view name = "booking";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("span", self.span);
    visit("event", self.event);
  }
  friend bool operator==(const Booking&, const Booking&) = default;
};
struct Week {
  std::vector<Booking> bookings;
  static constexpr std::string_view name = "week";
  static constexpr void fields(auto& self, auto&& visit) { visit("bookings", self.bookings); }
  friend bool operator==(const Week&, const Week&) = default;
};
[[nodiscard]] constexpr std::int64_t week_of(Moment moment) { return floor_of(moment, one_week); }
[[nodiscard]] std::string week_key(std::string_view room, std::int64_t week);

}  // namespace lockstep::agenda
