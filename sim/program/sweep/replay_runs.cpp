#include "sim/program/sweep/replay_runs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "core/text/parse_number.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t most_told = 5;

std::size_t column_of(const std::vector<std::string>& header, const std::string& name) {
  return static_cast<std::size_t>(std::find(header.begin(), header.end(), name) - header.begin());
}

// The digest of each run in a runs.csv; empty where it is none.
std::map<std::uint64_t, std::string> digests_in(const std::string& table) {
  std::map<std::uint64_t, std::string> digests;
  const auto lines = csv_lines(table);
  const auto header = lines.empty() ? std::vector<std::string>() : csv_fields(lines.front());
  const std::size_t run = column_of(header, "run"), digest = column_of(header, "digest");
  for (std::size_t i = 1; i < lines.size() && digest < header.size(); ++i) {
    const auto fields = csv_fields(lines[i]);
    if (fields.size() != header.size() || run >= fields.size()) return {};
    const auto number = text::parse_number<std::uint64_t>(fields[run]);
    if (!number) return {};
    digests[*number] = fields[digest];
  }
  return digests;
}

// A digest vouches for the steps of a run, not for what stands beside it in the table.
class RecordedFigures {
 public:
  // REQUIRES: digests_in() takes the table.
  explicit RecordedFigures(const std::string& table) {
    auto lines = csv_lines(table);
    header_ = csv_fields(lines.at(0));
    const std::size_t run = column_of(header_, "run");
    for (std::size_t i = 1; i < lines.size(); ++i) {
      const std::uint64_t number = std::stoull(csv_fields(lines[i]).at(run));
      rows_[number] = std::move(lines[i]);
    }
  }

  // Columns that only one of two versions has are no difference, nor are the names of rules.
  void compare(std::uint64_t run, const std::string& table) {
    const auto lines = csv_lines(table);
    if (lines.at(1) == rows_.at(run)) return;
    const auto names = csv_fields(lines[0]), fields = csv_fields(lines[1]);
    const auto recorded = csv_fields(rows_.at(run));
    for (std::size_t c = 0; c < names.size(); ++c) {
      const std::size_t there = column_of(header_, names[c]);
      const bool names_rules = names[c] == "broke" || names[c] == checks_judged_column;
      if (!names_rules && there < recorded.size() && recorded[there] != fields.at(c))
        others_.insert(names[c]);
    }
  }
  [[nodiscard]] const std::set<std::string>& others() const { return others_; }

 private:
  std::vector<std::string> header_;
  std::map<std::uint64_t, std::string> rows_;
  std::set<std::string> others_;
};

struct Different {
  std::uint64_t run = 0;
  std::string digest, recorded;
};

void tell_replayed(const KeptRuns& kept, std::uint64_t compared,
                   const std::vector<Different>& different) {
  for (std::size_t i = 0; i < std::min(most_told, different.size()); ++i)
    fmt::print("run {}: digest: {}  recorded: {}\n", different[i].run, different[i].digest,
               different[i].recorded);
  fmt::print("{} of {} runs compared: {}\n", compared, kept.digests.size(),
             different.empty() ? "all the same" : fmt::format("{} DIFFERENT", different.size()));
  if (!different.empty())
    fmt::print("recorded by build {}; use --run N to replay one run\n", kept.commit);
}

void tell_replayed_in_json(const KeptRuns& kept, std::uint64_t compared,
                           const std::vector<Different>& different,
                           const std::set<std::string>& other_figures) {
  auto list = nlohmann::ordered_json::array();
  for (const Different& one : different)
    list.push_back({{"run", one.run}, {"digest", one.digest}, {"recorded", one.recorded}});
  fmt::print("{}\n", json_text({{"same", different.empty() && compared == kept.digests.size()},
                                {"runs", kept.digests.size()},
                                {"compared", compared},
                                {"different", list},
                                {"other_figures", other_figures}}));
}

}  // namespace

bool holds_sweep(const fs::path& folder) {
  const fs::path sweep = sweep_meant(folder);
  return !fs::exists(sweep / "summary.json") &&
         (fs::exists(sweep / "runs.csv") || fs::exists(plan_file(sweep)));
}

KeptRuns kept_runs(const fs::path& named) {
  const fs::path folder = sweep_meant(named);
  if (fs::exists(plan_file(folder)))
    throw ScenarioError(folder.string(), {}, "runs.csv",
                        "this sweep is not finished; resume it with lockstep sweep");
  const auto manifest = manifest_of_run(folder);
  const FabricKind fabric = fabric_of(folder.string(), manifest.value("fabric", "loop"));
  KeptRuns kept{SweepWork(kept_scenario(folder, manifest), fabric),
                manifest.value("commit", "another version"),
                digests_in(read_whole(folder / "runs.csv", "run the sweep again")), folder};
  if (kept.digests.empty() || kept.digests.rbegin()->first >= sweep_size(kept.work.scenario))
    throw ScenarioError(
        folder.string(), {}, "runs.csv",
        "is incomplete, or belongs to a different sweep than the manifest.json next to it");
  return kept;
}

void tell_other_figures(const std::set<std::string>& names) {
  if (!names.empty())
    fmt::print("the same steps, but these metrics differ from the recorded values: {}\n",
               fmt::join(names, ", "));
}

int replay_sweep(const KeptRuns& kept, unsigned processes, bool json) {
  std::vector<std::uint64_t> numbers;
  for (const auto& [number, digest] : kept.digests) numbers.push_back(number);
  std::vector<Different> different;
  std::uint64_t compared = 0;
  RecordedFigures figures(read_whole(kept.folder / "runs.csv", "run the sweep again"));
  Jobs jobs = jobs_of(kept.work, std::move(numbers), processes);
  jobs.take = [&](std::uint64_t number, std::string table, bool failed) {
    if (failed) return;
    take_checks(table);
    ++compared;
    const std::string digest = digests_in(table)[number], recorded = kept.digests.at(number);
    if (digest == recorded) return figures.compare(number, table);
    different.push_back({number, digest, recorded});
  };
  JobResults results;
  {
    Progress progress("runs", kept.digests.size(), {kept.folder / progress_log_name, "replay"});
    results = run_jobs(jobs, [&](std::uint64_t count) { progress.done(count); });
  }
  for (const auto& error : results.errors) fmt::print(stderr, "{}\n", error);
  std::sort(different.begin(), different.end(),
            [](const Different& a, const Different& b) { return a.run < b.run; });
  if (!json) tell_other_figures(figures.others());
  json ? tell_replayed_in_json(kept, compared, different, figures.others())
       : tell_replayed(kept, compared, different);
  if (results.interrupted) return exit_interrupted;
  if (!results.errors.empty()) return exit_internal;
  return different.empty() ? exit_pass : exit_not_deterministic;
}

}  // namespace lockstep::sim
