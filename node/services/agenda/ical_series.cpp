#include "node/services/agenda/ical_series.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "node/services/agenda/passwords.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Some feeds give none. The same event gets the same one, so that an import can be made again.
std::string uid_of(const Component& event) {
  if (const Line* const own = event.find("UID"); own != nullptr && !own->value.empty())
    return unescaped(own->value);
  std::string text;
  for (const Line& line : event.lines) text += line.name == "DTSTAMP" ? "" : line.whole + "\n";
  return digest_of(text).substr(0, 24);
}

std::string value_named(const Component& event, std::string_view name) {
  const Line* const line = event.find(name);
  return line != nullptr ? line->value : "";
}

struct Revision {
  const Component* event;
  std::uint64_t sequence;
  std::string modified, stamp;
};
using Revisions = std::vector<Revision>;

void sort_revisions(Revisions& all) {
  std::stable_sort(all.begin(), all.end(), [](const Revision& a, const Revision& b) {
    return std::tie(a.sequence, a.modified, a.stamp) < std::tie(b.sequence, b.modified, b.stamp);
  });
}

// A higher SEQUENCE replaces a lower one. At the same SEQUENCE, another start is another event,
// and so is another title unless one of the two was modified later.
std::map<std::string, const Component*> distinct_events(const Revisions& sorted) {
  std::map<std::string, const Component*> events;
  std::map<std::string, const Revision*> latest;  // by start
  for (auto one = sorted.rbegin(); one != sorted.rend() && one->sequence == sorted.back().sequence;
       ++one) {
    const std::string start = value_named(*one->event, "DTSTART");
    const Revision& best = *latest.try_emplace(start, &*one).first->second;
    if (best.modified == one->modified && best.stamp == one->stamp)
      events.try_emplace(start + " " + value_named(*one->event, "SUMMARY"), one->event);
  }
  return events;
}

void add_parts(const std::string& uid, const Revisions& series, const Revisions& occurrences,
               std::vector<SeriesParts>& all) {
  const auto events = distinct_events(series);
  auto main = std::find_if(events.begin(), events.end(),
                           [](const auto& one) { return one.second->find("RRULE") != nullptr; });
  if (main == events.end()) main = events.begin();
  all.push_back({uid, events.empty() ? nullptr : main->second});
  for (const Revision& one : occurrences) all.back().occurrences.push_back(one.event);
  for (const auto& [identity, event] : events) {
    if (event != main->second)
      all.push_back({uid + "-" + digest_of(identity).substr(0, 12), event});
  }
}

}  // namespace

std::optional<std::uint64_t> sequence_in(const Component& event) {
  const auto number = number_in(value_named(event, "SEQUENCE"));
  if (!number || *number < 0) return std::nullopt;
  return static_cast<std::uint64_t>(*number);
}

std::vector<SeriesParts> series_in(const std::vector<Component>& file, bool splits_orphans) {
  std::map<std::string, std::pair<Revisions, Revisions>> by_uid;
  std::vector<std::string> order;
  std::vector<SeriesParts> all;
  for (const Component& one : file) {
    if (one.name == "VTIMEZONE") continue;
    if (one.name != "VEVENT") {  // a task is no version of an event, whatever its UID
      all.push_back({one.is_stray_line() ? "" : uid_of(one), &one});
      continue;
    }
    const auto [place, is_new] = by_uid.try_emplace(uid_of(one));
    if (is_new) order.push_back(place->first);
    (one.find("RECURRENCE-ID") == nullptr ? place->second.first : place->second.second)
        .push_back({&one, sequence_in(one).value_or(0), value_named(one, "LAST-MODIFIED"),
                    value_named(one, "DTSTAMP")});
  }
  for (const std::string& uid : order) {
    auto& [series, occurrences] = by_uid.at(uid);
    sort_revisions(series);
    sort_revisions(occurrences);
    if (!series.empty() || !splits_orphans) {
      add_parts(uid, series, occurrences, all);
      continue;
    }
    std::map<std::string, const Component*> latest;
    for (const Revision& one : occurrences)
      latest[value_named(*one.event, "RECURRENCE-ID")] = one.event;
    for (const auto& [id, event] : latest)
      all.push_back({latest.size() == 1 ? uid : uid + "-" + id, event});
  }
  return all;
}

}  // namespace lockstep::agenda
