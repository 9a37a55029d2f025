// The calls of the JSON API about events, free times and notices.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/agenda/meetings.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/series.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/event_edits.hpp"
#include "node/services/agenda/event_json.hpp"
#include "node/services/agenda/renewal.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_warnings = 10, most_asked = 100;
constexpr Seconds longest_busy = 366 * one_day;

// Days and times without an offset are of the asker's zone.
Span window_of(const Visit& visit) {
  const auto own = visit.house.zones.find(visit.who->person.zone);
  const auto edge = [&](const char* name) {
    const std::string* const said = visit.request.parameter(name);
    if (said == nullptr)
      throw malformed("from and to are required, as in ?from=2027-01-01&to=2027-02-01");
    return moment_of(own != nullptr ? *own : Zone{}, stated_in(*said, name));
  };
  const Span window{edge("from"), edge("to")};
  if (window.start >= window.end) throw malformed("from is not before to");
  return window;
}

const Event& event_in(const Calendar& calendar, const std::string& id) {
  const Listed* const listed = calendar.find(id);
  if (listed == nullptr) throw trouble_of({Why::no_event, id.substr(0, 250)});
  return *listed->event;
}

// The part of a series that a request is about.
struct Selection {
  enum class Scope : std::uint8_t { one, following, all };
  Scope scope = Scope::all;
  std::optional<Day> day = {};
  Wall cut = {};  // the original start of that occurrence

  [[nodiscard]] bool has(const Plan& plan, Day id) const {
    return scope == Scope::all || id == day ||
           (scope == Scope::following && original_start(plan, id) > cut);
  }
};
using Scope = Selection::Scope;

Selection selection_of(const Visit& visit, const Event& event) {
  const std::string* const day = visit.request.parameter("day");
  const std::string* const said = visit.request.parameter("scope");
  const std::string scope = said != nullptr ? *said : day != nullptr ? "this" : "all";
  if (scope != "all" && (day == nullptr || (scope != "this" && scope != "following")))
    throw malformed("scope is this, following or all, as in ?day=2027-01-04&scope=following");
  if (day == nullptr) return {};
  const Day id = occurrence_in(*day, event.plan, "day");
  const Occurrences all(event);
  if (!all.has(id))
    throw Trouble(
        404, "no_event",
        "the event has no occurrence " + cited(*day) + "; use a day that GET /events lists");
  if (!recurs(event.plan)) return {};
  const Wall cut = original_start(event.plan, id);
  if (scope == "this") return {Scope::one, id, cut};
  return {scope == "all" || all.between(first_wall, cut, 1).empty() ? Scope::all : Scope::following,
          id, cut};
}

// When the person is busy already. Whoever has too much for an answer is not warned, and not
// refused.
Json warnings_of(const Calendar& calendar, const std::string& id, const Event& event,
                 const Selection& part) {
  std::vector<Instance> own;
  const Moment from = part.scope != Scope::all
                          ? time_on(event.plan, *part.day).first.seconds - one_day
                      : recurs(event.plan) ? std::max(now(), reach_of(event).start)
                                           : reach_of(event).start;
  add_instances(event, {from, std::min(from + longest_busy, last_day * one_day)}, own);
  std::erase_if(own, [&](const Instance& one) {
    const Details details(event.plan, one.changed);
    return details.leaves_free || details.is_cancelled || !part.has(event.plan, one.day);
  });
  Span all{INT64_MAX, INT64_MIN};
  for (const Instance& one : own)
    all = {std::min(all.start, one.span.start), std::max(all.end, one.span.end)};
  std::vector<Span> busy;
  if (own.empty()) return Json::array();
  bool is_known = true;
  attempt([&](const Trouble& /*too_much*/) { is_known = false; },
          [&] { busy = calendar.busy_in(all, id); });
  std::erase_if(busy, [&](Span span) {
    return std::none_of(own.begin(), own.end(),
                        [span](const Instance& one) { return one.span.overlaps(span); });
  });
  busy.resize(std::min(busy.size(), most_warnings));
  return is_known ? spans_json(busy) : Json();
}

// Sends the command, and answers with `body` and the number of the change.
Background::Step reporting(const Visiting& visit, Wish wish, unsigned status, Json body) {
  return [visit, status, own = std::move(wish), json = std::move(body)]() mutable {
    visit->command(std::move(own),
                   [visit, status, told = std::move(json)](const Done& done) mutable {
                     told["number"] = done.number;
                     visit->reply(status, told);
                   });
  };
}

Json saved_json(const Calendar& calendar, const std::string& replaced_id, const Save& save,
                const Selection& part = {}) {
  const auto event = event_of(save.plan);
  if (const auto* refusal = std::get_if<Refusal>(&event)) throw trouble_of(*refusal);
  return {{"id", save.id},
          {"busy", warnings_of(calendar, replaced_id, std::get<Event>(event), part)}};
}

Background::Step change_in(const Visiting& visit, const Calendar& calendar) {
  const Fields fields = event_fields(visit->request.body);
  if (fields.has("name")) throw malformed("an event keeps its name; leave that out");
  const std::string& id = visit->names.at(0);
  Event event = event_in(calendar, id);
  if (organizer_of(id) != calendar.owner) throw trouble_of({Why::forbidden, id});
  // The id of a split's second part depends on the request, so that a repetition is recognized.
  const std::string request =
      fmt::format("{} {} {}", fields.number("edition").value_or(event.edition),
                  visit->request.target, visit->request.body);
  const std::string rest_id = event_id(calendar.owner, digest_of(request).substr(0, 20));
  if (const Listed* const made = calendar.find(rest_id))
    return answering(visit,
                     json_response(200, {{"id", rest_id},
                                         {"busy", warnings_of(calendar, rest_id, *made->event, {})},
                                         {"number", made->number}}));
  const Selection part = selection_of(*visit, event);
  Zones& zones = visit->house.zones;
  if (part.scope == Scope::one) {
    const Save save = edit_occurrence(fields, id, event, *part.day, zones);
    return reporting(visit, save, 200, saved_json(calendar, id, save, part));
  }
  if (part.scope == Scope::all) {
    const Save save = edit_series(fields, id, event, zones, part.day);
    return reporting(visit, save, 200, saved_json(calendar, id, save));
  }
  event.plan = part_from(event, part.cut);
  event.plan.uid = rest_id;
  const Save rest = edit_series(fields, rest_id, event, zones, part.day);
  return reporting(visit, Split{id, *part.day, rest}, 200, saved_json(calendar, id, rest));
}

Respond response_for(const std::string& id, const Selection& part, Answer answer, bool leaves) {
  const Response response{*part.day, answer, leaves};
  return part.scope == Scope::one ? Respond{.id = id, .responses = {response}}
                                  : Respond{.id = id, .onwards = response};
}

Wish deletion_of(const Visit& visit, const Calendar& calendar) {
  const std::string& id = visit.names.at(0);
  const Event& event = event_in(calendar, id);
  const Selection part = selection_of(visit, event);
  if (part.scope == Scope::all || Occurrences(event).between(first_wall, end_wall, 2).size() < 2)
    return Cancel{id, {.edition = event.edition}};
  if (organizer_of(id) != calendar.owner) return response_for(id, part, Answer::declined, true);
  Save save = unchanged(id, event);
  if (part.scope == Scope::following) {
    save.plan = part_before(event, part.cut);
    return save;
  }
  save.plan.excluded.push_back(*part.day);
  sort_unique(save.plan.excluded);
  std::erase_if(save.plan.changed, [&](const Changed& one) { return one.day == *part.day; });
  return save;
}

std::vector<Span> booked_in(Span window, const std::vector<std::string>& keys,
                            const std::vector<Cluster::Value>& weeks) {
  std::vector<Span> busy;
  for (std::size_t place = 0; place < keys.size(); ++place) {
    if (!weeks[place]) continue;
    for (const Booking& one : record_in<Week>(keys[place], *weeks[place]).bookings)
      busy.push_back({std::max(one.span.start, window.start), std::min(one.span.end, window.end)});
  }
  return merged(std::move(busy));
}

void find_busy(const Visiting& visit, const Calendar& calendar, Span window, const Fail& fail,
               const std::function<void(std::vector<Span>)>& then) {
  std::vector<std::string> keys;
  for (std::int64_t week = week_of(window.start);
       calendar.feed.is_room && week <= week_of(window.end - 1); ++week)
    keys.push_back(week_key(calendar.owner, week));
  visit->house.cluster.read_all(
      keys, fail,
      [=, snapshot = calendar.shared_from_this()](std::vector<Cluster::Value>&& values) {
        visit->house.background.run(visit->who->name, fail, [=, weeks = std::move(values)] {
          return [then, busy = keys.empty() ? snapshot->busy_in(window)
                                            : booked_in(window, keys, weeks)] { then(busy); };
        });
      });
}

Json busy_json(const std::map<std::string, std::vector<Span>>& busy, Span window) {
  Json each = Json::object();
  std::vector<Span> all, free;
  for (const auto& [name, spans] : busy) {
    if (all.size() + spans.size() > 10 * most_shown)
      throw trouble_of({Why::too_many, "an answer has at most 500000 busy times; ask for less"});
    each[name] = spans_json(spans);
    all.insert(all.end(), spans.begin(), spans.end());
  }
  Moment from = window.start;
  for (const Span span : merged(std::move(all)))
    free.push_back({std::exchange(from, span.end), span.start});
  free.push_back({from, window.end});
  return {{"busy", std::move(each)}, {"free", spans_json(merged(std::move(free)))}};
}

}  // namespace

void list_events(const Visiting& visit) {
  work_on_calendar(visit, [visit, window = window_of(*visit)](const Calendar& calendar) {
    return answering(visit,
                     {200, "application/json",
                      fmt::format("{{\"number\":{},\"events\":{}}}\n", calendar.feed.number,
                                  instances_text(calendar.owner, calendar.shown_in(window)))});
  });
}

void make_event(const Visiting& visit) {
  work_on_calendar(visit, [visit, random = new_secret().substr(0, 20)](const Calendar& calendar) {
    const Fields fields = event_fields(visit->request.body);
    if (!fields.has("start")) throw malformed("an event needs a start, as 2027-01-04T09:30");
    const std::string id =
        event_id(calendar.owner, fields.has("name") ? fields.text("name") : random);
    Zones& zones = visit->house.zones;
    const Event blank{{.uid = id,
                       .zone = zones.need(fields.text("zone", visit->who->person.zone)),
                       .length = 3600}};
    const Save save = edit_series(fields, id, blank, zones);
    return reporting(visit, save, 201, saved_json(calendar, id, save));
  });
}

void show_event(const Visiting& visit) {
  work_on_calendar(visit, [visit](const Calendar& calendar) {
    const std::string& id = visit->names.at(0);
    const Event& event = event_in(calendar, id);
    return answering(visit,
                     json_response(200, event_json(id, event, selection_of(*visit, event).day)));
  });
}

void change_event(const Visiting& visit) {
  work_on_calendar(visit, [visit](const Calendar& calendar) { return change_in(visit, calendar); });
}

void cancel_event(const Visiting& visit) {
  if (visit->request.query.empty()) return commanding(visit, Cancel{visit->names.at(0)}, 204)();
  work_on_calendar(visit, [visit](const Calendar& calendar) {
    return commanding(visit, deletion_of(*visit, calendar), 204);
  });
}

void answer_event(const Visiting& visit) {
  const Fields fields = Fields::of(visit->request.body, {"answer", "sequence"});
  Reply reply{visit->names.at(0), Answer::open, fields.number("sequence")};
  for (const Answer one : {Answer::accepted, Answer::declined, Answer::tentative}) {
    if (name_of(one) == fields.text("answer")) reply.answer = one;
  }
  if (reply.answer == Answer::open)
    throw malformed("the answer is accepted, declined or tentative");
  work_on_calendar(visit, [visit, reply](const Calendar& calendar) {
    const Event& event = event_in(calendar, reply.id);
    const Selection part = selection_of(*visit, event);
    const Json body{{"busy", reply.answer == Answer::declined
                                 ? Json::array()
                                 : warnings_of(calendar, reply.id, event, part)}};
    if (part.scope == Scope::all) return reporting(visit, reply, 200, body);
    Respond wish = response_for(reply.id, part, reply.answer, false);
    wish.sequence = reply.sequence;
    return reporting(visit, std::move(wish), 200, body);
  });
}

void show_busy(const Visiting& visit) {
  const Span window = window_of(*visit);
  const std::string* const said = visit->request.parameter("of");
  std::vector<std::string> names;
  for (const std::string_view name : split(said != nullptr ? std::string_view(*said) : "", ','))
    names.push_back(lower(name));
  if (names.empty() || names.size() > most_asked || window.end - window.start > longest_busy)
    throw malformed("name 1 to 100 people or rooms, as in of=ana,zoe, and a year at most");
  const auto busy = std::make_shared<std::map<std::string, std::vector<Span>>>();
  const auto one = [visit, names, window, busy](std::size_t place, const Fail& stop,
                                                const std::function<void()>& next) {
    const auto take = [busy, name = names[place], next](std::vector<Span> spans) {
      (*busy)[name] = std::move(spans);
      next();
    };
    visit->house.calendars.get(names[place], stop,
                               [visit, window, stop, take](const Calendar& calendar) {
                                 find_busy(visit, calendar, window, stop, take);
                               });
  };
  run_jobs(names.size(), 8, visit->fail, one, [visit, busy, window] {
    visit->house.background.run(visit->who->name, visit->fail, [=] {
      return answering(visit, json_response(200, busy_json(*busy, window)));
    });
  });
}

void show_notices(const Visiting& visit) {
  const std::string* const said = visit->request.parameter("after");
  const auto after = said != nullptr ? number_in<std::uint64_t>(*said) : std::nullopt;
  if (said != nullptr && !after) throw malformed("after is the number of an earlier answer, or 0");
  visit->with_calendar([visit, after](const Calendar& calendar) {
    visit->reply(200, notices_json(calendar, after));
  });
}

void renew(const Visiting& visit) {
  renew_all(visit->house.cluster, visit->house.zones, visit->fail, [visit](const Renewed& renewed) {
    Json collisions = Json::array();
    for (const auto& [id, days] : renewed.collisions)
      collisions.push_back({{"event", id}, {"days", days_json(days)}});
    visit->reply(200, {{"renewed", renewed.events},
                       {"forgotten", renewed.forgotten},
                       {"collisions", collisions}});
  });
}

}  // namespace lockstep::agenda
