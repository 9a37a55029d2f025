#include "node/agenda/ical_write.hpp"

#include <fmt/format.h>

#include "core/agenda/records.hpp"
#include "node/agenda/ical_zones.hpp"
#include "node/agenda/times.hpp"
#include "node/agenda/words.hpp"

namespace lockstep::agenda {

bool sees(const std::string& viewer, const std::string& id, const Event& event,
          const Guest& guest) {
  return event.guests.size() <= most_guests_told || guest.person == viewer ||
         organizer_of(id) == viewer;
}

void IcalWriter::begin(const Event& event) {
  add_line(events_, "BEGIN:VEVENT");
  add_line(events_, "UID:", escaped(event.plan.uid));
  add_line(events_, "DTSTAMP:", compact(moment_text(event.stamp)));
  add_line(events_, "SEQUENCE:", std::to_string(event.sequence));
}

void IcalWriter::add_time(std::string_view name, const Plan& plan, Wall wall) {
  const std::string& label = plan.zone.label;
  if (plan.is_all_day)
    return add_line(events_, name, ";VALUE=DATE:" + compact(day_text(wall.day())));
  if (label == "UTC") return add_line(events_, name, ":" + compact(moment_text(wall.seconds)));
  auto& earliest = zones_.try_emplace(label, wall, &plan.zone).first->second;
  if (wall < earliest.first) earliest = {wall, &plan.zone};
  const char* const quote = label.find_first_of(":;,") == std::string::npos ? "" : "\"";
  add_line(events_, name,
           fmt::format(";TZID={0}{1}{0}:{2}", quote, label, compact(wall_text(wall))));
}

void IcalWriter::add_span(const Plan& plan, Wall start, Seconds length) {
  add_time("DTSTART", plan, start);
  if (plan.is_all_day) return add_time("DTEND", plan, {start.seconds + length});
  // The wall clock cannot say the second of two hours that have one name.
  const Moment end = span_of(plan, start, length).end;
  if (const Wall wall = wall_at(plan.zone, end); moment_of(plan.zone, wall) != end)
    add_line(events_, "DURATION:", fmt::format("PT{}S", length));
  else if (length > 0)
    add_time("DTEND", plan, wall);
}

void IcalWriter::add_people(const std::string& id, const Event& event) {
  for (const Guest& guest : event.guests) {
    if (!sees(viewer_, id, event, guest)) continue;
    add_line(events_, fmt::format("ATTENDEE;CN={0};PARTSTAT={1}:mailto:{0}@{2}", guest.person,
                                  guest.answer == Answer::open ? "NEEDS-ACTION;RSVP=TRUE"
                                                               : upper(name_of(guest.answer)),
                                  domain_));
  }
  if (!event.plan.room.empty())
    add_line(events_,
             fmt::format("ATTENDEE;CN={0};CUTYPE=ROOM;PARTSTAT={1}:mailto:{0}@{2}", event.plan.room,
                         event.hold.lacking.empty() ? "ACCEPTED" : "TENTATIVE", domain_));
}

// A guest gets no alarms: it could not put them out.
void IcalWriter::end(const std::string& id, const Event& event, const Wording& wording) {
  if (!wording.title.empty()) add_line(events_, "SUMMARY:", escaped(wording.title));
  if (!wording.description.empty()) add_line(events_, "DESCRIPTION:", escaped(wording.description));
  if (!wording.location.empty()) add_line(events_, "LOCATION:", escaped(wording.location));
  if (event.plan.leaves_free) add_line(events_, "TRANSP:TRANSPARENT");
  const std::string organizer = organizer_of(id);
  const bool is_meeting = !event.guests.empty() || !event.plan.room.empty();
  if (is_meeting || upper(wording.kept).find("ATTENDEE") != std::string::npos) {
    if (is_meeting || upper(wording.kept).find("ORGANIZER") == std::string::npos)
      add_line(events_, fmt::format("ORGANIZER;CN={0}:mailto:{0}@{1}", organizer, domain_));
    add_people(id, event);
  }
  for (const std::string_view line : split(wording.kept, '\n')) {
    if (line.starts_with("BEGIN:") && organizer != viewer_) break;
    if (!is_meeting || !upper(line).starts_with("ORGANIZER")) add_line(events_, line);
  }
  add_line(events_, "END:VEVENT");
}

void IcalWriter::add(const std::string& id, const Event& event) {
  const Plan& plan = event.plan;
  begin(event);
  add_span(plan, plan.start, plan.length);
  if (plan.rule) add_line(events_, "RRULE:", rule_text(*plan.rule, plan));
  for (const Day day : plan.excluded) add_time("EXDATE", plan, plan.start.on(day));
  end(id, event, plan.wording);
  for (const Changed& one : plan.changed) {
    begin(event);
    add_time("RECURRENCE-ID", plan, plan.start.on(one.day));
    add_span(plan, one.start, one.length);
    end(id, event, one.wording);
  }
}

void IcalWriter::add(const std::string& id, const Event& event, const Instance& instance) {
  const Plan& plan = event.plan;
  const auto add_moment = [&](std::string_view name, Moment moment) {
    if (plan.is_all_day) return add_time(name, plan, wall_at(plan.zone, moment));
    add_line(events_, name, ":" + compact(moment_text(moment)));
  };
  begin(event);
  if (plan.rule) add_moment("RECURRENCE-ID", moment_of(plan.zone, plan.start.on(instance.day)));
  add_moment("DTSTART", instance.span.start);
  if (instance.span.end > instance.span.start) add_moment("DTEND", instance.span.end);
  end(id, event, instance.changed != nullptr ? instance.changed->wording : plan.wording);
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
  for (const auto& [label, earliest] : zones_)
    add_zone(file, *earliest.second, date_of(earliest.first.day()).year);
  file.append(events_).append("END:VCALENDAR\r\n");
  return file;
}

}  // namespace lockstep::agenda
