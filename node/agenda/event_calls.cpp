// The calls of the JSON API about events, free times and notices.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/agenda/meetings.hpp"
#include "node/agenda/calls.hpp"
#include "node/agenda/event_json.hpp"
#include "node/agenda/renewal.hpp"
#include "node/agenda/times.hpp"
#include "node/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_warnings = 10, most_asked = 100;
constexpr Seconds longest_busy = 366 * one_day;

// Days and times without an offset are of the asker's zone.
Span window_of(const Visit& visit) {
  const Zone* const own = visit.house.zones.find(visit.who->person.zone);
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

// When the person is busy already. Whoever has too much for an answer is not warned, and not
// refused.
Json warnings_of(const Calendar& calendar, const std::string& id, const Event& event) {
  std::vector<Instance> own;
  const Moment from =
      event.plan.rule ? std::max(now(), reach_of(event).start) : reach_of(event).start;
  if (!event.plan.leaves_free)
    add_instances(event, {from, std::min(from + longest_busy, last_day * one_day)}, own);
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

void save_event(const Visiting& visit, const Calendar& calendar, Save save, unsigned status) {
  const auto event = event_of(save.plan);
  if (const auto* refusal = std::get_if<Refusal>(&event)) throw trouble_of(*refusal);
  Json answer{{"id", save.id}, {"busy", warnings_of(calendar, save.id, std::get<Event>(event))}};
  visit->command(std::move(save),
                 [visit, status, told = std::move(answer)](const Done& done) mutable {
                   told["number"] = done.number;
                   visit->reply(status, told);
                 });
}

void busy_of_room(const Visiting& visit, const std::string& room, Span window, const Fail& fail,
                  std::function<void(std::vector<Span>)> then) {
  std::vector<std::string> keys;
  for (std::int64_t week = week_of(window.start); week <= week_of(window.end - 1); ++week)
    keys.push_back(week_key(room, week));
  visit->house.cluster.read_all(
      keys, fail, [keys, window, next = std::move(then)](std::vector<Cluster::Value>&& values) {
        std::vector<Span> busy;
        for (std::size_t place = 0; place < keys.size(); ++place) {
          const Cluster::Value& value = values[place];
          for (const Booking& one :
               (value ? record_in<Week>(keys[place], *value) : Week{}).bookings)
            busy.push_back(
                {std::max(one.span.start, window.start), std::min(one.span.end, window.end)});
        }
        next(merged(std::move(busy)));
      });
}

Json busy_json(const std::map<std::string, std::vector<Span>>& busy, Span window) {
  Json each = Json::object();
  std::vector<Span> all, free;
  for (const auto& [name, spans] : busy) {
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
  visit->with_calendar([visit, window = window_of(*visit)](const Calendar& calendar) {
    visit->answer({200, "application/json",
                   fmt::format("{{\"number\":{},\"events\":{}}}\n", calendar.feed.number,
                               instances_text(calendar.owner, calendar.shown_in(window)))});
  });
}

void make_event(const Visiting& visit) {
  const Fields fields = event_fields(visit->request.body);
  if (!fields.has("start")) throw malformed("an event needs a start, as 2027-01-04T09:30");
  const std::string id = event_id(
      visit->who->name, fields.has("name") ? fields.text("name") : new_secret().substr(0, 20));
  const Event blank{{.uid = id,
                     .zone = visit->house.zones.need(fields.text("zone", visit->who->person.zone)),
                     .length = 3600}};
  visit->with_calendar(
      [visit, save = save_of(fields, id, blank, visit->house.zones)](
          const Calendar& calendar) mutable { save_event(visit, calendar, std::move(save), 201); });
}

void show_event(const Visiting& visit) {
  visit->with_calendar([visit](const Calendar& calendar) {
    const std::string& id = visit->names.at(0);
    visit->reply(200, event_json(calendar.owner, id, event_in(calendar, id)));
  });
}

void change_event(const Visiting& visit) {
  visit->with_calendar(
      [visit, fields = event_fields(visit->request.body)](const Calendar& calendar) {
        const std::string& id = visit->names.at(0);
        if (fields.has("name")) throw malformed("an event keeps its name; leave that out");
        save_event(visit, calendar, save_of(fields, id, event_in(calendar, id), visit->house.zones),
                   200);
      });
}

void cancel_event(const Visiting& visit) {
  visit->command(Cancel{visit->names.at(0)},
                 [visit](const Done& /*done*/) { visit->answer({204}); });
}

void answer_event(const Visiting& visit) {
  const Fields fields = Fields::of(visit->request.body, {"answer", "sequence"});
  Reply reply{visit->names.at(0), Answer::open, fields.number("sequence")};
  for (const Answer one : {Answer::accepted, Answer::declined, Answer::tentative}) {
    if (name_of(one) == fields.text("answer")) reply.answer = one;
  }
  if (reply.answer == Answer::open)
    throw malformed("the answer is accepted, declined or tentative");
  visit->with_calendar([visit, reply](const Calendar& calendar) {
    const Event& event = event_in(calendar, reply.id);
    const Json busy =
        reply.answer == Answer::declined ? Json::array() : warnings_of(calendar, reply.id, event);
    visit->command(reply, [visit, busy](const Done& done) {
      visit->reply(200, {{"busy", busy}, {"number", done.number}});
    });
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
    visit->house.calendars.get(
        names[place], stop, [visit, window, stop, take](const Calendar& calendar) {
          calendar.feed.is_room ? busy_of_room(visit, calendar.owner, window, stop, take)
                                : take(calendar.busy_in(window));
        });
  };
  run_jobs(names.size(), 8, visit->fail, one,
           [visit, busy, window] { visit->reply(200, busy_json(*busy, window)); });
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
