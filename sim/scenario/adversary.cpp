#include "sim/scenario/adversary.hpp"

#include <algorithm>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/parse_treason.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/traitor_count.hpp"

namespace lockstep::byzantine {
namespace {

std::vector<NodeId> read_different_nodes(const sim::Value& value, std::uint32_t nodes) {
  std::vector<NodeId> named;
  for (const sim::Value& item : sim::one_or_more(value)) {
    const NodeId node = sim::read_node(item, nodes);
    if (std::ranges::count(named, node) != 0)
      item.fail(item.string() + " is named twice; name it once");
    named.push_back(node);
  }
  return named;
}

hosted::Payload read_typed_message(const sim::Value& value, const Declaration& declaration) {
  const auto members = value.members();
  if (members.size() != 1)
    value.fail(R"(expected one type of message with its fields, as in {"vote": {"value": 1}})");
  const auto& [type, fields] = members.front();
  std::vector<std::string> known;
  for (const sim::MessageFormat& message : declaration.messages) known.push_back(message.name);
  if (std::ranges::count(known, type) == 0) {
    fields.fail_at_key(sim::in_quotes(type) + " is not a type of message; " +
                       sim::suggestion(type, known));
  }
  return {type, fields.object().value().json().dump()};
}

ScriptedMessage read_scripted_message(sim::Reader reader, const AdversaryPlan& plan,
                                      const sim::ParseContext& context) {
  const sim::Value at = reader.need("at"), from = reader.need("from");
  ScriptedMessage send{Instant() + at.duration(), sim::read_node(from, context.nodes),
                       read_different_nodes(reader.need("to"), context.nodes),
                       read_typed_message(reader.need("message"), *context.format.byzantine)};
  reader.finish();
  if (std::ranges::count(plan.traitors, send.from) == 0)
    from.fail(from.string() + " is honest; add it to adversary.traitors");
  if (send.at < plan.from) at.fail("is before adversary.from; make it later");
  return send;
}

Composition read_composition(sim::Reader reader, const AdversaryPlan& plan) {
  Composition read{std::max(plan.from, Instant() + reader.duration("from", {})),
                   Instant() + reader.positive_duration("until", sim::longest_duration)};
  if (read.until <= read.from) reader.fail("until", "is not after the beginning; make it later");
  read.from_round = reader.integer("from_round", 0, 0, UINT32_MAX);
  read.ratio = reader.ratio("ratio", read.ratio);
  read.times = static_cast<std::uint32_t>(reader.integer("times", read.times, 1, 100'000));
  read.within = reader.duration("within", read.within);
  read.echo = static_cast<Composition::Echo>(reader.choice("echo", {"none", "sender", "all"}, 0));
  read.seed = reader.integer("seed", 0, 0, UINT64_MAX);
  reader.finish();
  return read;
}

SlowMessages read_slow_messages(sim::Reader reader) {
  SlowMessages slow;
  slow.ratio = reader.ratio("ratio", slow.ratio);
  if (slow.ratio.never()) reader.fail("ratio", "affects no messages; make it above 0");
  if (const auto by = reader.take("by")) {
    bool* const flags[] = {&slow.by_sender, &slow.by_receiver, &slow.by_phase, &slow.by_round};
    for (const sim::Value& item : sim::one_or_more(*by))
      *flags[item.choice({"sender", "receiver", "phase", "round"})] = true;
  }
  reader.finish();
  return slow;
}

std::string read_code_name(const sim::Value& value, const sim::ProtocolFormat& format) {
  std::vector<std::string> known;
  for (const NamedAdversary& one : format.byzantine->adversaries) known.push_back(one.name);
  if (known.empty()) {
    value.fail("the protocol " + format.name +
               " defines no adversary; write one (docs/reference/adversary.md)");
  }
  return known[value.choice(known)];
}

}  // namespace

std::shared_ptr<const AdversaryPlan> read_adversary(const sim::Value& value,
                                                    const sim::ParseContext& context) {
  sim::Reader reader = value.object();
  auto plan = std::make_shared<AdversaryPlan>();
  const auto traitors = reader.take("traitors");
  if (traitors) {
    const auto counted = sim::read_traitor_count(*traitors, context.nodes);
    plan->traitors = counted ? *counted : read_different_nodes(*traitors, context.nodes);
  }
  plan->from = Instant() + reader.duration("from", {});
  if (plan->from.since_start() >= context.duration)
    reader.fail("from", "is not before the end of the scenario; make it earlier");
  if (const auto sends = reader.take("sends")) {
    for (const sim::Value& item : sends->items())
      plan->sends.push_back(read_scripted_message(item.object(), *plan, context));
  }
  if (const auto compose = reader.take("compose")) {
    if (!traitors)
      compose->fail_at_key("needs a traitor; add 'traitors', which may also name twins");
    if (context.format.byzantine->prototypes.empty()) {
      compose->fail_at_key("the protocol " + context.format.name +
                           " gives no prototypes of its messages; write them out in 'sends'");
    }
    for (const sim::Value& item : sim::one_or_more(*compose))
      plan->compositions.push_back(read_composition(item.object(), *plan));
    if (plan->traitors.empty()) plan->compositions.clear();  // the first point of a sweep
  }
  if (const auto slow = reader.take("slow")) plan->slow = read_slow_messages(slow->object());
  if (const auto code = reader.take("code")) plan->code = read_code_name(*code, context.format);
  reader.finish();
  if (!plan->chooses_delays() && !reader.has("sends") && !reader.has("compose"))
    reader.fail("does nothing; add 'sends', 'compose', 'slow' or 'code'");
  return plan;
}

const AdversaryPlan* adversary_of(const sim::Scenario& scenario) {
  return scenario.byzantine ? scenario.byzantine->adversary.get() : nullptr;
}

}  // namespace lockstep::byzantine
