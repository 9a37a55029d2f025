#include "sim/program/run/suite.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <sstream>
#include <thread>

#include "sim/base/exit_codes.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/common/interrupts.hpp"
#include "sim/program/results/junit.hpp"
#include "sim/program/run/scenario_files.hpp"
#include "sim/program/run/start.hpp"
#include "sim/scenario/document.hpp"
#include "sim/world/check_list.hpp"
#include "sim/world/remarks.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

struct SuiteResult {
  std::string file;
  int code = exit_internal;
  Json summary;        // no object if the run ended with an error
  std::string errors;  // its stderr
  double seconds = 0;

  [[nodiscard]] std::string verdict() const {
    if (!summary.is_object()) return "error";
    return code == exit_not_deterministic ? "not deterministic" : summary.value("verdict", "");
  }

  [[nodiscard]] std::string details(bool brief) const {
    if (!summary.is_object()) return errors;
    std::string text;
    for (const Json& reason : summary.at("reasons")) text += reason.get<std::string>() + "\n";
    if (brief || code == exit_pass) return text;
    text += summary.value("chain", "");
    const std::string path = summary.value("path", "");
    return path.empty() ? text : text + "report: " + path + "/report.html\n";
  }
};

class SuiteRun {
 public:
  SuiteRun(const Suite& suite, const std::string& file)
      : file_(file),
        child_([&] { run_and_exit(suite, file); },
               {in_.descriptor(), out_.descriptor(), err_.descriptor()}) {}

  [[nodiscard]] std::optional<SuiteResult> result() {
    const std::optional<End> end = child_.ended();
    if (!end) return std::nullopt;
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start_;
    SuiteResult result{file_, end->signal == 0 ? end->code : exit_internal, nullptr, err_.content(),
                       took.count()};
    if (result.code <= exit_not_deterministic) {
      result.summary = Json::parse(out_.content(), nullptr, false);
      if (!result.summary.is_object()) result.code = exit_internal;
    }
    if (!result.summary.is_object() && (end->signal != 0 || result.errors.empty()))
      result.errors += "the run ended with " + end->text() + "; run the file alone for details\n";
    return result;
  }

 private:
  static void run_and_exit(const Suite& suite, const std::string& file) {
    signal(SIGINT, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
    int code = exit_internal;
    try {
      code = suite.run(file);
    } catch (...) {
      code = exit_code_of_failure();
    }
    std::fflush(nullptr);
    _exit(code);
  }

  std::string file_;
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  ScratchFile in_, out_, err_;
  Child child_;
};

void print_suite_result(const Suite& suite, const SuiteResult& result) {
  if (result.summary.is_object() || suite.json) fmt::print(stderr, "{}", result.errors);
  const std::string details = result.details(suite.quiet);
  if (suite.json || (suite.quiet && result.code == exit_pass && details.empty())) return;
  fmt::print("{}: {}\n", result.file, result.verdict());
  std::istringstream lines(details);
  for (std::string line; std::getline(lines, line);) fmt::print("  {}\n", line);
  std::fflush(stdout);
}

// The results are in the order of the files. After an interruption, the last ones are missing.
std::vector<SuiteResult> run_suite_files(const Suite& suite,
                                         const std::vector<std::string>& files) {
  const NotesInterrupts notes;
  std::vector<SuiteResult> results;
  std::map<std::size_t, SuiteRun> running;
  std::map<std::size_t, SuiteResult> finished;
  for (std::size_t next = 0; results.size() < files.size();) {
    for (; next < files.size() && running.size() < suite.jobs; ++next)
      running.try_emplace(next, suite, files[next]);
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
    if (NotesInterrupts::came()) break;
    for (auto& [number, run] : running) {
      if (auto result = run.result()) finished.emplace(number, std::move(*result));
    }
    std::erase_if(running, [&](const auto& entry) { return finished.contains(entry.first); });
    while (auto due = finished.extract(results.size())) {
      results.push_back(std::move(due.mapped()));
      print_suite_result(suite, results.back());
    }
  }
  return results;
}

void write_suite_junit(const std::string& path, const std::vector<std::string>& files,
                       const std::vector<SuiteResult>& results) {
  using enum JUnitCase::Result;
  std::vector<JUnitCase> cases;
  for (const SuiteResult& result : results) {
    const bool fails = result.code == exit_violated || result.code == exit_not_deterministic;
    const JUnitCase::Result bad = fails ? failure : error;
    const std::string details = result.details(false);
    cases.push_back({result.file, result.code == exit_pass ? passed : bad,
                     result.verdict() + ": " + details.substr(0, details.find('\n')), details,
                     result.seconds});
    if (result.summary.is_object())
      add_unjudged_checks(CheckList::from_json(result.summary.at("checks")), result.file + ": ",
                          cases);
  }
  for (std::size_t i = results.size(); i < files.size(); ++i)
    cases.push_back({files[i], error, "the run did not finish; see the command's output"});
  write_junit(path, "run", cases);
}

// A violation says more than an error in another file.
int seriousness(const SuiteResult& result) {
  switch (result.code) {
    case exit_pass: return 0;
    case exit_undecided: return 1;
    case exit_not_deterministic: return 3;
    case exit_violated: return 4;
    default: return 2;
  }
}

void print_suite_summary(const Suite& suite, const ScenarioFiles& files,
                         const std::vector<SuiteResult>& results, const std::string& verdict) {
  Json counts{{"pass", 0}, {"violated", 0}, {"undecided", 0}, {"error", 0}};
  Json runs = Json::array();
  Remarks remarks;
  for (const SuiteResult& result : results) {
    if (result.summary.is_object()) remarks += Remarks::from_json(result.summary.at("remarks"));
    counts[result.verdict()] = counts.value(result.verdict(), 0) + 1;
    Json& run = runs.emplace_back(Json{{"file", result.file}, {"exit_code", result.code}});
    run.update(result.summary.is_object() ? result.summary
                                          : Json{{"verdict", "error"}, {"error", result.errors}});
  }
  if (suite.json) {
    const Json summary{{"verdict", verdict},
                       {"counts", counts},
                       {"runs", runs},
                       {"other_files", files.others},
                       {"remarks", remarks.json()}};
    fmt::print("{}\n", json_text(summary));
    return;
  }
  if (!files.others.empty()) fmt::print("not scenarios: {}\n", fmt::join(files.others, ", "));
  fmt::print("verdict: {}  scenarios: {}", verdict, files.scenarios.size());
  for (const auto& [name, count] : counts.items()) fmt::print("  {}: {}", name, count.get<int>());
  fmt::print("\n");
}

}  // namespace

int run_suite(const Suite& suite) {
  // A command that is refused or killed must leave no earlier pass in place.
  if (suite.junit) write_suite_junit(*suite.junit, suite.paths, {});
  const ScenarioFiles files = find_scenario_files(suite.paths, suite.out);
  const std::vector<SuiteResult> results = run_suite_files(suite, files.scenarios);
  if (suite.junit) write_suite_junit(*suite.junit, files.scenarios, results);
  if (results.size() < files.scenarios.size()) {
    print_suite_summary(suite, files, results, "interrupted");
    return exit_interrupted;
  }
  const SuiteResult& worst = *std::ranges::max_element(results, {}, seriousness);
  print_suite_summary(suite, files, results, worst.verdict());
  return worst.code;
}

}  // namespace lockstep::sim
