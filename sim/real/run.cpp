#include "sim/real/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "sim/hosted/service/final_phase.hpp"
#include "sim/real/cost_profile.hpp"
#include "sim/real/keys.hpp"
#include "sim/real/limits.hpp"
#include "sim/real/runner.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::real {
namespace {

constexpr sim::RemarkKind distant_clients{"distant_clients"};

// Clients in this process reach the nodes through ssh, and wait for the checks.
void warn_of_distant_clients(const NodeProcesses& processes, const Runner& runner,
                             sim::Outcome& outcome) {
  Duration round_trip;
  for (std::uint32_t n = 0; n < processes.size(); ++n)
    round_trip = std::max(round_trip, processes.round_trip(n));
  const double added_ms = std::max(round_trip, runner.request_delay()).milliseconds();
  const double median_ms = outcome.find_figure("latency_p50_ms").value_or(std::nan(""));
  if (std::isnan(median_ms) || added_ms < std::max(0.1, median_ms / 10)) return;
  outcome.remarks.add(
      distant_clients,
      fmt::format(
          "the clients ran in this program, and {} adds {} {:.1f} ms to their latencies; use "
          "--clients hosts to measure without it",
          round_trip > runner.request_delay() ? "the way to the hosts" : "the wait for the checks",
          round_trip > runner.request_delay() ? "up to" : "about", added_ms));
}

void note_clock_errors(const sim::Scenario& scenario, const NodeProcesses& processes,
                       std::vector<std::string>& differences) {
  std::vector<Duration> errors;
  for (std::uint32_t n = scenario.nodes; n < processes.size(); ++n)
    errors.push_back(processes.clock_error(n));
  if (errors.size() < 2) return;
  std::ranges::sort(errors, std::greater());
  differences.push_back(
      fmt::format("clocks: the checks may take operations on two hosts for concurrent if less than "
                  "{:.1f} ms lie between them; latencies use one clock each",
                  (errors[0] + errors[1]).milliseconds()));
}

}  // namespace

Result run(const sim::Scenario& scenario, const Placement& placement,
           const sim::Listener& listener) {
  std::vector<HostEntry> entries;
  if (placement.hosts_file) entries = read_hosts_file(*placement.hosts_file);
  require_possible(scenario, node_hosts_in(entries));
  Result result;
  sim::Scenario adapted = adapt(scenario, result.differences);
  // The nodes must know of the final phase, or their timers would stop before it.
  if (auto longer = hosted::with_final_phase(adapted)) adapted = std::move(*longer);
  if (needs_keys(scenario)) adapted.keys = generate_keys(scenario);

  Placement placed = placement;
  placed.remote_clients |= std::ranges::any_of(entries, &HostEntry::only_clients);
  Hosts hosts(scenario, placed, entries);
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
    if (!runner.has_remote_clients()) warn_of_distant_clients(processes, runner, result.outcome);
    note_clock_errors(scenario, processes, result.differences);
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
  for (const NodeId process : hosts.client_processes())
    result.client_hosts.push_back(hosts.site_of(process.value() - 1).host);
  return result;
}

}  // namespace lockstep::real
