#include "core/agenda/removal.hpp"

#include "core/agenda/booking.hpp"
#include "core/agenda/difference.hpp"
#include "core/agenda/entries.hpp"

namespace lockstep::agenda {
namespace {

Outcome withdraw_from(Desk& desk, const std::string& id, const Event& before, bool is_room) {
  const std::string& name = desk.asker();
  Event event = before;
  const auto forget_spelling = [&](Wording& wording) {
    std::erase_if(wording.spellings, [&](const Spelling& one) { return one.property == name; });
  };
  std::erase_if(event.guests, [&](const Guest& guest) { return guest.person == name; });
  if (event.plan.room == name) event.plan.room.clear();
  forget_spelling(event.plan.wording);
  for (Changed& one : event.plan.changed) {
    if (one.room == name) one.room = std::string();
    std::erase(one.invited, name);
    std::erase(one.uninvited, name);
    forget_spelling(one.wording);
  }
  if (event == before) return Done{};
  ++event.edition;
  if (is_room) {
    // Only this room's weeks are touched, because another room may be closed as well.
    Event booked = before;
    const auto is_here = [&](const auto& week) { return week.first == name; };
    (before.plan.room == name ? event : booked).hold.weeks.clear();
    std::erase_if(event.hold.other_weeks, is_here);
    std::erase_if(booked.hold.other_weeks, [&](const auto& week) { return !is_here(week); });
    std::erase_if(event.hold.lacking, [&](Day day) {
      return Details(event.plan, find_day(event.plan.changed, day)).room.empty();
    });
    give_room_back(desk, id, booked);
  } else {
    release_uid(desk, name, id, event.plan.uid);
  }
  const Difference difference(before, event);
  std::vector<News> news;
  for (Guest& guest : event.guests) news.push_back(difference.apply_to(guest));
  return write_event(desk, id, before, std::move(event), news,
                     is_room ? News::collided : News::refreshed);
}

}  // namespace

Outcome perform(Desk& desk, const Close& wish) {
  const std::string& name = desk.asker();
  std::optional<Feed> feed = desk.get<Feed>(feed_key(name));
  if (!feed || feed->is_room != wish.is_room || feed->is_removed ||
      (wish.is_last && !feed->is_closed))
    return Refusal{wish.is_room ? Why::no_room : Why::no_person, name};
  if (const std::optional<Person> person = desk.get<Person>(person_key(name))) {
    for (const std::string& address : person->addresses) desk.erase(address_key(address));
  }
  desk.erase(wish.is_room ? room_key(name) : person_key(name));
  // The numbers go on, so that no cache or sync token fits the next owner of the name.
  if (wish.is_last) feed = Feed{wish.is_room, feed->number + 1, feed->number + 1};
  feed->is_closed = true;
  feed->is_removed = wish.is_last;
  desk.put(feed_key(name), *feed);
  return Done{};
}

Outcome perform(Desk& desk, const Withdraw& wish) {
  const Feed feed = desk.get<Feed>(feed_key(desk.asker())).value_or(Feed{});
  if (!feed.is_closed) return Refusal{Why::forbidden, desk.asker()};
  const std::optional<Entry> entry = desk.get<Entry>(entry_key(organizer_of(wish.id), wish.id));
  Outcome outcome = Done{};
  if (const Event* const event = entry ? std::get_if<Event>(&entry->is) : nullptr)
    outcome = organizer_of(wish.id) == desk.asker()
                  ? delete_event(desk, wish.id, *event)
                  : withdraw_from(desk, wish.id, *event, feed.is_room);
  desk.erase(entry_key(desk.asker(), wish.id));
  return outcome;
}

Outcome perform(Desk& desk, const Resign& wish) {
  if (!desk.is_closed(desk.asker()) || !is_name(wish.team))
    return Refusal{Why::forbidden, desk.asker()};
  std::optional<Team> team = desk.get<Team>(team_key(wish.team));
  if (!team) return Done{};
  std::vector<Member>& members = team->members;
  std::erase_if(members, [&](const Member& one) { return one.person == desk.asker(); });
  const auto earliest = std::find_if(members.begin(), members.end(),
                                     [](const Member& one) { return one.has_joined; });
  if (earliest == members.end())
    team = Team{};
  else if (std::none_of(members.begin(), members.end(),
                        [](const Member& one) { return one.has_joined && one.leads; }))
    earliest->leads = true;
  desk.put(team_key(wish.team), *team);
  return Done{};
}

}  // namespace lockstep::agenda
