// Reads and writes an event in the calendars of its organizer and guests, and maintains the index
// of UIDs and the organizer's quota.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/agenda/desk.hpp"

namespace lockstep::agenda {

struct FoundEvent {
  std::optional<Event> event = {};
  std::uint64_t number = 0;  // of its entry in the asker's calendar; 0 if there is none

  [[nodiscard]] bool is_as(const Expected& expected) const;
};
[[nodiscard]] FoundEvent find_event(Desk& desk, const std::string& id);

// Writes a person's entry and returns the number of the change, or 0 if there is no such person.
std::uint64_t write_entry(Desk& desk, const std::string& person, const std::string& id, News news,
                          decltype(Entry::is) is, Answer answer = Answer::open);
// `news` has the notification for each guest. Guests that only `before` has get a cancellation.
Outcome write_event(Desk& desk, const std::string& id, const Event& before, Event event,
                    const std::vector<News>& news, News to_organizer = News::refreshed);
Outcome delete_event(Desk& desk, const std::string& id, const Event& event);

// Reserves the UID in the calendars that newly get it, and releases it in those that lose it.
[[nodiscard]] std::optional<Refusal> claim_uids(Desk& desk, const std::string& id,
                                                const Event& before, Event& event);
void release_uid(Desk& desk, const std::string& person, const std::string& id,
                 const std::string& uid);
// Counts `event` instead of `before`. Returns a refusal if the usage grows beyond the quota.
std::optional<Refusal> charge(Desk& desk, const std::string& id, const Event& before, Event& event);

}  // namespace lockstep::agenda
