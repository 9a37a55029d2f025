#include "node/agenda/ical_zones.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "node/agenda/times.hpp"
#include "node/agenda/trouble.hpp"
#include "node/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Where a yearly shift falls on another day than its rule names, as Jerusalem's does, no RRULE says
// it.
constexpr std::int64_t years_spelt_out = 40;

std::string offset_text(Seconds offset) {
  const Seconds size = std::abs(offset);
  return fmt::format("{}{:02}{:02}{}", offset < 0 ? '-' : '+', size / 3600, size / 60 % 60,
                     size % 60 == 0 ? "" : fmt::format("{:02}", size % 60));
}

void add_shift(std::string& out, Shift shift, Seconds before, const std::string& rule = {}) {
  const char* const kind = shift.offset > before ? "DAYLIGHT" : "STANDARD";
  add_line(out, "BEGIN:", kind);
  add_line(out, "DTSTART:", compact(wall_text({shift.at + before})));
  add_line(out, "TZOFFSETFROM:", offset_text(before));
  add_line(out, "TZOFFSETTO:", offset_text(shift.offset));
  if (!rule.empty()) add_line(out, "RRULE:", rule);
  add_line(out, "END:", kind);
}

void add_yearly(std::string& out, const Zone& zone, std::int64_t year) {
  const Moment after = zone.shifts.empty() ? day_of({year, 1, 1}) * one_day : zone.shifts.back().at;
  const auto keeps_day = [](const YearlyShift& one) { return one.time >= 0 && one.time < one_day; };
  const bool has_rule = std::all_of(zone.yearly.begin(), zone.yearly.end(), keeps_day);
  const std::int64_t last = std::max(year, date_of(now() / one_day).year) + years_spelt_out;
  int ruled = 0;
  for (year = date_of(floor_of(after, one_day)).year; has_rule ? ruled < 2 : year <= last; ++year) {
    const auto [first, second] = shifts_in(zone, year);
    for (const Shift shift : {first, second}) {
      if (shift.at <= after || (has_rule && ruled++ >= 2)) continue;
      const std::size_t own = shift.offset == zone.yearly[0].offset ? 0 : 1;
      const YearlyShift& rule = zone.yearly[own];
      add_shift(out, shift, zone.yearly[1 - own].offset,
                has_rule ? fmt::format("FREQ=YEARLY;BYMONTH={};BYDAY={}{}", rule.month,
                                       rule.week == 5 ? -1 : static_cast<int>(rule.week),
                                       weekday_text(rule.weekday))
                         : "");
    }
  }
}

const std::string& value_in(const Component& part, std::string_view name) {
  if (const Line* const line = part.find(name)) return line->value;
  throw malformed(fmt::format("the {} of line {} lacks {}; add it", part.name, part.begins, name));
}

Seconds offset_in(std::string_view text) {
  const auto digits = number_in<std::int32_t>(text);
  if (!digits || (text.size() != 5 && text.size() != 7))
    throw malformed("an offset is " + cited(text) + "; say it as +0100");
  const Seconds packed = Seconds{*digits} * (text.size() == 5 ? 100 : 1);
  return packed / 10'000 * 3600 + packed / 100 % 100 * 60 + packed % 100;
}

// Outlook's begin in 1601.
Wall onset_in(std::string_view text) {
  const bool is_early = text.substr(0, 4) < "1901";
  return stated_in(is_early
                       ? "1901" + std::string(text.substr(std::min<std::size_t>(4, text.size())))
                       : std::string(text),
                   "DTSTART")
      .wall;
}

}  // namespace

void add_zone(std::string& out, const Zone& zone, std::int64_t year) {
  add_line(out, "BEGIN:VTIMEZONE");
  add_line(out, "TZID:", escaped(zone.label));
  const Moment begin = day_of({year - 1, 1, 1}) * one_day;
  Seconds before = offset_at(zone, begin);
  add_shift(out, {begin, before}, before);
  for (const Shift shift : zone.shifts) {
    if (shift.at > begin) add_shift(out, shift, std::exchange(before, shift.offset));
  }
  if (!zone.yearly.empty()) add_yearly(out, zone, year - 1);
  add_line(out, "END:VTIMEZONE");
}

Zone zone_in(const Component& vtimezone) {
  Zone zone{unescaped(value_in(vtimezone, "TZID"))};
  std::map<Moment, std::pair<Seconds, Seconds>> shifts;
  for (const Component& part : vtimezone.inner) {
    const Seconds from = offset_in(value_in(part, "TZOFFSETFROM")),
                  to = offset_in(value_in(part, "TZOFFSETTO"));
    const Wall onset = onset_in(value_in(part, "DTSTART"));
    shifts[onset.seconds - from] = {from, to};
    for (const Line& line : part.lines) {
      if (line.name != "RDATE") continue;
      for (const std::string_view one : split(line.value, ','))
        shifts[onset_in(one).seconds - from] = {from, to};
    }
    const Line* const line = part.find("RRULE");
    if (line == nullptr || upper(line->value).find("UNTIL=") != std::string::npos) continue;
    const Rule rule = rule_in(line->value, Plan{});
    if (rule.months.size() != 1 || rule.days.size() != 1 || !rule.month_days.empty())
      zone.label.clear();
    if (zone.label.empty()) break;
    zone.yearly.push_back(
        {static_cast<std::uint32_t>(rule.months[0]),
         static_cast<std::uint32_t>(rule.days[0].nth == -1 ? 5 : rule.days[0].nth),
         rule.days[0].weekday, onset.time(), to});
  }
  if (!shifts.empty()) zone.offset = shifts.begin()->second.first;
  for (const auto& [at, offsets] : shifts) {
    if (zone.yearly.empty()) zone.shifts.push_back({at, offsets.second});
  }
  if (!shifts.empty() && is_sound(zone)) return zone;
  throw malformed(fmt::format(
      "the VTIMEZONE of line {} has rules that are not supported; name a zone as Europe/Madrid",
      vtimezone.begins));
}

}  // namespace lockstep::agenda
