#include "node/services/agenda/event_json.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/agenda/occurrences.hpp"
#include "node/services/agenda/event_edits.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

void add_time(Json& json, const Zone& zone, std::pair<Wall, Seconds> time, bool is_all_day) {
  const auto [start, length] = time;
  json["start"] = is_all_day ? day_text(start.day()) : wall_text(start);
  json["end"] = is_all_day ? day_text(start.day() + length / one_day)
                           : wall_text(wall_at(zone, moment_of(zone, start) + length));
}

Json changed_json(const Event& event, const Changed& one) {
  const Plan& plan = event.plan;
  Json own{{"day", occurrence_text(one.day)}};
  add_time(own, plan.zone, {one.start, one.length}, Details(plan, &one).is_all_day);
  if (one.wording.title != plan.wording.title) own["title"] = one.wording.title;
  if (one.wording.description != plan.wording.description)
    own["description"] = one.wording.description;
  if (one.wording.location != plan.wording.location) own["location"] = one.wording.location;
  if (one.room) own["room"] = *one.room;
  if (one.leaves_free) own["free"] = *one.leaves_free;
  if (one.is_cancelled) own["cancelled"] = *one.is_cancelled;
  if (!one.invited.empty() || !one.uninvited.empty()) own["people"] = people_at(event, &one);
  return own;
}

Json guest_json(const Guest& guest, std::optional<Day> day) {
  Json json{{"person", guest.person},
            {"answer", name_of(day ? answer_on(guest, *day) : guest.answer)},
            {"group", guest.team}};
  if (day) return json;
  for (const Response& one : guest.responses)
    json["answers"].push_back({{"day", occurrence_text(one.day)}, {"answer", name_of(one.answer)}});
  return json;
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

Json event_json(const std::string& id, const Event& event, std::optional<Day> day) {
  const Plan& plan = event.plan;
  if (!day && plan.lacks_series && !plan.changed.empty()) day = plan.changed.front().day;
  const Details details(plan, day ? find_day(plan.changed, *day) : nullptr);
  Json json{{"id", id},
            {"organizer", organizer_of(id)},
            {"title", details.wording.title},
            {"description", details.wording.description},
            {"location", details.wording.location}};
  if (day) json["day"] = occurrence_text(*day);
  add_time(json, plan.zone, day ? time_on(plan, *day) : std::pair(plan.start, plan.length),
           details.is_all_day);
  json.update({{"zone", plan.zone.label},
               {"free", details.leaves_free},
               {"cancelled", details.is_cancelled},
               {"rule", plan.rule ? rule_text(*plan.rule, plan) : ""},
               {"added", days_json(plan.added)},
               {"excluded", days_json(plan.excluded)},
               {"changed", Json::array()},
               {"room", details.room},
               {"lacks_room", days_json(event.hold.lacking)},
               {"groups", event.teams},
               {"guests", Json::array()},
               {"sequence", event.sequence},
               {"edition", event.edition}});
  if (recurs(plan) && !plan.room.empty() && event.hold.span.end > now())
    json["room_until"] = moment_text(event.hold.span.end);
  for (const Changed& one : plan.changed) json["changed"].push_back(changed_json(event, one));
  for (const Guest& guest : event.guests) {
    if (details.invites(guest)) json["guests"].push_back(guest_json(guest, day));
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
    const Details details(plan, one.changed);
    limit_answer(out.size());
    const auto time = [&](Moment moment) {
      return details.is_all_day ? day_text(wall_at(plan.zone, moment).day()) : moment_text(moment);
    };
    out += place == 0 ? R"({"id":)" : R"(,{"id":)";
    add_quoted(out, *one.id);
    out += R"(,"title":)";
    add_quoted(out, details.wording.title);
    out.append(R"(,"start":")")
        .append(time(one.span.start))
        .append(R"(","end":")")
        .append(time(one.span.end))
        .append("\"");
    if (recurs(plan)) out.append(R"(,"day":")").append(occurrence_text(one.day)).append("\"");
    if (const Guest* const own = one.event->guest(viewer))
      out.append(R"(,"answer":")").append(name_of(answer_on(*own, one.day))).append("\"");
    if (!details.room.empty()) add_quoted(out.append(R"(,"room":)"), details.room);
    if (details.is_cancelled)
      out += R"(,"cancelled":true)";
    else if (!details.room.empty() && one.span.end > present && !holds_room(*one.event, one))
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
  for (const Day day : days) list.push_back(occurrence_text(day));
  return list;
}

}  // namespace lockstep::agenda
