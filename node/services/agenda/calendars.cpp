#include "node/services/agenda/calendars.hpp"

#include <algorithm>
#include <set>

#include "core/agenda/view.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::uint64_t cached_bytes = std::uint64_t{256} * 1024 * 1024;
constexpr std::size_t invitations_at_a_time = 64;

// An Invited is without its event so far. `entry` is what the value holds; its memory serves many.
Listed listed_of(const std::string& key, std::string value, Entry& entry,
                 const std::string& id = {}, const std::string& guest = {}) {
  if (!decode_record(value, entry)) throw api_error_of({Why::damaged, key});
  Listed listed{.number = entry.number,
                .bytes = sizeof(Listed) + sizeof(Event) + 2 * (key.size() + value.size())};
  if (const auto* gone = std::get_if<Gone>(&entry.is)) listed.title = short_title(gone->title);
  if (const auto* event = std::get_if<Event>(&entry.is)) {
    if (!is_sound(*event)) throw api_error_of({Why::damaged, key});
    const Guest* const own = guest.empty() ? nullptr : event->guest(guest);
    if (!guest.empty() && own == nullptr) return listed;
    listed.title =
        short_title(own != nullptr ? title_for(*event, *own) : event->plan.wording.title);
    listed.reach = reach_of(*event);
    listed.event = StoredEvent(std::move(value), id, guest);
  }
  return listed;
}

// The events that have changed since that number; nothing where the feed does not tell them all.
std::optional<std::set<std::string>> changed_since(const Feed& feed, const Feed& known) {
  if (feed.number < known.number || feed.forgotten != known.forgotten) return std::nullopt;
  std::set<std::string> ids;
  std::uint64_t told = 0;
  for (const Notice& one : feed.latest) {
    if (one.number <= known.number) continue;
    ++told;
    if (one.news != News::asked_to_join) ids.insert(one.about);
  }
  return told == feed.number - known.number ? std::optional(std::move(ids)) : std::nullopt;
}

}  // namespace

// One reading of a calendar. Nothing of it shows before its end.
struct Calendars::Turn {
  Held& held;
  Waiting waiting;
  Fail fail = {};
  Feed feed = {};
  bool is_all = false;
  Changes changes = {};
  std::vector<std::string> invited = {};
  Entry latest = {};

  void take(std::string id, const std::string& key, std::string value) {
    Listed listed = listed_of(key, std::move(value), latest);
    const bool is_invited = std::holds_alternative<Invited>(latest.is);
    const auto known = is_invited ? held.calendar->entries.find(id) : held.calendar->entries.end();
    if (known != held.calendar->entries.end() && known->second.number == listed.number)
      listed = known->second;
    else if (is_invited)
      invited.push_back(id);
    changes.emplace_hint(changes.end(), std::move(id), std::move(listed));
  }
};

void Calendars::get(const std::string& owner, Fail fail, Then then) {
  if (!is_name(owner)) return fail(api_error_of({Why::no_person, owner.substr(0, 80)}));
  Held& held = held_[owner];
  if (held.used == 0) held.calendar->owner = owner;
  held.used = ++uses_;
  held.next.emplace_back(std::move(fail), std::move(then));
  if (!held.is_read) begin(held);
}

void Calendars::begin(Held& held) {
  held.is_read = true;
  const auto turn = std::make_shared<Turn>(Turn{held, std::exchange(held.next, {})});
  // Whoever can call it holds the turn.
  turn->fail = [this, own = turn.get()](const ApiError& trouble) { end(*own, &trouble); };
  const std::string key = feed_key(held.calendar->owner);
  cluster_.read(key, turn->fail, [this, turn, key](Cluster::Value&& value) {
    if (!value) throw api_error_of({Why::no_person, turn->held.calendar->owner});
    turn->feed = record_in<Feed>(key, *value);
    if (turn->feed.is_closed) throw api_error_of({Why::no_person, turn->held.calendar->owner});
    read_entries(turn);
  });
}

void Calendars::read_entries(const std::shared_ptr<Turn>& turn) {
  const Calendar& calendar = *turn->held.calendar;
  const std::string prefix = entry_key(calendar.owner, "");
  const auto ids = turn->held.is_whole ? changed_since(turn->feed, calendar.feed) : std::nullopt;
  if (ids && ids->empty()) return end(*turn, nullptr);
  const auto each = [turn, prefix](Cluster::Items&& items) {
    for (kv::Item& item : items)
      turn->take(item.key.substr(prefix.size()), item.key, std::move(item.value));
  };
  turn->is_all = !ids;
  if (!ids) return cluster_.list(prefix, turn->fail, each, [this, turn] { read_events(turn); });
  std::vector<std::string> keys;
  for (const std::string& id : *ids) keys.push_back(prefix + id);
  cluster_.read_all(keys, turn->fail,
                    [this, turn, keys, each](std::vector<Cluster::Value>&& values) {
                      Cluster::Items items;
                      for (std::size_t place = 0; place < keys.size(); ++place) {
                        if (Cluster::Value& value = values[place])
                          items.push_back({keys[place], std::move(*value), {}, {}});
                      }
                      each(std::move(items));
                      read_events(turn);
                    });
}

// An event that has lost this guest since is gone, as a later number of the feed will say.
void Calendars::read_events(const std::shared_ptr<Turn>& turn) {
  const auto read = [this, turn](std::size_t place, const Fail& stop,
                                 const std::function<void()>& next) {
    const std::string& id = turn->invited[place];
    const std::string key = entry_key(organizer_of(id), id);
    cluster_.read(
        key, stop,
        [turn, &id, key, next, owner = turn->held.calendar->owner](Cluster::Value&& value) {
          if (value) {
            Listed found = listed_of(key, *std::move(value), turn->latest, id, owner);
            Listed& listed = turn->changes.at(id);
            found.number = listed.number;
            if (found.event) listed = std::move(found);
          }
          next();
        });
  };
  run_jobs(turn->invited.size(), invitations_at_a_time, turn->fail, read,
           [this, turn] { end(*turn, nullptr); });
}

void Calendars::end(Turn& turn, const ApiError* trouble) {
  Held& held = turn.held;
  const bool changes = trouble == nullptr && (turn.is_all || turn.feed != held.calendar->feed);
  // Work in the background keeps the version that it began with.
  if (changes && held.calendar.use_count() > 1)
    held.calendar = std::make_shared<Calendar>(*held.calendar);
  Calendar& calendar = *held.calendar;
  if (changes) {
    bytes_ -= held.bytes;
    if (turn.is_all) held.bytes = 0;
    for (auto& [id, listed] : turn.changes) {
      held.bytes += listed.bytes;
      if (!turn.is_all) held.bytes -= std::exchange(calendar.entries[id], std::move(listed)).bytes;
    }
    if (turn.is_all) calendar.entries = std::move(turn.changes);
    bytes_ += held.bytes;
    calendar.feed = std::move(turn.feed);
    held.is_whole = true;
  }
  for (const auto& waiter : turn.waiting)
    trouble != nullptr ? waiter.first(*trouble)
                       : attempt(waiter.first, [&] { waiter.second(calendar); });
  held.is_read = false;
  if (!held.next.empty()) return begin(held);
  if (!held.is_whole) held_.erase(std::string(calendar.owner));
  make_room();
}

void Calendars::make_room() {
  while (bytes_ > cached_bytes) {
    const auto oldest =
        std::min_element(held_.begin(), held_.end(), [](const auto& a, const auto& b) {
          return std::pair(a.second.is_read, a.second.used) <
                 std::pair(b.second.is_read, b.second.used);
        });
    if (oldest->second.is_read) return;
    bytes_ -= oldest->second.bytes;
    held_.erase(oldest);
  }
}

}  // namespace lockstep::agenda
