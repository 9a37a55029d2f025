#include "sim/scenario/adversary.hpp"

#include <algorithm>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_treason.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/scenario/suggest.hpp"
#include "sim/scenario/traitor_count.hpp"

namespace lockstep::byzantine {
namespace {

namespace key = sim::key;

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
  const sim::Value at =
      key::need(reader, "at", key::duration, "The time at which the message is sent.");
  const sim::Value from = key::need(reader, "from", "node", "The traitor that sends the message.");
  ScriptedMessage send{
      Instant() + at.duration(), sim::read_node(from, context.nodes),
      read_different_nodes(key::need(reader, "to", "node or list of nodes", "The receivers."),
                           context.nodes),
      read_typed_message(
          key::need(reader, "message", "object",
                    "One type of message with its fields. Example: `{\"vote\": {\"value\": 1}}`."),
          *context.format.byzantine)};
  reader.finish();
  if (std::ranges::count(plan.traitors, send.from) == 0)
    from.fail(from.string() + " is honest; add it to adversary.traitors");
  if (send.at < plan.from) at.fail("is before adversary.from; make it later");
  return send;
}

Composition read_composition(sim::Reader reader, const AdversaryPlan& plan) {
  Duration from, until = sim::longest_duration;
  key::read(reader, "from", key::duration, from,
            {"Start of the period in which messages are composed.", "`adversary.from`"});
  key::read(reader, "until", key::positive_duration, until,
            {"End of that period.", "the end of the run"});
  Composition read{std::max(plan.from, Instant() + from), Instant() + until};
  if (read.until <= read.from) reader.fail("until", "is not after the beginning; make it later");
  key::read(reader, "from_round", key::Integer{0, UINT32_MAX}, read.from_round,
            "Ignores the occasions of earlier rounds. With 0, there is also one try at the start "
            "of the period.");
  key::read(reader, "ratio", key::ratio, read.ratio,
            "The probability that a try yields a message.");
  key::read(reader, "times", key::Integer{1, 100'000}, read.times, "The most messages to compose.");
  key::read(reader, "within", key::duration, read.within,
            "Half of the messages wait for a random time up to this long after their occasion.");
  key::read(reader, "echo", key::choice("none", "sender", "all"), read.echo,
            "With `sender` or `all`, each traitor also repeats an honest node's vote (any message "
            "without a list) in its own name, to that node or to all honest nodes. Echoes respect "
            "the partitions of `rounds`, and answer at most 4 × `times` occasions.");
  key::read(reader, "seed", key::Integer{0, UINT64_MAX}, read.seed,
            "Selects other messages without changing the scenario's seed.");
  reader.finish();
  return read;
}

SlowMessages read_slow_messages(sim::Reader reader) {
  SlowMessages slow;
  key::read(reader, "ratio", key::ratio, slow.ratio, "The probability that a message is slow.");
  if (slow.ratio.never()) reader.fail("ratio", "affects no messages; make it above 0");
  if (const auto by = key::take(
          reader, "by", "name or list of names",
          "Any of `sender`, `receiver`, `phase` and `round`. Messages that agree in these "
          "properties are all slow, or all not. `phase` includes the message's type.")) {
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
  const auto traitors =
      key::take(reader, "traitors", "nodes or number",
                "A node, a list of nodes, or [their "
                "number](reference/scenarios.md#vary-the-number-of-traitors). Their own code goes "
                "on running; use `silent` in `changes` to suppress its messages.");
  if (traitors) {
    const auto counted = sim::read_traitor_count(*traitors, context.nodes);
    plan->traitors = counted ? *counted : read_different_nodes(*traitors, context.nodes);
  }
  Duration from;
  key::read(reader, "from", key::duration, from,
            "The time at which the adversary corrupts the traitors and starts to act.");
  plan->from = Instant() + from;
  if (plan->from.since_start() >= context.duration)
    reader.fail("from", "is not before the end of the scenario; make it earlier");
  if (const auto sends = key::take(reader, "sends", "list",
                                   "[Written messages](reference/adversary.md#send-a-message).")) {
    for (const sim::Value& item : sends->items())
      plan->sends.push_back(read_scripted_message(item.object(), *plan, context));
  }
  if (const auto compose =
          key::take(reader, "compose", "object or list",
                    "[Random messages](reference/adversary.md#compose-random-messages).")) {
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
  if (const auto slow = key::take(reader, "slow", "object",
                                  "[Delays of messages](reference/adversary.md#delay-messages)."))
    plan->slow = read_slow_messages(slow->object());
  if (const auto code =
          key::take(reader, "code", "name",
                    "The name of [your own adversary](reference/adversary.md#write-an-adversary)."))
    plan->code = read_code_name(*code, context.format);
  reader.finish();
  if (!plan->chooses_delays() && !reader.has("sends") && !reader.has("compose"))
    reader.fail("does nothing; add 'sends', 'compose', 'slow' or 'code'");
  return plan;
}

const AdversaryPlan* adversary_of(const sim::Scenario& scenario) {
  return scenario.byzantine ? scenario.byzantine->adversary.get() : nullptr;
}

}  // namespace lockstep::byzantine
