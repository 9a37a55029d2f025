#include "sim/program/sweep/verdict.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>

#include "sim/program/results/results.hpp"
#include "sim/program/results/tables/csv_text.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/run_remarks.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* steps_column = "judged_steps";
constexpr const char* decisions_column = "judged_decisions";

struct SweepTally {
  std::uint64_t runs = 0, passed = 0, undecided = 0;
  std::map<std::uint64_t, CheckEvidence> by_point;
};

// None if the table lacks the column or the cell is empty.
std::optional<std::uint64_t> count_in_cell(const std::vector<std::string>& cells,
                                           std::size_t column) {
  if (column >= cells.size()) return std::nullopt;
  const std::string& cell = cells[column];
  std::uint64_t count = 0;
  if (std::from_chars(cell.data(), cell.data() + cell.size(), count).ec != std::errc())
    return std::nullopt;
  return count;
}

SweepTally tally_runs(const std::string& runs, std::size_t points) {
  const auto lines = csv_lines(runs);
  const auto names = csv_fields(lines.empty() ? "" : lines.front());
  const auto column = [&](const char* name) {
    return static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
  };
  const std::size_t point = column("point"), verdict = column("verdict");
  const std::size_t steps = column(steps_column), decisions = column(decisions_column);
  const std::size_t operations = column("operations_ok");
  SweepTally tally;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const auto cells = csv_fields(lines[i]);
    const std::uint64_t place = count_in_cell(cells, point).value_or(points);
    if (verdict >= cells.size() || place >= points)
      throw OutputError(
          fmt::format("runs.csv: line {} is not a run of this sweep; run the sweep again", i + 1));
    ++tally.runs;
    if (cells[verdict] == name_of(RunVerdict::pass)) ++tally.passed;
    if (cells[verdict] == name_of(RunVerdict::undecided)) ++tally.undecided;
    if (const auto count = count_in_cell(cells, steps))
      tally.by_point[place] +=
          {*count, count_in_cell(cells, operations), count_in_cell(cells, decisions)};
  }
  return tally;
}

// Each point of a Twins sweep is a search of its own. Other sweeps may include a point without
// progress on purpose, to show where a protocol stops working.
std::string gap_of_sweep(const SweepWork& work, const SweepTally& tally,
                         const CheckEvidence& total) {
  if (std::string gap = total.gap(work.scenario); !gap.empty() || !work.twins) return gap;
  for (const auto& [point, evidence] : tally.by_point) {
    const std::string gap = evidence.gap(work.scenario);
    if (!gap.empty()) return fmt::format("at point {}, {}", point, gap);
  }
  return {};
}

}  // namespace

void add_evidence_columns(const SweepWork& work, Outcome& outcome) {
  const CheckEvidence evidence = evidence_of(outcome);
  outcome.figures.emplace_back(steps_column, static_cast<double>(evidence.steps));
  if (!work.checks_decisions) return;
  outcome.figures.emplace_back(decisions_column, evidence.decisions
                                                     ? static_cast<double>(*evidence.decisions)
                                                     : std::nan(""));
}

SweepVerdict sweep_verdict(const SweepWork& work, const std::string& runs,
                           const JudgedSweep& assertions, const SweepChecks& checks) {
  const SweepTally tally = tally_runs(runs, work.points.size());
  CheckEvidence total;
  for (const auto& [point, evidence] : tally.by_point) total += evidence;
  SweepVerdict result;
  result.checks = checks;
  if (assertions.rows > 0) result.checks.list.judged("expect.sweep");
  result.runs = tally.runs;
  for (const Scenario& point : work.at_point) {
    if (std::ranges::count(result.formats, point.format) == 0)
      result.formats.push_back(point.format);
    for (const std::string& rule : ignored_rules(point)) result.ignored.insert(rule);
  }
  if (!tally.by_point.empty()) result.judged = total;
  if (!assertions.broken.empty() || tally.passed + tally.undecided < tally.runs) return result;
  if (result.judged) result.reason = gap_of_sweep(work, tally, total);
  if (result.reason.empty() && work.scenario.expect.strict) {
    result.reason = checks.list.strict_objection();
    result.is_strict_objection = !result.reason.empty();
  }
  // In a sweep that judged something, an undecided run counts as a run that did not pass.
  const bool judged_nothing = !result.reason.empty() || tally.passed == 0;
  result.exit_code = judged_nothing        ? exit_undecided
                     : tally.undecided > 0 ? exit_violated
                                           : exit_pass;
  if (result.reason.empty() && (tally.undecided > 0 || tally.runs == 0))
    result.reason = fmt::format("{} of {} runs were undecided", tally.undecided, tally.runs);
  result.verdict = result.reason.empty() ? RunVerdict::pass : RunVerdict::undecided;
  return result;
}

void SweepVerdict::print(bool quiet) const {
  if (judged && !quiet) fmt::print("judged: {}\n", judged->text());
  if (!quiet) fmt::print("{}", checks.list.judged_line());
  // With --quiet, only the checks that no run judged are worth a line.
  for (const std::string& line : checks.list.warnings(!quiet)) fmt::print("{}\n", line);
  for (const std::string& line : checks.of_runs.lines(runs)) fmt::print("{}\n", line);
  if (!reason.empty()) fmt::print("undecided: {}\n", reason);
}

Json SweepVerdict::json() const {
  Json members{{"verdict", name_of(verdict)}, {"judged", judged ? judged->json() : Json()}};
  members.update(checks.json());
  members["checks"] = described_checks(checks.list, formats);
  members["check_warnings"] = checks.list.warnings();
  if (!reason.empty()) members["reason"] = reason;
  if (is_strict_objection) members["strict_objection"] = true;
  members["warnings"] = texts_of(checks.of_runs, Severity::warning);
  for (const std::string& text : texts_of(checks.of_runs, Severity::note))
    members["notes"].push_back("note: " + text);
  if (!ignored.empty()) members["ignored"] = ignored;
  if (const std::uint64_t count = runs_with(checks.of_runs, incomplete_window); count > 0)
    members["incomplete_windows"] = count;
  return members;
}

}  // namespace lockstep::sim
