// Single occurrences of a series: their ids, and the details that apply to each.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/agenda/event.hpp"

namespace lockstep::agenda {

template <class Item>
[[nodiscard]] bool is_in(const std::vector<Item>& ascending, const Item& item) {
  return std::binary_search(ascending.begin(), ascending.end(), item);
}
template <class Item>
void sort_unique(std::vector<Item>& items) {
  std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
}
// The Changed or Response of an occurrence, or null.
[[nodiscard]] auto* find_day(auto& ascending, Day day) {
  const auto found = std::partition_point(ascending.begin(), ascending.end(),
                                          [day](const auto& one) { return one.day < day; });
  return found != ascending.end() && found->day == day ? &*found : nullptr;
}
// Inserts or replaces it.
template <class Item>
void put_day(std::vector<Item>& ascending, Item item) {
  const auto found = std::partition_point(ascending.begin(), ascending.end(),
                                          [&](const Item& one) { return one.day < item.day; });
  if (found != ascending.end() && found->day == item.day)
    *found = std::move(item);
  else
    ascending.insert(found, std::move(item));
}

[[nodiscard]] inline bool recurs(const Plan& plan) {
  return plan.rule || !plan.added.empty() || plan.lacks_series;
}

// An occurrence is identified by its original start (RECURRENCE-ID). At the series' time of day the
// id is the day. At another time it is a number far above all days, so that a day can have several.
[[nodiscard]] Day id_of(const Plan& plan, Wall start);
[[nodiscard]] std::optional<Wall> time_in_id(Day id);  // nothing for a day
[[nodiscard]] inline Wall original_start(const Plan& plan, Day id) {
  return time_in_id(id).value_or(plan.start.on(std::clamp(id, first_day - 1, last_day + 1)));
}

// What applies to an occurrence after inheritance. It refers to the plan.
struct Details {
  // `own` is null for the series itself and for an unchanged occurrence.
  Details(const Plan& plan, const Changed* own);

  [[nodiscard]] bool invites(const Guest& guest) const;

  const Changed* changed;
  const Wording& wording;
  const std::string& room;
  bool is_all_day, leaves_free, is_cancelled;
};

// The stored Changed of that occurrence, or one that changes nothing.
[[nodiscard]] Changed occurrence_of(const Plan& plan, Day id);
[[nodiscard]] std::pair<Wall, Seconds> time_on(const Plan& plan, Day id);
[[nodiscard]] bool is_at_same_time(const Plan& one, const Plan& other, Day id);
[[nodiscard]] Answer answer_on(const Guest& guest, Day id);
[[nodiscard]] std::vector<std::string> rooms_in(const Plan& plan);  // ascending

// Tells which occurrences exist. REQUIRES: the event is sound and outlives this object.
class Occurrences {
 public:
  explicit Occurrences(const Event& event);

  [[nodiscard]] bool has(Day id) const;  // a cancelled occurrence exists, an excluded one does not
  [[nodiscard]] bool is_regular(Day id) const;  // by the start or the rule, ignoring exceptions
  // The ids whose original start is in [from, to), in the order of time; at most `most`.
  [[nodiscard]] std::vector<Day> between(Wall from, Wall to, std::size_t most) const;

 private:
  const Event& event_;
  std::optional<Pattern> pattern_;
};
inline constexpr Wall first_wall{first_day * one_day}, end_wall{(last_day + 1) * one_day};

}  // namespace lockstep::agenda
