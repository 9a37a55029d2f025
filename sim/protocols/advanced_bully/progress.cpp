#include "sim/protocols/advanced_bully/progress.hpp"

#include <algorithm>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/random_faults/kinds.hpp"

namespace lockstep::sim {
namespace {

constexpr int least_requests = 20;  // in a period

// Whether the fault keeps giving all nodes an order that changes no leader.
bool is_steady_load(const Fault& fault) {
  const auto* tell = std::get_if<Tell>(&fault.action);
  return tell != nullptr && fault.when == Fault::When::every && tell->who.size() == 1 &&
         tell->who.front().kind == Target::Kind::all &&
         (tell->verb == "act" || tell->verb == "act_audited" || tell->verb == "post");
}

// Of these the estimates know nothing.
bool is_beyond_estimates(const Scenario& scenario) {
  const auto corrupts = [](const Fault& fault) {
    return spec_of(fault.action).corrupts != Corrupts::nothing;
  };
  return scenario.byzantine || scenario.exploration || scenario.edits || scenario.processors ||
         !scenario.servers.empty() || !scenario.network.platform.empty() ||
         scenario.disk.bandwidth != 0 || has_fault<Measure>(scenario) ||
         std::any_of(scenario.faults.begin(), scenario.faults.end(), corrupts);
}

struct Obligation {
  Instant from;
  Duration period;
};

std::optional<Obligation> obligation_of(const Scenario& scenario, WriteOwed owed) {
  if (is_beyond_estimates(scenario)) return std::nullopt;
  Scenario plain = scenario;
  std::erase_if(plain.faults, is_steady_load);
  const Harms harms = harms_of(plain);
  const bool is_lossy = !scenario.network.loss.never() && !harms.calm;
  // One kind of fault must remain. With both, a member with a bad disk may renew the lease of a
  // leader that reaches too few good disks.
  if (harms.unclear || is_lossy || harms.bad_disks == harms.one_way) return std::nullopt;
  const auto period = owed(plain, harms);
  if (!period) return std::nullopt;
  return Obligation{harms.last, *period};
}

void add_lasting_fault(Sketch& sketch, Json& faults, const std::string& at) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes, one = dice.between(1, nodes);
  const Json whom = dice.one_in(2) ? Json(sketch.stage.roles.front()) : Json(node_name(one));
  switch (dice.below(4)) {
    case 0: return faults.push_back({{"at", at}, {"full_disk", whom}});
    case 1: return faults.push_back({{"at", at}, {"stall_disk", whom}});
    case 2: {
      const char* way = dice.pick({"in", "out"});
      return faults.push_back({{"at", at}, {"isolate", {{"who", whom}, {"way", way}}}});
    }
    default: break;
  }
  const std::uint32_t other = (one + dice.below(nodes - 1)) % nodes + 1;
  const auto cut = [&](std::uint32_t from, std::uint32_t to) {
    faults.push_back({{"at", at}, {"cut", {{"from", node_name(from)}, {"to", node_name(to)}}}});
  };
  cut(one, other);
  if (dice.one_in(3)) cut(other, one);
}

}  // namespace

ProgressRule::ProgressRule(const Scenario& scenario, std::string verb, WriteOwed owed)
    : verb_(std::move(verb)), scenario_(&scenario) {
  const auto load = std::find_if(scenario.faults.rbegin(), scenario.faults.rend(), [&](auto& one) {
    return is_steady_load(one) && std::get<Tell>(one.action).verb == verb_;
  });
  if (load == scenario.faults.rend()) return;
  is_asked_ = true;
  const auto obligation = obligation_of(scenario, owed);
  if (!obligation) return;
  period_ = std::max(obligation->period, load->period * least_requests);
  from_ = latest_ = std::max(obligation->from, load->from);
  until_ = load->until;
}

void ProgressRule::succeeded(Instant now) { latest_ = std::max(latest_, now); }

void ProgressRule::judge(Instant now, std::vector<Violation>& found) {
  if (!period_ || now > until_) return;
  has_judged_ = has_judged_ || now > from_ + *period_;
  if (now <= latest_ + *period_) return;
  found.push_back({"no progress",
                   "no '" + verb_ + "' has succeeded since " + to_text(latest_.since_start()) +
                       ", although a quorum is healthy and every node is asked",
                   nobody, now});
  period_.reset();
}

void ProgressRule::list_checks(CheckList& checks) const {
  const std::string rule = "no progress";
  if (has_judged_) return;
  if (period_) {
    return checks.skipped(rule, "the requests end before the deadline of " + to_text(*period_),
                          "keep them going for longer");
  }
  // Without a lasting fault, the rule "recovery" applies instead.
  if (const Harms harms = harms_of(*scenario_); !harms.bad_disks && !harms.one_way) {
    checks.remove(rule);
  } else if (!is_asked_) {
    checks.skipped(rule, "nothing is written while a fault lasts",
                   R"(add a fault such as {"every": "100ms", ")" + verb_ + R"(": "all"})");
  } else {
    checks.skipped(rule, "no deadline is known for these faults",
                   "leave one kind of fault, a healthy quorum and a network without loss");
  }
}

void draw_lasting_fault(Sketch& sketch, std::initializer_list<const char*> verbs, WriteOwed owed) {
  if (!sketch.owes || sketch.stage.nodes < 3) return;
  const Duration beat = sketch.stage.beat;
  Json scenario = sketch.scenario;
  Json& faults = scenario["faults"];
  for (const char* remedy : {"heal", "restart", "resume"})
    faults.push_back({{"at", to_text(sketch.calm)}, {remedy, "all"}});
  const Duration from = sketch.calm + beat * sketch.dice.between(1, 12);
  add_lasting_fault(sketch, faults, to_text(from));

  Json trial = scenario;
  trial["duration"] = to_text(from + beat * 100);
  const auto obligation = obligation_of(parse_scenario("drawn", trial.dump()), owed);
  if (!obligation) return;
  const Duration period = milliseconds(obligation->period.ns() / 1'000'000 + least_requests);
  const Duration gap = milliseconds(period.ns() / 1'000'000 / (2 * least_requests) + 1);
  sketch.calm = std::max(from, obligation->from.since_start()) + period + period / 4;
  for (const char* verb : verbs) {
    faults.push_back({{"every", to_text(gap)},
                      {"from", to_text(from)},
                      {"until", to_text(sketch.calm)},
                      {verb, "all"}});
  }
  sketch.scenario = std::move(scenario);
}

}  // namespace lockstep::sim
