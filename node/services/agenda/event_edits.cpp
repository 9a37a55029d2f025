#include "node/services/agenda/event_edits.hpp"

#include <fmt/format.h>

#include <array>
#include <map>

#include "core/agenda/encoding.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/series.hpp"
#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

struct Timing {
  Wall start;
  Seconds length;
  bool is_all_day;
};

Timing timing_on(const Plan& plan, Day day) {
  const auto [start, length] = time_on(plan, day);
  return {start, length, Details(plan, find_day(plan.changed, day)).is_all_day};
}

// Without an end, the event keeps its length.
Timing timing_in(const Fields& fields, const Zone& zone, Timing time) {
  if (fields.has("start")) {
    const Stated start = stated_in(fields.text("start"), "start");
    time.start = start.is_utc ? wall_at(zone, start.wall.seconds) : start.wall;
    if (std::exchange(time.is_all_day, start.is_date) != start.is_date)
      time.length = start.is_date ? one_day : 3600;
  }
  if (!fields.has("end")) return time;
  const Stated end = stated_in(fields.text("end"), "end");
  if (end.is_date != time.is_all_day)
    throw malformed("start and end are both days, for all day, or both times");
  time.length = end.is_date ? end.wall.seconds - time.start.seconds
                            : moment_of(zone, end) - moment_of(zone, time.start);
  return time;
}

struct TextField {
  const char *name, *property;
  std::string Wording::*member;
};
constexpr std::array text_fields{TextField{"title", "SUMMARY", &Wording::title},
                                 TextField{"description", "DESCRIPTION", &Wording::description},
                                 TextField{"location", "LOCATION", &Wording::location}};

void forget_spelling(Wording& wording, std::string_view property) {
  std::erase_if(wording.spellings, [&](const Spelling& one) { return one.property == property; });
}

// Clients would go on showing the formatted copy of the old text (ALTREP, X-ALT-DESC).
void set_text(Wording& wording, const TextField& field, const std::string& text) {
  if (std::exchange(wording.*field.member, text) == text) return;
  forget_spelling(wording, field.property);
  if (field.member != &Wording::description) return;
  const std::string kept = std::exchange(wording.kept, {});
  for (const std::string_view line : split(kept, '\n')) {
    if (!line.starts_with("X-ALT-DESC")) wording.kept.append(line).append("\n");
  }
}

void read_texts(const Fields& fields, Wording& wording) {
  for (const TextField& field : text_fields)
    set_text(wording, field, fields.text(field.name, wording.*field.member));
  forget_spelling(wording, "LAST-MODIFIED");
}

std::vector<std::string> people_in(const Fields& fields) {
  std::vector<std::string> people;
  for (const std::string& person : fields.texts("people")) people.push_back(lower(person));
  sort_unique(people);
  if (people.size() > most_guests)
    throw api_error_of({Why::too_many, "an event has 500 guests at most"});
  return people;
}

std::vector<std::string> without(std::vector<std::string> names,
                                 const std::vector<std::string>& ascending) {
  std::erase_if(names, [&](const std::string& name) { return is_in(ascending, name); });
  return names;
}

std::vector<std::string> joined(std::vector<std::string> names,
                                const std::vector<std::string>& more) {
  names.insert(names.end(), more.begin(), more.end());
  sort_unique(names);
  return names;
}

template <class Value>
std::optional<Value> unless_usual(const Value& value, const Value& usual) {
  return value == usual ? std::nullopt : std::optional(value);
}

void set_timing(Changed& one, const Timing& time, const Plan& plan) {
  one.start = time.start;
  one.length = time.length;
  one.is_all_day = unless_usual(time.is_all_day, plan.is_all_day);
}

void read_details(const Fields& fields, const Save& save, Changed& one) {
  const Plan& plan = save.plan;
  read_texts(fields, one.wording);
  if (fields.has("room")) one.room = unless_usual(lower(fields.text("room", "")), plan.room);
  if (fields.has("free"))
    one.leaves_free = unless_usual(fields.flag("free", false), plan.leaves_free);
  if (fields.has("cancelled"))
    one.is_cancelled = unless_usual(fields.flag("cancelled", false), plan.is_cancelled);
  if (!fields.has("people")) return;
  const std::vector<std::string> people = people_in(fields);
  one.invited = without(people, save.people);
  one.uninvited = without(joined(one.uninvited, save.people), people);
}

// Occurrences copy the texts of their series, so a small request could fill the memory.
void count_size(const Changed& one, std::size_t& bytes) {
  bytes += encoded(one).size() + encoded(one.wording.spellings).size() + one.uninvited.size();
  if (bytes > largest_plan) throw api_error_of({Why::too_many, "an event has 256 KiB at most"});
}

// A text that an occurrence has in common with its series changes with the series.
void follow_texts(const Wording& before, Plan& plan) {
  std::size_t bytes = 0;
  for (Changed& one : plan.changed) {
    for (const TextField& field : text_fields) {
      if (one.wording.*field.member == before.*field.member)
        set_text(one.wording, field, plan.wording.*field.member);
    }
    count_size(one, bytes);
  }
}

// Occurrences without their series have only details of their own, which would hide the edit.
void apply_to_each(const Fields& fields, bool replaces_people, Plan& plan) {
  std::size_t bytes = 0;
  for (Changed& one : plan.changed) {
    read_texts(fields, one.wording);
    if (fields.has("room")) one.room.reset();
    if (fields.has("free")) one.leaves_free.reset();
    if (fields.has("cancelled")) one.is_cancelled.reset();
    if (replaces_people) {
      one.invited.clear();
      one.uninvited.clear();
    }
    count_size(one, bytes);
  }
}

void read_changed(const Fields& fields, Save& save) {
  Plan& plan = save.plan;
  std::map<Day, Changed> changed;
  std::size_t bytes = 0;
  for (const Json& item : fields.list("changed")) {
    const Fields said(item, {"day", "start", "end", "title", "description", "location", "room",
                             "people", "free", "cancelled"});
    const Day day = occurrence_in(said.text("day"), plan, "the day of a changed instance");
    // A client that does not know the room, guests or status of an occurrence must not reset them.
    Changed& one = changed[day] = occurrence_of(plan, day);
    for (const TextField& field : text_fields) {
      if (!said.has(field.name)) set_text(one.wording, field, plan.wording.*field.member);
    }
    set_timing(
        one, timing_in(said, plan.zone, {original_start(plan, day), plan.length, plan.is_all_day}),
        plan);
    read_details(said, save, one);
    count_size(one, bytes);
  }
  plan.changed.clear();
  for (auto& one : changed) plan.changed.push_back(std::move(one.second));
}

void read_exceptions(const Fields& fields, Save& save) {
  Plan& plan = save.plan;
  if (fields.has("added")) {
    const std::vector<Day> known = std::exchange(plan.added, {});
    for (const std::string& text : fields.texts("added")) {
      const Stated date = stated_in(text, "an added date");
      plan.added.push_back(
          date.is_date || plan.is_all_day
              ? date.wall.day()
              : id_of(plan, date.is_utc ? wall_at(plan.zone, date.wall.seconds) : date.wall));
    }
    sort_unique(plan.added);
    const auto is_dropped = [&](Day id) {
      return !recurs(plan) || (is_in(known, id) && !is_in(plan.added, id));
    };
    std::erase_if(plan.excluded, is_dropped);
    std::erase_if(plan.changed, [&](const Changed& one) { return is_dropped(one.day); });
  }
  if (fields.has("excluded")) plan.excluded.clear();
  for (const std::string& text : fields.texts("excluded"))
    plan.excluded.push_back(occurrence_in(text, plan, "an excluded day"));
  sort_unique(plan.excluded);
  if (fields.has("changed")) read_changed(fields, save);
  std::erase_if(plan.changed, [&](const Changed& one) { return is_in(plan.excluded, one.day); });
}

// Adds to the series, or removes from it, the guests that the fields add to or remove from `day`.
void follow_people(const Fields& fields, const Event& before, Day day, Save& save) {
  const auto known = people_at(before, find_day(before.plan.changed, day)),
             people = people_in(fields);
  const auto added = without(people, known), removed = without(known, people);
  save.people = joined(without(save.people, removed), added);
  for (Changed& one : save.plan.changed) {
    one.invited = without(without(one.invited, removed), added);
    one.uninvited = without(without(one.uninvited, removed), added);
  }
}

// Moves the series by as much as the fields move that occurrence.
Timing follow_timing(const Fields& fields, Day day, Plan& plan) {
  const Timing was = timing_on(plan, day), is = timing_in(fields, plan.zone, was);
  Changed* const own = find_day(plan.changed, day);
  if (own != nullptr && (own->start != original_start(plan, day) || own->length != plan.length))
    set_timing(*own, is, plan);
  const Day first = plan.start.day() + is.start.day() - was.start.day();
  if (is.is_all_day != was.is_all_day) return {is.start.on(first), is.length, is.is_all_day};
  if (is.is_all_day != plan.is_all_day) return {plan.start.on(first), plan.length, plan.is_all_day};
  return {(is.start.time() != was.start.time() ? is.start : plan.start).on(first),
          is.length != was.length ? is.length : plan.length, plan.is_all_day};
}

}  // namespace

Fields event_fields(std::string_view body) {
  return Fields::of(body, {"name", "title", "description", "location", "start", "end", "zone",
                           "free", "cancelled", "rule", "added", "excluded", "changed", "room",
                           "people", "groups", "edition"});
}

std::vector<std::string> people_at(const Event& event, const Changed* changed) {
  std::vector<std::string> people;
  for (const Guest& guest : event.guests) {
    if (guest.team.empty() && Details(event.plan, changed).invites(guest))
      people.push_back(guest.person);
  }
  return people;
}

Save unchanged(const std::string& id, const Event& event) {
  return {id, event.plan, people_at(event, nullptr), event.teams, {.edition = event.edition}};
}

Save edit_series(const Fields& fields, const std::string& id, const Event& before, Zones& zones,
                 std::optional<Day> day) {
  Save save = unchanged(id, before);
  save.expected.edition = fields.number("edition").value_or(before.edition);
  if (fields.has("groups")) save.teams = fields.texts("groups");
  if (fields.has("people") && day) follow_people(fields, before, *day, save);
  if (fields.has("people") && !day) save.people = people_in(fields);
  Plan& plan = save.plan;
  read_texts(fields, plan.wording);
  follow_texts(before.plan.wording, plan);
  plan.leaves_free = fields.flag("free", plan.leaves_free);
  plan.is_cancelled = fields.flag("cancelled", plan.is_cancelled);
  plan.room = lower(fields.text("room", plan.room));
  if (plan.lacks_series) apply_to_each(fields, fields.has("people") && !day, plan);
  if (Changed* const own = day ? find_day(plan.changed, *day) : nullptr)
    read_details(fields, save, *own);

  const std::string label = fields.text("zone", plan.zone.label);
  if (label != plan.zone.label) plan.is_floating = false;
  if (label != plan.zone.label || zones.find(label) != nullptr) plan.zone = zones.need(label);
  const Timing time =
      day ? follow_timing(fields, *day, plan)
          : timing_in(fields, plan.zone, {plan.start, plan.length, plan.is_all_day});
  if (!is_in_calendar(time.start.seconds))
    throw malformed("an event starts in the years 1900 to 2199");
  Plan unmoved = plan;
  unmoved.zone = before.plan.zone;
  plan.start = time.start;
  plan.length = time.length;
  plan.is_all_day = time.is_all_day;
  if (const std::string rule = fields.text("rule", ""); fields.has("rule"))
    plan.rule = rule.empty() ? std::nullopt : std::optional(rule_in(rule, plan));
  if (!move_series(unmoved, plan, day.has_value()))
    throw malformed("the rule does not fall on the new start; change the rule as well");
  read_exceptions(fields, save);
  put_in(plan, Zone(plan.zone));
  return save;
}

Save edit_occurrence(const Fields& fields, const std::string& id, const Event& before, Day day,
                     Zones& zones) {
  for (const char* name : {"zone", "rule", "added", "excluded", "changed", "groups"}) {
    if (fields.has(name))
      throw malformed(fmt::format(
          "the field '{}' belongs to the series; use scope=following or scope=all", name));
  }
  Save save = unchanged(id, before);
  save.expected.edition = fields.number("edition").value_or(before.edition);
  Plan& plan = save.plan;
  if (const auto zone = zones.find(plan.zone.label)) plan.zone = *zone;
  Changed one = occurrence_of(plan, day);
  set_timing(one, timing_in(fields, plan.zone, timing_on(plan, day)), plan);
  read_details(fields, save, one);
  put_day(plan.changed, std::move(one));
  put_in(plan, Zone(plan.zone));
  return save;
}

}  // namespace lockstep::agenda
