// merge: shards of one sweep into one table.
#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/program/sweep/idle_axes.hpp"
#include "sim/program/sweep/shard_remarks.hpp"
#include "sim/program/words.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

// Among the sweeps of a scenario a merged one is one more of them.
fs::path place_merged(const fs::path& out, const std::string& runs, const std::string& points) {
  if (is_home(out)) return SweepHome(out).add({{"points.csv", points}, {"runs.csv", runs}});
  write_table(out / "runs.csv", runs);
  write_table(out / "points.csv", points);
  return out;
}

SweepChecks checks_of_tables(const std::vector<std::string>& files,
                             const std::vector<std::string>& tables, const std::string& merged) {
  constexpr RemarkKind unknown_remarks{"unknown_remarks", Severity::note};
  SweepChecks total;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const fs::path file =
        fs::is_directory(files[i]) ? fs::path(files[i]) / "runs.csv" : fs::path(files[i]);
    if (const std::optional<SweepChecks> checks = read_remarks_of_table(file, tables[i])) {
      total += *checks;
      continue;
    }
    Remarks unknown;
    unknown.add(unknown_remarks,
                "the warnings are unknown; keep each shard's .remarks.json file beside its table");
    total.of_runs += in_runs(unknown, csv_lines(tables[i]).size() - 1);
  }
  // The table of a whole sweep brings these remarks with it.
  const Remarks axes = idle_axes_in(merged);
  if (std::ranges::none_of(axes.entries(), [&](const auto& one) {
        return total.of_runs.entries().contains(one.first);
      }))
    total.of_runs += axes;
  return total;
}

int merge_tables(const std::string& out, const std::vector<std::string>& shards) {
  std::vector<std::string> tables;
  for (const auto& shard : shards)
    tables.push_back(read_whole(shard, "name a runs.csv or a folder that holds one"));
  std::string runs, points;
  try {
    runs = merge_runs(tables);
    points = points_table(runs);
  } catch (const std::runtime_error& error) {
    throw BadUsage(error.what());
  }
  require_writable(out);
  const SweepChecks checks = checks_of_tables(shards, tables, runs);
  const fs::path folder = place_merged(out, runs, points);
  write_remarks_of_table(folder / "runs.csv", runs, checks);
  for (const std::string& line : checks.list.warnings()) fmt::print("{}\n", line);
  for (const std::string& line : checks.of_runs.lines(csv_lines(runs).size() - 1))
    fmt::print("{}\n", line);
  fmt::print("{} tables merged into {}/runs.csv\n", tables.size(), folder.string());
  return exit_pass;
}

}  // namespace

Word merge_word() {
  struct Flags {
    std::string out;
    std::vector<std::string> shards;
  };
  Word word("merge", "Merge the shards of a sweep into one runs.csv and points.csv.");
  auto& flags = word.keep<Flags>();
  word.flag("--out FOLDER", flags.out, "write runs.csv and points.csv to FOLDER").required = true;
  word.argument("SHARD", flags.shards, "runs.<i>-of-<N>.csv files");
  word.runs([&] { return merge_tables(flags.out, flags.shards); });
  return word;
}

}  // namespace lockstep::sim
