// The commands with which guests answer, and the deletion of an event (meetings.hpp).
#include <utility>

#include "core/agenda/entries.hpp"
#include "core/agenda/meetings.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/view.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_responses = 1000, most_responses_in_all = 50'000, largest_alarms = 2048;

// Replaces the asker's guest record, and tells the organizer `said` if an answer has changed.
Outcome write_answer(Desk& desk, const std::string& id, Event event, const Guest& own,
                     Answer said) {
  const bool tells_all = event.guests.size() <= most_guests_told;
  bool is_news = false;
  std::uint64_t number = 0;
  for (Guest& guest : event.guests) {
    if (guest.person == desk.asker()) {
      is_news = guest.answer != own.answer || guest.responses != own.responses;
      guest = own;
      const Gone gone{title_for(event, own), desk.now()};
      number = write_entry(desk, guest.person, id, News::refreshed,
                           own.has_left ? decltype(Entry::is)(gone) : Invited{});
    } else if (tells_all && !guest.has_left) {
      write_entry(desk, guest.person, id, News::refreshed, Invited{});
    }
  }
  if (tells_all) event.stamp = desk.now();
  write_entry(desk, organizer_of(id), id, is_news ? News::answered : News::refreshed,
              std::move(event), said);
  return Done{number};
}

std::optional<Refusal> refusal_to_answer(const Desk& desk, const FoundEvent& found,
                                         const auto& wish) {
  if (!found.event) return Refusal{Why::no_event, wish.id};
  const Event& event = *found.event;
  const Guest* const guest = event.guest(desk.asker());
  if (guest == nullptr) return Refusal{Why::forbidden, wish.id};
  if (!found.is_as(wish.expected) || wish.sequence.value_or(event.sequence) != event.sequence)
    return Refusal{Why::outdated, wish.id};
  const auto is_live = [&](const Changed* one) {
    const Details details(event.plan, one);
    return details.invites(*guest) && !details.is_cancelled;
  };
  bool has_any = is_live(nullptr);
  for (const Changed& one : event.plan.changed) has_any = has_any || is_live(&one);
  return has_any ? std::nullopt : std::optional(Refusal{Why::no_event, wish.id});
}

// iCalendar has one answer for a series and one for each exception, so the shorter side of the cut
// becomes exceptions. Returns false if both sides are too long.
bool answer_onwards(const Event& view, const Response& said, Guest& guest) {
  const Wall cut = original_start(view.plan, said.day);
  const Occurrences all(view);
  const std::vector<Day> earlier = all.between(first_wall, cut, most_responses + 1);
  const std::vector<Day> later = all.between(cut, end_wall, earlier.size());
  if (said.has_left) guest.left_from = cut;
  if (later.size() < earlier.size()) {
    for (const Day day : later) put_day(guest.responses, {day, said.answer});
    return true;
  }
  std::erase_if(guest.responses, [&](const Response& one) {
    return !one.has_left && original_start(view.plan, one.day) >= cut;
  });
  for (const Day day : earlier) put_day(guest.responses, {day, answer_on(guest, day)});
  guest.answer = said.answer;
  guest.has_left = said.has_left && earlier.empty();
  return earlier.size() <= most_responses;
}

// An answer to the series does not apply to the occurrences that the guest has deleted.
bool answer_series(const Event& event, Answer said, Guest& guest) {
  if (!guest.left_from) {
    guest.answer = said;
    return true;
  }
  const std::vector<Day> days =
      Occurrences(event).between(first_wall, *guest.left_from, most_responses + 1);
  for (const Day day : days) {
    if (find_day(guest.responses, day) == nullptr) put_day(guest.responses, {day, said});
  }
  return days.size() <= most_responses;
}

Refusal too_many_responses() {
  return {Why::too_many,
          "a series holds at most 1000 answers to single occurrences per guest and 50000 in all; "
          "answer the whole series, or ask the organizer to start a new one"};
}

void leave(Guest& guest) {
  guest.answer = Answer::declined;
  guest.has_left = true;
  guest.responses.clear();
  guest.left_from.reset();
}

}  // namespace

Outcome perform(Desk& desk, const Cancel& wish) {
  const FoundEvent found = find_event(desk, wish.id);
  if (!found.event) return Refusal{Why::no_event, wish.id};
  if (!found.is_as(wish.expected)) return Refusal{Why::outdated, wish.id};
  if (organizer_of(wish.id) == desk.asker()) return delete_event(desk, wish.id, *found.event);
  const Guest* const known = found.event->guest(desk.asker());
  Guest guest = known != nullptr ? *known : Guest{};
  leave(guest);
  return write_answer(desk, wish.id, *found.event, guest, Answer::declined);
}

Outcome perform(Desk& desk, const Reply& wish) {
  const FoundEvent found = find_event(desk, wish.id);
  if (auto no = refusal_to_answer(desk, found, wish)) return *no;
  const Guest& known = *found.event->guest(desk.asker());
  Guest guest = known;
  std::erase_if(guest.responses, [&](const Response& one) {
    return !one.has_left &&
           original_start(found.event->plan, one.day) < guest.left_from.value_or(end_wall);
  });
  if (!answer_series(*found.event, wish.answer, guest)) return too_many_responses();
  if (guest == known) return Done{found.number};
  guest.has_left = false;
  return write_answer(desk, wish.id, *found.event, guest, wish.answer);
}

Outcome perform(Desk& desk, const Respond& wish) {
  const FoundEvent found = find_event(desk, wish.id);
  if (auto no = refusal_to_answer(desk, found, wish)) return *no;
  const Event& event = *found.event;
  const Guest& known = *event.guest(desk.asker());
  const Event view = view_of(wish.id, event, known);
  const Occurrences visible(view);
  const auto is_unknown = [&](const Response& one) {
    return !recurs(view.plan) || !visible.has(one.day);
  };
  if (wish.responses.size() > most_responses) return too_many_responses();
  if ((wish.onwards && is_unknown(*wish.onwards)) ||
      std::any_of(wish.responses.begin(), wish.responses.end(), is_unknown))
    return Refusal{Why::no_event, wish.id};

  Guest guest = known;
  guest.alarms = wish.alarms.value_or(guest.alarms);
  if (guest.alarms.size() > largest_alarms)
    return Refusal{Why::too_many, "a guest's alarms have at most 2048 bytes; remove some"};
  if ((wish.series && !answer_series(view, *wish.series, guest)) ||
      (wish.onwards && !answer_onwards(view, *wish.onwards, guest)))
    return too_many_responses();
  Answer said = wish.onwards ? wish.onwards->answer : guest.answer;
  for (const Response& one : wish.responses) {
    if (!wish.series && answer_on(known, one.day) != one.answer) said = one.answer;
    put_day(guest.responses, one);
  }
  std::erase_if(guest.responses, [&](const Response& one) {
    return one == Response{one.day, guest.answer};
  });
  if (guest == known) return Done{found.number};
  std::size_t in_all = guest.responses.size();
  for (const Guest& other : event.guests) in_all += &other == &known ? 0 : other.responses.size();
  if (guest.responses.size() > known.responses.size() &&
      (guest.responses.size() > most_responses || in_all > most_responses_in_all))
    return too_many_responses();
  if (guest.has_left ||
      Occurrences(view_of(wish.id, event, guest)).between(first_wall, end_wall, 1).empty())
    leave(guest);
  return write_answer(desk, wish.id, event, guest, said);
}

}  // namespace lockstep::agenda
