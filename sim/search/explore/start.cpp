#include "sim/search/explore/start.hpp"

#include "sim/scenario/document.hpp"
#include "sim/scenario/rounds.hpp"
#include "sim/search/explore/traitors.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/faults/faultable.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim::explore {
namespace {

class PrefixDirector final : public Director, private Stepper {
 public:
  PrefixDirector(const Scenario& scenario, Fabric& fabric, const Visit& visit)
      : scenario_(scenario), plan_(plan_of(scenario)), fabric_(fabric), visit_(visit) {}

  void direct(DirectedWorld& world) override {
    run_ = &world.stepper();
    corrupt_traitors(scenario_, world);
    fabric_.run(*this);
    world.set_time(plan_.from);
    for (std::uint32_t n = 0; n < scenario_.nodes; ++n) world.faults().resume(n);
    visit_(world);
  }
  [[nodiscard]] bool was_called() const { return run_ != nullptr; }

 private:
  bool finished() const override {
    if (run_->finished()) return true;
    const auto next = run_->agenda().next();
    // The first events of a run start its nodes.
    if (!plan_.runs_first) return next.order >= scenario_.nodes - scenario_.down.size();
    return next.at > plan_.from;
  }
  Agenda& agenda() override { return run_->agenda(); }
  void perform() override { run_->perform(); }

  const Scenario& scenario_;
  const Exploration& plan_;
  Fabric& fabric_;
  const Visit& visit_;
  Stepper* run_ = nullptr;
};

bool may_be_active(const Fault& fault, Instant at) {
  const bool ended =
      fault.when == Fault::When::at && fault.lasts && fault.from + *fault.lasts <= at;
  return fault.from <= at && !ended;
}

void require_explorable(const Scenario& scenario) {
  require_copyable_nodes(scenario);
  require_loop(scenario);
  if (scenario.nodes > Exploration::max_nodes)
    refuse(scenario, "nodes",
           "too many for a search; use at most " + std::to_string(Exploration::max_nodes));
  if (scenario.processors)
    refuse(scenario, "processors",
           "a search chooses the order of steps and has no costs for them; leave the key out");
  if (scenario.edits)
    refuse(scenario, "edits", "a search cannot apply edits; leave them out, or use faults");
  if (scenario.disk.lies)
    refuse(scenario, "disk.lies", "a search has no lying disks; use explore.wipes instead");
  if (scenario.byzantine && scenario.byzantine->adversary)
    refuse(scenario, "adversary", "a search cannot continue an adversary; use explore.traitors");
  if (const auto& rounds = scenario.byzantine; rounds && !rounds->faulty().empty())
    refuse(scenario, rounds->twins.empty() ? "rounds" : "twins",
           "a search cannot continue twins or altered messages; use explore.traitors");
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const Fault& fault = scenario.faults[i];
    const bool byzantine = std::holds_alternative<Traitor>(fault.action) ||
                           std::holds_alternative<Twins>(fault.action);
    if (byzantine && may_be_active(fault, plan_of(scenario).from))
      refuse(scenario, join_path("faults", i),
             "a search cannot continue this fault; end it by explore.from, or use "
             "explore.traitors");
  }
}

}  // namespace

const Exploration& plan_of(const Scenario& scenario) {
  static const Exploration defaults;
  return scenario.exploration ? *scenario.exploration : defaults;
}

void refuse(const Scenario& scenario, const std::string& path, const std::string& message) {
  throw ScenarioError(scenario.file, {}, path, message);
}

void require_copyable_nodes(const Scenario& scenario) {
  const Subject& subject = subject_of(*scenario.format);
  if (!subject.starts_processes) return;
  refuse(scenario, "protocol",
         std::string(subject.plural) +
             " cannot be explored, because a search cannot copy a process; use 'run' or "
             "'fuzz'");
}

Outcome run_directed(const Scenario& scenario, RunOptions options, const Visit& visit) {
  require_explorable(scenario);
  const auto fabric = make_loop_fabric(scenario);
  PrefixDirector director(scenario, *fabric, visit);
  options.director = &director;
  Outcome outcome = runner_of(scenario.protocol)(scenario, *fabric, options);
  if (!director.was_called())
    refuse(scenario, "protocol",
           "a search cannot decode this protocol's events; give each request a default "
           "constructor");
  return outcome;
}

void visit_start(const Scenario& scenario, const Visit& visit) {
  struct Visited {};
  try {
    (void)run_directed(scenario, {}, [&](DirectedWorld& world) {
      visit(world);
      throw Visited();
    });
  } catch (const Visited&) {  // skips the final checks, whose checker `visit` may have changed
  }
}

}  // namespace lockstep::sim::explore
