#include "sim/search/fuzz/server_campaign.hpp"

#include <algorithm>
#include <utility>

#include "sim/scenario/generated.hpp"
#include "sim/world/random_faults/dice.hpp"
#include "sim/world/subject.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t runs_of_tour = 5;

// Each doubling is about equally likely.
std::uint32_t draw_count(Dice& dice, CountRange range) {
  while (true) {
    const std::uint32_t count = dice.between(range.low, range.high);
    if (dice.below(count) < range.low) return count;
  }
}

// A run has at most one fault that needs a working server and may end it, unless the second one is
// an upgrade, which does without. It also has at most one that destroys data. Both hold because
// each of these two stages has at most as many other kinds as there are runs.
enum class TourStage : std::uint8_t { harmless, ends_server, kills, destroys_data };

TourStage tour_stage_of(FaultType kind) {
  using Family = FaultTraits::Family;
  if (destroys_data(kind)) return TourStage::destroys_data;
  if (kind->family == Family::crash)
    return (kind->given_to & FaultTraits::servers) != 0 ? TourStage::kills : TourStage::ends_server;
  const bool is_error =
      kind->family == Family::disk && kind != FaultType::slow_disk && kind != FaultType::stall_disk;
  return is_error ? TourStage::ends_server : TourStage::harmless;
}

std::vector<Json> node_configs_in(const Json& base) {
  std::vector<Json> configs{base.value("config", Json::object())};
  for (const Json& server : base.value("servers", Json::object()))
    configs.push_back(server.value("config", Json::object()));
  return configs;
}

}  // namespace

ServerFuzzing server_fuzzing_of(const Json& base, const Scenario& scenario,
                                const FuzzLimits& limits) {
  if (!subject_of(*scenario.format).shows_system_calls || !base.contains("fuzz")) return {};
  Reader fuzz = Value(scenario.file, base["fuzz"]).object();
  ServerFuzzing fuzzing = read_server_fuzzing(fuzz);
  const auto refuse = [&](const char* key, const std::string& message) {
    throw ScenarioError(scenario.file, {}, std::string("fuzz.") + key, message);
  };

  bool has_upgrade = false;
  const bool takes_all_tasks = fuzzing.tasks.empty();
  for (const Json& config : node_configs_in(base)) {
    has_upgrade = has_upgrade || config.contains("upgrade");
    const Json tasks = config.value("tasks", Json::object());
    for (const auto& task : tasks.items()) {
      if (takes_all_tasks && std::ranges::count(fuzzing.tasks, task.key()) == 0)
        fuzzing.tasks.push_back(task.key());
    }
  }
  const auto allows = [&](const char* kind) { return std::ranges::count(limits.faults, kind) > 0; };
  if (allows("upgrade") && !has_upgrade)
    refuse("faults", "there is no version to upgrade to; add 'upgrade' to 'config'");
  if (allows("run") && fuzzing.tasks.empty())
    refuse("faults", "'run' has no command to run; add 'tasks' to 'config'");
  // Other damage is useful even then, because a server must not return wrong data.
  for (const FaultType kind : kinds_by_turn(limits.faults)) {
    if (destroys_data(kind) && kind->family == FaultTraits::Family::crash && scenario.nodes < 3) {
      refuse("faults", "with fewer than three nodes, " + in_quotes(kind->key) +
                           " may lose data by design; leave it out");
    }
  }

  const Workload& workload = scenario.workload;
  for (const char* key : {"keys", "clients", "rate"}) {
    if (fuzz.has(key) && (workload.clients == 0 || workload.operations == std::uint64_t{0}))
      refuse(key, "the scenario generates no load; add 'clients' to 'workload', or leave this out");
  }
  if (fuzzing.rate && !workload.rate)
    refuse("rate", "the workload has no rate to vary; set workload.rate, or leave this out");
  // Otherwise a seed whose scenario is invalid would count as a finding.
  for (const auto& [key, range] : {std::pair{"keys", fuzzing.keys}, {"clients", fuzzing.clients}}) {
    if (!range) continue;
    for (const std::uint32_t value : {range->low, range->high}) {
      Json varied = base;
      varied.erase("faults");
      varied["workload"][key] = value;
      try {
        (void)read_generated(scenario.file, varied);
      } catch (const ScenarioError& error) {
        refuse(key, "the scenario is invalid with the value " + std::to_string(value) +
                        ", so change this range or leave it out: " + error.what());
      }
    }
  }
  return fuzzing;
}

void vary_workload(const ServerFuzzing& ranges, std::uint64_t seed, bool keeps_rate, Json& scenario,
                   Workload& workload) {
  // Each value has its own stream, so that a further range changes no other value.
  const auto draw = [&](std::uint64_t stream, CountRange range) {
    Dice dice(mix_seed(seed, 0x6C6F6164, stream));
    return draw_count(dice, range);
  };
  if (ranges.keys) scenario["workload"]["keys"] = draw(1, *ranges.keys);
  if (ranges.clients) scenario["workload"]["clients"] = workload.clients = draw(2, *ranges.clients);
  if (ranges.rate && !keeps_rate)
    scenario["workload"]["rate"] = std::to_string(draw(3, *ranges.rate)) + " /s";
}

std::vector<FaultType> kinds_by_turn(const std::vector<std::string>& keys) {
  std::vector<FaultType> kinds;
  kinds.reserve(keys.size());
  for (const std::string& key : keys) kinds.emplace_back(traits_for_servers(key));
  std::ranges::sort(kinds, {}, [](FaultType kind) { return kind->in_programs.turn; });
  return kinds;
}

bool needs_only_a_machine(FaultType kind) {
  return tour_stage_of(kind) > TourStage::ends_server || kind->key == "upgrade";
}

std::vector<FaultType> tour_of_seed(std::uint64_t seed, const std::vector<std::string>& allowed) {
  if (seed % 2 == 0 || seed / 2 >= runs_of_tour) return {};
  std::vector<FaultType> kinds = kinds_by_turn(allowed), own;
  // A task may fail during the election that follows another fault, so it comes first.
  std::ranges::stable_sort(
      kinds, {}, [](FaultType kind) { return std::pair(tour_stage_of(kind), kind->key != "run"); });
  // Under a light load, a cut may meet no message. The last run has the fewest other faults.
  if (seed / 2 == runs_of_tour - 1 && std::ranges::count(kinds, FaultType::partition) > 0)
    own.push_back(FaultType::partition);
  for (std::size_t index = seed / 2; index < kinds.size(); index += runs_of_tour)
    own.push_back(kinds[index]);
  return own;
}

}  // namespace lockstep::sim
