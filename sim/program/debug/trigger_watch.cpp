#include "sim/program/debug/trigger_watch.hpp"

#include <limits>
#include <variant>

#include "core/base/machine.hpp"
#include "sim/world/trace/stored_texts.hpp"

namespace lockstep::sim::debugger {
namespace {

Scenario waiting_for(const Trigger& trigger, std::uint32_t nodes) {
  Scenario scenario;
  scenario.nodes = nodes;
  Fault& fault = scenario.faults.emplace_back();
  fault.when = Fault::When::event;
  fault.times = std::numeric_limits<std::uint32_t>::max();
  fault.trigger = trigger;
  return scenario;
}

// The trace names only the outer message. A wrapped message appears in the text (message_kind.hpp).
bool wraps(const std::string& text, const std::string& type) {
  for (const char* field : {"word=", "answer="}) {
    const std::size_t at = text.find(field + type);
    if (at == std::string::npos) continue;
    const char next = text[text.find('=', at) + 1 + type.size()];
    if (next == '{' || next == '}' || next == ' ') return true;
  }
  return false;
}

}  // namespace

TriggerWatch::TriggerWatch(const Trigger& trigger, std::uint32_t nodes)
    : scenario_(waiting_for(trigger, nodes)) {}

bool TriggerWatch::matches(const TraceLine& line) {
  const auto fires = [&](const NodeChange& change) {
    return !triggers_.changed(Instant(), change).empty();
  };
  if (const auto* fault = std::get_if<TracedFault>(&line); fault && fault->kind == "crash") {
    bool fired = false;
    for (const NodeId node : fault->nodes) fired = fires({.node = node.value() - 1}) || fired;
    return fired;
  }
  const auto* step = std::get_if<TracedStep>(&line);
  if (step == nullptr || is_client(step->node) || step->second_copy) return false;
  const std::string& type = scenario_.faults.front().trigger.word;
  NodeChange change{step->node.value() - 1, *roles_.insert(step->role).first, step->commit,
                    step->event == "started"};
  if (step->event == "received")
    change.received = {wraps(step->text, type) ? type : step->name, {}};
  for (const TracedSend& send : step->sent) change.sent.push_back({send.name, {}});
  for (const std::string& effect : step->effects) {
    if (leading_name(effect) == Send<Nothing>::name && wraps(effect, type))
      change.sent.push_back({type, {}});
  }
  return fires(change);
}

}  // namespace lockstep::sim::debugger
