// Seeded fuzzing of the iCalendar and TZif readers: damaged input is refused, or yields sound data.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "core/agenda/meetings.hpp"
#include "core/base/random.hpp"
#include "node/services/agenda/ical_read.hpp"
#include "node/services/agenda/ical_write.hpp"
#include "node/services/agenda/ical_zones.hpp"

namespace lockstep::agenda {
namespace {

const std::string zone_folder = "/usr/share/zoneinfo";
const std::string sample_calendar = R"(BEGIN:VCALENDAR
BEGIN:VTIMEZONE
TZID:(UTC-05:00) Own
BEGIN:DAYLIGHT
DTSTART:20050403T020000
TZOFFSETFROM:-0500
TZOFFSETTO:-0400
RRULE:FREQ=YEARLY;BYMONTH=4;BYDAY=SU;BYMONTHDAY=1,2,3,4,5,6,7;UNTIL=20060402T070000Z
END:DAYLIGHT
BEGIN:DAYLIGHT
DTSTART:20070311T020000
TZOFFSETFROM:-0500
TZOFFSETTO:-0400
RRULE:FREQ=YEARLY;BYMONTH=3;BYDAY=2SU
END:DAYLIGHT
BEGIN:STANDARD
DTSTART:20071104T020000
TZOFFSETFROM:-0400
TZOFFSETTO:-0500
RDATE:20051030T020000,20061029T020000
RRULE:FREQ=YEARLY;BYMONTH=11;BYDAY=1SU
END:STANDARD
END:VTIMEZONE
BEGIN:VEVENT
UID:a
DTSTART;TZID=(UTC-05:00) Own:20300408T090000
DURATION:PT1H
RRULE:FREQ=MONTHLY;BYDAY=MO;BYSETPOS=2,-1;COUNT=6
RDATE;VALUE=PERIOD:20300420T120000Z/PT3H
EXDATE:20300429T130000Z
SUMMARY;LANGUAGE="es":Año\, C:\x
ATTENDEE;ROLE=CHAIR:mailto:zoe@here
ATTENDEE;CUTYPE=ROOM:mailto:hall@here
BEGIN:VALARM
TRIGGER:-PT5M
END:VALARM
END:VEVENT
BEGIN:VEVENT
UID:a
SEQUENCE:2
RECURRENCE-ID;TZID=Europe/Paris:20300513T150000
DTSTART;VALUE=DATE:20300514
STATUS:CANCELLED
END:VEVENT
BEGIN:VEVENT
DTSTART:20300101T090000
RRULE:FREQ=YEARLY;BYWEEKNO=1,-1;WKST=SU;UNTIL=20330101
END:VEVENT
END:VCALENDAR
)";

std::string with_damage(std::string text, Random& random) {
  static const std::vector<std::string> pieces{
      "",  "0", "9",  "-",  "1900", "2199", "99999999999999999999", "\"", ";", ":",
      ",", "/", "\\", "\n", "\n ",  "Z"};
  for (auto left = random.between(1, 3); left > 0; --left) {
    const std::size_t at = random.below(text.size()), length = random.below(5);
    if (length == 4)
      text[at] = static_cast<char>(random.below(256));
    else
      text.replace(at, length, random.pick(pieces));
  }
  return random.below(20) == 0 ? text.substr(0, random.below(text.size())) : text;
}

std::vector<Span> times_of(const Event& event) {
  std::vector<Instance> found;
  add_instances(event, {day_of({2030, 1, 1}) * one_day, day_of({2031, 1, 1}) * one_day}, found);
  std::vector<Span> spans;
  for (const Instance& one : found) spans.push_back(one.span);
  return spans;
}

TEST_CASE("a zone that a file defines has the offsets of its past and present rules") {
  Zones zones(zone_folder);
  const std::vector<Component> file = components_in(sample_calendar);
  const Zone own = FileZones(file, zones).named("(UTC-05:00) Own"),
             real = zones.need("America/New_York");
  for (Day day = day_of({2005, 1, 1}); day < day_of({2012, 1, 1}); ++day)
    REQUIRE(offset_at(own, day * one_day) == offset_at(real, day * one_day));
}

TEST_CASE("a damaged iCalendar file is refused, or its events keep their times when written") {
  Zones zones(zone_folder);
  const std::string domain = "here", person = "ana", zone = "Europe/Madrid";
  const Reading reading{zones, domain, person, zone};
  Random random(1);
  int refused = 0, accepted = 0;
  for (int round = 0; round < 1500; ++round) {
    const std::string text = with_damage(sample_calendar, random);
    CAPTURE(text);
    std::vector<Upload> uploads;
    attempt([&](const ApiError& /*any*/) { ++refused; },
            [&] { uploads = uploads_in(components_in(text), reading); });
    for (const Upload& upload : uploads) {
      if (!std::holds_alternative<Plan>(upload.plan)) continue;
      const auto made = event_of(std::get<Plan>(upload.plan));
      const Event* const event = std::get_if<Event>(&made);
      if (event == nullptr) continue;
      IcalWriter writer(person, domain);
      writer.add("ana~a", *event);
      const Upload again = uploads_in(components_in(writer.finish()), reading).at(0);
      if (const auto* trouble = std::get_if<ApiError>(&again.plan))
        FAIL(std::string(trouble->what()));
      REQUIRE(times_of({std::get<Plan>(again.plan), event->last}) == times_of(*event));
      ++accepted;
    }
  }
  CHECK(refused > 100);
  CHECK(accepted > 500);
}

TEST_CASE("a damaged TZif file is refused, or gives a sound zone") {
  Random random(1);
  for (const char* name : {"/Europe/Dublin", "/America/Nuuk", "/Asia/Kathmandu"}) {
    std::ifstream file(zone_folder + name, std::ios::binary);
    const std::string whole(std::istreambuf_iterator<char>(file), {});
    REQUIRE(zone_in(whole));
    const std::size_t footer = whole.size() - 32;
    for (int round = 0; round < 1500; ++round) {
      const auto zone = zone_in(round % 2 == 0 ? with_damage(whole, random)
                                               : whole.substr(0, footer) +
                                                     with_damage(whole.substr(footer), random));
      if (!zone) continue;
      REQUIRE(is_sound(*zone));
      const Wall wall{random.between(first_day, last_day) * one_day};
      REQUIRE(std::abs(moment_of(*zone, wall) - wall.seconds) < one_day);
    }
  }
}

}  // namespace

}  // namespace lockstep::agenda
