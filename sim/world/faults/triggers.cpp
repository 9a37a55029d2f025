#include "sim/world/faults/triggers.hpp"

#include <algorithm>
#include <utility>

namespace lockstep::sim {

Triggers::Triggers(const Scenario& scenario) {
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    if (scenario.faults[i].when == Fault::When::event) waiting_.push_back({&scenario.faults[i], i});
  }
  if (!none()) nodes_.resize(scenario.nodes);
}

bool Triggers::Waiting::fires(Instant now) {
  if (fired == fault->times || now < fault->from || now > fault->until) return false;
  ++fired;
  return true;
}

// One that follows another fault is ahead only while that one is.
bool Triggers::may_fire(Instant now) const {
  return std::any_of(waiting_.begin(), waiting_.end(), [&](const Waiting& one) {
    return one.fault->trigger.kind != Trigger::Kind::struck && one.fired < one.fault->times &&
           now <= one.fault->until;
  });
}

bool Triggers::is_event(const Trigger& trigger, const Before& before, const NodeChange& change) {
  using enum Trigger::Kind;
  if (trigger.node != nobody && trigger.node.value() != change.node + 1) return false;
  const bool as_before = trigger.kind == becomes || trigger.kind == receives;
  if (!trigger.role.empty() && !plays(as_before ? before.role : change.role, trigger.role))
    return false;
  switch (trigger.kind) {
    case becomes: return plays(change.role, trigger.word) && !plays(before.role, trigger.word);
    case sends:
      return std::any_of(change.sent.begin(), change.sent.end(),
                         [&](const MessageKind& kind) { return kind.is(trigger.word); });
    case receives: return change.received.is(trigger.word);
    case commits: return before.commit < trigger.index && change.commit >= trigger.index;
    case starts: return change.started;
    case Trigger::Kind::struck: break;
  }
  return false;
}

std::vector<const Fault*> Triggers::changed(Instant now, const NodeChange& change) {
  std::vector<const Fault*> faults;
  if (none()) return faults;
  const Before before = std::exchange(nodes_[change.node], {change.role, change.commit});
  for (Waiting& one : waiting_) {
    if (is_event(one.fault->trigger, before, change) && one.fires(now)) faults.push_back(one.fault);
  }
  return faults;
}

const Fault* Triggers::struck(Instant now, const Fault& fault) {
  for (Waiting& one : waiting_) {
    if (one.fault == &fault + 1 && one.fault->trigger.kind == Trigger::Kind::struck &&
        one.fires(now))
      return one.fault;
  }
  return nullptr;
}

std::vector<std::string> Triggers::unfired() const {
  std::vector<std::string> lines;
  for (const Waiting& one : waiting_) {
    if (one.fired == 0)
      lines.push_back("faults[" + std::to_string(one.place) +
                      "] was never triggered: it waits until " + one.fault->trigger.text);
  }
  return lines;
}

}  // namespace lockstep::sim
