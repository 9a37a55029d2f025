#include "sim/scenario/edits.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "sim/scenario/capacities.hpp"
#include "sim/scenario/exploration.hpp"
#include "sim/scenario/key.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/parser_tables.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/suggest.hpp"

namespace lockstep::sim {
namespace {

constexpr Instant unreachable_time = Instant() + longest_duration * 2;
constexpr std::uint64_t largest_edit_number = std::numeric_limits<std::int64_t>::max();

constexpr key::Integer message_number{1, largest_edit_number};

struct EditAction {
  const char* name;
  const char* type;  // null: the number of a message
  const char* description;
};

// In the order of Edit::Kind.
constexpr EditAction edit_actions[] = {
    {"deliver", nullptr, "The message with this number arrives now, before any other event."},
    {"delay", nullptr, "The message with this number arrives later."},
    {"drop", nullptr, "The message with this number is lost."},
    {"duplicate", nullptr, "A second copy arrives right after the message with this number."},
    {"fire", "name", "The node's clock jumps ahead to the deadline of this timer, which fires."},
    {"fault", "object", "Injects a [fault](reference/scenarios.md#faults) without a time."},
    {"request", "object", "A client begins an operation, written as in `workload.script`."}};

std::vector<std::string> edit_action_names() {
  std::vector<std::string> names;
  for (const EditAction& action : edit_actions) names.emplace_back(action.name);
  return names;
}

std::size_t add_dormant_fault(Scenario& scenario, Fault fault) {
  fault.from = fault.until = unreachable_time;
  scenario.faults.push_back(std::move(fault));
  return scenario.faults.size() - 1;
}

void read_message_edit(Reader& reader, const Value& number, Edit& edit, Scenario& scenario) {
  edit.message = message_number.read(number);
  key::read(reader, "message", key::string, edit.name,
            {"Checks the type and link of the numbered message. Example: `\"append_entries from n1 "
             "to n2\"`.",
             "no check"});
  if (edit.kind == Edit::Kind::delay)
    edit.delay = key::get(reader, "by", key::positive_duration,
                          {"How much later the message arrives.", "required with `delay`"});
  Burst burst;
  burst.kind = edit.kind == Edit::Kind::drop        ? Burst::Kind::lose
               : edit.kind == Edit::Kind::duplicate ? Burst::Kind::duplicate
                                                    : Burst::Kind::reorder;
  Fault fault;
  fault.action = burst;
  add_dormant_fault(scenario, std::move(fault));
}

void read_timer_edit(Reader& reader, const Value& timer, Edit& edit, Scenario& scenario) {
  edit.name = timer.string();
  edit.node = read_node(
      key::need(reader, "node", "node", {"The node whose timer fires.", "required with `fire`"}),
      scenario.nodes);
  Fault fault;
  fault.action = ClockFault{{Target{Target::Kind::node, edit.node}}, milliseconds(1), {}};
  add_dormant_fault(scenario, std::move(fault));
}

// Other faults, such as traitors, change how a run is set up, and so possibly its earlier steps.
void read_fault_edit(const Value& value, const ParseContext& context, Edit& edit,
                     Scenario& scenario) {
  Fault fault = read_untimed_fault(value.object(), context);
  const std::vector<std::string> allowed{"crash",     "restart", "pause",   "resume",
                                         "partition", "cut",     "isolate", "heal"};
  const auto* const tell = std::get_if<Tell>(&fault.action);
  const std::string_view key = context.tables->spec_of(fault.action).key;
  if (tell != nullptr ? !is_editable_request(context.format, tell->verb)
                      : std::count(allowed.begin(), allowed.end(), key) == 0)
    value.fail("an edit cannot have this action; move it to 'faults'");
  edit.index = add_dormant_fault(scenario, std::move(fault));
}

void read_operation_edit(const Value& value, const ParseContext& context, Edit& edit,
                         Scenario& scenario) {
  Operation operation = read_untimed_operation(value.object(), context);
  if (!is_editable_request(context.format, operation.verb))
    value.fail("this operation would change earlier steps; move it to 'workload.script'");
  operation.at = unreachable_time;
  const hosted::Service* const service = hosted::service_of(context.format);
  if (service != nullptr && service->kind == hosted::Service::Kind::single_register)
    operation.key = hosted::Service::register_key;
  edit.index = scenario.workload.script.size();
  scenario.workload.script.push_back(std::move(operation));
}

Edit read_edit(Reader reader, const ParseContext& context, Scenario& scenario) {
  Edit edit;
  edit.step = key::get(reader, "step", key::Integer{0, largest_edit_number},
                       "The edit follows this step. 0 means before the nodes start.");
  std::optional<Value> action;
  for (std::size_t i = 0; i < std::size(edit_actions); ++i) {
    const auto& [name, type, description] = edit_actions[i];
    const auto value = type != nullptr ? key::take(reader, name, type, description)
                                       : key::take(reader, name, message_number, description);
    if (!value) continue;
    if (action) value->fail_at_key("two actions in one edit; split it into two edits");
    action = value;
    edit.kind = static_cast<Edit::Kind>(i);
  }
  if (!action)
    reader.fail("the edit has no action; add one, " + suggestion("", edit_action_names()));
  switch (edit.kind) {
    case Edit::Kind::fire: read_timer_edit(reader, *action, edit, scenario); break;
    case Edit::Kind::fault: read_fault_edit(*action, context, edit, scenario); break;
    case Edit::Kind::operation: read_operation_edit(*action, context, edit, scenario); break;
    default: read_message_edit(reader, *action, edit, scenario);
  }
  reader.finish();
  return edit;
}

}  // namespace

bool is_editable_request(const ProtocolFormat& format, std::string_view verb) {
  // With a single "revoke" in its workload, the store's clients use tokens from the start.
  return format.definition || (verb != "restore" && verb != "recover" && verb != "revoke");
}

void read_edits(Reader& top, const ParseContext& context, Scenario& scenario) {
  const auto value = top.take("edits");
  if (!value) return;
  const std::vector<Value> items = value->items();
  if (items.empty()) return;
  if (scenario.exploration && scenario.exploration->schedule)
    value->fail_at_key("a schedule already lists every step; change 'schedule' instead");
  if (items.size() > Edits::max_count)
    value->fail("more than " + std::to_string(Edits::max_count) + " edits; use faults instead");
  // These defaults depend on the faults, so the edits' dormant faults would change earlier steps.
  scenario.workload.congestion_control = uses_congestion_control(scenario);
  scenario.workload.max_pause = max_client_pause(scenario);
  Edits edits;
  for (const Value& item : items) {
    Edit edit = read_edit(item.object(), context, scenario);
    if (!edits.list.empty() && edit.step < edits.list.back().step)
      item.fail("the step is earlier than that of the previous edit; sort the edits by step");
    edits.list.push_back(std::move(edit));
  }
  scenario.edits = std::make_shared<const Edits>(std::move(edits));
}

}  // namespace lockstep::sim
