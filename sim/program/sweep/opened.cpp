#include "sim/program/sweep/opened.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <tuple>

#include "core/base/digest.hpp"
#include "sim/program/common/version.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"
#include "sim/program/sweep/measured.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/fabric/simgrid.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

using ManifestJson = nlohmann::ordered_json;

// A sweep as it is asked for: by a scenario, or by a folder that holds one.
struct AskedSweep {
  SweepWork work;
  std::string command, scenario_file;
};

// Which build made a sweep of what, beside its tables.
ManifestJson manifest_of_sweep(const AskedSweep& asked) {
  const Scenario& scenario = asked.work.scenario;
  ManifestJson manifest{{"lockstep", version_text()},
          {"commit", commit_text()},
          {"compiler", compiler_text()},
          {"build_type", build_type_text()},
          {"command", asked.command},
          {"scenario_file", asked.scenario_file},
          {"protocol", scenario.protocol},
          {"seed", scenario.seed},
          {"fabric", name_of(asked.work.fabric)},
          {"link_queues", scenario.network.queues},
          {"runs", sweep_size(scenario)},
          {"effective_scenario", ManifestJson::parse(scenario.effective)},
          {"figures", figures_json(asked.work.figures)}};
  for (const Scenario& point : asked.work.at_point) add_own_metrics(point, manifest);
  if (asked.work.measured) asked.work.measured->add_to(manifest);
  return manifest;
}

// A commit with changes on top, or none, does not say what was built: then the program itself does.
std::string mark_of_build() {
  if (!commit_text().ends_with("-dirty") && commit_text() != "unknown") return "";
  Digest digest;
  digest.bytes(read_whole("/proc/self/exe", "is /proc mounted?"));
  return digest_text(digest.value());
}

// A sweep does not go on over a graph or a platform that was changed.
std::string mark_of_files(const Scenario& scenario) {
  Digest digest;
  for (const ReadFile& file : files_read_by(scenario)) {
    digest.bytes(file.name);
    digest.bytes(file.content);
  }
  return digest_text(digest.value());
}

ManifestJson manifest_of_tables(const fs::path& folder) {
  std::ifstream file(folder / "manifest.json");
  auto manifest = ManifestJson::parse(file, nullptr, false);
  return manifest.is_object() && fs::exists(folder / "runs.csv") ? manifest : ManifestJson();
}

// A folder that holds a sweep, by its plan or by finished tables.
struct KeptSweep {
  fs::path folder;
  std::optional<SweepPlan> plan;
  ManifestJson of_tables;
  [[nodiscard]] const ManifestJson& manifest() const { return plan ? plan->manifest : of_tables; }
};

KeptSweep kept_in(const std::string& named) {
  const fs::path folder = sweep_meant(fs::absolute(named).lexically_normal());
  KeptSweep kept{folder, SweepShards::kept_plan(folder), manifest_of_tables(folder)};
  if (!kept.plan && kept.of_tables.is_null())
    throw NoSweep(fmt::format(
        "{}: contains no sweep; name a folder that lockstep sweep wrote, or a scenario file",
        named));
  return kept;
}

// Only SimGrid reads a platform file. Refuses once what every run of a point would refuse.
void fit_fabric_to_platforms(const SweepFlags& flags, SweepWork& work) {
  std::set<std::tuple<std::string, std::uint32_t>> tried;
  for (const Scenario& point : work.at_point) {
    if (point.network.platform.empty()) continue;
    if (!simgrid_is_built()) {
      throw ScenarioError(point.file, {}, "network.platform",
                          "only SimGrid reads a platform file, and this build has no SimGrid; use "
                          "network.regions instead");
    }
    if (work.fabric == FabricKind::loop && std::ranges::count(flags.given, "--fabric") > 0) {
      throw ScenarioError(point.file, {}, "network.platform",
                          "only SimGrid reads a platform file; use --fabric simgrid");
    }
    work.fabric = FabricKind::simgrid;
#ifdef LOCKSTEP_HAS_SIMGRID
    if (tried.emplace(point.network.platform, point.nodes).second) judge_platform(point);
#endif
  }
}

AskedSweep asked_first(const SweepFlags& flags) {
  SweepWork work(flags.scenario.load(), flags.scenario.kind());
  if (work.twins && flags.placement.on != "simulator")
    throw ScenarioError(work.scenario.file, {}, "sweep.twins",
                        "only the simulator supports it; leave out --on");
  work.measured = SweepSite::of(flags.placement, work.at_point);
  if (!work.measured) fit_fabric_to_platforms(flags, work);
  ScenarioFlags recorded = flags.scenario;
  recorded.fabric = work.measured ? "" : name_of(work.fabric);
  return {std::move(work), recorded.repeating("sweep") + flags.placement.repeating(),
          flags.scenario.file};
}

AskedSweep asked_again(const KeptSweep& kept, const SweepFlags& flags) {
  std::error_code ignored;  // paths that are found from here do as well
  if (kept.plan) fs::current_path(kept.plan->directory, ignored);
  const ManifestJson& manifest = kept.manifest();
  require_manifest(kept.folder, manifest);
  auto measured = SweepSite::in_manifest(kept.folder, manifest);
  if (measured && flags.placement.ssh) measured->flags.ssh = flags.placement.ssh;
  const FabricKind fabric = measured
                                ? FabricKind::loop
                                : fabric_of(kept.folder.string(), manifest.value("fabric", "loop"));
  SweepWork work(kept_scenario(kept.folder, manifest), fabric);
  work.measured = std::move(measured);
  return {std::move(work), manifest.value("command", ""), manifest.value("scenario_file", "")};
}

// Runs at the same time would slow one another, and a table for `merge` would not say where its
// runs were measured.
void refuse_parallel_measurement(const SweepFlags& flags) {
  const char* const flag = flags.jobs.value_or(1) > 1 ? "--jobs"
                           : flags.engine != "local"  ? "--engine"
                           : !flags.shard.empty()     ? "--shard"
                                                      : nullptr;
  if (flag == nullptr) return;
  throw command_line::BadUsage(fmt::format(
      "{}: a sweep on real nodes performs one run at a time, from this machine; omit the flag",
      flag));
}

SweepPlan plan_for(const AskedSweep& asked, std::uint64_t shards) {
  // A measured run takes too long to be lost with its shard.
  if (shards == 0 && asked.work.measured) shards = sweep_size(asked.work.scenario);
  return plan_of(asked.work.scenario, asked.work.at_point, manifest_of_sweep(asked),
                 mark_of_build() + mark_of_files(asked.work.scenario), fs::current_path().string(),
                 shards);
}

constexpr const char* unlike_files = "a different input file or program build";

// Why a plan that was kept is of another sweep; empty where it is not.
std::string unlike_plans(const SweepPlan& kept, const SweepPlan& wanted) {
  const std::string unlike = unlike_sweeps(kept.manifest, wanted.manifest);
  return unlike.empty() && kept.digest != wanted.digest ? unlike_files : unlike;
}

void adopt(OpenedSweep& sweep, const fs::path& folder, SweepPlan kept) {
  sweep.folder = folder;
  sweep.under_way = true;
  sweep.unlike = unlike_plans(kept, sweep.plan);
  sweep.plan = std::move(kept);
}

struct UnfinishedSweep {
  fs::path folder;
  SweepPlan plan;
};

// In the order in which they were begun, the last one first. A plan that nobody can read is no
// obstacle to others; whoever names its folder is told.
std::vector<UnfinishedSweep> unfinished_in(const fs::path& home) {
  std::vector<UnfinishedSweep> found;
  for (const fs::path& folder : SweepHome(home).sweeps()) {
    try {
      if (auto plan = SweepShards::kept_plan(folder)) found.push_back({folder, std::move(*plan)});
    } catch (const OutputError&) {
      continue;
    }
  }
  return found;
}

// What the same command began, if it was interrupted or is under way.
void find_unfinished(OpenedSweep& sweep, std::uint64_t shards) {
  for (UnfinishedSweep& one : unfinished_in(sweep.home)) {
    if (one.plan.digest != sweep.plan.digest) continue;
    const std::uint64_t there = one.plan.shards, wished = sweep.plan.shards;
    adopt(sweep, one.folder, std::move(one.plan));
    if (shards != 0 && there != wished)
      sweep.unlike = fmt::format("{} shards, not {}", there, wished);
    return;
  }
}

// Throws OutputError where somebody is at work at it.
void forget_unfinished(const OpenedSweep& sweep) {
  for (const UnfinishedSweep& one : unfinished_in(sweep.home)) {
    if (one.plan.digest != sweep.plan.digest) continue;
    const SweepShards shards(one.folder, one.plan);
    shards.lock();
    shards.remove();
    std::error_code ignored;  // somebody put a file there, or its tables are made already
    fs::remove(one.folder / incomplete_table, ignored);
    fs::remove(one.folder, ignored);
  }
}

void find_finished(OpenedSweep& sweep) {
  for (const fs::path& folder : SweepHome(sweep.home).sweeps()) {
    ManifestJson manifest = manifest_of_tables(folder);
    if (manifest.is_null() || !unlike_sweeps(manifest, sweep.plan.manifest).empty()) continue;
    sweep.folder = folder;
    sweep.of_tables = std::move(manifest);
    return;
  }
}

}  // namespace

void OpenedSweep::require_alike() const {
  if (!unlike.empty())
    throw OutputError(
        fmt::format("{}: holds an unfinished sweep with {}; finish that sweep with its original "
                    "settings, or start over with --afresh",
                    folder.string(), unlike));
}

OpenedSweep open_sweep(const SweepFlags& flags) {
  std::optional<KeptSweep> kept;
  if (flags.of_folder()) kept = kept_in(flags.scenario.file);
  const fs::path out = kept ? fs::absolute(flags.out) : fs::path(flags.out);
  AskedSweep asked = kept ? asked_again(*kept, flags) : asked_first(flags);
  if (asked.work.measured) {
    refuse_parallel_measurement(flags);
  } else if (flags.placement.ssh) {
    throw command_line::BadUsage("--ssh applies only to a sweep on hosts");
  }
  SweepPlan plan = plan_for(asked, flags.shards);
  OpenedSweep sweep{std::move(asked.work), "", "", std::move(plan), false, "", nullptr};
  if (kept && !flags.afresh) {
    sweep.folder = kept->folder;
    sweep.of_tables = std::move(kept->of_tables);
    if (kept->plan) adopt(sweep, kept->folder, std::move(*kept->plan));
    return sweep;
  }
  sweep.home = out / name_of_results(sweep.work.scenario);
  if (sweep.work.measured) sweep.home += "@" + sweep.work.place();
  if (!flags.afresh) find_unfinished(sweep, flags.shards);
  if (!sweep.under_way && flags.status) find_finished(sweep);
  return sweep;
}

void begin_sweep(OpenedSweep& sweep, const SweepFlags& flags) {
  const SweepHome home(sweep.home);
  require_writable(home.path());
  const SweepHome::Turn turn(home);
  if (turn.locked()) home.remove_abandoned();
  flags.afresh ? forget_unfinished(sweep) : find_unfinished(sweep, flags.shards);
  if (sweep.under_way) return sweep.require_alike();
  for (const UnfinishedSweep& other : unfinished_in(home.path())) {
    const std::string unlike = unlike_plans(other.plan, sweep.plan);
    if ((unlike.starts_with("version") || unlike == unlike_files) && !flags.quiet)
      fmt::print("{}: holds an unfinished copy of this sweep with {}; leaving it unchanged\n",
                 other.folder.string(), unlike);
  }
  sweep.folder = home.begin(sweep.plan);
  sweep.under_way = true;
}

}  // namespace lockstep::sim
