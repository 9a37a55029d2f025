#include "sim/program/replay/replay_journals.hpp"

#include <fmt/core.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <sstream>

#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/utc_text.hpp"
#include "sim/program/results/keep_inputs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/run/debugging.hpp"
#include "sim/real/journal/replay.hpp"
#include "sim/report/report.hpp"
#include "sim/world/faults/targets.hpp"
#include "sim/world/trace/json_text.hpp"
#include "sim/world/trace/ndjson.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

// RUN/nodes/NODE/journal was recorded with the files in RUN/inputs. The originals may have changed.
std::optional<std::string> scenario_in_results(const fs::path& directory) {
  const fs::path folder = (fs::absolute(directory) / "../../..").lexically_normal();
  std::error_code error;
  if (!fs::exists(folder / "manifest.json", error) ||
      !fs::is_directory(folder / inputs_name, error))
    return std::nullopt;
  return (folder / inputs_name / "scenario.json").string();
}

std::string origin_text(const ReplayResult& result) {
  std::string text =
      utc_text(std::chrono::system_clock::time_point(std::chrono::nanoseconds(result.origin_ns)));
  return text.insert(text.size() - 1, fmt::format(".{:03}", result.origin_ns / 1'000'000 % 1000));
}

nlohmann::ordered_json replay_summary(const Scenario& scenario, const ReplayResult& result) {
  auto summary = summary_json({&scenario, &result.outcome, nullptr, "journal", "", 0, {}});
  summary["expected_violation"] = "";
  summary["same"] = result.same();
  summary["recorded"] = digest_text(result.recorded_digest);
  summary["started_utc"] = origin_text(result);
  for (const ReplayedNode& node : result.nodes) {
    summary["nodes"].push_back({{"node", name_of_endpoint(node.node)},
                                {"verified", node.verified},
                                {"unverified", node.unverified},
                                {"digest", digest_text(node.replayed.value())},
                                {"recorded", digest_text(node.recorded.value())}});
  }
  return summary;
}

void write_replay(const RunFolder& folder, const Scenario& scenario, const ReplayResult& result,
                  const nlohmann::ordered_json& summary) {
  std::ostringstream trace;
  write_trace(trace, result.trace);
  folder.write("summary.json", json_text(summary, 2) + "\n");
  folder.write("trace.ndjson", trace.str());
  folder.write("trace.shiviz", to_shiviz(result.trace, {}));
  ReportInput input;
  input.manifest = {{"fabric", "journal"},
                    {"started_utc", origin_text(result)},
                    {"focus_step", result.focus_step}};
  input.summary = nlohmann::json(summary);
  input.lines = &result.trace;
  input.steps_total = result.outcome.steps;
  input.history = &result.outcome.history;
  input.nodes = scenario.nodes;
  input.duration = std::max(result.outcome.ended.since_start(), milliseconds(1));
  folder.write("report.html", render_report(input));
}

// The trace has only some steps, so it may lack the receipt of a message that has arrived.
Standstill state_at_focus(const ReplayResult& result, Standstill::Until until) {
  Instant focus;
  for (const TraceLine& line : result.trace) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step != nullptr && step->number <= result.focus_step) focus = step->at;
  }
  Standstill standstill(until);
  for (TraceLine line : result.trace) {
    if (auto* step = std::get_if<TracedStep>(&line))
      std::erase_if(step->sent, [focus](const TracedSend& sent) { return sent.arrives <= focus; });
    standstill(line);
  }
  return standstill;
}

void print_replay(const ReplayResult& result, const std::string& path) {
  const Outcome& outcome = result.outcome;
  fmt::print("the journals cover {:.3f} s from {}\n", outcome.ended.since_start().seconds(),
             origin_text(result));
  for (const ReplayedNode& node : result.nodes) {
    fmt::print(
        "{}: {} steps verified{}  digest: {}  {}\n", name_of_endpoint(node.node), node.verified,
        node.unverified > 0 ? fmt::format(", {} not verified", node.unverified) : "",
        digest_text(node.replayed.value()), node.replayed == node.recorded ? "same" : "DIFFERENT");
  }
  for (const std::string& reason : outcome.reasons) fmt::print("{}\n", reason);
  if (!path.empty()) fmt::print("report: {}/report.html\n", path);
  fmt::print("digest: {}  recorded: {}  {}  verdict: {}  steps: {}\n", digest_text(outcome.digest),
             digest_text(result.recorded_digest), result.same() ? "same" : "DIFFERENT",
             name_of(outcome.verdict), outcome.steps);
}

}  // namespace

std::vector<fs::path> journals_named(const std::vector<std::string>& places) {
  if (std::any_of(places.begin(), places.end(), holds_journal))
    return {places.begin(), places.end()};
  std::vector<fs::path> found;
  std::error_code error;
  if (places.size() != 1 || !fs::is_directory(fs::path(places[0]) / "nodes", error)) return found;
  for (const fs::directory_entry& node : fs::directory_iterator(fs::path(places[0]) / "nodes")) {
    if (holds_journal(node.path() / "journal")) found.push_back(node.path() / "journal");
  }
  return found;
}

int replay_journals_command(const std::vector<fs::path>& directories, const JournalFlags& flags,
                            Standstill::Until until, const std::string& out, bool json) {
  std::vector<NodeJournal> journals;
  for (const fs::path& directory : directories)
    journals.push_back(open_journal(directory, flags.allow_torn));
  std::sort(journals.begin(), journals.end(),
            [](auto& a, auto& b) { return a.header().node < b.header().node; });
  const Scenario scenario = scenario_of_journals(
      journals, flags.scenario ? flags.scenario : scenario_in_results(directories.front()));
  if (!flags.no_write) require_writable(out);

  const bool stops = until.time || until.step;
  ReplayOptions options{.until_time = until.time, .until_step = until.step};
  options.trace_steps =
      flags.no_write && !stops ? 0 : flags.trace_steps.value_or(options.trace_steps);
  const auto debugger = debugger_for(scenario, flags.break_at);
  const ReplayResult result = replay_journals(scenario, journals, options);

  auto summary = replay_summary(scenario, result);
  std::string path;
  if (!flags.no_write) {
    ::umask(077);  // the trace shows the same data as the journals
    Scenario named;
    named.protocol = scenario.protocol;
    named.file = "journal";
    named.seed = scenario.seed;
    named.effective = named.resolved = "{}";
    RunFolder folder(out, named);
    write_replay(folder, scenario, result, summary);
    path = folder.complete().string();
  }
  const Standstill standstill = state_at_focus(result, until);
  if (json) {
    summary["path"] = path;
    summary["until"] = stops ? standstill.json() : nlohmann::ordered_json();
    fmt::print("{}\n", json_text(summary));
  } else {
    if (stops) fmt::print("{}", standstill.text());
    print_replay(result, path);
  }
  return result.same() ? exit_code(result.outcome.verdict) : exit_not_deterministic;
}

}  // namespace lockstep::sim
