#include "sim/scenario/exploration.hpp"

#include <algorithm>

#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

std::uint32_t read_count_or_unlimited(const Value& value) {
  if (value.json() == "unlimited") return Exploration::unlimited;
  return static_cast<std::uint32_t>(value.integer(0, Exploration::max_count));
}

struct CountOrUnlimited {
  using Read = std::uint32_t;
  static key::Form form() { return {.type = "number or `unlimited`", .is_structured = true}; }
  static Read read(const Value& value) { return read_count_or_unlimited(value); }
  static Json show(Read count) { return count; }
};

void read_explored_timers(Reader& reader, Exploration& plan) {
  key::read(
      reader, "timers_wait", key::boolean, plan.timers_wait,
      "Timers fire only when no message or sync is pending. This models a synchronous network.");
  key::read(reader, "clocks", key::choice("timers", "frozen"), plan.frozen_clocks,
            "With `frozen`, a firing leaves the clock unchanged. This saves many states if the "
            "machines use the time only to set timers.");
  key::read(reader, "timer_order", key::choice("any", "deadline"), plan.ordered_timers,
            "With `deadline`, each node's timers fire [in the order of their "
            "deadlines](reference/exploration.md#the-order-of-timers).");
  const auto timers =
      key::take(reader, "timers", "number or object",
                {"How often each timer may fire at each node: a number or `unlimited`. In an "
                 "object such as `{\"election\": 2}`, timers that are not listed never fire. "
                 "Timers that differ only in their arguments share a count.",
                 "once each"});
  if (!timers) return;
  const bool by_name = timers->json().is_object();
  plan.other_timers = by_name ? 0 : read_count_or_unlimited(*timers);
  if (!by_name) return;
  for (const auto& [name, count] : timers->members())
    plan.timers[name] = read_count_or_unlimited(count);
}

void read_search_bounds(Reader& reader, Exploration& plan) {
  key::read(reader, "proposals", key::Integer{0, Exploration::max_count}, plan.proposals,
            "Number of client writes for `raft` and `lamport`. Each goes to any node that accepts "
            "it, at any time. Raft's writes have no session, so set `config.sessions` to `false`. "
            "A [service](reference/services.md#exhaustive-search) gets reads too, and has another "
            "default.");
  key::read(reader, "losses", CountOrUnlimited(), plan.losses,
            "Number of lost messages, or `unlimited`.");
  key::read(reader, "crashes", key::Integer{0, Exploration::max_count}, plan.crashes,
            "Number of crashes.");
  key::read(reader, "wipes", key::Integer{0, Exploration::max_count}, plan.wipes,
            "Number of further crashes that also empty the disk.");
  plan.restarts = plan.crashes + plan.wipes;
  key::read(reader, "restarts", key::Integer{0, Exploration::max_count}, plan.restarts,
            {"Number of restarts.", "`crashes` + `wipes`"});
  key::read(reader, "max_term", key::Integer{0, 1'000'000}, plan.max_term,
            {"Highest term that a node may enter.", "no limit"});
  key::read(reader, "max_in_flight", key::Integer{0, 1'000'000}, plan.max_in_flight,
            {"Most messages on one link.", "no limit"});
  key::read(
      reader, "max_depth", key::Integer{0, 1'000'000}, plan.max_depth,
      {"Most transitions on a path. It cannot be combined with `--depth-first`.", "no limit"});
  key::read(reader, "duplicates", CountOrUnlimited(), plan.duplicates,
            "Number of additional deliveries. With `unlimited`, every message stays in the network "
            "forever.");
  key::read(reader, "syncs", key::choice("any", "immediate"), plan.immediate_syncs,
            "With `immediate`, a write becomes durable within the same transition.");
}

void read_explored_request(const Value& item, const ParseContext& context, Exploration& plan) {
  const auto& verbs = context.format.verbs;
  for (const auto& [verb, value] : item.members()) {
    if (std::find(verbs.begin(), verbs.end(), verb) == verbs.end())
      value.fail_at_key("the protocol has no such request; " + suggestion(verb, verbs));
    const Tell tell = read_tell(verb, value, context);
    if (!tell.second.empty()) value.fail("a search cannot name a second node; leave 'to' out");
    for (const Target& target : tell.who) {
      if (target.kind != Target::Kind::node || target.second)
        value.fail("name each node, as in [\"n1\", \"n2\"]");
      plan.requests.push_back({target.id, tell.verb});
    }
  }
}

// By default, the search makes the scenario's own later requests to named nodes, at any time.
void adopt_later_requests(const Scenario& scenario, Exploration& plan) {
  for (const Fault& fault : scenario.faults) {
    const auto* tell = std::get_if<Tell>(&fault.action);
    if (tell == nullptr || fault.when != Fault::When::at || !tell->second.empty()) continue;
    if (fires_timer(fault.action)) continue;
    if (plan.runs_first && fault.from <= plan.from) continue;
    for (const Target& target : tell->who) {
      for (NodeId node(1); node <= NodeId(std::min(scenario.nodes, plan.max_nodes)); ++node) {
        const bool named = target.kind == Target::Kind::node && target.id == node;
        if (named || target.kind == Target::Kind::all) plan.requests.push_back({node, tell->verb});
      }
    }
  }
}

// By default, the search makes the operations of a service's script, or one write and one read.
void adopt_workload(const Scenario& scenario, const ParseContext& context, Exploration& plan) {
  const hosted::Service* const service = hosted::service_of(context.format);
  if (service == nullptr || service->open_clients) return;
  const auto is_operation = [&](const Exploration::Request& request) {
    return service->find(request.verb.substr(0, request.verb.find(' '))) != nullptr;
  };
  plan.proposals = static_cast<std::uint32_t>(
      std::min<std::size_t>(explored_script(scenario, plan).size(), Exploration::max_count));
  if (plan.proposals == 0 && std::none_of(plan.requests.begin(), plan.requests.end(), is_operation))
    plan.proposals = 2;
}

void read_forgeries(const Value& traitors, const Scenario& scenario, Exploration& plan) {
  if (scenario.format->definition == nullptr)
    traitors.fail_at_key("the messages of " + scenario.protocol +
                         " cannot be written as JSON; leave the key out");
  for (const auto& [name, messages] : traitors.members()) {
    const NodeId from = node_named(name, messages, scenario.nodes);
    if (std::find(scenario.down.begin(), scenario.down.end(), from) == scenario.down.end())
      messages.fail_at_key("these messages replace the node's state machine; add " + name +
                           " to 'down'");
    for (const Value& message : messages.items()) {
      for (const auto& [type, body] : message.members()) {
        require_message(type, body, *scenario.format);
        plan.forged.push_back({from, type, body.object().value().json().dump()});
      }
    }
  }
}

std::string read_role_name(const Value& value, const ProtocolFormat& format) {
  require_role(value.string(), value, format);
  return value.string();
}

void read_search_goals(Reader& reader, const ParseContext& context, Exploration& plan) {
  const Reader goals =
      key::object(reader, "goals",
                  "Named states that must be reached: `{\"a commit\": {\"commit\": 2}}`. A goal "
                  "needs running nodes that meet all of its conditions.");
  for (const auto& [name, value] : goals.value().members()) {
    Reader goal = value.object();
    key::has_free_name(goal, "NAME");
    const auto role = key::take(goal, "role", "name", {"The role of the nodes.", "any role"});
    std::string role_name = role ? read_role_name(*role, context.format) : "";
    std::uint64_t term = 0, commit = 0, nodes = 1;
    key::read(goal, "term", key::Integer{0, Exploration::unlimited}, term,
              "The lowest term of the nodes.");
    key::read(goal, "commit", key::Integer{0, Exploration::unlimited}, commit,
              "The lowest commit index of the nodes.");
    key::read(goal, "nodes", key::Integer{1, context.nodes, "`nodes`"}, nodes,
              "The number of such nodes.");
    plan.goals.push_back({name, std::move(role_name), term, commit, nodes});
    goal.finish();
  }
  const auto sometimes = key::take(reader, "sometimes", "list of conditions",
                                   "The protocol's coverage conditions that must be met.");
  if (!sometimes) return;
  std::vector<std::string> own = context.format.witnesses;
  for (const std::string& general : with_those_of_the_world({}, true)) std::erase(own, general);
  for (const Value& item : sometimes->items()) plan.sometimes.push_back(own[item.choice(own)]);
}

void refuse_search_conflicts(const Reader& reader, const Scenario& scenario,
                             const Exploration& plan) {
  if (plan.from.since_start() > scenario.duration)
    reader.fail("from", "after the end of the scenario; make it earlier or the duration longer");
  if (plan.requests.size() > Exploration::max_requests)
    reader.fail("requests",
                "more than " + std::to_string(Exploration::max_requests) + " requests; list fewer");
  if (plan.drop_ignored && scenario.network.fifo)
    reader.fail("drop_ignored", "this reduction needs a network without ordering; leave it out");
  if (plan.duplicates == Exploration::unlimited &&
      (scenario.network.fifo || plan.timers_wait || plan.check_end))
    reader.fail("duplicates",
                "FIFO ordering, 'timers_wait' and 'check_end' need messages to leave the network; "
                "give a number");
}

}  // namespace

std::vector<Operation> explored_script(const Scenario& scenario, const Exploration& plan) {
  std::vector<Operation> script = scenario.workload.script;
  std::erase_if(script,
                [&](const Operation& one) { return plan.runs_first && one.at <= plan.from; });
  std::stable_sort(script.begin(), script.end(),
                   [](const Operation& a, const Operation& b) { return a.at < b.at; });
  return script;
}

std::shared_ptr<const Exploration> read_exploration(Reader& top, const Scenario& scenario,
                                                    const ParseContext& context) {
  const auto schedule = top.take("schedule");
  if (!top.take("explore") && !schedule) return nullptr;
  const auto plan = std::make_shared<Exploration>();
  if (schedule) {
    plan->schedule.emplace();
    for (const Value& step : schedule->items()) plan->schedule->push_back(step.string());
  }
  Reader reader = top.object("explore");
  plan->runs_first = reader.has("from");
  Duration from;
  key::read(reader, "from", key::duration, from, {"Instant at which the search begins.", "none"});
  plan->from = Instant() + from;
  read_explored_timers(reader, *plan);
  read_search_bounds(reader, *plan);
  if (const auto requests = key::take(
          reader, "requests", "list",
          {"Up to 32 requests, written as in `faults` but without a time: `[{\"campaign\": "
           "[\"n1\", \"n2\"]}]`. Each is made at most once, at any time.",
           "the later `at` requests in `faults` that name their nodes"})) {
    for (const Value& item : requests->items()) read_explored_request(item, context, *plan);
  } else {
    adopt_later_requests(scenario, *plan);
  }
  if (!reader.has("proposals")) adopt_workload(scenario, context, *plan);
  if (const auto traitors = key::take(
          reader, "traitors", "object",
          "The messages that [Byzantine nodes](reference/exploration.md#traitors) may send."))
    read_forgeries(*traitors, scenario, *plan);
  const Reader only_to = key::object(
      reader, "only_to",
      "Delivers a type of message only to nodes in one role: `{\"prepared\": \"collecting\"}`.");
  for (const auto& [type, role] : only_to.value().members()) {
    require_message(type, role, context.format);
    plan->only_to[type] = read_role_name(role, context.format);
  }
  key::read(reader, "drop_ignored", key::boolean, plan->drop_ignored,
            "Enables a [reduction](reference/exploration.md#dropping-ignored-messages). It needs "
            "an unordered network.");
  std::size_t history = 0;
  key::read(
      reader, "history", key::choice("ordered", "per_node", "none"), history,
      "With `per_node`, paths also merge if they differ only in how the nodes' requests, replies "
      "and notices interleave. Use it only if no invariant depends on that order. With `none`, "
      "they are not part of the state. Use it only if none of your own checks reads them.");
  plan->ordered_history = history != 1;
  plan->forgets_outputs = history == 2;
  key::read(
      reader, "check_end", key::boolean, plan->check_end,
      "Checks liveness and final invariants in [end states](reference/exploration.md#end-states), "
      "and looks for [livelocks](reference/exploration.md#livelocks).");
  read_search_goals(reader, context, *plan);
  reader.finish();
  refuse_search_conflicts(reader, scenario, *plan);
  return plan;
}

}  // namespace lockstep::sim
