#include "node/services/agenda/ical_read.hpp"

#include <algorithm>
#include <iterator>

#include "core/agenda/encoding.hpp"
#include "core/agenda/occurrences.hpp"
#include "node/services/agenda/ical_content.hpp"
#include "node/services/agenda/ical_recurrence.hpp"
#include "node/services/agenda/ical_series.hpp"
#include "node/services/agenda/ical_zones.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t largest_import = std::size_t{64} * 1024 * 1024;

// Reads the components of one UID.
class UploadReader {
 public:
  UploadReader(FileZones& zones, RecurrenceExpander& expander, const Reading& reading,
               Upload& upload)
      : zones_(zones), expander_(expander), reading_(reading), upload_(upload), plan_{upload.uid} {}

  Plan read(const SeriesParts& parts) &&;

 private:
  [[nodiscard]] Moment moment_in(const Line& line, std::string_view value);
  [[nodiscard]] Day id_in(const Line& line, std::string_view value);
  [[nodiscard]] Changed time_in(const Component& event);
  [[nodiscard]] Content content_of(const Component& event);
  void check_component(const Component& event);
  void read_start(const Component& event, const Line& begin);
  void read_rule(const Component& series);
  void read_added(const Line& line, std::string_view value);
  void read_occurrence(const Component& event);
  void check_range(const Component& event, const std::string& range) const;
  void read_series_content(const Component& series);
  void read_content(const Override& occurrence);
  void keep(Changed changed);

  FileZones& zones_;
  RecurrenceExpander& expander_;
  const Reading& reading_;
  Upload& upload_;
  Plan plan_;
  bool has_local_organizer_ = false;
  bool is_cancelled_by_default_ = false;  // for an occurrence without a STATUS
  std::string floating_zone_;             // of times without a zone; empty: the plan's zone
  Overrides overrides_, ranges_;
  std::map<Day, Changed> changed_;
  std::size_t bytes_ = 0;
};

const Line& start_line(const Component& event) {
  for (const char* name : {"DTSTART", "RECURRENCE-ID"}) {
    if (const Line* const line = event.find(name)) return *line;
  }
  throw malformed("it has no DTSTART; add one");
}

std::vector<Attendee> attendees_in(const Component& event, const Reading& reading) {
  std::vector<Attendee> attendees;
  for (const Line& line : event.lines) {
    if (line.name == "ATTENDEE") attendees.push_back({account_in(line, reading), address_in(line)});
  }
  return attendees;
}

Moment UploadReader::moment_in(const Line& line, std::string_view value) {
  const Stated stated = stated_in(value, line.name);
  std::string label = line.parameter("TZID");
  if (label.empty()) label = floating_zone_;
  return moment_of(stated.is_utc || label.empty() ? plan_.zone : zones_.named(label), stated);
}

// An occurrence is identified by its instant, in whatever zone that is written.
Day UploadReader::id_in(const Line& line, std::string_view value) {
  const Stated stated = stated_in(value, line.name);
  if (stated.is_date || (plan_.is_all_day && !stated.is_utc)) return stated.wall.day();
  const Moment moment = moment_in(line, value);
  const Wall wall = wall_at(plan_.zone, moment);
  for (const Day day : {wall.day(), wall.day() - 1}) {  // a clock change may have skipped midnight
    if (moment_of(plan_.zone, plan_.start.on(day)) == moment) return day;
  }
  return plan_.is_all_day ? stated.wall.day() : id_of(plan_, wall);
}

Changed UploadReader::time_in(const Component& event) {
  const Line& begin = start_line(event);
  const Line* const end = event.find("DTEND");
  const Line* const duration = end == nullptr ? event.find("DURATION") : nullptr;
  const Stated start = stated_in(begin.value, begin.name);
  Changed time{0, start.wall, duration != nullptr ? duration_in(duration->value) : 0};
  if (start.is_date != plan_.is_all_day) time.is_all_day = start.is_date;
  if (start.is_date) {
    if (end != nullptr)
      time.length = stated_in(end->value, end->name).wall.seconds - start.wall.seconds;
    if (time.length >= 0)
      time.length = std::max(one_day, -floor_of(-time.length, one_day) * one_day);
    return time;
  }
  const Moment moment = moment_in(begin, begin.value);
  if (start.is_utc || moment_of(plan_.zone, start.wall) != moment)
    time.start = wall_at(plan_.zone, moment);
  if (end != nullptr) time.length = moment_in(*end, end->value) - moment;
  return time;
}

// A copy of an invitation that the sender has received asks for nothing to be done.
Content UploadReader::content_of(const Component& event) {
  Content content = content_in(event, reading_, !upload_.other_organizer.empty());
  if (upload_.other_organizer.empty()) return content;
  const bool is_received = content.answer || upload_.answer;
  if (!is_received && !content.people.empty()) upload_.unserved = content.people.front();
  if (!(is_received && has_local_organizer_) && !content.room.empty())
    upload_.unserved = content.room;
  content.people.clear();
  content.room.clear();
  return content;
}

void UploadReader::check_component(const Component& event) {
  if (event.is_stray_line()) throw ApiError(400, "stray_line", event.flaw);
  if (event.name != "VEVENT")
    throw ApiError(400, "no_event", cited(event.name) + " is not supported; an agenda has events");
  if (!event.flaw.empty()) throw malformed(event.flaw);
  for (const Line& line : event.lines) {
    if (line.name == "EXRULE" && !line.value.empty())
      throw malformed("EXRULE is not supported; use EXDATE");
    if ((line.name == "RDATE" || line.name == "EXDATE") &&
        line.whole.size() - line.value.size() > 512)
      throw api_error_of({Why::too_many, "the parameters of a date have at most 512 bytes"});
    if (line.name != "ORGANIZER" || line.value.empty()) continue;
    const std::string account = account_in(line, reading_);
    if (account == reading_.person) continue;
    upload_.other_organizer = line.value;
    has_local_organizer_ = !account.empty();
  }
}

// `begin` is the DTSTART of a series, or the RECURRENCE-ID of an occurrence that has none.
void UploadReader::read_start(const Component& event, const Line& begin) {
  const Stated start = stated_in(begin.value, begin.name);
  std::string label = begin.parameter("TZID");
  if (label.empty()) floating_zone_ = event.calendar_zone;
  if (label.empty() && !start.is_date) label = event.calendar_zone;
  plan_.is_all_day = start.is_date;
  plan_.is_floating = !start.is_date && !start.is_utc && label.empty();
  const bool has_zone = !label.empty() && (!start.is_date || reading_.zones.find(label) != nullptr);
  plan_.zone = zones_.named(start.is_utc ? "UTC" : has_zone ? label : reading_.zone);
  plan_.start = start.wall;
  const Changed time = time_in(event);
  plan_.length = time.is_all_day ? one_day : time.length;
}

void UploadReader::read_added(const Line& line, std::string_view value) {
  const std::string_view start = value.substr(0, value.find('/'));
  const Day id = plan_.added.emplace_back(id_in(line, start));
  if (start.size() == value.size()) return;
  const std::string_view end = value.substr(start.size() + 1);
  const Seconds length = end.find('P') != std::string_view::npos
                             ? duration_in(end)
                             : moment_in(line, end) - moment_in(line, start);
  if (length != plan_.length) overrides_[id] = {{id, original_start(plan_, id), length}};
}

void UploadReader::read_rule(const Component& series) {
  std::vector<Rule> rules;
  for (const Line& line : series.lines) {
    if (line.name == "RRULE" && line.value.find_first_not_of(" ;") != std::string::npos)
      rules.push_back(rule_in(line.value, plan_));
  }
  expander_.set_rules(plan_, std::move(rules));
  std::vector<Day> whole_days;
  for (const Line& line : series.lines) {
    if (line.name != "RDATE" && line.name != "EXDATE") continue;
    std::string values = line.value;
    std::erase(values, ' ');
    for (const std::string_view value : split(values, ',')) {
      if (line.name == "RDATE")
        read_added(line, value);
      else
        (stated_in(value, line.name).is_date ? whole_days : plan_.excluded)
            .push_back(id_in(line, value));
    }
  }
  sort_unique(plan_.added);
  sort_unique(whole_days);
  std::erase_if(plan_.excluded, [&](Day id) { return id > last_day && !is_in(plan_.added, id); });
  plan_.excluded.insert(plan_.excluded.end(), whole_days.begin(), whole_days.end());
  for (const Day id : plan_.added) {
    if (is_in(whole_days, original_start(plan_, id).day())) plan_.excluded.push_back(id);
  }
  // Google leaves such a series behind where all of it was changed "from this one on".
  if (plan_.rule && plan_.rule->until &&
      wall_at(plan_.zone, *plan_.rule->until).day() < plan_.start.day())
    plan_.excluded.push_back(plan_.start.day());
  sort_unique(plan_.excluded);
}

void UploadReader::read_occurrence(const Component& event) {
  const Line& id = *event.find("RECURRENCE-ID");
  Changed one = time_in(event);
  one.day = id_in(id, id.value);
  // Programs leave the old time in a RECURRENCE-ID when the series moves within the day.
  if (!plan_.lacks_series && !is_in(plan_.added, one.day))
    one.day = original_start(plan_, one.day).day();
  overrides_[one.day] = {one, &event};
  if (const std::string range = upper(id.parameter("RANGE")); !range.empty()) {
    check_range(event, range);
    ranges_[one.day] = {one, &event};
  }
}

void UploadReader::check_range(const Component& event, const std::string& range) const {
  if (range != "THISANDFUTURE")
    throw malformed("RANGE " + cited(range) + " is not supported; use THISANDFUTURE");
  if (plan_.lacks_series)
    throw malformed("RANGE=THISANDFUTURE needs its series in the same file; send the whole event");
  const Line* const line = event.find("RRULE");
  if (line == nullptr || line->value.empty()) return;
  // Some programs repeat the rule of the series, with the count that remains.
  Rule own = rule_in(line->value, plan_);
  if (plan_.rule && plan_.rule->count != 0 && own.count != 0) own.count = plan_.rule->count;
  if (own != plan_.rule)
    throw malformed(
        "RANGE=THISANDFUTURE cannot change the RRULE; end the series, and begin another one");
}

void UploadReader::read_series_content(const Component& series) {
  Content content = content_of(series);
  plan_.wording = std::move(content.wording);
  plan_.room = content.room;
  plan_.leaves_free = content.leaves_free;
  plan_.is_cancelled = content.is_cancelled.value_or(is_cancelled_by_default_);
  upload_.people = std::move(content.people);
  upload_.answer = content.answer;
  upload_.attendees[std::nullopt] = attendees_in(series, reading_);
}

void UploadReader::read_content(const Override& occurrence) {
  Changed one = occurrence.time;
  if (occurrence.source == nullptr) {
    one.wording = plan_.wording;
    return keep(std::move(one));
  }
  const Component& event = *occurrence.source;
  // A range reads its component once for each occurrence.
  if (!ranges_.empty()) bytes_ += event.text().size();
  Content own = content_of(event);
  own.is_cancelled = own.is_cancelled.value_or(is_cancelled_by_default_);
  one.wording = std::move(own.wording);
  if (own.room != plan_.room) one.room = own.room;
  if (own.leaves_free != plan_.leaves_free) one.leaves_free = own.leaves_free;
  if (own.is_cancelled != plan_.is_cancelled) one.is_cancelled = own.is_cancelled;
  const std::vector<std::string>& usual = upload_.people;
  std::set_difference(own.people.begin(), own.people.end(), usual.begin(), usual.end(),
                      std::back_inserter(one.invited));
  std::set_difference(usual.begin(), usual.end(), own.people.begin(), own.people.end(),
                      std::back_inserter(one.uninvited));
  if (own.answer) upload_.answers[one.day] = *own.answer;
  upload_.attendees[one.day] = attendees_in(event, reading_);
  keep(std::move(one));
}

// An occurrence can repeat the texts or guests of its series, so a small file could fill memory.
void UploadReader::keep(Changed changed) {
  bytes_ += encoded(changed).size() + 2 * changed.uninvited.size();
  for (const Spelling& one : changed.wording.spellings) bytes_ += encoded(one).size();
  if (bytes_ > 8 * largest_plan)
    throw api_error_of({Why::too_many, "an event has 256 KiB at most"});
  const Day day = changed.day;
  changed_[day] = std::move(changed);
}

Plan UploadReader::read(const SeriesParts& parts) && {
  for (const Component* const event : parts.occurrences) check_component(*event);
  plan_.lacks_series = parts.series == nullptr;
  if (plan_.lacks_series) {
    read_start(*parts.occurrences.front(), *parts.occurrences.front()->find("RECURRENCE-ID"));
  } else {
    check_component(*parts.series);
    read_start(*parts.series, start_line(*parts.series));
    read_series_content(*parts.series);
    is_cancelled_by_default_ = plan_.is_cancelled;
    read_rule(*parts.series);
  }
  for (const Component* const event : parts.occurrences) read_occurrence(*event);
  if (parts.series != nullptr && !ranges_.empty() && recurs(plan_))
    read_series_content(expander_.apply_ranges(plan_, *parts.series, ranges_, overrides_));
  for (const auto& one : overrides_) read_content(one.second);
  for (auto& [day, one] : changed_) {
    if (!is_in(plan_.excluded, day)) plan_.changed.push_back(std::move(one));
  }
  if (!recurs(plan_) && !plan_.changed.empty()) plan_.added = {plan_.start.day()};
  if (!recurs(plan_)) plan_.excluded.clear();
  if (plan_.lacks_series) plan_.wording.title = plan_.changed.front().wording.title;
  if (const auto flaw = flaw_in(plan_); !flaw.empty())
    throw api_error_of({Why::malformed, std::string(flaw)});
  put_in(plan_, Zone(plan_.zone));
  return std::move(plan_);
}

}  // namespace

std::vector<std::string> addresses_in(const std::vector<Component>& file,
                                      const std::string& domain) {
  const std::string own = "@" + lower(domain);
  std::vector<std::string> addresses;
  for (const Component& event : file) {
    for (const Line& line : event.lines) {
      std::string address = address_in(line);
      if (!address.empty() && address.size() <= 256 && !address.ends_with(own))
        addresses.push_back(std::move(address));
    }
  }
  sort_unique(addresses);
  return addresses;
}

std::vector<Upload> uploads_in(const std::vector<Component>& file, const Reading& reading) {
  FileZones zones(file, reading.zones);
  RecurrenceExpander expander;
  std::vector<Upload> uploads;
  std::size_t bytes = 0;
  for (const SeriesParts& parts : series_in(file, !reading.is_extended)) {
    const Component& first = parts.series != nullptr ? *parts.series : *parts.occurrences.front();
    Upload& upload = uploads.emplace_back(Upload{parts.uid, first.begins});
    attempt([&](const ApiError& trouble) { upload.plan = trouble; },
            [&] { upload.plan = UploadReader(zones, expander, reading, upload).read(parts); });
    if (auto* const plan = std::get_if<Plan>(&upload.plan)) {
      plan->zone.shifts.shrink_to_fit();
      bytes += encoded(*plan).size();
    }
    if (bytes > largest_import)
      throw api_error_of(
          {Why::too_many,
           "the events of one file take at most 64 MiB with their time zones; split the file"});
  }
  return uploads;
}

}  // namespace lockstep::agenda
