#include "node/services/agenda/ical_write.hpp"

#include <fmt/format.h>

#include "core/agenda/records.hpp"
#include "node/services/agenda/calendar.hpp"
#include "node/services/agenda/ical_zones.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {

namespace {

const Spelling* spelling_of(const Wording& wording, std::string_view property) {
  const auto found =
      std::partition_point(wording.spellings.begin(), wording.spellings.end(),
                           [&](const Spelling& one) { return one.property < property; });
  return found != wording.spellings.end() && found->property == property ? &*found : nullptr;
}

void add_text(std::string& out, std::string name, const std::string& text, const Wording& wording) {
  if (text.empty()) return;
  const Spelling* const own = spelling_of(wording, name);
  if (own != nullptr) name += own->parameters;
  add_line(out, name + ":",
           own != nullptr && unescaped(own->value) == text ? own->value : escaped(text));
}

// Whether the event itself has the property. An alarm can have attendees too.
bool keeps_property(const Wording& wording, std::string_view name) {
  for (const std::string_view line : split(wording.kept, '\n')) {
    if (line.starts_with("BEGIN:")) break;
    if (upper(line.substr(0, name.size())) == name) return true;
  }
  return false;
}

}  // namespace

void IcalWriter::begin(const Event& event, const Wording& wording) {
  add_line(events_, "BEGIN:VEVENT");
  add_line(events_, "UID:", escaped(event.plan.uid));
  add_line(events_, "DTSTAMP:", compact(moment_text(event.stamp)));
  add_line(events_, "SEQUENCE:", std::to_string(wording.sequence.value_or(event.sequence)));
}

void IcalWriter::add_time(std::string_view name, const Plan& plan, Wall wall, bool is_date) {
  const std::string& label = plan.zone.label;
  if (is_date) return add_line(events_, name, ";VALUE=DATE:" + compact(day_text(wall.day())));
  if (plan.is_floating) return add_line(events_, name, ":" + compact(wall_text(wall)));
  if (label == "UTC") return add_line(events_, name, ":" + compact(moment_text(wall.seconds)));
  auto& earliest = zones_.try_emplace(label, wall, &plan.zone).first->second;
  if (wall < earliest.first) earliest = {wall, &plan.zone};
  const char* const quote = label.find_first_of(":;,") == std::string::npos ? "" : "\"";
  add_line(events_, name,
           fmt::format(";TZID={0}{1}{0}:{2}", quote, label, compact(wall_text(wall))));
}

void IcalWriter::add_span(const Plan& plan, Wall start, Seconds length, bool is_all_day) {
  add_time("DTSTART", plan, start, is_all_day);
  if (is_all_day) return add_time("DTEND", plan, {start.seconds + length}, true);
  // The wall clock cannot say the second of two hours that have one name.
  const Moment end = moment_of(plan.zone, start) + length;
  if (const Wall wall = wall_at(plan.zone, end); moment_of(plan.zone, wall) != end)
    add_line(events_, "DURATION:", fmt::format("PT{}S", length));
  else if (length > 0)
    add_time("DTEND", plan, wall, false);
}

bool IcalWriter::add_people(const std::string& id, const Event& event, const Details& details,
                            std::optional<Day> day) {
  const Wording& wording = details.wording;
  const auto add_address = [&](std::string_view property, const std::string& name,
                               const std::string& state, const char* kind = "") {
    const Spelling* const own = spelling_of(wording, property == "ORGANIZER" ? property : name);
    add_line(events_,
             fmt::format("{}{}{}:", property,
                         own != nullptr ? own->parameters : ";CN=" + name + kind, state),
             own != nullptr && !own->value.empty() ? own->value : "mailto:" + name + "@" + domain_);
  };
  const std::string organizer = organizer_of(id);
  const bool attends = spelling_of(wording, organizer) != nullptr;
  const bool is_meeting = !event.guests.empty() || !details.room.empty() || attends ||
                          spelling_of(wording, "ORGANIZER") != nullptr;
  if (!is_meeting && (!keeps_property(wording, "ATTENDEE") || keeps_property(wording, "ORGANIZER")))
    return false;
  add_address("ORGANIZER", organizer, "");
  if (attends) add_address("ATTENDEE", organizer, "");
  for (const Guest& guest : event.guests) {
    if (!details.invites(guest)) continue;
    const Answer answer = day ? answer_on(guest, *day) : guest.answer;
    add_address("ATTENDEE", guest.person,
                ";PARTSTAT=" +
                    (answer == Answer::open ? "NEEDS-ACTION;RSVP=TRUE" : upper(name_of(answer))));
  }
  const bool lacks_room = day ? is_in(event.hold.lacking, *day) : !event.hold.lacking.empty();
  if (!details.room.empty())
    add_address("ATTENDEE", details.room,
                details.is_cancelled ? ";PARTSTAT=DECLINED"
                : lacks_room         ? ";PARTSTAT=TENTATIVE"
                                     : ";PARTSTAT=ACCEPTED",
                ";CUTYPE=ROOM");
  return true;
}

void IcalWriter::end(const std::string& id, const Event& event, const Details& details,
                     std::optional<Day> day) {
  const Wording& wording = details.wording;
  add_text(events_, "SUMMARY", wording.title, wording);
  add_text(events_, "DESCRIPTION", wording.description, wording);
  add_text(events_, "LOCATION", wording.location, wording);
  if (const Spelling* const own = spelling_of(wording, "LAST-MODIFIED"))
    add_line(events_, own->property + own->parameters + ":", own->value);
  if (details.leaves_free || spelling_of(wording, "TRANSP") != nullptr)
    add_line(events_, "TRANSP:", details.leaves_free ? "TRANSPARENT" : "OPAQUE");
  const bool has_status =
      details.is_cancelled || (event.plan.is_cancelled && !keeps_property(wording, "STATUS"));
  if (has_status) add_line(events_, "STATUS:", details.is_cancelled ? "CANCELLED" : "CONFIRMED");
  const bool has_organizer = add_people(id, event, details, day);
  for (const std::string_view line : split(wording.kept, '\n')) {
    const std::string name = upper(line.substr(0, line.find_first_of(";:")));
    if (!(has_organizer && name == "ORGANIZER") && !(has_status && name == "STATUS"))
      add_line(events_, line);
  }
  add_line(events_, "END:VEVENT");
  limit_answer(events_.size() - std::min(events_.size(), allowance_));
}

void IcalWriter::add(const std::string& id, const Event& event) {
  const Plan& plan = event.plan;
  const auto add_id = [&](std::string_view name, Day day) {
    add_time(name, plan, original_start(plan, day), plan.is_all_day);
  };
  if (!plan.lacks_series) {
    begin(event, plan.wording);
    add_span(plan, plan.start, plan.length, plan.is_all_day);
    if (plan.rule) add_line(events_, "RRULE:", rule_text(*plan.rule, plan));
    for (const Day day : plan.added) add_id("RDATE", day);
    for (const Day day : plan.excluded) add_id("EXDATE", day);
    end(id, event, {plan, nullptr}, std::nullopt);
  }
  // An occurrence that differs only in an answer needs a component too.
  std::vector<Day> days;
  for (const Changed& one : plan.changed) days.push_back(one.day);
  for (const Guest& guest : event.guests) {
    for (const Response& one : guest.responses) days.push_back(one.day);
  }
  sort_unique(days);
  for (const Day day : days) {
    const Details details(plan, find_day(plan.changed, day));
    const auto [start, length] = time_on(plan, day);
    begin(event, details.wording);
    add_id("RECURRENCE-ID", day);
    add_span(plan, start, length, details.is_all_day);
    end(id, event, details, day);
  }
}

void IcalWriter::add(const std::string& id, const Event& event, const Instance& instance) {
  const Plan& plan = event.plan;
  const Details details(plan, instance.changed);
  const auto add_moment = [&](std::string_view name, Moment moment, bool is_date) {
    if (is_date || plan.is_floating)
      return add_time(name, plan, wall_at(plan.zone, moment), is_date);
    add_line(events_, name, ":" + compact(moment_text(moment)));
  };
  begin(event, details.wording);
  if (recurs(plan))
    add_moment("RECURRENCE-ID", moment_of(plan.zone, original_start(plan, instance.day)),
               plan.is_all_day);
  add_moment("DTSTART", instance.span.start, details.is_all_day);
  if (instance.span.end > instance.span.start)
    add_moment("DTEND", instance.span.end, details.is_all_day);
  end(id, event, details, instance.day);
}

void IcalWriter::add_busy(Span window, const std::vector<Span>& busy) {
  add_line(events_, "BEGIN:VFREEBUSY");
  add_line(events_, "UID:", fmt::format("busy-{}-{}@{}", viewer_, now(), domain_));
  add_line(events_, "DTSTAMP:", compact(moment_text(now())));
  add_line(events_, "DTSTART:", compact(moment_text(window.start)));
  add_line(events_, "DTEND:", compact(moment_text(window.end)));
  for (const Span span : busy)
    add_line(events_, "FREEBUSY:", compact(moment_text(span.start) + "/" + moment_text(span.end)));
  add_line(events_, "END:VFREEBUSY");
}

std::string IcalWriter::finish(const std::string& title) const {
  std::string file = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Lockstep//Agenda//EN\r\n";
  if (!title.empty()) add_line(file, "X-WR-CALNAME:", escaped(title));
  for (const auto& [label, earliest] : zones_) {
    add_zone(file, *earliest.second, date_of(earliest.first.day()).year);
    limit_answer(file.size());
  }
  file.append(events_).append("END:VCALENDAR\r\n");
  return file;
}

}  // namespace lockstep::agenda
