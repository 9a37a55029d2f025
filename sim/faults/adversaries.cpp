// Nodes in an adversary's hands, and two that claim to be one.
#include <algorithm>
#include <set>

#include "sim/faults/conditions.hpp"
#include "sim/faults/injector.hpp"
#include "sim/fuzz/estimates.hpp"
#include "sim/fuzz/harms.hpp"
#include "sim/scenario/parse_targets.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {

constinit const Condition condition::disloyal{
    .name = "disloyal",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().betray(n, nullptr); },
    .heals = false,
    .loses = true,
    .slows = false};

namespace {

constexpr Condition copied{
    .name = "copied",
    .undo = [](FaultInjector& faults, std::uint32_t n) { faults.simulation().end_copy(n); },
    .heals = false,
    .loses = true,
    .slows = false};

using Deed = Treason::Kind;

constexpr std::int64_t largest_amount = std::int64_t{1} << 53;  // what any JSON can hold

std::vector<NodeId> read_receivers(const Value& value, const ParseContext& context) {
  if (!value.json().is_array()) return {read_node(value, context.nodes)};
  std::vector<NodeId> receivers;
  for (const Value& item : value.items()) receivers.push_back(read_node(item, context.nodes));
  if (receivers.empty()) value.fail("is empty; name a node or leave the key out");
  return receivers;
}

std::string read_known(const Value& value, const std::vector<std::string>& known) {
  return known[value.choice(known)];
}

std::int64_t read_amount(const Value& value) {
  const auto& json = value.json();
  const bool negative = json.is_number_integer() && json.get<std::int64_t>() < 0;
  if (!negative) return static_cast<std::int64_t>(value.integer(0, largest_amount));
  if (json.get<std::int64_t>() < -largest_amount)
    value.fail("is too far below 0; use a value closer to 0");
  return json.get<std::int64_t>();
}

std::vector<std::string> names_of(const std::vector<MessageFormat>& messages) {
  std::vector<std::string> names;
  for (const MessageFormat& message : messages) names.push_back(message.name);
  return names;
}

// Of all messages, sorted.
std::vector<std::string> fields_of(const std::vector<MessageFormat>& messages) {
  std::set<std::string> fields;
  for (const MessageFormat& message : messages)
    fields.insert(message.fields.begin(), message.fields.end());
  return {fields.begin(), fields.end()};
}

std::string joined(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

void read_field(Reader& reader, const ParseContext& context, Treason& treason) {
  const Value field = reader.need("field");
  treason.field = read_known(field, fields_of(context.format.messages));
  const std::string& message = treason.as.empty() ? treason.message : treason.as;
  for (const auto& [name, fields] : context.format.messages) {
    if (name != message || std::find(fields.begin(), fields.end(), treason.field) != fields.end())
      continue;
    field.fail(in_quotes(message) + " has no field " + in_quotes(treason.field) + "; it has " +
               (fields.empty() ? "none" : joined(fields)));
  }
  const auto set = treason.kind == Deed::lie ? reader.take("set") : std::nullopt;
  const auto add = reader.take("add");
  if (set && add) add->fail_at_key("'set' and 'add' exclude each other; keep one of them");
  if (!set && !add) reader.fail("the change to the field is missing; add 'add'");
  treason.set = set.has_value();
  treason.amount = read_amount(set ? *set : *add);
}

Treason read_treason(Reader item, const ParseContext& context) {
  Treason treason;
  std::optional<Value> found;
  for (const Deed kind : {Deed::silent, Deed::lie, Deed::equivocate, Deed::replay, Deed::forge}) {
    const auto value = item.take(std::string(name_of(kind)));
    if (!value) continue;
    if (found) value->fail_at_key("two behaviours in one entry; split it into two entries");
    found = value;
    treason.kind = kind;
  }
  item.finish();
  if (!found) item.fail("does nothing; add 'silent', 'lie', 'equivocate', 'replay' or 'forge'");
  Reader reader = found->object();
  if (const auto to = reader.take("to")) treason.to = read_receivers(*to, context);
  if (const auto message = reader.take("message"))
    treason.message = read_known(*message, names_of(context.format.messages));
  treason.ratio = reader.ratio("ratio", treason.ratio);
  if (treason.kind == Deed::forge) treason.sender = read_node(reader.need("as"), context.nodes);
  if (treason.kind == Deed::lie) {
    if (const auto as = reader.take("as"))
      treason.as = read_known(*as, names_of(context.format.messages));
    if (treason.as.empty() || reader.has("field")) read_field(reader, context, treason);
  }
  if (treason.kind == Deed::equivocate) read_field(reader, context, treason);
  reader.finish();
  return treason;
}

FaultAction read_traitor(const Value& value, const ParseContext& context) {
  Reader reader = value.object();
  Traitor traitor{read_nodes(reader.need("who"), context), {}};
  const Value does = reader.need("does");
  for (const Value& item : does.items())
    traitor.does.push_back(read_treason(item.object(), context));
  if (traitor.does.empty()) does.fail("is empty; list at least one behaviour");
  reader.finish();
  return traitor;
}

FaultAction read_twins(const Value& value, const ParseContext& context) {
  if (!value.json().is_object()) return Twins{read_nodes(value, context), {}};
  Reader reader = value.object();
  NoneTwice none_twice;
  const Value who = reader.need("who"), second = reader.need("second");
  Twins twins{read_nodes(who, context), read_targets(second, context)};
  none_twice.add(who, twins.who);
  none_twice.add(second, twins.second);
  reader.finish();
  return twins;
}

// One that is silent for good still hears.
void leave_traitor(const FaultAction& action, std::uint32_t nodes, Harms& harms) {
  harms.one_way = true;
  harms.lose(reach_of(std::get<Traitor>(action).who, nodes));
}

bool is_only_silent(const Scenario&, const FaultAction& action) {
  const std::vector<Treason>& does = std::get<Traitor>(action).does;
  return std::all_of(does.begin(), does.end(),
                     [](const Treason& treason) { return treason.kind == Deed::silent; });
}

}  // namespace

constinit const FaultSpec Traitor::spec{
    .key = "traitor",
    .read = read_traitor,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault& fault, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          for (const auto node : who[0]) {
            faults.simulation().betray(node, &std::get<Traitor>(fault.action).does);
            faults.put(node, condition::disloyal);
          }
          faults.tell("traitor", faults.names({who[0]}) + " in an adversary's hands", who[0]);
          return Hold{.condition = &condition::disloyal, .who = who[0]};
        },
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "", " in nobody's hands any more"); },
    .takes_nodes = true,
    .corrupts = Corrupts::word,
    .story = {.noun = "the treason", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::none,
                  .leaves = leave_traitor,
                  .late = never_late,
                  .survivable = is_only_silent},
    .draw = nullptr};

// The second copy starts with what is on the disk, and has a disk of its own from then on. Faults
// hit the first one only, and so do the rules: nothing is promised for the second.
constinit const FaultSpec Twins::spec{
    .key = "twins",
    .read = read_twins,
    .lasts = Lasts::may,
    .needs_disk = false,
    .strike =
        [](const Fault&, FaultInjector& faults, const std::vector<EndpointSet>& who) {
          EndpointSet hit;
          for (const auto node : who[0]) {
            if (faults.is(node, copied)) continue;
            faults.simulation().add_copy(node, who[1]);
            faults.put(node, copied);
            hit.push_back(node);
          }
          const Hold hold{.condition = &copied, .who = who[0]};
          if (hit.empty()) return hold;
          faults.saw("twins");
          faults.tell("twins", "two run as " + faults.names({hit}), hit);
          return hold;
        },
    .end = [](FaultInjector& faults,
              const Hold& hold) { faults.relieve(hold, "one runs as ", ""); },
    .takes_nodes = true,
    .corrupts = Corrupts::word,
    .story = {.noun = "the twins", .looks = Looks::like_its_deeds},
    .aftermath = {.undone_by = Remedy::none,
                  .leaves = nullptr,
                  .late = never_late,
                  .survivable = never},
    .draw = nullptr};

}  // namespace lockstep::sim
