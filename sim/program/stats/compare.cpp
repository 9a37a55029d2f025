// compare: two runs side by side, as a rule of one scenario in two worlds.
#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/results/tables/incomplete_values.hpp"
#include "sim/program/results/tables/result_remarks.hpp"
#include "sim/program/words.hpp"
#include "sim/world/trace/story.hpp"

namespace lockstep::sim {
namespace {

using Runs = std::array<ComparedRun, 2>;
using Json = nlohmann::ordered_json;

Json share_json(double share) { return std::isnan(share) ? Json(nullptr) : Json(share); }
std::string share_text(double share) {
  return std::isnan(share) ? "-" : fmt::format("{:.2f} %", share * 100);
}

Json json_of(const ComparedRun& run) {
  Json disturbances = Json::array();
  for (const auto& one : run.disturbances) {
    disturbances.push_back(
        {{"t_ns", one.at.ns()},
         {"kind", one.kind},
         {"text", one.text},
         {"recovery_ms", one.recovery ? Json(one.recovery->milliseconds()) : Json(nullptr)}});
  }
  Json latencies = Json::object();
  for (const auto& [verb, of] : run.latencies) {
    latencies[verb] = {
        {"count", of.count}, {"p50_ms", of.p50}, {"p90_ms", of.p90}, {"p99_ms", of.p99}};
  }
  return {{"folder", run.folder},
          {"world", run.world},
          {"title", run.title},
          {"seed", run.seed},
          {"verdict", run.verdict},
          {"ended_ns", run.ended.ns()},
          {"availability", share_json(run.served.time)},
          {"success_share", share_json(run.served.operations)},
          {"figures", run.figures},
          {"lower_bounds", run.lower_bounds},
          {"latencies", latencies},
          {"disturbances", disturbances}};
}

// A count as it is, a measure with two digits, "-" where the run has no such metric.
std::string figure(const ComparedRun& run, const char* name, const char* unit) {
  const auto found = run.figures.find(name);
  if (found == run.figures.end()) return "-";
  if (!found->is_number()) return no_value_text;
  return at_least(std::ranges::count(run.lower_bounds, name) > 0,
                  *unit == '\0' ? fmt::format("{:.0f}", found->get<double>())
                                : fmt::format("{:.2f} {}", found->get<double>(), unit));
}

void row(const std::string& label, const std::string& first, const std::string& second) {
  fmt::print("{:<33} {:>18} {:>17}\n", label, first, second);
}

bool has_clients(const Runs& runs) { return runs[0].has_clients || runs[1].has_clients; }

void print_figures(const Runs& runs) {
  const std::array<std::array<const char*, 3>, 20> lines{
      {{"leaders elected", "leaders_elected", ""},
       {"candidacies", "candidacies", ""},
       {"highest term", "highest_term", ""},
       {"first leader", "first_leader_ms", "ms"},
       {"elections", "elections", ""},
       {"changes of coordinator", "coordinator_changes", ""},
       {"newest coordinator won at", "last_coordinator_ms", "ms"},
       {"quorums failed", "quorums_failed", ""},
       {"failures predicted", "failures_predicted", ""},
       {"offences", "offences", ""},
       {"tokens refused", "tokens_refused", ""},
       {"entries committed", "entries_committed", ""},
       {"searches with hits", "searches_with_hits", ""},
       {"files fetched", "files_fetched", ""},
       {"sources dropped", "sources_dropped", ""},
       {"operations ok", "operations_ok", ""},
       {"operations failed", "operations_failed", ""},
       {"operations unknown", "operations_unknown", ""},
       {"throughput", "throughput_per_s", "/s"},
       {"last recovery", "recovery_ms", "ms"}}};
  for (const auto& [label, name, unit] : lines) {
    if (runs[0].figures.contains(name) || runs[1].figures.contains(name))
      row(label, figure(runs[0], name, unit), figure(runs[1], name, unit));
  }
  // Whatever else was still open at the end of a run.
  std::set<std::string> open;
  for (const auto& run : runs) open.insert(run.lower_bounds.begin(), run.lower_bounds.end());
  for (const auto& line : lines) open.erase(line[1]);
  for (const std::string& name : open) {
    const char* const unit = name.ends_with("_ms") ? "ms" : "";
    row(name, figure(runs[0], name.c_str(), unit), figure(runs[1], name.c_str(), unit));
  }
  if (!has_clients(runs)) return;
  row("availability", share_text(runs[0].served.time), share_text(runs[1].served.time));
  row("operations ok, share", share_text(runs[0].served.operations),
      share_text(runs[1].served.operations));
}

void print_latencies(const Runs& runs) {
  std::set<std::string> verbs;
  for (const auto& run : runs) {
    for (const auto& [verb, of] : run.latencies) verbs.insert(verb);
    verbs.insert(run.verbs.begin(), run.verbs.end());
  }
  if (verbs.empty()) return;
  fmt::print("\n{}\n", emphasised("latency in ms: p50, p90, p99"));
  for (const auto& verb : verbs) {
    const auto text = [&](const ComparedRun& run) {
      const auto found = run.latencies.find(verb);
      if (found == run.latencies.end())
        return std::string(
            (verb == "all" ? run.has_clients : run.verbs.contains(verb)) ? no_value_text : "-");
      const auto& of = found->second;
      return fmt::format("{:.1f} {:.1f} {:.1f}", of.p50, of.p90, of.p99);
    };
    row("  " + verb, text(runs[0]), text(runs[1]));
  }
}

// Both worlds strike at the same instants, so the first of one stands beside the first of the
// other.
void print_recoveries(const Runs& runs) {
  const std::size_t count = std::max(runs[0].disturbances.size(), runs[1].disturbances.size());
  if (count == 0) return;
  fmt::print(
      "\n{}\n",
      emphasised(has_clients(runs)
                     ? "time from each fault until the first operation started after it completes"
                     : "time from each fault until the next election is won"));
  for (std::size_t i = 0; i < count; ++i) {
    const auto at = [&](const ComparedRun& run) {
      return i < run.disturbances.size() ? &run.disturbances[i] : nullptr;
    };
    const auto* const told = at(runs[0]) != nullptr ? at(runs[0]) : at(runs[1]);
    const auto text = [&](const ComparedRun& run) -> std::string {
      const auto* const one = at(run);
      if (one == nullptr) return "-";
      if (!one->recovery) return no_value_text;
      return (one->kind == told->kind ? "" : one->kind + " ") + rounded(*one->recovery);
    };
    std::string label = fmt::format("  {:.3f} s {}", told->at.since_start().seconds(), told->text);
    if (label.size() > 33) label = label.substr(0, 30) + "...";
    row(label, text(runs[0]), text(runs[1]));
  }
}

void print_side_by_side(const Runs& runs) {
  fmt::print("{}\n", emphasised(runs[0].title));
  if (runs[1].title != runs[0].title)
    fmt::print("compared with a different scenario: {}\n", runs[1].title);
  fmt::print("\n");
  row("", runs[0].world, runs[1].world);
  row("verdict", runs[0].verdict, runs[1].verdict);
  row("seed", std::to_string(runs[0].seed), std::to_string(runs[1].seed));
  print_figures(runs);
  print_latencies(runs);
  print_recoveries(runs);
  if (!has_clients(runs)) return;
  fmt::print(
      "\navailability: the share of operations that succeeded, each weighted by the time until its "
      "client's next operation\n");
}

}  // namespace

Word compare_word() {
  struct Flags {
    std::string first, second;
    bool json = false;
  };
  Word word(
      "compare",
      "Compare two runs side by side, such as one scenario in the simulator and on real nodes.");
  auto& flags = word.keep<Flags>();
  word.argument("RUN", flags.first, "first run folder");
  word.argument("OTHER", flags.second, "second run folder");
  word.flag("--json", flags.json, "print only one JSON object");
  word.runs([&] {
    const Runs runs{load_compared_run(flags.first), load_compared_run(flags.second)};
    ResultRemarks remarks;
    for (const auto& run : runs) remarks.add(std::filesystem::path(run.folder) / "summary.json");
    remarks.print();
    if (flags.json) {
      fmt::print("{}\n", Json{{"runs", {json_of(runs[0]), json_of(runs[1])}}}.dump());
    } else {
      print_side_by_side(runs);
    }
    return exit_pass;
  });
  return word;
}

}  // namespace lockstep::sim
