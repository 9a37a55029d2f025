#include "node/services/agenda/ical_zones.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <map>
#include <utility>

#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/windows_zones.hpp"
#include "node/services/agenda/words.hpp"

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

// A STANDARD or DAYLIGHT component with a rule.
struct Observance {
  Seconds from, to;
  Wall onset;
  Rule rule;
};

std::optional<YearlyShift> yearly_of(const Observance& one) {
  const Rule& rule = one.rule;
  if (rule.months.size() != 1 || rule.days.size() != 1 ||
      rule != Rule{.frequency = Frequency::yearly,
                   .days = rule.days,
                   .months = rule.months,
                   .week_start = rule.week_start})
    return std::nullopt;
  const auto [nth, weekday] = rule.days.front();
  if (nth != -1 && (nth < 1 || nth > 5)) return std::nullopt;
  return YearlyShift{static_cast<std::uint32_t>(rule.months.front()),
                     static_cast<std::uint32_t>(nth == -1 ? 5 : nth), weekday, one.onset.time(),
                     one.to};
}

class ZoneDefinition {
 public:
  ZoneDefinition(const Component& vtimezone, std::int64_t& days_left)
      : line_(vtimezone.begins), days_left_(days_left) {
    if (!vtimezone.flaw.empty()) throw malformed(vtimezone.flaw);
    for (const Component& part : vtimezone.inner) read(part);
  }

  // Two endless rules of the usual form become the yearly shifts. Other rules are expanded.
  Zone finish(const std::string& label) {
    Zone zone{label};
    for (const Observance& one : endless_) {
      if (const auto yearly = yearly_of(one)) zone.yearly.push_back(*yearly);
    }
    if (zone.yearly.size() != 2 || endless_.size() != 2) zone.yearly.clear();
    const Day last =
        zone.yearly.empty() ? last_day : floor_of(shifts_.rbegin()->first, one_day) + 366;
    for (const Observance& one : endless_) expand(one, last);
    for (const auto& [at, offsets] : shifts_) zone.shifts.push_back({at, offsets.second});
    if (!shifts_.empty()) zone.offset = shifts_.begin()->second.first;
    if (!shifts_.empty() && is_sound(zone)) return since(std::move(zone), first_day * one_day);
    throw malformed(fmt::format(
        "the VTIMEZONE of line {} has no usable rules; name a zone such as Europe/Madrid", line_));
  }

 private:
  void read(const Component& part) {
    Observance one{offset_in(value_in(part, "TZOFFSETFROM")),
                   offset_in(value_in(part, "TZOFFSETTO")),
                   onset_in(value_in(part, "DTSTART")),
                   {}};
    add(one, one.onset);
    for (const Line& line : part.lines) {
      if (line.name == "RDATE") {
        for (const std::string_view date : split(line.value, ',')) add(one, onset_in(date));
      }
      if (line.name != "RRULE" || line.value.empty()) continue;
      one.rule = rule_in(line.value, Plan{.start = one.onset});
      if (one.rule.until)
        expand(one, floor_of(*one.rule.until, one_day) + 1);
      else if (one.rule.count != 0)
        expand(one, last_day);
      else
        endless_.push_back(one);
    }
  }
  void expand(const Observance& one, Day last) {
    const Pattern pattern(one.rule, one.onset.day());
    std::uint32_t count = 0;
    for (Day day = one.onset.day(); day <= std::min(last, last_day - 2); ++day) {
      if (--days_left_ < 0)
        throw too_large("is one too many: the zone rules of a file span 10 million days at most");
      if (!pattern.falls_on(day)) continue;
      add(one, one.onset.on(day));
      if (++count == one.rule.count) break;
    }
  }
  void add(const Observance& one, Wall at) {
    shifts_[at.seconds - one.from] = {one.from, one.to};
    if (shifts_.size() > 1024) throw too_large("has more than 1024 clock changes");
  }
  [[nodiscard]] ApiError too_large(const char* what) const {
    return api_error_of(
        {Why::too_many,
         fmt::format("the VTIMEZONE of line {} {}; name a zone such as Europe/Madrid", line_,
                     what)});
  }

  std::size_t line_;
  std::int64_t& days_left_;
  std::map<Moment, std::pair<Seconds, Seconds>> shifts_;  // the offsets before and after
  std::vector<Observance> endless_;
};

// Programs quote and escape a TZID differently where they define it and where they use it.
std::string comparable(std::string_view label) {
  std::string plain = lower(label);
  std::erase_if(plain, [](char c) { return c == '"' || c == '\\' || c == ' '; });
  return plain;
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

FileZones::FileZones(const std::vector<Component>& file, Zones& zones) : zones_(zones) {
  for (const Component& one : file) {
    const Line* const label = one.name == "VTIMEZONE" ? one.find("TZID") : nullptr;
    if (label != nullptr) defined_.emplace(comparable(label->value), &one);
  }
}

const Zone& FileZones::named(const std::string& label) {
  const auto [place, is_new] = resolved_.try_emplace(label);
  auto& result = place->second;
  if (is_new)
    attempt([&](const ApiError& trouble) { result = trouble; }, [&] { result = resolve(label); });
  if (const auto* trouble = std::get_if<ApiError>(&result)) throw *trouble;
  return std::get<Zone>(result);
}

// Some programs add a prefix to the standard name: /mozilla.org/20050126_1/Europe/Berlin.
Zone FileZones::resolve(const std::string& label) {
  if (resolved_.size() > 1000 || label.size() > 256)
    throw api_error_of({Why::too_many, "a file names at most 1000 time zones, of 256 bytes each"});
  for (std::size_t from = 0; from < std::min<std::size_t>(label.size(), 64);
       from = std::min(label.find('/', from), label.size()) + 1) {
    if (const auto zone = zones_.find(label.substr(from))) return *zone;
  }
  const auto defined = defined_.find(comparable(label));
  if (defined == defined_.end() || defined->second->inner.empty())
    return zones_.need(from_windows_name(label));
  return ZoneDefinition(*defined->second, days_left_).finish(label);
}

}  // namespace lockstep::agenda
