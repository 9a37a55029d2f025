#include "core/agenda/occurrences.hpp"

namespace lockstep::agenda {
namespace {

constexpr Day timed_ids = Day{1} << 40;

}  // namespace

Day id_of(const Plan& plan, Wall start) {
  return start.time() == plan.start.time() ? start.day() : timed_ids + start.seconds;
}

std::optional<Wall> time_in_id(Day id) {
  if (id <= last_day || !is_in_calendar(id - timed_ids)) return std::nullopt;
  return Wall{id - timed_ids};
}

Details::Details(const Plan& plan, const Changed* own)
    : changed(own),
      wording(own != nullptr ? own->wording : plan.wording),
      room(own != nullptr && own->room ? *own->room : plan.room),
      is_all_day(plan.is_all_day),
      leaves_free(plan.leaves_free),
      is_cancelled(plan.is_cancelled) {
  if (own == nullptr) return;
  is_all_day = own->is_all_day.value_or(is_all_day);
  leaves_free = own->leaves_free.value_or(leaves_free);
  is_cancelled = own->is_cancelled.value_or(is_cancelled);
}

bool Details::invites(const Guest& guest) const {
  if (changed == nullptr) return !guest.is_occasional;
  return guest.is_occasional ? is_in(changed->invited, guest.person)
                             : !is_in(changed->uninvited, guest.person);
}

Changed occurrence_of(const Plan& plan, Day id) {
  if (const Changed* const own = find_day(plan.changed, id)) return *own;
  return {id, original_start(plan, id), plan.length, plan.wording};
}

std::pair<Wall, Seconds> time_on(const Plan& plan, Day id) {
  if (const Changed* const own = find_day(plan.changed, id)) return {own->start, own->length};
  return {original_start(plan, id), plan.length};
}

bool is_at_same_time(const Plan& one, const Plan& other, Day id) {
  return one.zone.label == other.zone.label && time_on(one, id) == time_on(other, id);
}

Answer answer_on(const Guest& guest, Day id) {
  const Response* const own = find_day(guest.responses, id);
  return own != nullptr ? own->answer : guest.answer;
}

std::vector<std::string> rooms_in(const Plan& plan) {
  std::vector<std::string> rooms;
  if (!plan.room.empty()) rooms.push_back(plan.room);
  for (const Changed& one : plan.changed) {
    if (one.room && !one.room->empty()) rooms.push_back(*one.room);
  }
  sort_unique(rooms);
  return rooms;
}

Occurrences::Occurrences(const Event& event) : event_(event) {
  if (event.plan.rule) pattern_.emplace(*event.plan.rule, event.plan.start.day());
}

bool Occurrences::is_regular(Day id) const {
  const Plan& plan = event_.plan;
  if (id == plan.start.day()) return !plan.lacks_series;
  if (!pattern_ || id > event_.last) return false;
  const std::optional<Moment>& until = plan.rule->until;
  if (until && id > floor_of(*until, one_day) + 1) return false;
  return pattern_->falls_on(id) && (!until || id < floor_of(*until, one_day) - 1 ||
                                    moment_of(plan.zone, plan.start.on(id)) <= *until);
}

bool Occurrences::has(Day id) const {
  const Plan& plan = event_.plan;
  return !is_in(plan.excluded, id) &&
         (find_day(plan.changed, id) != nullptr || is_in(plan.added, id) || is_regular(id));
}

std::vector<Day> Occurrences::between(Wall from, Wall to, std::size_t most) const {
  const Plan& plan = event_.plan;
  std::vector<std::pair<Wall, Day>> found;
  const auto add = [&](Day id) {
    const Wall start = original_start(plan, id);
    if (from <= start && start < to && !is_in(plan.excluded, id)) found.emplace_back(start, id);
  };
  const Day first = plan.start.day(), last = plan.rule ? std::min(to.day(), event_.last) : first;
  for (Day day = std::max(from.day(), first); day <= last && found.size() < most; ++day) {
    if (is_regular(day)) add(day);
  }
  for (const Day id : plan.added) add(id);
  for (const Changed& one : plan.changed) add(one.day);
  sort_unique(found);
  std::vector<Day> ids;
  for (const auto& one : found) {
    if (ids.size() < most) ids.push_back(one.second);
  }
  return ids;
}

}  // namespace lockstep::agenda
