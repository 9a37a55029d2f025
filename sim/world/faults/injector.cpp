#include "sim/world/faults/injector.hpp"

#include <algorithm>

#include "core/text/to_text.hpp"
#include "sim/scenario/traitor_count.hpp"
#include "sim/world/faults/conditions.hpp"
#include "sim/world/faults/copies.hpp"
#include "sim/world/faults/draw.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/faults/limiter.hpp"
#include "sim/world/faults/schedule.hpp"
#include "sim/world/faults/targets.hpp"
#include "sim/world/purpose.hpp"

namespace lockstep::sim {

FaultInjector::FaultInjector(const Scenario& scenario, Endpoints endpoints, Faultable& world,
                             Links& links, Bursts& bursts, const Listener& listener)
    : scenario_(scenario),
      endpoints_(endpoints),
      world_(world),
      links_(links),
      bursts_(bursts),
      listener_(listener),
      random_(mix_seed(scenario.seed, static_cast<std::uint64_t>(Purpose::targets))),
      limiter_(scenario.limits ? std::make_shared<FaultLimiter>(scenario) : nullptr) {}

FaultInjector::FaultInjector(const Scenario& scenario, Endpoints endpoints,
                             FaultableSimulation& world, Links& links, Bursts& bursts,
                             const Listener& listener)
    : FaultInjector(scenario, endpoints, static_cast<Faultable&>(world), links, bursts, listener) {
  simulation_ = &world;
}

FaultableSimulation& FaultInjector::simulation() {
  check(simulation_ != nullptr, "what real nodes cannot suffer is refused before the run");
  return *simulation_;
}

void FaultInjector::begin() {
  if (limiter_ && scenario_.limits->stable_from > Instant()) {
    at(scenario_.limits->stable_from, [this] {
      strike_again();
      heal();
      tell("heal", "the network is stable", {});
    });
  }
  Random layout(mix_seed(scenario_.seed, static_cast<std::uint64_t>(Purpose::faults)));
  for (const Strike& planned : lay_out(scenario_, layout)) {
    const Fault& fault = scenario_.faults[planned.fault];
    at(planned.at, [this, &fault] { strike(fault); });
  }
}

void FaultInjector::changed(const NodeChange& change) {
  for (const Fault* fault : triggers_.changed(world_.now(), change))
    set_off(*fault, endpoints_.id(change.node));
}

void FaultInjector::set_off(const Fault& fault, NodeId it) {
  const Instant due = world_.now() + fault.trigger.after;
  const bool is_repair = std::holds_alternative<Heal>(fault.action) ||
                         std::holds_alternative<Resume>(fault.action) ||
                         std::holds_alternative<Restart>(fault.action);
  if (scenario_.final_phase && due >= *scenario_.final_phase && !is_repair)
    return tell("skipped", key_of(fault.action) + " would begin after the time limit", {});
  at(due, [this, &fault, it] { strike(fault, it); });
  if (fault.trigger.after > time_left())
    tell("skipped", key_of(fault.action) + " would begin after the end of the run", {});
}

void FaultInjector::strike(const Fault& fault, NodeId it) {
  const FaultAction& action = fault.action;
  if (limiter_ && limiter_->breaks_delay_bound(action, world_.now()))
    return tell("skipped", key_of(action) + " would exceed limits.max_delay", {});
  const std::vector<NodeView> before = world_.views();
  Targets targets(endpoints_, before, random_);
  std::string missing;
  auto lists = target_lists(action);
  std::size_t copies = 0;
  for (auto& list : lists) {
    copies += std::erase_if(list, [](const Target& target) { return target.second; });
    if (it != nobody)
      std::replace(list.begin(), list.end(), Target{Target::Kind::it, nobody},
                   Target{Target::Kind::node, it});
  }
  auto who = targets.resolve(lists, missing);
  if (!who) return tell("skipped", "no " + missing + " to hit at this instant", {});
  if (!who->empty() && !admit(action, who->front())) return;
  if (scenario_.spare_majority && takes_majority(action, *who)) {
    return tell("skipped",
                key_of(action) + " of " + names({who->front()}) + " would leave no majority", {});
  }
  const auto is_down = [&](std::uint32_t one) { return is_node(one) && !world_.is_up(one); };
  const bool stops_nodes =
      std::holds_alternative<Crash>(action) || std::holds_alternative<Pause>(action);
  if (stops_nodes && copies == 0 && !who->front().empty() &&
      std::ranges::all_of(who->front(), is_down))
    tell("skipped", key_of(action) + " of " + names({who->front()}) + " would hit no running node",
         {});
  if (std::holds_alternative<Restart>(action)) {
    // A restart does nothing to a running node, so it counts only for the others.
    for (const auto one : who->front()) {
      if (is_down(one) || is(one, condition::killed)) note(key_of(action), before, {{one}});
    }
  } else if (!corrupts_nobody(action)) {
    note(key_of(action), before, *who);
  }
  strike_again();
  const FaultSpec& spec = spec_of(action);
  Hold hold = copies > 0 && who->front().empty() ? Hold{} : spec.strike(fault, *this, *who);
  if (copies > 0) strike_copies(fault, *this);
  if (hold.rule != 0) world_.links_changed(false);
  if (hold.rule != 0 || hold.condition != nullptr) plan_end(fault, *who, std::move(hold));
  if (const Fault* next = triggers_.struck(world_.now(), fault)) {
    const bool hit = !who->empty() && !who->front().empty() && is_node(who->front().front());
    set_off(*next, hit ? endpoints_.id(who->front().front()) : it);
  }
}

void FaultInjector::plan_end(const Fault& fault, const std::vector<EndpointSet>& who, Hold hold) {
  const auto end = spec_of(fault.action).end;
  if (fault.random_lasts && hold.rule == 0) {
    for (const auto node : hold.who)
      end_after(*duration_of(fault), end, {.condition = hold.condition, .who = {node}});
    return;
  }
  const auto lasts = duration_of(fault);
  if (!lasts) return;
  if (listener_) {
    const std::string targeted = who.size() == 1 ? " " + names(who) : "";
    hold.ending = key_of(fault.action) + targeted + " ended after " + to_text(*lasts);
  }
  end_after(*lasts, end, std::move(hold));
}

bool FaultInjector::admit(const FaultAction& action, EndpointSet& who) {
  if (!limiter_ || who.empty()) return true;
  const EndpointSet named = who;
  limiter_->admit(action, who, *this);
  if (who.empty())
    tell("skipped", key_of(action) + " of " + names({named}) + " would exceed the limits", {});
  return !who.empty();
}

std::optional<Duration> FaultInjector::duration_of(const Fault& fault) {
  std::optional<Duration> lasts = fault.lasts;
  if (fault.random_lasts)
    lasts = std::clamp(draw_latency(*fault.random_lasts, random_), Duration(1), *fault.lasts);
  if (!limiter_ || !std::holds_alternative<Pause>(fault.action)) return lasts;
  const auto longest = scenario_.limits->max_pause;
  return longest && (!lasts || *longest < *lasts) ? longest : lasts;
}

Duration FaultInjector::time_left() const {
  return std::max(scenario_.duration - world_.now().since_start(), Duration(0));
}

void FaultInjector::strike_again() {
  world_.disturbed();
  ++strikes_;
}

void FaultInjector::end_after(Duration lasts, void (*end)(FaultInjector&, const Hold&), Hold hold) {
  hold.strike = strikes_;
  at(world_.now() + lasts, [this, end, hold = std::move(hold)] { end(*this, hold); });
}

void FaultInjector::at(Instant when, std::function<void()> what) {
  ++ahead_;
  world_.at(when, [this, what = std::move(what)] {
    --ahead_;
    what();
  });
}

void FaultInjector::tell(std::string_view kind, std::string text, const EndpointSet& who) {
  if (!listener_) return;
  TracedFault traced;
  traced.at = world_.now();
  traced.kind = kind;
  traced.text = std::move(text);
  for (const auto endpoint : who) traced.nodes.push_back(endpoints_.id(endpoint));
  traced.cut_links = links_.cut_links();
  traced.blocked = links_.blocked_ranges();
  listener_(std::move(traced));
}

std::string FaultInjector::names(const std::vector<EndpointSet>& groups) const {
  return describe_groups(endpoints_, groups);
}

void FaultInjector::note(const std::string& kind, const std::vector<NodeView>& before,
                         const std::vector<EndpointSet>& who) {
  const bool led = std::any_of(before.begin(), before.end(), [](const NodeView& node) {
    return node.up && plays(node.role, "leader");
  });
  auto last = met_.end();  // most nodes of a set are alike
  const auto count = [&](std::string_view role, bool writing) {
    const std::string_view phase = !led ? "no leader" : writing ? "writing" : "idle";
    if (last == met_.end() || std::get<1>(last->first) != role || std::get<2>(last->first) != phase)
      last = met_.try_emplace({kind, role, phase}).first;
    ++last->second;
  };
  bool somebody = false;
  for (const EndpointSet& set : who) {
    for (const auto endpoint : set) {
      somebody = true;
      if (!is_node(endpoint)) {
        count("client", false);
      } else {
        const NodeView& view = before[endpoint];
        count(view.up ? view.role : "down", view.writes);
      }
    }
  }
  if (!somebody) count("", false);
}

bool FaultInjector::is_lost(std::uint32_t node) const {
  return !world_.is_up(node) ||
         std::any_of(conditions_.lower_bound({node, {}}), conditions_.lower_bound({node + 1, {}}),
                     [](const auto& held) { return held.second.condition->loses; });
}

bool FaultInjector::takes_majority(const FaultAction& action,
                                   const std::vector<EndpointSet>& sets) const {
  if (!spec_of(action).takes_nodes) return false;
  const EndpointSet& who = sets.front();
  std::uint32_t lost = 0;
  for (std::uint32_t n = 0; n < endpoints_.nodes; ++n)
    lost += std::find(who.begin(), who.end(), n) != who.end() || is_lost(n) ? 1 : 0;
  return lost > (endpoints_.nodes - 1) / 2;
}

void FaultInjector::put(std::uint32_t node, const Condition& condition) {
  conditions_.insert_or_assign({node, condition.name}, Held{&condition, strikes_});
}

void FaultInjector::forget(std::uint32_t node, const Condition& condition) {
  conditions_.erase({node, condition.name});
}

void FaultInjector::relieve(std::uint32_t node, const Condition& condition) {
  if (conditions_.erase({node, condition.name}) == 0) return;
  if (limiter_ && &condition == &condition::killed) limiter_->started(node, world_.now());
  condition.undo(*this, node);
}

bool FaultInjector::is(std::uint32_t node, const Condition& condition) const {
  return conditions_.contains({node, condition.name});
}

bool FaultInjector::anybody_is(const Condition& condition) const {
  return std::any_of(conditions_.begin(), conditions_.end(),
                     [&](const auto& held) { return held.second.condition == &condition; });
}

bool FaultInjector::is_even() const {
  return bursts_.none() && std::none_of(conditions_.begin(), conditions_.end(),
                                        [](const auto& h) { return h.second.condition->slows; });
}

EndpointSet FaultInjector::still(const Hold& hold) {
  EndpointSet held;
  for (const auto node : hold.who) {
    const auto found = conditions_.find({node, hold.condition->name});
    if (found != conditions_.end() && found->second.strike == hold.strike) held.push_back(node);
  }
  if (!held.empty()) world_.disturbed();
  return held;
}

void FaultInjector::relieve(const Hold& hold, std::string_view before, std::string_view after) {
  const EndpointSet held = still(hold);
  if (held.empty()) return;
  for (const auto node : held) relieve(node, *hold.condition);
  tell("heal", std::string(before) + names({held}) + std::string(after), held);
}

void FaultInjector::heal() {
  links_.clear();
  // By node, then by the name of the condition: what that puts on the agenda comes in this order.
  for (auto held = conditions_.begin(); held != conditions_.end();) {
    const auto [node, condition] = std::pair(held->first.first, held->second.condition);
    if (!condition->heals) {
      ++held;
      continue;
    }
    held = conditions_.erase(held);
    condition->undo(*this, node);
  }
  healed_at_ = strikes_;
  world_.links_changed(true);
}

bool FaultInjector::interrupts_start(std::uint32_t node) {
  const auto instead = at_start_.extract(node);
  if (instead.empty()) return false;
  instead.mapped()();
  return true;
}

void FaultInjector::started(std::uint32_t node) {
  forget(node, condition::down);
  if (limiter_) limiter_->started(node, world_.now());
}

void FaultInjector::sync_fails(std::uint32_t node) {
  const auto instead = at_sync_.extract(node);
  check(!instead.empty(), "a sync fails because of a fault");
  instead.mapped()();
}

}  // namespace lockstep::sim
