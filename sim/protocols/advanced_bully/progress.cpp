#include "sim/protocols/advanced_bully/progress.hpp"

#include <algorithm>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/world/random_faults/draw_treason.hpp"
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
bool is_beyond_estimates(const Scenario& scenario, LastingFaults lasting) {
  const auto corrupts = [&](const Fault& fault) {
    return lasting == LastingFaults::benign && spec_of(fault.action).corrupts != Corrupts::nothing;
  };
  return scenario.byzantine || scenario.exploration || scenario.edits || scenario.processors ||
         !scenario.servers.empty() || !scenario.network.platform.empty() ||
         scenario.disk.bandwidth != 0 || has_fault<Measure>(scenario) ||
         std::any_of(scenario.faults.begin(), scenario.faults.end(), corrupts);
}

struct Obligation {
  Instant from;
  Duration period;
  std::size_t lost;
};

// Traitors count as lost nodes, whatever they do.
Harms harms_with_traitors(Scenario scenario) {
  const Reach traitors = traitors_in(scenario);
  std::erase_if(scenario.faults, [](const Fault& fault) {
    return spec_of(fault.action).corrupts == Corrupts::word;
  });
  Harms harms = harms_of(scenario);
  harms.lose(traitors);
  harms.one_way = harms.one_way || traitors.size() > 0;
  // A traitor that is named by its role cannot be told from an honest leader.
  harms.unclear = harms.unclear || traitors.somebody > 0;
  return harms;
}

std::optional<Obligation> obligation_of(const Scenario& scenario, WriteOwed owed,
                                        LastingFaults lasting) {
  if (is_beyond_estimates(scenario, lasting)) return std::nullopt;
  Scenario plain = scenario;
  std::erase_if(plain.faults, is_steady_load);
  const Harms harms = harms_with_traitors(plain);
  const bool is_lossy = !scenario.network.loss.never() && !harms.calm;
  const bool applies = harms.bad_disks || harms.one_way;
  if (harms.unclear || is_lossy || !applies) return std::nullopt;
  const auto period = owed(plain, harms);
  if (!period) return std::nullopt;
  return Obligation{harms.last, *period, harms.nodes.size() + harms.somebody + harms.spoilt};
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

// The leader may keep a quorum for its lease, but none for its writes.
void add_cut_and_bad_disk(Sketch& sketch, Json& faults, const std::string& at) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes, first = dice.between(1, nodes);
  faults.push_back({{"at", at}, {dice.pick({"full_disk", "stall_disk"}), node_name(first)}});
  Json some = Json::array();
  for (std::uint32_t n = dice.between(2, nodes / 2); n > 0; --n)
    some.push_back(node_name((first + n - 1) % nodes + 1));
  faults.push_back({{"at", at}, {"cut", {{"from", sketch.stage.roles.front()}, {"to", some}}}});
}

}  // namespace

ProgressRule::ProgressRule(const Scenario& scenario, std::string verb, WriteOwed owed,
                           LastingFaults lasting)
    : verb_(std::move(verb)), scenario_(&scenario) {
  const auto load = std::find_if(scenario.faults.rbegin(), scenario.faults.rend(), [&](auto& one) {
    return is_steady_load(one) && std::get<Tell>(one.action).verb == verb_;
  });
  if (load == scenario.faults.rend()) return;
  is_asked_ = true;
  const auto obligation = obligation_of(scenario, owed, lasting);
  if (!obligation) return;
  lost_ = obligation->lost;
  period_ = std::max(obligation->period, load->period * least_requests);
  from_ = latest_ = std::max(obligation->from, load->from);
  until_ = load->until;
}

void ProgressRule::succeeded(Instant now) { latest_ = std::max(latest_, now); }

void ProgressRule::postpone(Instant now) {
  if (now <= from_) return;
  from_ = latest_ = now;
  was_postponed_ = true;
}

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
  if (period_ && was_postponed_) {
    return checks.skipped(rule, "a traitor leads, or the voters may lack a quorum",
                          "leave an honest leader and a healthy quorum");
  }
  if (period_) {
    return checks.skipped(rule, "the requests end before the deadline of " + to_text(*period_),
                          "keep them going for longer");
  }
  if (!is_asked_) {
    checks.skipped(rule, "nothing is written while a fault lasts",
                   R"(add a fault such as {"every": "100ms", ")" + verb_ + R"(": "all"})");
  } else {
    checks.skipped(rule, "no deadline is known for these faults",
                   "leave a healthy quorum and a network without loss");
  }
}

// Without a lasting fault, the rule "recovery" applies instead.
void ProgressRule::add_signs(PremiseSigns& signs) const {
  const Harms harms = harms_of(*scenario_);
  signs.add("lasting_fault", has_judged_ || period_ || harms.bad_disks || harms.one_way);
}

void draw_lasting_fault(Sketch& sketch, std::initializer_list<const char*> verbs, WriteOwed owed,
                        LastingFaults lasting) {
  if (!sketch.owes || sketch.stage.nodes < 3) return;
  const Duration beat = sketch.stage.beat;
  Json scenario = sketch.scenario;
  Json& faults = scenario["faults"];
  for (const char* remedy : {"heal", "restart", "resume"})
    faults.push_back({{"at", to_text(sketch.calm)}, {remedy, "all"}});
  const Duration from = sketch.calm + beat * sketch.dice.between(1, 12);
  if (sketch.stage.culprits.empty()) {  // otherwise the traitors are the lasting fault
    const bool both = sketch.stage.nodes >= 5 && sketch.dice.one_in(2);
    (both ? add_cut_and_bad_disk : add_lasting_fault)(sketch, faults, to_text(from));
  }

  Json trial = scenario;
  trial["duration"] = to_text(from + beat * 100);
  const auto obligation = obligation_of(read_generated("drawn", trial), owed, lasting);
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
