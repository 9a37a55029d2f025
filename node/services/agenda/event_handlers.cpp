// The calls of the JSON API about events, free times and notices.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "core/agenda/meetings.hpp"
#include "core/agenda/occurrences.hpp"
#include "core/agenda/series.hpp"
#include "node/services/agenda/event_edits.hpp"
#include "node/services/agenda/event_json.hpp"
#include "node/services/agenda/handlers.hpp"
#include "node/services/agenda/renewal.hpp"
#include "node/services/agenda/times.hpp"
#include "node/services/agenda/words.hpp"

namespace lockstep::agenda {
namespace {

constexpr std::size_t most_warnings = 10, most_asked = 100;
constexpr Seconds longest_busy = 366 * one_day;

// Days and times without an offset are of the asker's zone.
Span window_of(const RequestContext& context) {
  const auto own = context.house.zones.find(context.who->person.zone);
  const auto edge = [&](const char* name) {
    const std::string* const said = context.request.parameter(name);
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
  if (listed == nullptr) throw api_error_of({Why::no_event, id.substr(0, 250)});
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

Selection selection_of(const RequestContext& context, const Event& event) {
  const std::string* const day = context.request.parameter("day");
  const std::string* const said = context.request.parameter("scope");
  const std::string scope = said != nullptr ? *said : day != nullptr ? "this" : "all";
  if (scope != "all" && (day == nullptr || (scope != "this" && scope != "following")))
    throw malformed("scope is this, following or all, as in ?day=2027-01-04&scope=following");
  if (day == nullptr) return {};
  const Day id = occurrence_in(*day, event.plan, "day");
  const Occurrences all(event);
  if (!all.has(id))
    throw ApiError(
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
  attempt([&](const ApiError& /*too_much*/) { is_known = false; },
          [&] { busy = calendar.busy_in(all, id); });
  std::erase_if(busy, [&](Span span) {
    return std::none_of(own.begin(), own.end(),
                        [span](const Instance& one) { return one.span.overlaps(span); });
  });
  busy.resize(std::min(busy.size(), most_warnings));
  return is_known ? spans_json(busy) : Json();
}

// Sends the command, and answers with `body` and the number of the change.
Background::Step reporting(const SharedContext& context, Wish wish, unsigned status, Json body) {
  return [context, status, own = std::move(wish), json = std::move(body)]() mutable {
    context->command(std::move(own),
                     [context, status, told = std::move(json)](const Done& done) mutable {
                       told["number"] = done.number;
                       context->reply(status, told);
                     });
  };
}

Json saved_json(const Calendar& calendar, const std::string& replaced_id, const Save& save,
                const Selection& part = {}) {
  const auto event = event_of(save.plan);
  if (const auto* refusal = std::get_if<Refusal>(&event)) throw api_error_of(*refusal);
  return {{"id", save.id},
          {"busy", warnings_of(calendar, replaced_id, std::get<Event>(event), part)}};
}

Background::Step change_in(const SharedContext& context, const Calendar& calendar) {
  const Fields fields = event_fields(context->request.body);
  if (fields.has("name")) throw malformed("an event keeps its name; leave that out");
  const std::string& id = context->names.at(0);
  Event event = event_in(calendar, id);
  if (organizer_of(id) != calendar.owner) throw api_error_of({Why::forbidden, id});
  // The id of a split's second part depends on the request, so that a repetition is recognized.
  const std::string request =
      fmt::format("{} {} {}", fields.number("edition").value_or(event.edition),
                  context->request.target, context->request.body);
  const std::string rest_id = event_id(calendar.owner, digest_of(request).substr(0, 20));
  if (const Listed* const made = calendar.find(rest_id))
    return answering(context,
                     json_response(200, {{"id", rest_id},
                                         {"busy", warnings_of(calendar, rest_id, *made->event, {})},
                                         {"number", made->number}}));
  const Selection part = selection_of(*context, event);
  Zones& zones = context->house.zones;
  if (part.scope == Scope::one) {
    const Save save = edit_occurrence(fields, id, event, *part.day, zones);
    return reporting(context, save, 200, saved_json(calendar, id, save, part));
  }
  if (part.scope == Scope::all) {
    const Save save = edit_series(fields, id, event, zones, part.day);
    return reporting(context, save, 200, saved_json(calendar, id, save));
  }
  event.plan = part_from(event, part.cut);
  event.plan.uid = rest_id;
  const Save rest = edit_series(fields, rest_id, event, zones, part.day);
  return reporting(context, Split{id, *part.day, rest}, 200, saved_json(calendar, id, rest));
}

Respond response_for(const std::string& id, const Selection& part, Answer answer, bool leaves) {
  const Response response{*part.day, answer, leaves};
  return part.scope == Scope::one ? Respond{.id = id, .responses = {response}}
                                  : Respond{.id = id, .onwards = response};
}

Wish deletion_of(const RequestContext& context, const Calendar& calendar) {
  const std::string& id = context.names.at(0);
  const Event& event = event_in(calendar, id);
  const Selection part = selection_of(context, event);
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

void find_busy(const SharedContext& context, const Calendar& calendar, Span window,
               const Fail& fail, const std::function<void(std::vector<Span>)>& then) {
  std::vector<std::string> keys;
  for (std::int64_t week = week_of(window.start);
       calendar.feed.is_room && week <= week_of(window.end - 1); ++week)
    keys.push_back(week_key(calendar.owner, week));
  context->house.cluster.read_all(
      keys, fail,
      [=, snapshot = calendar.shared_from_this()](std::vector<Cluster::Value>&& values) {
        context->house.background.run(context->who->name, fail, [=, weeks = std::move(values)] {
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
      throw api_error_of({Why::too_many, "an answer has at most 500000 busy times; ask for less"});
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

void list_events(const SharedContext& context) {
  work_on_calendar(context, [context, window = window_of(*context)](const Calendar& calendar) {
    return answering(context,
                     {200, "application/json",
                      fmt::format("{{\"number\":{},\"events\":{}}}\n", calendar.feed.number,
                                  instances_text(calendar.owner, calendar.shown_in(window)))});
  });
}

void make_event(const SharedContext& context) {
  work_on_calendar(
      context, [context, random = new_secret().substr(0, 20)](const Calendar& calendar) {
        const Fields fields = event_fields(context->request.body);
        if (!fields.has("start")) throw malformed("an event needs a start, as 2027-01-04T09:30");
        const std::string id =
            event_id(calendar.owner, fields.has("name") ? fields.text("name") : random);
        Zones& zones = context->house.zones;
        const Event blank{{.uid = id,
                           .zone = zones.need(fields.text("zone", context->who->person.zone)),
                           .length = 3600}};
        const Save save = edit_series(fields, id, blank, zones);
        return reporting(context, save, 201, saved_json(calendar, id, save));
      });
}

void show_event(const SharedContext& context) {
  work_on_calendar(context, [context](const Calendar& calendar) {
    const std::string& id = context->names.at(0);
    const Event& event = event_in(calendar, id);
    return answering(context,
                     json_response(200, event_json(id, event, selection_of(*context, event).day)));
  });
}

void change_event(const SharedContext& context) {
  work_on_calendar(context,
                   [context](const Calendar& calendar) { return change_in(context, calendar); });
}

void cancel_event(const SharedContext& context) {
  if (context->request.query.empty())
    return commanding(context, Cancel{context->names.at(0)}, 204)();
  work_on_calendar(context, [context](const Calendar& calendar) {
    return commanding(context, deletion_of(*context, calendar), 204);
  });
}

void answer_event(const SharedContext& context) {
  const Fields fields = Fields::of(context->request.body, {"answer", "sequence"});
  Reply reply{context->names.at(0), Answer::open, fields.number("sequence")};
  for (const Answer one : {Answer::accepted, Answer::declined, Answer::tentative}) {
    if (name_of(one) == fields.text("answer")) reply.answer = one;
  }
  if (reply.answer == Answer::open)
    throw malformed("the answer is accepted, declined or tentative");
  work_on_calendar(context, [context, reply](const Calendar& calendar) {
    const Event& event = event_in(calendar, reply.id);
    const Selection part = selection_of(*context, event);
    const Json body{{"busy", reply.answer == Answer::declined
                                 ? Json::array()
                                 : warnings_of(calendar, reply.id, event, part)}};
    if (part.scope == Scope::all) return reporting(context, reply, 200, body);
    Respond wish = response_for(reply.id, part, reply.answer, false);
    wish.sequence = reply.sequence;
    return reporting(context, std::move(wish), 200, body);
  });
}

void show_busy(const SharedContext& context) {
  const Span window = window_of(*context);
  const std::string* const said = context->request.parameter("of");
  std::vector<std::string> names;
  for (const std::string_view name : split(said != nullptr ? std::string_view(*said) : "", ','))
    names.push_back(lower(name));
  if (names.empty() || names.size() > most_asked || window.end - window.start > longest_busy)
    throw malformed("name 1 to 100 people or rooms, as in of=ana,zoe, and a year at most");
  const auto busy = std::make_shared<std::map<std::string, std::vector<Span>>>();
  const auto one = [context, names, window, busy](std::size_t place, const Fail& stop,
                                                  const std::function<void()>& next) {
    const auto take = [busy, name = names[place], next](std::vector<Span> spans) {
      (*busy)[name] = std::move(spans);
      next();
    };
    context->house.calendars.get(names[place], stop,
                                 [context, window, stop, take](const Calendar& calendar) {
                                   find_busy(context, calendar, window, stop, take);
                                 });
  };
  run_jobs(names.size(), 8, context->fail, one, [context, busy, window] {
    context->house.background.run(context->who->name, context->fail, [=] {
      return answering(context, json_response(200, busy_json(*busy, window)));
    });
  });
}

void show_notices(const SharedContext& context) {
  const std::string* const said = context->request.parameter("after");
  const auto after = said != nullptr ? number_in<std::uint64_t>(*said) : std::nullopt;
  if (said != nullptr && !after) throw malformed("after is the number of an earlier answer, or 0");
  context->with_calendar([context, after](const Calendar& calendar) {
    context->reply(200, notices_json(calendar, after));
  });
}

void renew(const SharedContext& context) {
  renew_all(context->house.cluster, context->house.zones, context->fail,
            [context](const Renewed& renewed) {
              Json collisions = Json::array();
              for (const auto& [id, days] : renewed.collisions)
                collisions.push_back({{"event", id}, {"days", days_json(days)}});
              context->reply(200, {{"renewed", renewed.events},
                                   {"forgotten", renewed.forgotten},
                                   {"collisions", collisions}});
            });
}

}  // namespace lockstep::agenda
