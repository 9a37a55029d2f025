#include "core/agenda/meetings.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "core/agenda/booking.hpp"
#include "core/agenda/people.hpp"

namespace lockstep::agenda {
namespace {

// An event as it is stored, with the number of its entry in the asker's calendar.
struct Found {
  std::optional<Event> event = {};
  std::uint64_t number = 0;  // 0: it is not there
};

Found find(Desk& desk, const std::string& id) {
  std::optional<Entry> own = desk.get<Entry>(entry_key(desk.asker(), id));
  std::optional<Entry> first =
      organizer_of(id) == desk.asker() ? own : desk.get<Entry>(entry_key(organizer_of(id), id));
  auto* const event = first ? std::get_if<Event>(&first->is) : nullptr;
  if (event == nullptr || !own || std::holds_alternative<Gone>(own->is)) return {};
  return {std::move(*event), own->number};
}

bool is_as(const Expected& expected, const Found& found) {
  const std::uint64_t edition = found.event ? found.event->edition : 0;
  return expected.number.value_or(found.number) == found.number &&
         expected.edition.value_or(edition) == edition;
}

bool has(const std::vector<std::string>& names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

bool comes(const Guest* guest) { return guest != nullptr && !guest->has_left; }

// Numbers the change in that person's calendar, and writes what is there from then on. 0: there is
// no such person.
std::uint64_t enter(Desk& desk, const std::string& person, const std::string& id, News news,
                    decltype(Entry::is) is, Answer answer = Answer::open) {
  const std::uint64_t number = desk.tell(person, news, id, answer);
  desk.put(entry_key(person, id), Entry{number, std::move(is)});
  return number;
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
  guests.erase(desk.asker());
  if (guests.size() > most_guests) return Refusal{Why::too_many, "an event has 500 guests at most"};
  for (auto& [person, guest] : guests) {
    if (const Guest* const known = before.guest(person)) {
      guest = *known;
      if (!has(event.teams, guest.team)) guest.team.clear();
    } else if (guest.is_ordered) {
      guest.answer = Answer::accepted;
    }
    event.guests.push_back(std::move(guest));
  }
  return refusal;
}

// Each is told what has changed for it: to a newcomer nothing has moved.
std::optional<Refusal> tell_guests(Desk& desk, const std::string& id, const Event& before,
                                   const Event& event, News news) {
  std::optional<Refusal> refusal;
  for (const Guest& guest : event.guests) {
    if (guest.has_left) continue;
    const News own = comes(before.guest(guest.person)) ? news : News::invited;
    if (enter(desk, guest.person, id, own, Invited{}) == 0)
      refusal = {Why::no_person, guest.person};
  }
  for (const Guest& guest : before.guests) {
    if (comes(&guest) && event.guest(guest.person) == nullptr)
      enter(desk, guest.person, id, News::cancelled, Gone{before.plan.wording.title, desk.now()});
  }
  return refusal;
}

Outcome keep(Desk& desk, const std::string& id, const Event& before, Event event, News to_guests) {
  const std::vector<Day>& known = before.hold.lacking;
  const std::vector<Day> lacking = event.hold.lacking;
  const bool collides = !std::includes(known.begin(), known.end(), lacking.begin(), lacking.end());
  event.stamp = desk.now();
  const auto refusal = tell_guests(desk, id, before, event, to_guests);
  const std::uint64_t number =
      enter(desk, desk.asker(), id, collides ? News::collided : News::refreshed, std::move(event));
  if (number == 0) return Refusal{Why::no_person, desk.asker()};
  return refusal ? Outcome(*refusal) : Done{number, lacking};
}

// REQUIRES: the asker is a guest.
Outcome answer(Desk& desk, const std::string& id, Event event, Answer said, bool leaves) {
  const bool tells_all = event.guests.size() <= most_guests_told;
  bool is_news = false;
  std::uint64_t number = 0;
  for (Guest& guest : event.guests) {
    if (guest.person == desk.asker()) {
      is_news = std::exchange(guest.answer, said) != said;
      guest.has_left = leaves;
      const Gone gone{event.plan.wording.title, desk.now()};
      number = enter(desk, guest.person, id, News::refreshed,
                     leaves ? decltype(Entry::is)(gone) : Invited{});
    } else if (tells_all && !guest.has_left) {
      enter(desk, guest.person, id, News::refreshed, Invited{});
    }
  }
  if (tells_all) event.stamp = desk.now();
  enter(desk, organizer_of(id), id, is_news ? News::answered : News::refreshed, std::move(event),
        said);
  return Done{number};
}

}  // namespace

std::variant<Event, Refusal> event_of(const Plan& plan) {
  if (const auto flaw = flaw_in(plan); !flaw.empty())
    return Refusal{Why::malformed, std::string(flaw)};
  if (!plan.room.empty() && !is_name(plan.room)) return Refusal{Why::no_room, plan.room};
  std::string encoded;
  wire::encode(plan, encoded);
  if (encoded.size() > largest_plan) return Refusal{Why::too_many, "an event has 256 KiB at most"};
  const auto last = plan.rule ? last_counted(*plan.rule, plan.start.day()) : last_day;
  if (last) return Event{plan, *last};
  return Refusal{Why::too_many, "COUNT is not reached within 100 years; say UNTIL, or no end"};
}

Outcome perform(Desk& desk, const Save& wish) {
  if (organizer_of(wish.id) != desk.asker()) return Refusal{Why::forbidden, wish.id};
  auto made = event_of(wish.plan);
  if (const auto* refusal = std::get_if<Refusal>(&made)) return *refusal;
  auto& event = std::get<Event>(made);
  const Found found = find(desk, wish.id);
  const Event before = found.event.value_or(Event{});
  if (auto no = invite(desk, wish, before, event)) return *no;
  // Before the expectation is looked at: this may be the repetition of what was saved.
  if (found.event && !wish.expected.number && event.plan == before.plan &&
      event.guests == before.guests && event.teams == before.teams)
    return Done{found.number, before.hold.lacking};
  if (!is_as(wish.expected, found)) return Refusal{Why::outdated, wish.id};

  const bool has_moved = found.event && moves(before.plan, event.plan);
  event.edition = before.edition + 1;
  event.sequence = before.sequence + (has_moved ? 1 : 0);
  for (Guest& guest : event.guests) {
    if (has_moved) guest.answer = guest.is_ordered ? Answer::accepted : Answer::open;
    guest.has_left = guest.has_left && !has_moved;
  }
  give_room_back(desk, wish.id, before);
  // A collision that nobody has asked for is no reason to refuse another title.
  const bool stays = found.event && !has_moved && before.plan.room == event.plan.room;
  if (auto no = book_room(desk, wish.id, event, stays)) return *no;
  const News news = has_moved                   ? News::moved
                    : event.plan != before.plan ? News::changed
                                                : News::refreshed;
  return keep(desk, wish.id, before, std::move(event), news);
}

Outcome perform(Desk& desk, const Cancel& wish) {
  const Found found = find(desk, wish.id);
  if (!found.event) return Refusal{Why::no_event, wish.id};
  if (!is_as(wish.expected, found)) return Refusal{Why::outdated, wish.id};
  if (organizer_of(wish.id) != desk.asker())
    return answer(desk, wish.id, *found.event, Answer::declined, true);
  give_room_back(desk, wish.id, *found.event);
  tell_guests(desk, wish.id, *found.event, Event{}, News::cancelled);
  return Done{enter(desk, desk.asker(), wish.id, News::refreshed,
                    Gone{found.event->plan.wording.title, desk.now()})};
}

Outcome perform(Desk& desk, const Reply& wish) {
  const Found found = find(desk, wish.id);
  if (!found.event) return Refusal{Why::no_event, wish.id};
  const Guest* const guest = found.event->guest(desk.asker());
  if (guest == nullptr) return Refusal{Why::forbidden, wish.id};
  const std::uint64_t sequence = found.event->sequence;
  if (!is_as(wish.expected, found) || wish.sequence.value_or(sequence) != sequence)
    return Refusal{Why::outdated, wish.id};
  if (guest->answer == wish.answer) return Done{found.number};
  return answer(desk, wish.id, *found.event, wish.answer, false);
}

Outcome perform(Desk& desk, const Renew& wish) {
  if (organizer_of(wish.id) != desk.asker()) return Refusal{Why::forbidden, wish.id};
  if (!is_sound(wish.zone)) return Refusal{Why::malformed, "the zone's rules are not sound"};
  const Found found = find(desk, wish.id);
  if (!found.event) return Refusal{Why::no_event, wish.id};
  const Event& before = *found.event;
  Event event = before;
  const Zone& zone = before.plan.zone;
  if (wish.zone.label == zone.label && wish.zone.edition > zone.edition)
    put_in(event.plan, wish.zone);
  give_room_back(desk, wish.id, before);
  if (auto no = book_room(desk, wish.id, event, true)) return *no;
  if (event == before) return Done{found.number, before.hold.lacking};
  return keep(desk, wish.id, before, std::move(event), News::refreshed);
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
