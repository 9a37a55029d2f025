#include "sim/program/fuzz/shrunk_finding.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>
#include <set>

#include "sim/base/process/programs.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/common/own_command.hpp"

namespace lockstep::sim {
namespace {

// `run FOLDER` skips a folder of this name. It must not run a shrunk file with the findings,
// because that file expects the violation.
constexpr const char* shrunk_folder = "results";

std::string shrunk_text(const FindingsByKind::First& first, const FuzzFlags& flags) {
  const std::filesystem::path file = first.file, folder = file.parent_path() / shrunk_folder;
  const std::string small = (folder / ("shrunk-" + file.filename().string())).string();
  const Finished done = run_tool(
      {"/proc/self/exe", "shrink", "--json", "--rule=" + first.finding.end.rule, "--out=" + small,
       "--explain-in=" + folder.string(), fmt::format("--seconds={}", flags.shrink_seconds),
       fmt::format("--patience={}", flags.patience), fmt::format("--jobs={}", flags.jobs), "--",
       first.file});
  const Json answer = Json::parse(done.out, nullptr, false);
  if (!answer.is_object() || !answer.contains("explanation")) {
    const std::string errors = done.err.substr(0, done.err.find_last_not_of('\n') + 1);
    return fmt::format("not shrunk: {}\n", errors.empty() ? "shrink ended with " + done.end.text()
                                                          : errors.substr(errors.rfind('\n') + 1));
  }
  std::string text = fmt::format("shrunk {} to {}: {}\n{}report: {}\n", first.finding.origin(),
                                 answer.at("size").get<std::string>(), small,
                                 answer.at("explanation").get<std::string>(),
                                 answer.at("report").get<std::string>());
  if (answer.at("complete") == true) return text;
  return text + fmt::format("shrinking stopped after {} s; to go on: {} shrink {}\n",
                            flags.shrink_seconds, own_command(), command_argument(small));
}

}  // namespace

void print_shrunk_findings(const FindingsByKind& findings, const FuzzFlags& flags) {
  if (flags.shrink_seconds == 0) return;
  const NotesInterrupts notes;
  std::set<std::string> rules;
  for (const FindingsByKind::First& first : findings.firsts) {
    const RunEnd& end = first.finding.end;
    if (NotesInterrupts::came()) break;
    if (end.kind != RunEnd::Kind::violated || first.file.empty() || !rules.insert(end.rule).second)
      continue;
    fmt::print("\n{}", shrunk_text(first, flags));
    std::fflush(stdout);
  }
  if (!rules.empty()) fmt::print("\n");
}

}  // namespace lockstep::sim
