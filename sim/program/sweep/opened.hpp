// The sweep that a command line means, by its scenario or by its folder, and what of it is there.
#pragma once

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/program/results/sweep/shards.hpp"
#include "sim/program/run/run.hpp"
#include "sim/program/run/scenario_flags.hpp"
#include "sim/program/sweep/work.hpp"

namespace lockstep::sim {

struct SweepFlags {
  ScenarioFlags scenario;  // its file may be the folder of a sweep
  std::string out = "results/sweeps";
  std::string shard;
  std::uint64_t shards = 0;  // 0: as many as suits
  std::optional<unsigned> jobs;
  std::string engine = "local";
  std::string hosts, hosts_file;
  std::vector<std::string> slurm_options;
  bool no_wait = false, status = false, json = false, afresh = false, quiet = false;
  std::vector<std::string> given;  // the names of the flags that stood on the line
  PlacementFlags placement;
  bool verbose = false;

  [[nodiscard]] bool of_folder() const { return std::filesystem::is_directory(scenario.file); }
};

// There is no such sweep. what() says where, and what to do.
struct NoSweep : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct OpenedSweep {
  SweepWork work;
  std::filesystem::path home;    // of all sweeps of the scenario; empty where a folder was named
  std::filesystem::path folder;  // empty: this sweep was not begun
  SweepPlan plan;                // the one in the folder, where there is one
  bool under_way = false;        // a plan is in the folder
  std::string unlike;            // why that one cannot be gone on with; empty: it can
  nlohmann::ordered_json of_tables;  // the manifest beside finished tables; null: there are none
  [[nodiscard]] SweepShards shards() const { return {folder, plan}; }
  // Throws OutputError where `unlike` says so.
  void require_alike() const;
};

// Throws ScenarioError, OutputError, and NoSweep where a folder is named that holds none. A
// folder's relative paths start where its sweep was begun, so the working folder changes to there.
[[nodiscard]] OpenedSweep open_sweep(const SweepFlags& flags);

// Begins a sweep that is not under way, in a folder of its own; where another program has begun the
// same meanwhile, `sweep` is that one. Says what of other builds it leaves alone. Throws
// OutputError.
void begin_sweep(OpenedSweep& sweep, const SweepFlags& flags);

}  // namespace lockstep::sim
