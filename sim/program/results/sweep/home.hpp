// The home of a scenario's sweeps, results/sweeps/<protocol>-<name>/. Each sweep has a folder of
// its own in it, so that none takes another's place:
//
//   20261218T134154Z-seed1/    its shards/ while it is not finished, then its tables
//   latest                     leads to the one that was finished last
//   runs.csv, points.csv, manifest.json    lead to latest/runs.csv, …
//
// Whoever reads through the links sees whole tables at any instant. Until one is finished, `latest`
// leads to the first that was begun. Tables that lie in the home themselves, as versions without
// stamps left them, move into a folder of their own before the first link takes their place.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "sim/program/results/sweep/plan.hpp"

namespace lockstep::sim {

inline constexpr const char* sweep_tables[] = {"manifest.json", "points.csv", "runs.csv"};

class SweepHome {
 public:
  explicit SweepHome(std::filesystem::path home) : home_(std::move(home)) {}

  // While it lives, no other program begins a sweep here; where a file system knows no such lock,
  // two that begin the same sweep at once both run it.
  class Turn {
   public:
    explicit Turn(const SweepHome& home);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;
    [[nodiscard]] bool locked() const { return locked_; }

   private:
    int file_;
    bool locked_ = false;
  };

  [[nodiscard]] const std::filesystem::path& path() const { return home_; }
  // The folders that hold a sweep, finished or not; the one begun last comes first.
  [[nodiscard]] std::vector<std::filesystem::path> sweeps() const;
  // A folder with this plan. REQUIRES: the caller has its turn. Throws OutputError.
  [[nodiscard]] std::filesystem::path begin(const SweepPlan& plan) const;
  // Removes the temporary folders of sweeps that were killed while starting or finishing. These
  // folders hold no results. REQUIRES: the caller has a locked turn.
  void remove_abandoned() const;
  // A finished sweep, of these files with their names. Throws OutputError.
  [[nodiscard]] std::filesystem::path add(const std::map<std::string, std::string>& tables) const;
  // Its tables are whole: `latest` and the links to tables lead there. Throws OutputError.
  void show(const std::filesystem::path& sweep) const;

 private:
  void keep_unstamped() const;
  std::filesystem::path home_;
};

// The folder of the sweep that somebody means who names this one: itself, where `latest` leads, and
// of a home the sweep that was begun last or, where all after it are finished, `latest`.
[[nodiscard]] std::filesystem::path sweep_meant(const std::filesystem::path& named);

// Writes a table. Another one of that name stays, with its time in its name. Throws OutputError.
void write_table(const std::filesystem::path& path, const std::string& content);

// Whether sweeps lie in it under their stamps.
[[nodiscard]] bool is_home(const std::filesystem::path& folder);

// A sweep in this folder is finished. Where the folder lies in a home, the home shows it.
void show_finished(const std::filesystem::path& sweep);

}  // namespace lockstep::sim
