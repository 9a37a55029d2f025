// stats: what sweeps and runs measured, in numbers that say how sure they are.
#include <fmt/core.h>

#include <algorithm>
#include <sstream>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/results/tables/result_remarks.hpp"
#include "sim/program/results/tables/rows.hpp"
#include "sim/program/stats/bootstrap_flags.hpp"
#include "sim/program/words.hpp"

namespace lockstep::sim {
namespace {

struct StatsFlags {
  std::vector<std::string> results;
  Wanted wanted;
  Bootstrap how;
  bool json = false, csv = false;
  std::vector<std::string> given;
};

int print_stats(const StatsFlags& flags) {
  if (flags.json && flags.csv) throw BadUsage("--json and --csv cannot be combined; choose one");
  std::vector<Grouped> grouped;
  for (const std::string& result : flags.results)
    grouped.push_back(group_result(result, flags.wanted));
  const StatsTable table = stats_of(grouped, flags.how);
  ResultRemarks remarks;
  for (const Grouped& result : grouped) {
    for (const std::string& note : result.notes) fmt::print(stderr, "{}\n", note);
    remarks.add(result.file);
  }
  remarks.print();
  if (std::ranges::none_of(table.rows, [](const StatsRow& row) { return row.summary.n > 1; }))
    warn_of_bootstrap_flags(flags.given, "no row has more than one value");
  if (flags.json)
    fmt::print("{}\n",
               stats_json(table).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  else
    fmt::print("{}", flags.csv ? stats_csv(table) : stats_for_people(table));
  return exit_pass;
}

// Names between commas, more with every call; "" names none.
command_line::Value names_into(std::optional<std::vector<std::string>>& to) {
  command_line::Value value = command_line::read_by([&to](const std::string& text) {
    if (!to) to.emplace();
    std::istringstream names(text);
    for (std::string name; std::getline(names, name, ',');)
      if (!name.empty()) to->push_back(name);
  });
  value.repeats = true;
  return value;
}

command_line::Value length_into(std::optional<Duration>& to) {
  return command_line::read_by([&to](const std::string& text) {
    const auto length = parse_duration(text);
    if (!length || length->ns() <= 0)
      throw command_line::BadValue(
          fmt::format("expected a duration such as \"1 s\", not '{}'", text));
    to = length;
  });
}

}  // namespace

Word stats_word() {
  Word word("stats",
            "Print statistics for sweeps and runs: mean, confidence interval and quantiles.");
  auto& flags = word.keep<StatsFlags>();
  word.argument("RESULTS", flags.results, "sweep folders, run folders or CSV files");
  word.flag("--column NAME", flags.wanted.columns,
            "show only this metric or distribution; may be repeated");
  word.flag("--by COLUMN,…", names_into(flags.wanted.by),
            "group by these columns, or \"\" for a single group (default: a sweep's axes, or a "
            "run's operation types); region, client and verb group the operations' latencies");
  word.flag(
      "--window TIME", length_into(flags.wanted.window),
      "for a run: group operations by start time into windows of this length, such as \"1 s\"");
  word.flag("--seed N", flags.how.seed, "random seed for the bootstrap confidence intervals");
  word.flag("--resamples N", within(flags.how.resamples, 1, 1'000'000),
            "number of bootstrap resamples");
  word.flag("--json", flags.json, "print only one JSON object");
  word.flag("--csv", flags.csv, "print CSV at full precision");
  word.given = &flags.given;
  word.runs([&] { return print_stats(flags); });
  return word;
}

}  // namespace lockstep::sim
