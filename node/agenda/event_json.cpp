#include "node/agenda/event_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "node/agenda/ical_write.hpp"
#include "node/agenda/times.hpp"
#include "node/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

// Without an end it keeps its length.
std::pair<Wall, Seconds> time_of(const Fields& fields, const Plan& plan, Wall start,
                                 Seconds length) {
  const auto said = [&](const char* name) {
    const Stated stated = stated_in(fields.text(name), name);
    if (stated.is_date != plan.is_all_day)
      throw malformed("start and end are both days, for all day, or both times");
    return stated;
  };
  if (fields.has("start"))
    start =
        said("start").is_utc ? wall_at(plan.zone, said("start").wall.seconds) : said("start").wall;
  if (!fields.has("end")) return {start, length};
  return {start, plan.is_all_day ? said("end").wall.seconds - start.seconds
                                 : moment_of(plan.zone, said("end")) - moment_of(plan.zone, start)};
}

Wording wording_of(const Fields& fields, const Wording& usual) {
  return {fields.text("title", usual.title), fields.text("description", usual.description),
          fields.text("location", usual.location), usual.kept};
}

// What an instance has in common with its series changes with that.
void follow_series(Changed& changed, const Plan& before, const Plan& plan) {
  for (const auto field : {&Wording::title, &Wording::description, &Wording::location}) {
    if (changed.wording.*field == before.wording.*field)
      changed.wording.*field = plan.wording.*field;
  }
  if (changed.start == before.start.on(changed.day) && changed.length == before.length) {
    changed.start = plan.start.on(changed.day);
    changed.length = plan.length;
  }
}

void read_exceptions(const Fields& fields, const Plan& before, Plan& plan) {
  std::set<Day> excluded;
  if (!fields.has("excluded") && plan.rule)
    excluded.insert(before.excluded.begin(), before.excluded.end());
  for (const std::string& day : fields.texts("excluded"))
    excluded.insert(stated_in(day, "an excluded day").wall.day());
  plan.excluded.assign(excluded.begin(), excluded.end());

  if (const auto flaw = plan.rule ? flaw_in(*plan.rule) : ""; !flaw.empty())
    throw malformed(std::string(flaw));
  const auto stays = [&](Day day) {
    if (!plan.rule || plan.is_all_day != before.is_all_day) return false;
    return (plan.rule == before.rule && plan.start == before.start) ||
           Pattern(*plan.rule, plan.start.day()).falls_on(day);
  };
  std::map<Day, Changed> known, changed;
  for (const Changed& one : before.changed) {
    if (stays(one.day)) follow_series(known[one.day] = one, before, plan);
  }
  if (!fields.has("changed")) changed = known;
  for (const Json& item : fields.list("changed")) {
    const Fields said(item, {"day", "start", "end", "title", "description", "location"});
    const Day day = stated_in(said.text("day"), "the day of a changed instance").wall.day();
    Changed& one = changed[day] = {day, {}, 0, wording_of(said, plan.wording)};
    std::tie(one.start, one.length) = time_of(said, plan, plan.start.on(day), plan.length);
    if (known.contains(day)) one.wording.kept = known[day].wording.kept;
  }
  plan.changed.clear();
  for (auto& [day, one] : changed) {
    if (!excluded.contains(day)) plan.changed.push_back(std::move(one));
  }
}

void add_time(Json& json, const Plan& plan, Wall start, Seconds length) {
  json["start"] = plan.is_all_day ? day_text(start.day()) : wall_text(start);
  json["end"] = plan.is_all_day ? day_text(start.day() + length / one_day)
                                : wall_text(wall_at(plan.zone, span_of(plan, start, length).end));
}

void add_quoted(std::string& out, const std::string& text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::all_of(text.begin(), text.end(), is_plain))
    out.append("\"").append(text).append("\"");
  else
    out += node::dumped(text);
}

// Of each: whether the person is busy for it and for another one at once.
std::vector<bool> conflicts_in(const std::vector<Shown>& shown) {
  std::vector<bool> conflicts(shown.size());
  const Shown* longest = nullptr;
  for (const Shown& one : shown) {
    if (!one.is_busy || one.span.start == one.span.end) continue;
    if (longest != nullptr && longest->span.overlaps(one.span))
      conflicts[static_cast<std::size_t>(&one - shown.data())] =
          conflicts[static_cast<std::size_t>(longest - shown.data())] = true;
    if (longest == nullptr || longest->span.end < one.span.end) longest = &one;
  }
  return conflicts;
}

}  // namespace

Fields event_fields(std::string_view body) {
  return Fields::of(
      body, {"name", "title", "description", "location", "start", "end", "zone", "free", "rule",
             "excluded", "changed", "room", "people", "groups", "edition"});
}

Save save_of(const Fields& fields, const std::string& id, const Event& before, Zones& zones) {
  Save save{id, before.plan};
  Plan& plan = save.plan;
  const std::string label = fields.text("zone", plan.zone.label);
  if (label != plan.zone.label || zones.find(label) != nullptr) plan.zone = zones.need(label);
  plan.wording = wording_of(fields, plan.wording);
  if (fields.has("start")) plan.is_all_day = stated_in(fields.text("start"), "start").is_date;
  if (plan.is_all_day != before.plan.is_all_day) plan.length = plan.is_all_day ? one_day : 3600;
  std::tie(plan.start, plan.length) = time_of(fields, plan, plan.start, plan.length);
  plan.leaves_free = fields.flag("free", plan.leaves_free);
  plan.room = lower(fields.text("room", plan.room));
  if (const std::string rule = fields.text("rule", ""); fields.has("rule"))
    plan.rule = rule.empty() ? std::nullopt : std::optional(rule_in(rule, plan));
  read_exceptions(fields, before.plan, plan);
  put_in(plan, Zone(plan.zone));

  save.teams = fields.has("groups") ? fields.texts("groups") : before.teams;
  for (const std::string& person : fields.texts("people")) save.people.push_back(lower(person));
  for (const Guest& guest : before.guests) {
    if (!fields.has("people") && guest.team.empty()) save.people.push_back(guest.person);
  }
  save.expected.edition = fields.number("edition").value_or(before.edition);
  return save;
}

Json event_json(const std::string& viewer, const std::string& id, const Event& event) {
  const Plan& plan = event.plan;
  Json json{{"id", id},
            {"organizer", organizer_of(id)},
            {"title", plan.wording.title},
            {"description", plan.wording.description},
            {"location", plan.wording.location}};
  add_time(json, plan, plan.start, plan.length);
  json.update({{"zone", plan.zone.label},
               {"free", plan.leaves_free},
               {"rule", plan.rule ? rule_text(*plan.rule, plan) : ""},
               {"excluded", days_json(plan.excluded)},
               {"changed", Json::array()},
               {"room", plan.room},
               {"lacks_room", days_json(event.hold.lacking)},
               {"groups", event.teams},
               {"guests", Json::array()},
               {"sequence", event.sequence},
               {"edition", event.edition}});
  if (plan.rule && !plan.room.empty() && event.hold.span.end > now())
    json["room_until"] = moment_text(event.hold.span.end);
  for (const Changed& one : plan.changed) {
    Json& own = json["changed"].emplace_back(Json{{"day", day_text(one.day)}});
    add_time(own, plan, one.start, one.length);
    if (one.wording.title != plan.wording.title) own["title"] = one.wording.title;
    if (one.wording.description != plan.wording.description)
      own["description"] = one.wording.description;
    if (one.wording.location != plan.wording.location) own["location"] = one.wording.location;
  }
  for (const Guest& guest : event.guests) {
    if (sees(viewer, id, event, guest))
      json["guests"].push_back(
          {{"person", guest.person}, {"answer", name_of(guest.answer)}, {"group", guest.team}});
  }
  return json;
}

std::string instances_text(const std::string& viewer, const std::vector<Shown>& shown) {
  const std::vector<bool> conflicts = conflicts_in(shown);
  const Moment present = now();
  std::string out = "[";
  for (std::size_t place = 0; place < shown.size(); ++place) {
    const Shown& one = shown[place];
    const Plan& plan = one.event->plan;
    const auto time = [&](Moment moment) {
      return plan.is_all_day ? day_text(wall_at(plan.zone, moment).day()) : moment_text(moment);
    };
    out += place == 0 ? R"({"id":)" : R"(,{"id":)";
    add_quoted(out, *one.id);
    out += R"(,"title":)";
    add_quoted(out, (one.changed != nullptr ? one.changed->wording : plan.wording).title);
    out.append(R"(,"start":")")
        .append(time(one.span.start))
        .append(R"(","end":")")
        .append(time(one.span.end))
        .append("\"");
    if (plan.rule) out.append(R"(,"day":")").append(day_text(one.day)).append("\"");
    if (const Guest* const own = one.event->guest(viewer))
      out.append(R"(,"answer":")").append(name_of(own->answer)).append("\"");
    if (!plan.room.empty()) add_quoted(out.append(R"(,"room":)"), plan.room);
    if (!plan.room.empty() && one.span.end > present && !holds_room(*one.event, one))
      out += R"(,"lacks_room":true)";
    out += conflicts[place] ? R"(,"conflict":true})" : "}";
  }
  return out + "]";
}

Json spans_json(const std::vector<Span>& spans) {
  Json list = Json::array();
  for (const Span span : spans)
    list.push_back({{"start", moment_text(span.start)}, {"end", moment_text(span.end)}});
  return list;
}

Json days_json(const std::vector<Day>& days) {
  Json list = Json::array();
  for (const Day day : days) list.push_back(day_text(day));
  return list;
}

}  // namespace lockstep::agenda
