#include "node/agenda/ical_read.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

#include "node/agenda/ical_zones.hpp"
#include "node/agenda/passwords.hpp"
#include "node/agenda/times.hpp"
#include "node/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Those that are read, or written anew.
constexpr std::array<std::string_view, 11> lines_of_times{
    "UID",           "DTSTART", "DTEND",    "DURATION", "RRULE",        "EXDATE",
    "RECURRENCE-ID", "DTSTAMP", "SEQUENCE", "TRANSP",   "LAST-MODIFIED"};

bool says(const Component& event, std::string_view name, std::string_view value) {
  const Line* const line = event.find(name);
  return line != nullptr && upper(line->value) == value;
}

// Some feeds give none. The same event gets the same one, so that an import can be made again.
std::string uid_of(const Component& event) {
  if (const Line* const own = event.find("UID"); own != nullptr && !own->value.empty())
    return unescaped(own->value);
  std::string text;
  for (const Line& line : event.lines) text += line.name == "DTSTAMP" ? "" : line.whole + "\n";
  return digest_of(text).substr(0, 24);
}

// Of each component that is no zone. Who is invited to some instances of a series has those without
// it; each is an event of its own.
std::vector<std::pair<std::string, const Component*>> with_uids(const std::vector<Component>& all) {
  std::vector<std::pair<std::string, const Component*>> events;
  std::set<std::string> series;
  std::map<std::string, std::size_t> instances;
  for (const Component& one : all) {
    if (one.name == "VTIMEZONE") continue;
    const std::string& uid = events.emplace_back(uid_of(one), &one).first;
    if (one.find("RECURRENCE-ID") == nullptr)
      series.insert(uid);
    else
      ++instances[uid];
  }
  for (auto& [uid, event] : events) {
    if (!series.contains(uid) && instances[uid] > 1)
      uid += "-" + event->find("RECURRENCE-ID")->value;
  }
  return events;
}

class UploadReader {
 public:
  UploadReader(const std::vector<Component>& file, const Reading& reading) : reading_(reading) {
    for (const Component& one : file) {
      const Line* const label = one.name == "VTIMEZONE" ? one.find("TZID") : nullptr;
      if (label != nullptr) described_.emplace(unescaped(label->value), &one);
    }
  }

  Plan read(const std::vector<const Component*>& events, Upload& upload);

 private:
  [[nodiscard]] const Zone& zone_named(const std::string& label);
  [[nodiscard]] Moment moment_in(const Line& line, std::string_view value, const Plan& plan);
  [[nodiscard]] std::pair<Day, bool> day_in(const Line& line, std::string_view value,
                                            const Plan& plan);
  [[nodiscard]] std::pair<Wall, Seconds> time_in(const Component& event, const Plan& plan);
  [[nodiscard]] std::string name_in(const Line& address) const;
  [[nodiscard]] Wording wording_in(const Component& event, Upload& upload, Plan& plan) const;
  void read_instances(const Component& first, const std::vector<const Component*>& events,
                      Upload& upload, Plan& plan);

  const Reading& reading_;
  std::map<std::string, const Component*> described_;
  std::map<std::string, Zone> made_;
};

// Some programs put their own name before that of the table: /mozilla.org/20050126_1/Europe/Berlin.
const Zone& UploadReader::zone_named(const std::string& label) {
  if (const auto made = made_.find(label); made != made_.end()) return made->second;
  for (std::size_t from = 0; from < std::min<std::size_t>(label.size(), 64);
       from = std::min(label.find('/', from), label.size()) + 1) {
    if (const Zone* const zone = reading_.zones.find(label.substr(from))) return *zone;
  }
  const auto described = described_.find(label);
  if (described == described_.end()) return reading_.zones.need(label);
  return made_.emplace(label, zone_in(*described->second)).first->second;
}

Moment UploadReader::moment_in(const Line& line, std::string_view value, const Plan& plan) {
  const std::string label = line.parameter("TZID");
  return moment_of(label.empty() ? plan.zone : zone_named(label), stated_in(value, line.name));
}

// An instance is named by its instant, in whatever zone that is said; false: none starts then.
std::pair<Day, bool> UploadReader::day_in(const Line& line, std::string_view value,
                                          const Plan& plan) {
  const Stated stated = stated_in(value, line.name);
  if (stated.is_date || (plan.is_all_day && !stated.is_utc)) return {stated.wall.day(), true};
  const Moment moment = moment_in(line, value, plan);
  const Day day = wall_at(plan.zone, moment).day();
  for (const Day near : {day, day - 1}) {  // the clock may have skipped it into the next day
    if (moment_of(plan.zone, plan.start.on(near)) == moment) return {near, true};
  }
  return {plan.is_all_day ? stated.wall.day() : day, plan.is_all_day};
}

std::pair<Wall, Seconds> UploadReader::time_in(const Component& event, const Plan& plan) {
  const Line* const begin = event.find("DTSTART");
  const Line* const end = event.find("DTEND");
  const Line* const duration = event.find("DURATION");
  if (begin == nullptr) throw malformed("it has no DTSTART; add one");
  const Stated start = stated_in(begin->value, begin->name);
  if (start.is_date != plan.is_all_day)
    throw malformed(
        "an instance is all day where its event is not, or the other way round; make it an event "
        "of its own");
  if (plan.is_all_day) {
    const Seconds length = end != nullptr
                               ? stated_in(end->value, end->name).wall.seconds - start.wall.seconds
                           : duration != nullptr ? duration_in(duration->value)
                                                 : 0;
    return {start.wall, length == 0 ? one_day : length};
  }
  const Moment moment = moment_in(*begin, begin->value, plan);
  const bool is_own = !start.is_utc && moment_of(plan.zone, start.wall) == moment;
  return {is_own ? start.wall : wall_at(plan.zone, moment),
          end != nullptr        ? moment_in(*end, end->value, plan) - moment
          : duration != nullptr ? duration_in(duration->value)
                                : 0};
}

// Empty for an address of elsewhere.
std::string UploadReader::name_in(const Line& address) const {
  const std::string said = lower(address.value), end = "@" + lower(reading_.domain);
  if (!said.starts_with("mailto:") || !said.ends_with(end) || said.size() < 7 + end.size())
    return {};
  return said.substr(7, said.size() - 7 - end.size());
}

Wording UploadReader::wording_in(const Component& event, Upload& upload, Plan& plan) const {
  Wording wording;
  for (const Line& line : event.lines) {
    if (line.name == "RDATE" || line.name == "EXRULE")
      throw malformed(line.name +
                      " is not supported; use RRULE and EXDATE, or events of their own");
    const std::string name =
        line.name == "ATTENDEE" || line.name == "ORGANIZER" ? name_in(line) : "";
    const std::string kind = upper(line.parameter("CUTYPE")),
                      said = upper(line.parameter("PARTSTAT"));
    if (!name.empty() && (kind == "ROOM" || kind == "RESOURCE") && !upload.is_others) {
      if (!plan.room.empty() && plan.room != name) throw malformed("it has two rooms; name one");
      plan.room = name;
    } else if (!name.empty() && line.name == "ATTENDEE") {
      upload.people.try_emplace(name, said == "ACCEPTED"    ? Answer::accepted
                                      : said == "DECLINED"  ? Answer::declined
                                      : said == "TENTATIVE" ? Answer::tentative
                                                            : Answer::open);
    }
    if (line.name == "SUMMARY")
      wording.title = unescaped(line.value);
    else if (line.name == "DESCRIPTION")
      wording.description = unescaped(line.value);
    else if (line.name == "LOCATION")
      wording.location = unescaped(line.value);
    else if ((name.empty() || upload.is_others) &&
             std::find(lines_of_times.begin(), lines_of_times.end(), line.name) ==
                 lines_of_times.end())
      wording.kept.append(line.whole).append("\n");
  }
  for (const Component& inner : event.inner) wording.kept += inner.text();
  return wording;
}

void UploadReader::read_instances(const Component& first,
                                  const std::vector<const Component*>& events, Upload& upload,
                                  Plan& plan) {
  std::set<Day> excluded;
  for (const Line& line : first.lines) {
    if (line.name == "RRULE" && plan.rule)
      throw malformed("a second RRULE is not supported; make two events");
    if (line.name == "RRULE") plan.rule = rule_in(line.value, plan);
    if (line.name != "EXDATE") continue;
    for (const std::string_view value : split(line.value, ',')) {
      if (const auto [day, is_one] = day_in(line, value, plan); is_one) excluded.insert(day);
    }
  }
  // Google leaves such a series behind where all of it was changed "from this one on".
  if (plan.rule && plan.rule->until &&
      wall_at(plan.zone, *plan.rule->until).day() < plan.start.day())
    excluded.insert(plan.start.day());
  std::map<Day, Changed> changed;
  for (const Component* const event : events) {
    if (event == &first) continue;
    const Line* const id = event->find("RECURRENCE-ID");
    if (id == nullptr) throw malformed("two events have that UID; give each its own");
    if (!plan.rule) throw malformed("it has instances, and no RRULE; send the whole series");
    if (!id->parameter("RANGE").empty())
      throw malformed("RANGE is not supported; end the series, and begin another one");
    const Day day = day_in(*id, id->value, plan).first;
    const auto [start, length] = time_in(*event, plan);
    changed[day] = {day, start, length, wording_in(*event, upload, plan)};
    if (says(*event, "STATUS", "CANCELLED")) excluded.insert(day);
  }
  if (plan.rule) plan.excluded.assign(excluded.begin(), excluded.end());
  for (auto& [day, one] : changed) {
    if (!excluded.contains(day)) plan.changed.push_back(std::move(one));
  }
}

Plan UploadReader::read(const std::vector<const Component*>& events, Upload& upload) {
  const auto series = std::find_if(events.begin(), events.end(), [](const Component* one) {
    return one->find("RECURRENCE-ID") == nullptr;
  });
  const Component& first = series != events.end() ? **series : *events.front();
  if (first.name != "VEVENT")
    throw Trouble(400, "no_event", cited(first.name) + " is not supported; an agenda has events");
  const Line* const begin = first.find("DTSTART");
  if (begin == nullptr) throw malformed("it has no DTSTART; add one");
  const Stated start = stated_in(begin->value, begin->name);
  const std::string label = begin->parameter("TZID");
  Plan plan{upload.uid};
  plan.is_all_day = start.is_date;
  plan.zone = zone_named(start.is_utc ? "UTC" : label.empty() ? reading_.zone : label);
  std::tie(plan.start, plan.length) = time_in(first, plan);
  plan.leaves_free = says(first, "TRANSP", "TRANSPARENT") || says(first, "STATUS", "CANCELLED");
  const Line* const organizer = first.find("ORGANIZER");
  upload.is_others = organizer != nullptr && name_in(*organizer) != reading_.person;
  plan.wording = wording_in(first, upload, plan);
  read_instances(first, events, upload, plan);
  put_in(plan, Zone(plan.zone));
  return plan;
}

}  // namespace

std::vector<Upload> uploads_in(std::string_view file, const Reading& reading) {
  const std::vector<Component> components = components_in(file);
  std::vector<Upload> uploads;
  std::vector<std::vector<const Component*>> parts;
  std::map<std::string, std::size_t> places;
  for (const auto& [uid, one] : with_uids(components)) {
    const std::size_t place = places.try_emplace(uid, uploads.size()).first->second;
    if (place == uploads.size()) uploads.push_back({uid, one->begins});
    parts.resize(uploads.size());
    parts[place].push_back(one);
  }
  UploadReader reader(components, reading);
  for (std::size_t place = 0; place < uploads.size(); ++place) {
    Upload& upload = uploads[place];
    attempt([&](const Trouble& trouble) { upload.plan = trouble; },
            [&] { upload.plan = reader.read(parts[place], upload); });
  }
  return uploads;
}

}  // namespace lockstep::agenda
