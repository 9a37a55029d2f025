// bundle: results as one file, which somebody else checks and repeats with `replay`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "sim/base/file_extension.hpp"
#include "sim/program/bundle/archive.hpp"
#include "sim/program/bundle/contents.hpp"
#include "sim/program/bundle/readme.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/files_below.hpp"
#include "sim/program/common/progress_log.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/node_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"
#include "sim/program/sweep/replay_runs.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

struct BundleFlags {
  std::vector<std::string> results;
  std::string out = "study.tar.zst", license;
};

// A file, or the folder of one run or sweep, by the one name that it has.
fs::path meant_by(const fs::path& named) {
  if (fs::is_regular_file(named)) return fs::canonical(named);
  if (fs::is_directory(named)) {
    if (holds_sweep(named)) return fs::canonical(sweep_meant(named));
    for (const fs::path& run : {named, named / "latest"})
      if (fs::exists(run / "summary.json")) return fs::canonical(run);
  }
  throw NoRun(fmt::format(
      "{}: holds no results; name a folder that lockstep run or lockstep sweep wrote, or a file",
      named.string()));
}

// What goes into a bundle, and under which name.
class PackingList {
 public:
  explicit PackingList(const fs::path& archive)
      : archive_(fs::weakly_canonical(fs::absolute(archive))) {}

  void add_results(const fs::path& folder) {
    const bool sweep = holds_sweep(folder);
    const Scenario scenario =
        sweep ? kept_runs(folder).work.scenario : kept_scenario(folder, manifest_of_run(folder));
    require_own_inputs(folder, scenario);
    const std::string wished = fmt::format("{}/{}/{}", sweep ? "sweeps" : "runs",
                                           name_of_results(scenario), folder.filename().string());
    std::string place = wished;
    for (int number = 2; results_.contains(place); ++number)
      place = fmt::format("{}-{}", wished, number);
    results_[place] = folder;
    for (const std::string& name : files_below(folder)) {
      // The files of servers are large, and replay --until writes them again.
      if (name != progress_log_name && *fs::path(name).begin() != node_files_name)
        add(place + "/" + name, folder / name);
    }
  }

  // A figure comes with its numbers and its command, as lockstep plot leaves them.
  void add_file(fs::path file) {
    add("files" / file.filename(), file);
    if (!has_extension(file.string(), ".svg") && !has_extension(file.string(), ".pdf") &&
        !has_extension(file.string(), ".png"))
      return;
    for (const char* ending : {".csv", ".cmd"})
      if (fs::exists(file.replace_extension(ending))) add("files" / file.filename(), file);
  }

  [[nodiscard]] const std::map<std::string, fs::path>& results() const { return results_; }
  [[nodiscard]] const std::map<std::string, fs::path>& files() const { return files_; }

 private:
  void add(const std::string& name, const fs::path& file) {
    if (file == archive_) return;
    // A link could hand on what nobody meant to.
    if (!fs::is_regular_file(fs::symlink_status(file)))
      throw BrokenRun(fmt::format("{}: is not a regular file; replace it with a copy, or remove it",
                                  file.string()));
    if (!is_member_name(name))
      throw BrokenRun(
          fmt::format("{:?}: has a backslash or a control character; rename it", file.string()));
    if (const fs::path& other = files_.emplace(name, file).first->second; other != file)
      throw BadUsage(fmt::format("{} and {} would both be stored as {}; rename one", other.string(),
                                 file.string(), name));
  }

  fs::path archive_;
  std::map<std::string, fs::path> results_, files_;  // by their names in the bundle
};

Crate crate_of(const PackingList& list, const std::string& license) {
  Crate crate;
  std::set<std::string> titles;
  for (const auto& [place, folder] : list.results()) {
    const auto manifest = manifest_of_run(folder);
    titles.insert(text_in(manifest, "/effective_scenario/title"));
    crate.results.push_back({place + "/", manifest, date_of_results(folder, manifest)});
  }
  crate.name =
      titles.size() == 1 ? *titles.begin() : fmt::format("Results of {} scenarios", titles.size());
  crate.description =
      fmt::format("Lockstep results and their input files: {}", fmt::join(titles, "; "));
  crate.license = license;
  return crate;
}

void lay_out(const fs::path& root, const PackingList& list, Crate crate) {
  for (const auto& [name, file] : list.files()) {
    fs::create_directories((root / name).parent_path());
    std::error_code no_links;  // as on a memory stick
    fs::create_symlink(file, root / name, no_links);
    if (no_links) fs::copy_file(file, root / name);
  }
  write_whole(root / "README.md", readme_of(crate));
  crate.files = files_below(root);
  write_crate(root, crate);
  std::vector<std::string> places;
  for (const auto& [place, folder] : list.results()) places.push_back(place);
  write_contents(root, places);
}

int write_bundle(const BundleFlags& flags) try {
  if (!has_extension(flags.out, archive_ending))
    throw BadUsage(
        fmt::format("--out: expected a name that ends in {}, not '{}'", archive_ending, flags.out));
  std::set<fs::path> meant;
  for (const std::string& named : flags.results) meant.insert(meant_by(named));
  PackingList list(flags.out);
  for (const fs::path& one : meant)
    fs::is_directory(one) ? list.add_results(one) : list.add_file(one);
  if (list.results().empty())
    throw BadUsage(
        "a bundle needs a result that can be replayed; also name the folder of a run or a sweep");
  const Crate crate = crate_of(list, flags.license);
  pack_archive(flags.out, [&](const fs::path& root) { lay_out(root, list, crate); });
  for (const auto& [place, folder] : list.results()) fmt::print("{}\n", place);
  for (const auto& [name, file] : list.files())
    if (name.starts_with("files/")) fmt::print("{}\n", name);
  fmt::print("bundle: {}  bytes: {}  sha256: {}\n", flags.out, fs::file_size(flags.out),
             checksum_of(flags.out));
  return exit_pass;
} catch (const fs::filesystem_error& error) {
  throw OutputError(fmt::format("{}: {}; no bundle was written, check the name and its permissions",
                                error.path1().string(), error.code().message()));
}

}  // namespace

Word bundle_word() {
  Word word("bundle",
            "Pack runs, sweeps, plots and their input files into one archive. Use lockstep replay "
            "to verify and rerun the archive on another machine.");
  auto& flags = word.keep<BundleFlags>();
  word.argument("RESULTS", flags.results, "run and sweep folders, and any extra files to include");
  word.flag("-o, --out FILE", flags.out, "archive to write; the name must end in .tar.zst");
  word.flag("--license TEXT", flags.license, "license for the results, as a URL or text");
  word.runs([&] { return write_bundle(flags); });
  return word;
}

}  // namespace lockstep::sim
