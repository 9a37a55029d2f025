#include "sim/world/ending.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/scenario/program_files.hpp"
#include "sim/world/faults/killed.hpp"
#include "sim/world/random_faults/attacks.hpp"
#include "sim/world/step/run_state.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

struct NeededRepairs {
  bool heals = false, resumes = false, restarts = false;
};

NeededRepairs repairs_before_run(const Scenario& scenario, const Subject& subject) {
  switch (subject.repairs) {
    case Subject::Repairs::all: return {.heals = true, .resumes = true, .restarts = true};
    case Subject::Repairs::planned:
      return {.heals = !scenario.faults.empty() || !scenario.network.loss.never(),
              .resumes = has_fault<Pause>(scenario),
              .restarts = has_fault<Crash>(scenario) || has_fault<Wipe>(scenario) ||
                          !scenario.down.empty()};
    case Subject::Repairs::observed: break;
  }
  return {};
}

std::vector<Fault> final_repairs(NeededRepairs needed, const Subject& subject, Instant at) {
  std::vector<Fault> repairs;
  const auto add = [&](FaultAction action) {
    Fault& fault = repairs.emplace_back();
    fault.from = fault.until = at;
    fault.action = std::move(action);
  };
  const std::vector<Target> all{{Target::Kind::all, nobody}};
  if (needed.heals) add(Heal{});
  if (needed.resumes) add(Resume{all});
  if (needed.restarts && subject.may_restart) add(Restart{all});
  return repairs;
}

// Returns when the last fault has ended. Without a final restart, a crash with a duration must have
// the time to end by itself.
Instant await_faults(Scenario& scenario, Instant end) {
  Instant calm = end;
  for (Fault& fault : scenario.faults) {
    if (fault.from >= end) continue;  // it waits for the debugger
    if (fault.when == Fault::When::at) {
      if (fault.lasts) fault.lasts = std::min(*fault.lasts, end - fault.from);
      continue;
    }
    calm = std::max(calm, fault.until + fault.trigger.after + fault.lasts.value_or(Duration(0)));
  }
  return calm;
}

}  // namespace

// FaultInjector::set_off() drops the faults that a trigger's delay would move into the phase.
Instant begin_final_phase(Scenario& scenario) {
  const Subject& subject = subject_of(*scenario.format);
  const Instant limit = Instant() + scenario.duration;
  scenario.final_phase = limit;
  scenario.workload.stop = std::min(scenario.workload.stop.value_or(limit), limit);
  for (Fault& fault : scenario.faults) {
    if (fault.from <= limit) fault.until = std::min(fault.until, limit);
  }
  const Instant calm = subject.may_restart ? limit : await_faults(scenario, limit);
  for (Fault& repair : final_repairs(repairs_before_run(scenario, subject), subject, calm))
    scenario.faults.push_back(std::move(repair));
  return calm;
}

bool end_observed_faults(RunState& run, const std::vector<NodeDamage>& nodes) {
  NeededRepairs needed{.heals = !run.channels.links().untouched() || !run.faults.is_even() ||
                                !run.scenario.network.loss.never()};
  for (std::uint32_t node = 0; node < nodes.size(); ++node) {
    // A correct server may refuse all work after a failed sync, until its operator restarts it.
    if (nodes[node].has_met_failed_sync) {
      for (const std::string_view verb : {kill_verb, std::string_view("start")})
        run.faults.world().order(node, std::string(verb));
    }
    needed.heals = needed.heals || nodes[node].has_faulty_disk;
    needed.resumes = needed.resumes || nodes[node].is_paused;
    needed.restarts = needed.restarts || !run.faults.world().is_up(node) ||
                      run.faults.is(node, condition::killed);
  }
  const auto repairs = final_repairs(needed, subject_of(*run.scenario.format), run.now);
  for (const Fault& repair : repairs) run.faults.strike(repair);
  return !repairs.empty();
}

Duration aftermath_of_faults(const Scenario& scenario) { return harms_of(scenario).late; }

}  // namespace lockstep::sim
