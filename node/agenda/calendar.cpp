#include "node/agenda/calendar.hpp"

#include <algorithm>

#include "core/base/check.hpp"
#include "core/wire/codec.hpp"
#include "node/agenda/trouble.hpp"

namespace lockstep::agenda {

const Event& StoredEvent::operator*() const {
  if (event_ == nullptr) {
    Entry entry;
    check(wire::decode_into(std::exchange(entry_, {}), entry), "a stored event was read before");
    event_ = std::make_shared<const Event>(std::get<Event>(std::move(entry.is)));
  }
  return *event_;
}

const Listed* Calendar::find(const std::string& id) const {
  const auto found = entries.find(id);
  return found != entries.end() && found->second.event ? &found->second : nullptr;
}

std::vector<Shown> Calendar::shown_in(Span window) const {
  std::vector<Shown> shown;
  std::vector<Instance> instances;
  std::int64_t days = 0;
  for (const auto& [id, listed] : entries) {
    if (!listed.reach.overlaps(window) || !listed.event) continue;
    const Event& event = *listed.event;
    instances.clear();
    days += add_instances(event, window, instances, most_shown + 1);
    if (days > most_days_looked_at || shown.size() + instances.size() > most_shown)
      throw trouble_of(
          {Why::too_many, "too many recurring events in that time range; request a shorter range"});
    const Guest* const own = event.guest(owner);
    const bool is_busy =
        !event.plan.leaves_free && (own == nullptr || own->answer != Answer::declined);
    for (const Instance& one : instances) shown.push_back({one, &id, &event, is_busy});
  }
  std::stable_sort(shown.begin(), shown.end(),
                   [](const Shown& a, const Shown& b) { return a.span < b.span; });
  return shown;
}

std::vector<Span> Calendar::busy_in(Span window, const std::string& but) const {
  std::vector<Span> busy;
  for (const Shown& one : shown_in(window)) {
    if (one.is_busy && *one.id != but)
      busy.push_back({std::max(one.span.start, window.start), std::min(one.span.end, window.end)});
  }
  return merged(std::move(busy));
}

}  // namespace lockstep::agenda
