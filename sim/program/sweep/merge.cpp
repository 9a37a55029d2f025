// merge: shards of one sweep into one table.
#include <fmt/core.h>

#include <filesystem>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/results/sweep/home.hpp"
#include "sim/program/results/sweep/rows.hpp"
#include "sim/program/words.hpp"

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
  const fs::path folder = place_merged(out, runs, points);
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
