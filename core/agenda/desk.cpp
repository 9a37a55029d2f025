#include "core/agenda/desk.hpp"

#include <algorithm>

namespace lockstep::agenda {
namespace {

// The latest changes are for who keeps a copy of the calendar, and the notices for people: many of
// the one push none of the other out.
void shorten(Feed& feed) {
  const auto is_quiet = [](const Notice& one) { return one.news == News::refreshed; };
  std::erase_if(feed.latest, [&](const Notice& one) {
    return is_quiet(one) && one.number + changes_kept <= feed.number;
  });
  const auto quiet = std::count_if(feed.latest.begin(), feed.latest.end(), is_quiet);
  if (feed.latest.size() - static_cast<std::size_t>(quiet) <= notices_kept) return;
  const auto oldest = std::find_if_not(feed.latest.begin(), feed.latest.end(), is_quiet);
  feed.dropped = oldest->number;
  feed.latest.erase(oldest);
}

}  // namespace

bool Desk::is_usable(const Entry& entry) {
  const auto* const event = std::get_if<Event>(&entry.is);
  return event == nullptr || is_sound(*event);
}

std::optional<std::string_view> Desk::value_of(const std::string& key) {
  if (const auto written = writes_.find(key); written != writes_.end()) return written->second;
  if (const auto given = values_.find(key); given != values_.end()) return given->second;
  missing_.insert(key);
  return std::nullopt;
}

std::uint64_t Desk::tell(const std::string& person, News news, const std::string& about,
                         Answer answer) {
  const std::string key = feed_key(person);
  std::optional<Feed> feed = get<Feed>(key);
  if (!feed || feed->is_room || feed->is_removed) return 0;
  if (feed->is_closed && (news == News::invited || news == News::asked_to_join)) return 0;
  feed->latest.push_back({++feed->number, news, about, asker(), answer});
  shorten(*feed);
  put(key, *feed);
  return feed->number;
}

std::pair<Outcome, Writes> Desk::finish(Outcome outcome) && {
  if (!damaged_.empty()) return {Refusal{Why::damaged, damaged_}, Writes()};
  if (!missing_.empty()) return {Needs{{missing_.begin(), missing_.end()}}, Writes()};
  if (!std::holds_alternative<Done>(outcome)) writes_.clear();
  return {std::move(outcome), std::move(writes_)};
}

bool Desk::is_closed(const std::string& name) {
  return get<Feed>(feed_key(name)).value_or(Feed{}).is_closed;
}

}  // namespace lockstep::agenda
