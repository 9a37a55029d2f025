#include "sim/real/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/hosted/service/final_phase.hpp"
#include "sim/real/cost_profile.hpp"
#include "sim/real/keys.hpp"
#include "sim/real/limits.hpp"
#include "sim/real/runner.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::real {

Result run(const sim::Scenario& scenario, const Placement& placement,
           const sim::Listener& listener) {
  std::vector<HostEntry> entries;
  if (placement.hosts_file) entries = read_hosts_file(*placement.hosts_file);
  require_possible(scenario, std::max<std::size_t>(entries.size(), 1));
  Result result;
  sim::Scenario adapted = adapt(scenario, result.differences);
  // The nodes must know of the final phase, or their timers would stop before it.
  if (auto longer = hosted::with_final_phase(adapted)) adapted = std::move(*longer);
  if (needs_keys(scenario)) adapted.keys = generate_keys(scenario);

  Hosts hosts(scenario, placement, entries);
  {
    NodeProcesses processes(adapted, hosts, placement.times_steps);
    Runner runner(adapted, processes);
    std::optional<ProfileRecorder> recorder;
    if (placement.profile != nullptr)
      runner.record_to(recorder.emplace(*placement.profile, scenario.format->messages));
    sim::RunOptions options;
    options.listener = listener;
    options.digest = false;
    options.real = &runner;
    result.outcome = sim::runner_of(scenario.protocol)(adapted, runner, options);
    if (!runner.lost_contact().empty())
      throw RunFailed("the run has no verdict, because " + runner.lost_contact());
    for (std::uint32_t n = 0; recorder && n < scenario.nodes; ++n)
      recorder->ended(processes.times(n));
    if (runner.time_stopped() >= seconds(1))
      result.differences.push_back(
          fmt::format("time: the run stood still for {:.1f} s while nodes started or ended, or "
                      "checks caught up",
                      runner.time_stopped().seconds()));
  }
  result.outcome.digest = 0;
  for (const std::string& condition : scenario.expect.sometimes) {
    if (std::ranges::count(adapted.expect.sometimes, condition) == 0)
      result.outcome.checks.skipped("expect.sometimes " + condition, sim::not_observable_reason,
                                    sim::not_observable_remedy);
  }
  for (std::string& problem : hosts.collect(result.outcome.verdict != sim::RunVerdict::pass))
    result.outcome.reasons.push_back(std::move(problem));
  for (std::uint32_t n = 0; n < scenario.nodes && !entries.empty(); ++n)
    result.hosts.push_back(hosts.site_of(n).host);
  return result;
}

}  // namespace lockstep::real
