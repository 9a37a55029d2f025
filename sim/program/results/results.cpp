#include "sim/program/results/results.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cmath>
#include <fstream>
#include <map>
#include <sstream>
#include <system_error>

#include "core/text/to_text.hpp"
#include "sim/program/common/utc_text.hpp"
#include "sim/program/common/version.hpp"
#include "sim/program/results/crate.hpp"
#include "sim/program/results/keep_inputs.hpp"
#include "sim/program/results/metrics.hpp"
#include "sim/program/results/program_logs.hpp"
#include "sim/program/results/samples.hpp"
#include "sim/program/results/stamps.hpp"
#include "sim/program/results/utilisation_files.hpp"
#include "sim/report/report.hpp"
#include "sim/scenario/figures.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/faults/targets.hpp"
#include "sim/world/rule_descriptions.hpp"
#include "sim/world/trace/json_text.hpp"
#include "sim/world/trace/ndjson.hpp"
#include "sim/world/trace/operations_json.hpp"
#include "sim/world/trace/program_events.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;

std::string name_of_results(const Scenario& scenario) {
  return fmt::format("{}-{}", scenario.protocol, fs::path(scenario.file).stem().string());
}

namespace {

// One without a name where the file system has such: nobody meets it, and nothing is left of it
// whatever ends this process.
bool takes_a_file(const fs::path& folder) {
  int file = open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
  if (file < 0 && (errno == EOPNOTSUPP || errno == EISDIR || errno == EINVAL)) {
    const fs::path probe = folder / fmt::format(".probe-{}", getpid());
    file = open(probe.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600);
    if (file >= 0) unlink(probe.c_str());
  }
  if (file < 0) return false;
  const bool written = write(file, "x", 1) == 1;
  return close(file) == 0 && written;
}

}  // namespace

bool write_program_logs(const RunFolder& folder, const std::vector<TraceLine>& lines) {
  std::map<std::string, std::string> logs;  // by the names of their files
  for (const ProgramEvent& event : read_program_events(lines)) {
    const bool is_log = event.kind == ProgramEvent::Kind::log;
    if (!is_log && event.kind != ProgramEvent::Kind::stack) continue;
    logs[display_name(event.node) + (is_log ? ".log" : "-stacks.txt")] +=
        fmt::format("{:.6f} {}\n", event.at.since_start().seconds(), event.text);
  }
  if (!logs.empty()) require_writable(folder.partial() / "node-logs");
  for (const auto& [name, log] : logs) folder.write("node-logs/" + name, log);
  return !logs.empty();
}

void require_writable(const fs::path& folder) {
  std::error_code error;
  fs::create_directories(folder, error);
  if (error) {
    throw OutputError(fmt::format("{}: cannot make this folder: {}; choose another with --out",
                                  folder.string(), error.message()));
  }
  if (!takes_a_file(folder)) {
    throw OutputError(fmt::format("{}: cannot write into this folder; choose another with --out",
                                  folder.string()));
  }
}

RunFolder::RunFolder(const fs::path& out, const Scenario& scenario) {
  const fs::path runs = out / name_of_results(scenario);
  require_writable(runs);
  final_ =
      claim_stamp(runs, fmt::format("seed{}", scenario.seed), std::chrono::system_clock::now());
  partial_ = partial_of(final_);
  keep_inputs(partial_, scenario);
}

void RunFolder::write(const std::string& name, const std::string& content) const {
  std::ofstream file(partial_ / name, std::ios::binary);
  file << content;
  file.close();
  if (!file) {
    throw OutputError(fmt::format(
        "{}: cannot write {}: is the disk full? What was written so far stays in that folder",
        partial_.string(), name));
  }
}

fs::path RunFolder::complete() {
  settle(final_);
  point_latest(final_);
  return final_;
}

void RunFolder::abandon() {
  std::error_code ignored;  // a folder that stays keeps its honest name, .partial
  fs::remove_all(partial_, ignored);
}

namespace {

nlohmann::ordered_json number_or_null(double value) {
  return std::isnan(value) ? nlohmann::ordered_json(nullptr) : nlohmann::ordered_json(value);
}

nlohmann::ordered_json digest_json(const Outcome& outcome) {
  return outcome.digest == 0 ? nlohmann::ordered_json(nullptr)
                             : nlohmann::ordered_json(digest_text(outcome.digest));
}

nlohmann::ordered_json violations_json(const Outcome& outcome) {
  auto list = nlohmann::ordered_json::array();
  for (const Violation& v : outcome.violations) {
    list.push_back({{"rule", v.rule},
                    {"text", v.text},
                    {"node", v.node == nobody ? "" : name_of_endpoint(v.node)},
                    {"t_ns", v.at.ns()}});
    if (!v.operations.empty()) list.back()["operations"] = operations_json(v.operations);
  }
  return list;
}

// The regions of the nodes and of the clients, each in rotation.
nlohmann::ordered_json regions_json(const Regions& regions) {
  nlohmann::ordered_json json;
  for (const std::size_t place : regions.placement) json["nodes"].push_back(regions.names[place]);
  for (const std::size_t place : regions.client_placement)
    json["clients"].push_back(regions.names[place]);
  if (regions.client_placement.empty()) json["clients"] = nlohmann::ordered_json(json["nodes"]);
  return json;
}

nlohmann::ordered_json messages_json(const std::optional<MessageAccount>& account) {
  if (!account) return nullptr;
  return {{"sent", account->sent},
          {"duplicated", account->duplicated},
          {"delivered", account->delivered},
          {"refused", account->refused},
          {"lost",
           {{"loss", account->lost.loss},
            {"cut", account->lost.cut},
            {"corrupt", account->lost.corrupt},
            {"receiver_down", account->lost.receiver_down},
            {"disk_full", account->lost.disk_full}}},
          {"pending",
           {{"not_due", account->pending.not_due},
            {"clogged", account->pending.clogged},
            {"receiver_paused", account->pending.receiver_paused},
            {"fifo", account->pending.fifo}}}};
}

}  // namespace

nlohmann::ordered_json summary_json(const RunRecord& record) {
  const Outcome& outcome = *record.outcome;
  nlohmann::ordered_json figures = nlohmann::ordered_json::object();
  for (const auto& [name, value] : outcome.figures) figures[name] = number_or_null(value);
  nlohmann::ordered_json violations = violations_json(outcome);
  for (auto& one : violations)
    describe_rule(one.at("rule").get<std::string>(), {record.scenario->format}, one);
  return {{"verdict", name_of(outcome.verdict)},
          {"digest", digest_json(outcome)},
          {"seed", record.scenario->seed},
          {"fabric", record.fabric},
          {"violations", violations},
          {"figures", figures},
          {"lower_bounds", outcome.lower_bounds},
          {"reasons", outcome.reasons},
          {"remarks", outcome.remarks.json()},
          {"witnesses", outcome.witnesses},
          {"steps", outcome.steps},
          {"judged", evidence_of(outcome).json()},
          {"checks", described_checks(outcome.checks, {record.scenario->format})},
          {"check_warnings", outcome.checks.warnings()},
          {"messages", messages_json(outcome.messages)},
          {"bottleneck", bottleneck_json(outcome)},
          {"utilisation", utilisation_json(outcome)},
          {"twice", record.twice},
          {"ended_ns", outcome.ended.ns()},
          {"title", record.scenario->title},
          {"why", record.scenario->why},
          {"source", record.scenario->source},
          {"protocol", record.scenario->protocol},
          {"expected_violation", record.scenario->expect.violates}};
}

void add_own_metrics(const Scenario& scenario, nlohmann::ordered_json& manifest) {
  if (scenario.format == nullptr || !scenario.format->definition) return;
  const auto add = [&](const char* key, const auto& declared) {
    for (const auto& [name, meaning] : declared) manifest[key][name] = meaning;
  };
  add("own_metrics", scenario.format->definition->description().metrics);
  add("distributions", scenario.format->definition->description().distributions);
}

nlohmann::ordered_json manifest_json(const RunRecord& record) {
  nlohmann::ordered_json manifest{
      {"lockstep", version_text()},
      {"commit", commit_text()},
      {"compiler", compiler_text()},
      {"build_type", build_type_text()},
      {"command", record.command},
      {"scenario_file", record.scenario->file},
      {"seed", record.scenario->seed},
      {"fabric", record.fabric},
      {"link_queues", record.scenario->network.queues},
      {"started_utc", utc_text(std::chrono::system_clock::now())},
      {"wall_seconds", record.wall_seconds},
      {"digest", digest_json(*record.outcome)},
      {"steps_total", record.recording->steps_total()},
      {"trace_complete", record.recording->complete()},
      {"effective_scenario", nlohmann::ordered_json::parse(record.scenario->effective)}};
  manifest["figures"] = figures_json(figures_of(*record.scenario));
  add_own_metrics(*record.scenario, manifest);
  if (const auto& regions = record.scenario->network.regions)
    manifest["regions"] = regions_json(*regions);
  for (const NodeKind& kind : record.scenario->kinds)
    manifest["kinds"].push_back(
        {{"name", kind.name}, {"first", kind.first}, {"count", kind.count}});
  if (record.more.is_object()) manifest.update(record.more);
  return manifest;
}

void write_run(const RunFolder& folder, const RunRecord& record) {
  const auto manifest = manifest_json(record);
  const auto summary = summary_json(record);
  const auto& lines = record.recording->lines();
  folder.write("manifest.json", json_text(manifest, 2) + "\n");
  folder.write("summary.json", json_text(summary, 2) + "\n");
  std::ostringstream trace, history;
  write_trace(trace, lines);
  write_history(history, record.outcome->history);
  folder.write("trace.ndjson", trace.str());
  folder.write("history.ndjson", history.str());
  folder.write("metrics.csv", metrics_csv(*record.outcome));
  if (const std::string table = utilisation_csv(*record.outcome); !table.empty())
    folder.write("utilisation.csv", table);
  if (const std::string rows = sample_rows(*record.scenario, *record.outcome); !rows.empty())
    folder.write(samples_name, samples_header + rows);
  folder.write("trace.shiviz", to_shiviz(lines, record.shiviz));
  write_program_logs(folder, lines);
  ReportInput input;
  input.manifest = nlohmann::json(manifest);
  input.summary = nlohmann::json(summary);
  if (input.summary["digest"].is_null()) input.summary.erase("digest");
  input.lines = &lines;
  input.steps_total = record.recording->steps_total();
  input.history = &record.outcome->history;
  input.nodes = record.scenario->nodes;
  input.clients = record.scenario->workload.clients;
  input.duration = record.outcome->ended.since_start();
  folder.write("report.html", render_report(input));
  describe_results(folder.partial(), manifest);
}

}  // namespace lockstep::sim
