#include "node/services/agenda/calendar.hpp"

#include <algorithm>
#include <mutex>

#include "core/agenda/encoding.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/view.hpp"
#include "core/base/check.hpp"
#include "node/services/agenda/api_error.hpp"

namespace lockstep::agenda {

struct StoredEvent::Cell {
  std::string entry, id, guest;
  std::mutex mutex;
  std::unique_ptr<const Event> event;
};

StoredEvent::StoredEvent(std::string entry, std::string id, std::string guest)
    : cell_(std::make_shared<Cell>()) {
  cell_->entry = std::move(entry);
  cell_->id = std::move(id);
  cell_->guest = std::move(guest);
}

const Event& StoredEvent::operator*() const {
  const std::lock_guard lock(cell_->mutex);
  if (cell_->event == nullptr) {
    Entry entry;
    check(decode_record(cell_->entry, entry), "a stored event was read before");
    auto& event = std::get<Event>(entry.is);
    if (!cell_->guest.empty()) event = view_of(cell_->id, event, *event.guest(cell_->guest));
    cell_->event = std::make_unique<const Event>(std::move(event));
    std::string().swap(cell_->entry);
  }
  return *cell_->event;
}

void limit_answer(std::size_t bytes) {
  if (bytes > largest_answer)
    throw api_error_of({Why::too_many, "the answer would be above 64 MiB; ask for less"});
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
      throw api_error_of(
          {Why::too_many, "too many recurring events in that time range; request a shorter range"});
    const Guest* const own = event.guest(owner);
    for (const Instance& one : instances) {
      const Details details(event.plan, one.changed);
      // A cancelled event stays visible to its organizer, who can confirm or delete it.
      if (details.is_cancelled && (own != nullptr || !event.plan.is_cancelled)) continue;
      const bool is_declined = own != nullptr && answer_on(*own, one.day) == Answer::declined;
      shown.push_back(
          {one, &id, &event, !details.leaves_free && !details.is_cancelled && !is_declined});
    }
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
