#include "sim/program/results/sweep/home.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <system_error>
#include <utility>

#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/stamps.hpp"
#include "sim/program/results/sweep/shards.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

constexpr const char* newest_name = "latest";

std::string seed_in(const nlohmann::ordered_json& manifest) {
  const auto seed = manifest.find("seed");
  return seed != manifest.end() && seed->is_number_unsigned() ? "seed" + seed->dump() : "sweep";
}

// What the stamp of tables says whose manifest lies beside them, or is not there.
std::string word_for_tables(const fs::path& folder) {
  std::ifstream file(folder / "manifest.json");
  const auto manifest = nlohmann::ordered_json::parse(file, nullptr, false);
  return manifest.is_object() ? seed_in(manifest) : "merged";
}

bool is_table(const fs::path& file) { return fs::is_regular_file(fs::symlink_status(file)); }

bool same_file(const fs::path& one, const fs::path& other) {
  std::error_code error;
  if (fs::equivalent(one, other, error)) return true;
  return fs::is_regular_file(one, error) &&
         fs::file_size(one, error) == fs::file_size(other, error) &&
         changed_at(one) == changed_at(other);
}

// A second name for a file where the file system knows that, else a copy of the same age.
void keep_as(const fs::path& file, const fs::path& name) {
  std::error_code error;
  fs::create_hard_link(file, name, error);
  if (!error) return;
  error.clear();
  fs::copy_file(file, name, error);
  if (!error) fs::last_write_time(name, fs::last_write_time(file), error);
  if (error)
    throw OutputError(
        fmt::format("{}: cannot be kept as {}: {}; move it away yourself, or choose "
                    "another --out",
                    file.string(), name.string(), error.message()));
}

fs::path absolute_target(const fs::path& link) {
  std::error_code error;
  const fs::path target = fs::read_symlink(link, error);
  return error ? link : (link.parent_path() / target).lexically_normal();
}

}  // namespace

SweepHome::Turn::Turn(const SweepHome& home)
    : file_(open(home.path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
  if (file_ < 0) return;
  do {
    locked_ = flock(file_, LOCK_EX) == 0;
  } while (!locked_ && errno == EINTR);
}
SweepHome::Turn::~Turn() {
  if (file_ >= 0) close(file_);
}

std::vector<fs::path> SweepHome::sweeps() const {
  std::vector<std::pair<Begun, fs::path>> found;
  if (fs::exists(plan_file(home_)))  // of a version without stamps
    found.emplace_back(Begun{second_of(changed_at(plan_file(home_))), 0}, home_);
  std::error_code ignored;  // there is none
  for (fs::directory_iterator it(home_, ignored), end; !ignored && it != end;
       it.increment(ignored)) {
    const auto begun = begun_from(it->path().filename().string());
    if (begun && (fs::exists(plan_file(it->path())) || fs::exists(it->path() / "runs.csv")))
      found.emplace_back(*begun, it->path());
  }
  std::sort(found.rbegin(), found.rend());
  std::vector<fs::path> folders;
  for (auto& [begun, folder] : found) folders.push_back(std::move(folder));
  return folders;
}

void SweepHome::keep_unstamped() const {
  const fs::path runs = home_ / "runs.csv";
  if (!is_table(runs)) return;
  const auto there = sweeps();
  auto kept = std::find_if(there.begin(), there.end(),
                           [&](const fs::path& one) { return same_file(one / "runs.csv", runs); });
  fs::path folder;
  if (kept != there.end()) {
    folder = *kept;  // by a program that ended before it came to the links
  } else {
    folder = claim_stamp(home_, word_for_tables(home_), changed_at(runs));
    for (const char* table : sweep_tables) {
      if (is_table(home_ / table)) keep_as(home_ / table, partial_of(folder) / table);
    }
    settle(folder);
  }
  point_latest(folder);
  for (const char* table : sweep_tables) relink(home_ / table, fs::path(newest_name) / table);
}

fs::path SweepHome::begin(const SweepPlan& plan) const {
  keep_unstamped();
  const fs::path sweep =
      claim_stamp(home_, seed_in(plan.manifest), std::chrono::system_clock::now());
  SweepShards(partial_of(sweep), plan).keep_plan();
  settle(sweep);
  if (!fs::exists(home_ / newest_name)) point_latest(sweep);
  return sweep;
}

void SweepHome::remove_abandoned() const {
  std::error_code retried_later;  // the next sweep tries again
  for (const fs::path& folder : sweeps()) fs::remove_all(discarded_shards(folder), retried_later);
  for (const auto& entry : fs::directory_iterator(home_, retried_later)) {
    const fs::path& folder = entry.path();
    // Single runs and merges also have partial folders, but take no turn and have no shards.
    if (begun_from(folder.stem().string()) && folder == partial_of(home_ / folder.stem()) &&
        fs::exists(plan_file(folder).parent_path(), retried_later))
      fs::remove_all(folder, retried_later);
  }
}

fs::path SweepHome::add(const std::map<std::string, std::string>& tables) const {
  const fs::path sweep = claim_stamp(home_, "merged", std::chrono::system_clock::now());
  for (const auto& [name, content] : tables) write_whole(partial_of(sweep) / name, content);
  settle(sweep);
  show(sweep);
  return sweep;
}

void SweepHome::show(const fs::path& sweep) const {
  const Turn turn(*this);
  keep_unstamped();
  point_latest(sweep);
  for (const char* table : sweep_tables) relink(home_ / table, fs::path(newest_name) / table);
}

fs::path sweep_meant(const fs::path& named) {
  const fs::path folder =
      absolute_target(named.has_filename() ? named : named.parent_path());  // "latest/" as well
  const auto sweeps = SweepHome(folder).sweeps();
  if (sweeps.empty() || sweeps.front() == folder) return folder;
  const fs::path newest = absolute_target(folder / newest_name).filename();
  for (const fs::path& sweep : sweeps) {
    if (sweep.filename() == newest || fs::exists(plan_file(sweep))) return sweep;
  }
  return sweeps.front();
}

void write_table(const fs::path& path, const std::string& content) {
  if (is_table(path) && read_whole(path, "choose another --out") != content) {
    const std::string second = second_of(changed_at(path));
    fs::path other = path;
    for (int number = 1; number == 1 || fs::exists(other); ++number)
      other.replace_filename(fmt::format("{}.{}{}.csv", path.stem().string(), second,
                                         number == 1 ? "" : fmt::format("-{}", number)));
    std::error_code error;
    fs::rename(path, other, error);
    if (error)
      throw OutputError(fmt::format("{}: belongs to another sweep, and cannot be renamed to {}: {}",
                                    path.string(), other.string(), error.message()));
    fmt::print("{}: holds the previous results\n", other.string());
  }
  write_whole(path, content);
}

bool is_home(const fs::path& folder) {
  return fs::exists(fs::symlink_status(folder / newest_name));
}

void show_finished(const fs::path& sweep) {
  const fs::path home = sweep.parent_path();
  if (begun_from(sweep.filename().string()) && is_home(home)) SweepHome(home).show(sweep);
}

}  // namespace lockstep::sim
