#include "core/agenda/meetings.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/agenda/booking.hpp"
#include "core/agenda/difference.hpp"
#include "core/agenda/entries.hpp"
#include "core/agenda/people.hpp"
#include "core/agenda/series.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_exceptions = 5000, most_guest_exceptions = 100'000;

bool has(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

std::optional<Refusal> invite(Desk& desk, const Save& wish, const Event& before, Event& event) {
  if (wish.people.size() > most_guests || (wish.teams && wish.teams->size() > most_teams))
    return Refusal{Why::too_many, "an event has 500 guests and 64 groups at most"};
  event.teams = wish.teams.value_or(before.teams);
  std::sort(event.teams.begin(), event.teams.end());
  event.teams.erase(std::unique(event.teams.begin(), event.teams.end()), event.teams.end());
  std::vector<Guest> named;
  std::optional<Refusal> refusal;
  for (const std::string& team : event.teams) {
    auto no = has(before.teams, team) ? std::nullopt : add_members(desk, team, named);
    if (no) refusal = std::move(no);
    if (desk.is_extended() && named.size() > 10'000)
      return Refusal{Why::too_many, "the groups of an event have at most 10000 memberships"};
  }
  for (const Guest& guest : before.guests) {
    if (wish.teams && has(event.teams, guest.team)) named.push_back(guest);
  }
  for (const std::string& person : wish.people) {
    if (!is_name(person)) return Refusal{Why::no_person, person};
    named.push_back({person});
  }
  std::map<std::string, Guest> guests;
  for (const Guest& one : named) {
    Guest& guest = guests.try_emplace(one.person, one).first->second;
    guest.is_ordered = guest.is_ordered || one.is_ordered;
  }
  for (const Changed& one : wish.plan.changed) {
    for (const std::string& person : one.invited) {
      if (!is_name(person)) return Refusal{Why::no_person, person};
      guests.try_emplace(person, Guest{.person = person, .is_occasional = true});
    }
  }
  guests.erase(desk.asker());
  if (guests.size() > most_guests) return Refusal{Why::too_many, "an event has 500 guests at most"};
  for (auto& [person, guest] : guests) {
    if (const Guest* const known = before.guest(person)) {
      const bool is_occasional = guest.is_occasional;
      guest = *known;
      guest.is_occasional = is_occasional;
      if (is_occasional || !has(event.teams, guest.team)) guest.team.clear();
    } else if (guest.is_ordered) {
      guest.answer = Answer::accepted;
    }
    event.guests.push_back(std::move(guest));
  }
  return refusal;
}

// The rules of feature level 4, which old logs rely on: any move resets all answers.
Outcome save_whole(Desk& desk, const std::string& id, const Event& before, Event event,
                   bool exists) {
  if (before.charged != 0) return Refusal{Why::outdated, id};  // it would lose extension fields
  const bool has_moved = exists && moves(before.plan, event.plan);
  const News usual = has_moved                   ? News::moved
                     : event.plan != before.plan ? News::changed
                                                 : News::refreshed;
  event.sequence = before.sequence + (has_moved ? 1 : 0);
  std::vector<News> news;
  for (Guest& guest : event.guests) {
    news.push_back(before.guest(guest.person) == nullptr || guest.has_left ? News::invited : usual);
    if (has_moved) guest.answer = guest.is_ordered ? Answer::accepted : Answer::open;
    guest.has_left = guest.has_left && !has_moved;
  }
  give_room_back(desk, id, before);
  // A collision that nobody has asked for is no reason to refuse another title.
  const bool stays = exists && !has_moved && before.plan.room == event.plan.room;
  if (auto no = book_room(desk, id, event, stays)) return *no;
  return write_event(desk, id, before, std::move(event), news);
}

bool has_deleted_all(const Plan& plan, const Guest& guest) {
  const Wall end = guest.left_from.value_or(end_wall);
  if (!guest.is_occasional && !plan.lacks_series) return end <= plan.start;
  return std::none_of(plan.changed.begin(), plan.changed.end(), [&](const Changed& one) {
    const Response* const own = find_day(guest.responses, one.day);
    return Details(plan, &one).invites(guest) && original_start(plan, one.day) < end &&
           (own == nullptr || !own->has_left);
  });
}

// `stored` is replaced. The guests have answered `origin`, which differs from it only in a split.
Outcome save_by_occurrence(Desk& desk, const std::string& id, const Event& stored,
                           const Event& origin, Event event) {
  const std::size_t exceptions = event.plan.changed.size() + event.plan.added.size();
  if (exceptions > most_exceptions)
    return Refusal{Why::too_many, "a series has at most 5000 changed or added occurrences"};
  if ((exceptions + event.plan.excluded.size()) * event.guests.size() > most_guest_exceptions)
    return Refusal{Why::too_many,
                   "guests times exceptions is at most 100000 in a series; start a new series"};
  if (event.plan.uid.size() > longest_uid)
    return Refusal{Why::too_many, "a UID has at most 1024 bytes"};
  if (desk.is_closed(desk.asker())) return Refusal{Why::no_person, desk.asker()};
  const Difference difference(origin, event);
  std::vector<News> news;
  for (Guest& guest : event.guests) {
    news.push_back(difference.apply_to(guest));
    const bool is_new_here = stored.guest(guest.person) == nullptr;
    // In a split, the first part has just told this guest of a cancellation.
    if (is_new_here && guest.is_occasional && news.back() == News::refreshed &&
        origin.edition != stored.edition)
      news.back() = News::invited;
    if (has_deleted_all(event.plan, guest)) {
      // A calendar cannot hold an event without occurrences, so they show as declined.
      guest.has_left = guest.has_left || is_new_here;
      guest.left_from.reset();
      for (Response& one : guest.responses) one.has_left = false;
    }
  }
  if (origin.edition != 0) {
    event.sequence = origin.sequence + (difference.moves() ? 1 : 0);
    difference.raise_sequences(event.plan);
  }
  give_room_back(desk, id, stored);
  // All three run, so that one round names all missing keys.
  for (const auto& no : {claim_uids(desk, id, stored, event), rebook_room(desk, id, event, origin),
                         charge(desk, id, stored, event)}) {
    if (no) return *no;
  }
  return write_event(desk, id, stored, std::move(event), news);
}

}  // namespace

std::variant<Event, Refusal> event_of(const Plan& plan) {
  if (const auto flaw = flaw_in(plan); !flaw.empty())
    return Refusal{Why::malformed, std::string(flaw)};
  for (const std::string& room : rooms_in(plan)) {
    if (!is_name(room)) return Refusal{Why::no_room, room};
  }
  if (encoded(plan).size() > largest_plan)
    return Refusal{Why::too_many, "an event has 256 KiB at most"};
  const auto last = plan.rule ? last_counted(*plan.rule, plan.start.day()) : last_day;
  if (last) return Event{plan, *last};
  return Refusal{Why::too_many, "COUNT is not reached within 100 years; say UNTIL, or no end"};
}

Outcome perform(Desk& desk, const Save& wish) {
  if (organizer_of(wish.id) != desk.asker()) return Refusal{Why::forbidden, wish.id};
  auto made = event_of(wish.plan);
  if (const auto* refusal = std::get_if<Refusal>(&made)) return *refusal;
  auto& event = std::get<Event>(made);
  const FoundEvent found = find_event(desk, wish.id);
  const Event before = found.event.value_or(Event{});
  if (auto no = invite(desk, wish, before, event)) return *no;
  // Before the expectation is looked at: this may be the repetition of what was saved.
  if (found.event && !wish.expected.number && event.plan == before.plan &&
      event.guests == before.guests && event.teams == before.teams)
    return Done{found.number, before.hold.lacking};
  if (!found.is_as(wish.expected)) return Refusal{Why::outdated, wish.id};
  event.edition = before.edition + 1;
  return desk.is_extended()
             ? save_by_occurrence(desk, wish.id, before, before, std::move(event))
             : save_whole(desk, wish.id, before, std::move(event), found.event.has_value());
}

Outcome perform(Desk& desk, const Split& wish) {
  const Save& rest = wish.rest;
  if (organizer_of(wish.id) != desk.asker() || !is_event_id(rest.id) ||
      organizer_of(rest.id) != desk.asker())
    return Refusal{Why::forbidden, wish.id};
  const FoundEvent found = find_event(desk, wish.id);
  if (find_event(desk, rest.id).event) return Refusal{Why::name_taken, rest.id};
  if (!found.event) return Refusal{Why::no_event, wish.id};
  if (!found.is_as(rest.expected)) return Refusal{Why::outdated, wish.id};
  Event origin = *found.event;
  const Wall cut = original_start(origin.plan, wish.day);
  if (const Occurrences all(origin); !all.has(wish.day) || all.between(first_wall, cut, 1).empty())
    return Refusal{Why::malformed, "a series is split at an occurrence after its first"};

  Save head{wish.id, part_before(origin, cut)};
  for (const Guest& guest : origin.guests) {
    if (!guest.is_occasional) head.people.push_back(guest.person);
  }
  if (Outcome outcome = perform(desk, head); !std::holds_alternative<Done>(outcome)) return outcome;
  origin.plan = part_from(origin, cut);
  auto made = event_of(rest.plan);
  if (const auto* refusal = std::get_if<Refusal>(&made)) return *refusal;
  auto& event = std::get<Event>(made);
  if (auto no = invite(desk, rest, origin, event)) return *no;
  event.edition = 1;
  return save_by_occurrence(desk, rest.id, Event{}, origin, std::move(event));
}

Outcome perform(Desk& desk, const Renew& wish) {
  if (organizer_of(wish.id) != desk.asker()) return Refusal{Why::forbidden, wish.id};
  if (!is_sound(wish.zone)) return Refusal{Why::malformed, "the zone's rules are not sound"};
  const FoundEvent found = find_event(desk, wish.id);
  if (!found.event) return Refusal{Why::no_event, wish.id};
  const Event& before = *found.event;
  Event event = before;
  const Zone& zone = before.plan.zone;
  if (wish.zone.label == zone.label && wish.zone.edition > zone.edition)
    put_in(event.plan, wish.zone);
  give_room_back(desk, wish.id, before);
  if (auto no = book_room(desk, wish.id, event, true)) return *no;
  if (desk.is_extended() && before.charged == 0) {
    if (auto no = claim_uids(desk, wish.id, before, event)) return *no;
    charge(desk, wish.id, before, event);  // an existing event stays, even above the quota
  }
  if (event == before) return Done{found.number, before.hold.lacking};
  return write_event(desk, wish.id, before, std::move(event),
                     std::vector(before.guests.size(), News::refreshed));
}

Outcome perform(Desk& desk, const Forget& wish) {
  const std::string key = entry_key(desk.asker(), wish.id);
  const std::optional<Entry> entry = desk.get<Entry>(key);
  std::optional<Feed> feed = desk.get<Feed>(feed_key(desk.asker()));
  const Gone* const gone = entry ? std::get_if<Gone>(&entry->is) : nullptr;
  if (gone == nullptr || !feed || gone->at > desk.now() - gone_kept_for) return Done{};
  feed->forgotten = std::max(feed->forgotten, entry->number);
  desk.put(feed_key(desk.asker()), *feed);
  desk.erase(key);
  return Done{};
}

}  // namespace lockstep::agenda
