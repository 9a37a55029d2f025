// The parts of campaigns and `shrink` for a subject that starts processes.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/program/common/worker_pool.hpp"
#include "sim/program/fuzz/campaign.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {

// A run takes seconds, so the check of its history may too.
constexpr std::uint64_t program_search_steps = 5'000'000;
constexpr int program_campaign_minutes = 5;

// Whether the argument of `fuzz` is a scenario, and not a protocol.
[[nodiscard]] bool is_scenario_file(const std::string& path);

// Where the findings go, below --out and --corpus: "raft", or "programs/etcd" for etcd.json.
[[nodiscard]] std::string folder_of_findings(const CampaignPlan& plan);

// Runs `plan.base` once without faults. Unless it sets fuzz.from, faults then begin when the
// servers have started to serve. Also plans the rounds and crash points of servers. Throws
// ScenarioError if the programs cannot run or never serve.
void find_start_of_service(CampaignPlan& plan);

// Programs would inherit a limit on the address space, of which many reserve far more than they
// use.
[[nodiscard]] WorkerLimits worker_limits(std::chrono::seconds patience, const Subject& subject);

// Adds the check "repeatability".
void complete_checks(const CampaignPlan& plan, CampaignResult& result);

// Runs the scenario twice. Returns the first outcome, and says how the second run differed from it,
// if it did.
[[nodiscard]] Outcome execute_twice(const Scenario& scenario, const RunOptions& options,
                                    std::string& difference);

}  // namespace lockstep::sim
