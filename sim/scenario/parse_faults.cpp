#include <algorithm>
#include <cmath>
#include <optional>
#include <string>

#include "sim/base/member_name.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_keys.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parser_tables.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/scenario/server_faults.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {

struct ParsedAction {
  // All that the readers of actions and triggers use, if there are no kinds, regions or platform.
  struct Context {
    const ProtocolFormat* format;
    std::uint32_t nodes, clients;
    bool fifo, has_event;
    friend bool operator==(const Context&, const Context&) = default;
  };
  Context context;
  FaultAction action;
  Trigger trigger;
};

namespace {

constexpr std::uint64_t most_strikes = 1'000'000;  // of one fault in one run
constexpr const char* fire_key = "fire";

// A protocol's own request of that name takes precedence.
bool means_timer(const std::string& key, const ParseContext& context) {
  return key == fire_key && std::ranges::count(context.format.verbs, key) == 0;
}

Tell read_fired_timer(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  Tell tell{read_nodes(need_who(reader), context), fire_key};
  const Value timer =
      key::need(reader, "timer", key::string, "The name of the timer, or its label in the trace.");
  reader.finish();
  tell.timer = timer.string();
  const std::string name = tell.timer.substr(0, tell.timer.find_first_of("({"));
  if (name.empty()) timer.fail("is empty; name a timer");
  if (const auto& definition = context.format.definition) {
    const std::vector<std::string>& known = definition->description().timers;
    if (!known.empty() && std::ranges::count(known, name) == 0)
      timer.fail(in_quotes(name) + " is not a timer of the protocol; " + suggestion(name, known));
  }
  return tell;
}

// The analysis of liveness needs a bound, which fewer than one in a million values exceed.
Duration bound_of_downtime(const Latency& lasts) {
  if (lasts.shape == Latency::Shape::uniform) return lasts.high;
  const double factor =
      lasts.shape == Latency::Shape::exponential ? 14 : std::exp(lasts.sigma_permille / 200.0);
  return Duration(std::llround(std::min(static_cast<double>(lasts.low.ns()) * factor,
                                        static_cast<double>(longest_duration.ns()))));
}

// "2 s", "1..5 s", or a distribution as for latencies.
void read_lasts(const Value& value, Fault& fault) {
  const std::string text = value.json().is_string() ? value.string() : "";
  const auto starts = [&](const char* shape) { return text.starts_with(shape); };
  if (starts("uniform") || starts("exponential") || starts("lognormal")) {
    fault.random_lasts = value.latency();
  } else if (text.find("..") != std::string::npos) {
    const DurationRange range = value.range();
    fault.random_lasts = Latency{Latency::Shape::uniform, range.low, range.high, 0};
  }
  fault.lasts =
      fault.random_lasts ? bound_of_downtime(*fault.random_lasts) : value.positive_duration();
  if (*fault.lasts <= Duration(0)) value.fail(R"(must be above zero; write it as "1..5 s")");
}

bool is_request(const FaultSpec& spec, const ParseContext& context) {
  return spec.yields_to_request &&
         std::ranges::count(context.format.verbs, std::string_view(spec.key)) > 0;
}

std::vector<std::string> action_names(const ParseContext& context) {
  std::vector<std::string> names;
  for (const FaultSpec* spec : context.tables->fault_specs()) {
    if (!is_request(*spec, context)) names.emplace_back(spec->key);
  }
  names.insert(names.end(), context.format.verbs.begin(), context.format.verbs.end());
  if (means_timer(fire_key, context)) names.emplace_back(fire_key);
  return names;
}

// {"who": "n1", "value": 42}, or just the targets if no argument is required.
Tell read_request(const std::string& verb, const Value& value, const ParseContext& context) {
  const bool has_arguments = value.json().is_object();
  std::optional<Document> empty;
  if (!has_arguments) empty.emplace(value.file(), Json::object(), Marks());
  Reader reader = has_arguments ? value.object() : Reader(*empty);
  Tell tell{read_nodes(has_arguments ? need_who(reader) : value, context), verb};
  try {
    const std::string arguments = context.format.read_arguments(verb, reader, context.nodes);
    if (!arguments.empty()) tell.verb += " " + arguments;
  } catch (const ScenarioError&) {
    if (has_arguments) throw;
    value.fail("this request needs arguments; write { \"who\": " + value.json().dump() + ", … }");
  }
  reader.finish();
  return tell;
}

// Usually only the action is left. Otherwise the reader must know all names, to suggest one.
std::vector<std::string> possible_actions(const Reader& reader, const ParseContext& context) {
  const std::string* const last = reader.last_key();
  const auto is_last = [&](const FaultSpec* spec) { return std::string_view(spec->key) == *last; };
  if (last != nullptr && (std::ranges::any_of(context.tables->fault_specs(), is_last) ||
                          std::ranges::count(context.format.verbs, *last) > 0))
    return {*last};
  return action_names(context);
}

FaultAction read_named_action(const std::string& key, const Value& value,
                              const ParseContext& context) {
  const FaultSpec* spec = context.tables->find_fault_spec(key);
  if (spec != nullptr && is_request(*spec, context)) spec = nullptr;
  if (spec != nullptr && spec->needs_disk && !context.format.has_records) {
    value.fail_at_key("the protocol " + context.format.name +
                      " stores nothing on disk; leave this out");
  }
  FaultAction action = spec != nullptr             ? spec->read(value, context)
                       : means_timer(key, context) ? read_fired_timer(value, context)
                                                   : read_tell(key, value, context);
  if (auto* restart = std::get_if<Restart>(&action)) {
    for (Target& target : restart->who) target.down = target.kind == Target::Kind::some;
  }
  return action;
}

// Reads the one action of the fault; returns its key.
std::string read_action(Reader& reader, const ParseContext& context, Fault& fault) {
  std::string found;
  for (const std::string& key : possible_actions(reader, context)) {
    const auto value = reader.take(key);
    if (!value) continue;
    if (!found.empty()) {
      value->fail_at_key("two actions in one fault, '" + found + "' and '" + key +
                         "'; split it into two faults");
    }
    found = key;
    fault.action = read_named_action(key, *value, context);
  }
  if (!found.empty()) return found;
  // Any other action has been read by now.
  if (const std::string* const key = reader.last_key();
      key != nullptr && !traits_for_servers(*key).key.empty() &&
      traits_for_servers(*key).variant_of.empty()) {
    reader.need(*key).fail_at_key(
        R"(applies only to unmodified servers ("protocol": "programs"); choose another action, )" +
        suggestion("", action_names(context)));
  }
  reader.finish();
  reader.fail("the fault has no action; add an action, " + suggestion("", action_names(context)));
}

Instant instant_of(const Value& value) { return Instant(value.duration().ns()); }

Instant read_within(const Value& value, Duration duration) {
  const Instant at = instant_of(value);
  if (at.since_start() >= duration) {
    value.fail("not before the end of the scenario, " + to_text(duration) +
               "; make it earlier or the duration longer");
  }
  return at;
}

void read_window(Reader& reader, const ParseContext& context, Instant from, Fault& fault) {
  const auto from_value =
      key::take(reader, "from", key::duration,
                {"The earliest time at which a repeated or triggered fault may fire.",
                 "after one period with `every`, otherwise the start of the run"});
  const auto until_value =
      key::take(reader, "until", key::duration,
                {"The time until which a repeated or triggered fault may fire.",
                 "the end of the run"});
  fault.from = from_value ? read_within(*from_value, context.duration) : from;
  fault.until = until_value ? instant_of(*until_value) : Instant(context.duration.ns());
  if (until_value && fault.until <= fault.from) {
    until_value->fail("the window ends before it begins, at " + to_text(fault.from) +
                      "; make 'until' later");
  }
  if (until_value && fault.until.since_start() > context.duration) {
    until_value->fail("after the end of the scenario, " + to_text(context.duration) +
                      "; make it earlier or the duration longer");
  }
}

void read_every(Reader& reader, const Value& every, const ParseContext& context, Fault& fault) {
  fault.when = Fault::When::every;
  fault.period = every.positive_duration();
  read_window(reader, context, Instant(fault.period.ns()), fault);
  if (fault.from >= fault.until) {
    every.fail("the first time is not before the end, " + to_text(fault.until) +
               "; make the period shorter or give 'from'");
  }
  if ((fault.until - fault.from).ns() / fault.period.ns() >= std::int64_t{most_strikes})
    every.fail("more than " + std::to_string(most_strikes) + " times; make the period longer");
}

void read_random(const Value& random, const ParseContext& context, Fault& fault) {
  fault.when = Fault::When::random;
  Reader reader = random.object();
  fault.times = static_cast<std::uint32_t>(
      key::get(reader, "times", key::Integer{1, most_strikes}, "Number of random instants."));
  read_window(reader, context, Instant(), fault);
  reader.finish();
}

void read_event(Reader& reader, const ParseContext& context, Fault& fault) {
  fault.when = Fault::When::event;
  fault.trigger.text = "the fault before it strikes";
  if (const auto when =
          key::take(reader, "when", "event",
                    "The fault fires when this [event](reference/scenarios.md#triggers) occurs. "
                    "Example: `\"n2 becomes leader\"`."))
    fault.trigger = read_trigger(*when, context);
  fault.trigger.after = Duration();
  key::read(reader, "after", key::duration, fault.trigger.after,
            "With `when`, the delay after the event. Without `when`, the fault fires this long "
            "after each firing of the previous fault in the list.");
  fault.times = 1;
  key::read(reader, "times", key::Integer{1, most_strikes}, fault.times,
            "Number of occurrences of the event in `when` for which the fault fires.");
  read_window(reader, context, Instant(), fault);
}

void read_when(Reader& reader, const ParseContext& context, Fault& fault) {
  const auto at = key::take(reader, "at", key::duration, "The fault fires once, at this time.");
  const auto every = key::take(reader, "every", key::positive_duration,
                               "The fault fires with this period, between `from` and `until`.");
  const auto random = key::take(reader, "random", "object",
                                "The fault fires at random instants. Example: `{ \"times\": 5, "
                                "\"from\": \"2 s\", \"until\": \"20 s\" }`.");
  if (at.has_value() + every.has_value() + random.has_value() + context.has_event > 1)
    reader.fail(
        "two times in one fault; keep one of 'at', 'every', 'random', and 'when' with 'after'");
  if (at) {
    fault.when = Fault::When::at;
    fault.from = read_within(*at, context.duration);
    fault.until = fault.from;
  } else if (every) {
    read_every(reader, *every, context, fault);
  } else if (random) {
    read_random(*random, context, fault);
  } else if (context.has_event) {
    read_event(reader, context, fault);
  }
}

Fault read_fault(Reader reader, ParseContext context, bool timed = true) {
  context.has_event = timed && (reader.take("when") || reader.take("after"));
  Fault fault;
  if (timed) read_when(reader, context, fault);
  const auto lasts =
      key::take(reader, "for", "duration, range or distribution",
                "The fault is [reverted](reference/scenarios.md#duration) after this time.");
  const std::string action = read_action(reader, context, fault);
  reader.finish();
  if (timed && !context.has_event && !reader.has("at") && !reader.has("every") &&
      !reader.has("random"))
    reader.fail("the fault has no time; add 'at', 'every', 'random' or 'when'");
  if (!can_hit_copies(fault.action) && !copies_named(fault.action).empty())
    reader.fail(action,
                "only a request, 'wipe', 'restart' or a single 'crash' can name a second copy; "
                "name the node, or use 'rounds'");
  const FaultSpec& spec = context.tables->spec_of(fault.action);
  if (lasts) {
    if (spec.lasts == Lasts::no)
      lasts->fail_at_key("'" + action + "' has no duration; leave 'for' out");
    read_lasts(*lasts, fault);
  } else if (spec.lasts == Lasts::must) {
    reader.fail(action, "this action needs a duration; add 'for'");
  }
  if (spec.objection == nullptr) return fault;
  const std::string objection(spec.objection(fault.action, lasts.has_value()));
  if (!objection.empty() && lasts) lasts->fail_at_key(objection);
  if (!objection.empty()) reader.fail(action, objection);
  return fault;
}

// Returns false for a timing that is unusual or wrong, which is then left to read_when().
bool take_timing(const DraftFault& draft, Duration end, Fault& fault) {
  using enum FaultKey;
  const auto is_valid = [&](FaultKey key, Duration least) {
    return !draft.has(key) ||
           (draft.time_or(key) >= least && draft.time_or(key) <= longest_duration);
  };
  if (!draft.is_plain() || !is_valid(length, Duration(1))) return false;
  fault.lasts = draft.time(length);
  fault.period = draft.time_or(every);
  const Duration first = draft.has(at) ? draft.start() : draft.time_or(from, fault.period);
  fault.from = fault.until = Instant(first.ns());
  if (first < Duration(0) || first >= end) return false;
  if (draft.has(at)) return draft.has_only({at, length, action});
  const Duration last = draft.time_or(until, end);
  fault.until = Instant(last.ns());
  fault.times = draft.times();
  if (last <= first || last > end || fault.times < 1 || fault.times > most_strikes) return false;
  if (draft.has(every)) {
    fault.when = Fault::When::every;
    return draft.has_only({every, from, until, length, action}) && is_valid(every, Duration(1)) &&
           (last - first).ns() / fault.period.ns() < std::int64_t{most_strikes};
  }
  if (draft.has(random)) {
    fault.when = Fault::When::random;
    return draft.has_only({random, times, from, until, length, action}) && draft.has(times);
  }
  fault.when = Fault::When::event;
  return draft.has(when) && is_valid(after, Duration(0));
}

// Returns false for an action that is unknown or wrong, unless its reader has thrown.
bool take_action(const std::string& file, const DraftFault& draft, ParseContext context,
                 Fault& fault) {
  context.has_event = draft.has(FaultKey::when);
  const Network& network = *context.network;
  const ParsedAction::Context used{&context.format, context.nodes, context.clients, network.fifo,
                                   context.has_event};
  const bool is_reusable = (context.kinds == nullptr || context.kinds->empty()) &&
                           !network.regions && network.platform.empty();
  if (const auto& known = draft.parsed(); is_reusable && known && known->context == used) {
    fault.action = known->action;
    if (context.has_event) fault.trigger = known->trigger;
  } else {
    const std::string key(draft.name());
    if (context.tables->find_fault_spec(key) == nullptr && key != fire_key &&
        std::ranges::count(context.format.verbs, key) == 0)
      return false;
    if (context.has_event) {
      const Json text = draft.trigger().text();
      fault.trigger = read_trigger(Value(file, text), context);
    }
    fault.action = read_named_action(key, Value(file, draft.parameters()), context);
    if (!can_hit_copies(fault.action) && !copies_named(fault.action).empty()) return false;
    if (is_reusable) {
      draft.parsed() =
          std::make_shared<const ParsedAction>(ParsedAction{used, fault.action, fault.trigger});
    }
  }
  fault.trigger.after = draft.time_or(FaultKey::after);
  const FaultSpec& spec = context.tables->spec_of(fault.action);
  return spec.lasts != (fault.lasts ? Lasts::no : Lasts::must) &&
         (spec.objection == nullptr ||
          spec.objection(fault.action, fault.lasts.has_value()).empty());
}

void add_written_fault(const Value& item, const ParseContext& context, std::vector<Fault>& faults) {
  Fault& fault = faults.emplace_back(read_fault(item.object(), context));
  if (fault.when != Fault::When::event || fault.trigger.kind != Trigger::Kind::struck) return;
  if (faults.size() == 1)
    item.fail(
        "'after' without 'when' counts from the previous fault, but this is the first fault; add "
        "'when'");
  if (!item.json().contains("times"))
    fault.times = static_cast<std::uint32_t>(strikes_of(faults[faults.size() - 2]));
}

}  // namespace

Fault read_untimed_fault(Reader reader, const ParseContext& context) {
  return read_fault(std::move(reader), context, false);
}

Tell read_tell(const std::string& verb, const Value& value, const ParseContext& context) {
  if (context.format.read_arguments) return read_request(verb, value, context);
  if (verb != context.format.verb_with_to || !value.json().is_object())
    return {read_nodes(value, context), verb};
  Reader reader = value.object();
  const auto who =
      key::take(reader, "who", "targets", {"The node that gives up its leadership.", "the leader"});
  Tell tell{who ? read_nodes(*who, context) : std::vector{Target{Target::Kind::leader, nobody}},
            verb,
            read_nodes(key::need(reader, "to", "target", "The node that takes over."), context)};
  if (reach_of(tell.second, context.nodes).size() != 1)
    reader.fail("to", "expected exactly one node; name it");
  reader.finish();
  return tell;
}

std::vector<Fault> read_faults(const Value& value, const ParseContext& context) {
  std::vector<Fault> faults;
  faults.reserve(value.json().size());
  for (const Value& item : value.items()) add_written_fault(item, context, faults);
  return faults;
}

std::vector<Fault> read_draft_faults(const std::string& file, std::span<const DraftFault> drafts,
                                     const ParseContext& context) {
  std::vector<Fault> faults;
  faults.reserve(drafts.size());
  for (const DraftFault& draft : drafts) {
    Fault& fault = faults.emplace_back();
    if (take_timing(draft, context.duration, fault) && take_action(file, draft, context, fault))
      continue;
    faults.pop_back();
    const Json written = draft.json();
    add_written_fault(Value(file, written), context, faults);
  }
  return faults;
}

}  // namespace lockstep::sim
