#include "core/agenda/entries.hpp"

#include <algorithm>

#include "core/agenda/booking.hpp"
#include "core/agenda/view.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::uint64_t bytes_per_entry = 256;  // for the keys of each calendar that has an event

bool comes(const Guest* guest) { return guest != nullptr && !guest->has_left; }

Gone tombstone(const Desk& desk, const std::string& title) {
  return {desk.is_extended() ? short_title(title) : title, desk.now()};
}

void tell_dropped_guests(Desk& desk, const std::string& id, const Event& before,
                         const Event& event) {
  for (const Guest& guest : before.guests) {
    if (!comes(&guest) || event.guest(guest.person) != nullptr) continue;
    write_entry(desk, guest.person, id, News::cancelled, tombstone(desk, title_for(before, guest)));
  }
}

// Returns the other event that has the UID, if any. An event whose UID is its id is not indexed.
std::string claim_uid(Desk& desk, const std::string& person, const std::string& id,
                      const std::string& uid) {
  if (uid.empty()) return {};
  const std::string key = uid_key(person, uid);
  const std::optional<Claim> claim = desk.get<Claim>(key);
  std::string holder = claim ? claim->holder : uid;
  if (holder != id && is_event_id(holder)) {
    const std::optional<Entry> entry = desk.get<Entry>(entry_key(person, holder));
    const Event* const own = entry ? std::get_if<Event>(&entry->is) : nullptr;
    if (own != nullptr ? own->plan.uid == uid : entry && std::holds_alternative<Invited>(entry->is))
      return holder;
  }
  if (uid != id) desk.put(key, Claim{id});
  return {};
}

Usage recount(Desk& desk, const std::string& id, std::uint64_t before, std::uint64_t after) {
  const std::string key = usage_key(organizer_of(id));
  Usage usage = desk.get<Usage>(key).value_or(Usage{});
  if (before != 0 && usage.events != 0) --usage.events;
  if (after != 0) ++usage.events;
  usage.bytes = usage.bytes - std::min(usage.bytes, before) + after;
  usage.events == 0 ? desk.erase(key) : desk.put(key, usage);
  return usage;
}

}  // namespace

bool FoundEvent::is_as(const Expected& expected) const {
  const std::uint64_t edition = event ? event->edition : 0;
  return expected.number.value_or(number) == number &&
         expected.edition.value_or(edition) == edition;
}

FoundEvent find_event(Desk& desk, const std::string& id) {
  std::optional<Entry> own = desk.get<Entry>(entry_key(desk.asker(), id));
  std::optional<Entry> first =
      organizer_of(id) == desk.asker() ? own : desk.get<Entry>(entry_key(organizer_of(id), id));
  auto* const event = first ? std::get_if<Event>(&first->is) : nullptr;
  if (event == nullptr || !own || std::holds_alternative<Gone>(own->is)) return {};
  return {std::move(*event), own->number};
}

std::uint64_t write_entry(Desk& desk, const std::string& person, const std::string& id, News news,
                          decltype(Entry::is) is, Answer answer) {
  const std::uint64_t number = desk.tell(person, news, id, answer);
  desk.put(entry_key(person, id), Entry{number, std::move(is)});
  return number;
}

Outcome write_event(Desk& desk, const std::string& id, const Event& before, Event event,
                    const std::vector<News>& news, News to_organizer) {
  const std::vector<Day>& known = before.hold.lacking;
  const std::vector<Day> lacking = event.hold.lacking;
  if (!std::includes(known.begin(), known.end(), lacking.begin(), lacking.end()))
    to_organizer = News::collided;
  event.stamp = desk.now();
  std::optional<Refusal> refusal;
  for (std::size_t place = 0; place < event.guests.size(); ++place) {
    const Guest& guest = event.guests[place];
    if (!guest.has_left && write_entry(desk, guest.person, id, news.at(place), Invited{}) == 0)
      refusal = {Why::no_person, guest.person};
  }
  tell_dropped_guests(desk, id, before, event);
  const std::uint64_t number =
      write_entry(desk, organizer_of(id), id, to_organizer, std::move(event));
  if (number == 0) return Refusal{Why::no_person, organizer_of(id)};
  return refusal ? Outcome(*refusal) : Done{number, lacking};
}

Outcome delete_event(Desk& desk, const std::string& id, const Event& event) {
  give_room_back(desk, id, event);
  tell_dropped_guests(desk, id, event, Event{});
  if (event.charged != 0) {
    recount(desk, id, event.charged, 0);
    release_uid(desk, organizer_of(id), id, event.plan.uid);
    for (const Guest& guest : event.guests) release_uid(desk, guest.person, id, event.plan.uid);
  }
  return Done{write_entry(desk, organizer_of(id), id, News::refreshed,
                          tombstone(desk, event.plan.wording.title))};
}

void release_uid(Desk& desk, const std::string& person, const std::string& id,
                 const std::string& uid) {
  if (uid.empty() || uid == id) return;
  const std::string key = uid_key(person, uid);
  if (desk.get<Claim>(key) == Claim{id}) desk.erase(key);
}

std::optional<Refusal> claim_uids(Desk& desk, const std::string& id, const Event& before,
                                  Event& event) {
  const std::string &was = before.plan.uid, &uid = event.plan.uid;
  const bool is_new = was != uid || before.charged == 0;
  for (const Guest& guest : before.guests) {
    if (is_new || event.guest(guest.person) == nullptr) release_uid(desk, guest.person, id, was);
  }
  for (Guest& guest : event.guests) {
    if (!guest.has_left && (is_new || !comes(before.guest(guest.person))))
      guest.has_other_uid = uid != id && !claim_uid(desk, guest.person, id, uid).empty();
  }
  if (!is_new) return std::nullopt;
  release_uid(desk, organizer_of(id), id, was);
  const std::string other = claim_uid(desk, organizer_of(id), id, uid);
  // Events that shared a UID before there was an index remain editable.
  return other.empty() || was == uid ? std::nullopt : std::optional(Refusal{Why::uid_taken, other});
}

std::optional<Refusal> charge(Desk& desk, const std::string& id, const Event& before,
                              Event& event) {
  event.charged = encoded(event.plan).size() + bytes_per_entry * (1 + event.guests.size());
  const Usage usage = recount(desk, id, before.charged, event.charged), quota = desk.quota();
  if (before.edition == 0 && usage.events > quota.events)
    return Refusal{Why::over_quota, std::to_string(quota.events) + " events (agenda.quota_events)"};
  if (event.charged > before.charged && usage.bytes > quota.bytes)
    return Refusal{Why::over_quota, std::to_string(quota.bytes) + " bytes (agenda.quota_bytes)"};
  return std::nullopt;
}

}  // namespace lockstep::agenda
