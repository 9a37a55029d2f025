#include "node/services/agenda/times.hpp"

#include <fmt/compile.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <set>

#include "core/agenda/occurrences.hpp"
#include "node/services/agenda/api_error.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::array<std::string_view, 7> weekdays{"MO", "TU", "WE", "TH", "FR", "SA", "SU"};

// Takes so many digits from the front, and a separator before them; -1 where they are not there.
std::int64_t take_digits(std::string_view& text, std::size_t count, char separator = '\0') {
  if (separator != '\0' && text.starts_with(separator)) text.remove_prefix(1);
  if (text.size() < count || text.find_first_not_of("0123456789") < count) return -1;
  const std::int64_t number = number_in(text.substr(0, count)).value_or(-1);
  text.remove_prefix(count);
  return number;
}

std::optional<Stated> read_stated(std::string_view text) {
  const Date date{take_digits(text, 4), take_digits(text, 2, '-'), take_digits(text, 2, '-')};
  if (date.year < 1 || date.month < 1 || date.month > 12 || date.day < 1 ||
      date.day > days_in(date.year, date.month))
    return std::nullopt;
  Stated stated{{day_of(date) * one_day}, text.empty()};
  if (text.empty()) return stated;
  if (!text.starts_with('T')) return std::nullopt;
  const std::int64_t hour = take_digits(text, 2, 'T'), minute = take_digits(text, 2, ':');
  const bool has_seconds = text.find_first_of(":0123456789") == 0;
  const std::int64_t second = has_seconds ? take_digits(text, 2, ':') : 0;
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || second < 0 || second > 60)
    return std::nullopt;
  stated.wall.seconds += hour * 3600 + minute * 60 + second;
  if (text.starts_with('.'))
    text.remove_prefix(std::min(text.size(), text.find_first_not_of("0123456789", 1)));
  stated.is_utc = !text.empty();
  if (text.empty() || text == "Z") return stated;
  const char sign = text.front();
  const std::int64_t hours = take_digits(text, 2, sign), minutes = take_digits(text, 2, ':');
  if ((sign != '+' && sign != '-') || hours < 0 || minutes < 0 || !text.empty())
    return std::nullopt;
  stated.wall.seconds -= (sign == '+' ? 1 : -1) * (hours * 3600 + minutes * 60);
  return stated;
}

Weekday weekday_in(std::string_view text) {
  const auto* const found = std::find(weekdays.begin(), weekdays.end(), text);
  if (found == weekdays.end()) throw malformed(cited(text) + " is no weekday; say MO to SU");
  return static_cast<Weekday>(found - weekdays.begin());
}

std::int64_t whole_in(std::string_view text, std::string_view part, std::int64_t least) {
  const auto number = number_in<std::int32_t>(text);
  if (number && *number >= least) return *number;
  throw malformed(fmt::format("{} cannot be {}; see RFC 5545, 3.3.10", part, cited(text)));
}

Frequency frequency_in(std::string_view text) {
  for (std::size_t place = 0; place < enumerator_count(Frequency{}); ++place) {
    const auto one = static_cast<Frequency>(place);
    if (upper(name_of(one)) == text) return one;
  }
  throw malformed("FREQ=" + cited(text) +
                  " is not supported; say DAILY, WEEKLY, MONTHLY or YEARLY");
}

// Some programs write "for ever" as a far year.
std::optional<Moment> until_in(std::string_view text, const Plan& plan) {
  std::optional<Stated> until = read_stated(text);
  if (until && until->wall.day() >= last_day) return std::nullopt;
  until = stated_in(text, "UNTIL");
  if (until->is_date || plan.is_all_day) until = {{(until->wall.day() + 1) * one_day - 1}};
  return moment_of(plan.zone, *until);
}

constexpr std::array<std::pair<std::string_view, std::vector<std::int64_t> Rule::*>, 5>
    number_lists{{{"BYMONTHDAY", &Rule::month_days},
                  {"BYMONTH", &Rule::months},
                  {"BYWEEKNO", &Rule::weeks},
                  {"BYYEARDAY", &Rule::year_days},
                  {"BYSETPOS", &Rule::positions}}};

// Some programs repeat the time of the start in the rule, or write COUNT=-1 for "no count".
bool has_no_effect(std::string_view name, std::string_view value, const Plan& plan) {
  const Seconds time = plan.start.time();
  const std::optional<std::int64_t> number = number_in(value);
  return name.empty() || name.starts_with("X-") || (name == "COUNT" && number == -1) ||
         (name == "BYHOUR" && number == time / 3600) ||
         (name == "BYMINUTE" && number == time / 60 % 60) ||
         (name == "BYSECOND" && number == time % 60);
}

void read_part(std::string_view name, std::string_view value, const Plan& plan, Rule& rule) {
  constexpr std::int64_t any = -1000;
  const auto* const list = std::find_if(number_lists.begin(), number_lists.end(),
                                        [&](const auto& one) { return one.first == name; });
  if (name == "FREQ") {
    rule.frequency = frequency_in(value);
  } else if (name == "INTERVAL") {
    rule.interval = static_cast<std::uint32_t>(whole_in(value, name, 1));
  } else if (name == "COUNT") {
    rule.count = static_cast<std::uint32_t>(whole_in(value, name, 1));
  } else if (name == "UNTIL") {
    rule.until = until_in(value, plan);
  } else if (name == "WKST") {
    rule.week_start = weekday_in(value);
  } else if (name == "BYDAY") {
    for (const std::string_view day : split(value, ',')) {
      const std::size_t digits = day.size() - std::min<std::size_t>(day.size(), 2);
      rule.days.push_back({digits == 0 ? 0 : whole_in(day.substr(0, digits), name, any),
                           weekday_in(day.substr(digits))});
    }
  } else if (list != number_lists.end()) {
    for (const std::string_view one : split(value, ','))
      (rule.*list->second).push_back(whole_in(one, name, any));
  } else {
    throw malformed(cited(name) +
                    " is not supported in a rule; there are FREQ, INTERVAL, COUNT, UNTIL, BYDAY, "
                    "BYMONTHDAY, BYMONTH, BYWEEKNO, BYYEARDAY, BYSETPOS and WKST");
  }
}

}  // namespace

Moment now() { return std::time(nullptr); }

Stated stated_in(std::string_view text, std::string_view what) {
  const std::optional<Stated> stated = read_stated(text);
  if (stated && is_in_calendar(stated->wall.seconds)) return *stated;
  throw malformed(
      fmt::format("{} is {}; say a day of the years 1900 to 2199, as 2027-01-04, or a time, as "
                  "2027-01-04T09:30",
                  what, cited(text)),
      "bad_year");
}

Moment moment_of(const Zone& zone, Stated stated) {
  return stated.is_utc ? stated.wall.seconds : moment_of(zone, stated.wall);
}

std::string day_text(Day day) {
  const Date date = date_of(day);
  return fmt::format(FMT_COMPILE("{:04}-{:02}-{:02}"), date.year, date.month, date.day);
}

std::string wall_text(Wall wall) {
  const Seconds time = wall.time();
  return fmt::format(FMT_COMPILE("{}T{:02}:{:02}:{:02}"), day_text(wall.day()), time / 3600,
                     time / 60 % 60, time % 60);
}

std::string moment_text(Moment moment) { return wall_text({moment}) + 'Z'; }

std::string occurrence_text(Day id) {
  const std::optional<Wall> time = time_in_id(id);
  return time ? wall_text(*time) : day_text(id);
}

Day occurrence_in(std::string_view text, const Plan& plan, std::string_view what) {
  const Stated stated = stated_in(text, what);
  const Day id = id_of(plan, stated.wall);
  return !stated.is_date && (plan.lacks_series || is_in(plan.added, id)) ? id : stated.wall.day();
}

std::string compact(std::string text) {
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text;
}

Seconds duration_in(std::string_view text) {
  const auto wrong = [text] {
    return malformed("DURATION is " + cited(text) + "; say it as PT1H30M");
  };
  if (text.starts_with('+')) text.remove_prefix(1);
  if (!text.starts_with('P') || text.size() > 40) throw wrong();
  constexpr std::string_view units = "WDHMS";
  constexpr std::array<Seconds, 5> lengths{one_week, one_day, 3600, 60, 1};
  Seconds sum = 0;
  for (text.remove_prefix(1); !text.empty();) {
    if (text.starts_with('T')) text.remove_prefix(1);
    const std::size_t end = text.find_first_of(units);
    const auto count = number_in<std::uint32_t>(text.substr(0, end));
    if (!count || end == std::string_view::npos) throw wrong();
    sum += *count * lengths.at(units.find(text[end]));
    text.remove_prefix(end + 1);
  }
  return sum;
}

Rule rule_in(std::string_view text, const Plan& plan) {
  if (text.size() > 8192) throw api_error_of({Why::too_many, "a rule has at most 8192 bytes"});
  std::string whole = upper(text);
  std::erase_if(whole, [](char c) { return c == ' ' || c == '\t'; });
  Rule rule;
  std::set<std::string_view> said;
  for (const std::string_view part : split(whole, ';')) {
    const std::string_view name = part.substr(0, part.find('='));
    const std::string_view value = part.substr(std::min(part.size(), name.size() + 1));
    if (has_no_effect(name, value, plan)) continue;
    if (!said.insert(name).second)
      throw malformed(cited(name) + " stands twice in a rule; say it once");
    read_part(name, value, plan, rule);
  }
  if (!said.contains("FREQ")) throw malformed("a rule needs FREQ, as in FREQ=WEEKLY;BYDAY=MO");
  if (const auto flaw = flaw_in(rule); !flaw.empty()) throw malformed(std::string(flaw));
  return rule;
}

std::string rule_text(const Rule& rule, const Plan& plan) {
  std::string text = "FREQ=" + upper(name_of(rule.frequency));
  if (rule.interval != 1) text += fmt::format(";INTERVAL={}", rule.interval);
  if (rule.count != 0) text += fmt::format(";COUNT={}", rule.count);
  if (rule.until)
    text += ";UNTIL=" + compact(plan.is_all_day    ? day_text(wall_at(plan.zone, *rule.until).day())
                                : plan.is_floating ? wall_text(wall_at(plan.zone, *rule.until))
                                                   : moment_text(*rule.until));
  for (const ByDay& day : rule.days)
    text += fmt::format("{}{}{}", &day == rule.days.data() ? ";BYDAY=" : ",",
                        day.nth == 0 ? "" : std::to_string(day.nth), weekday_text(day.weekday));
  for (const auto& [name, list] : number_lists) {
    if (!(rule.*list).empty()) text += fmt::format(";{}={}", name, fmt::join(rule.*list, ","));
  }
  if (rule.week_start != 0) text += fmt::format(";WKST={}", weekday_text(rule.week_start));
  return text;
}

std::string_view weekday_text(Weekday weekday) { return weekdays.at(weekday); }

}  // namespace lockstep::agenda
