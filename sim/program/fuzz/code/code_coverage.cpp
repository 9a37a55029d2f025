#include "sim/program/fuzz/code/code_coverage.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "sim/base/file_extension.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/program/results/results.hpp"
#include "sim/program/words.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

std::unique_ptr<code::Meter> meter_for(const CampaignPlan& plan,
                                       const std::filesystem::path& folder) {
  const char* const remedy =
      "; only your own protocols in Python, C++ or Go can be, so omit the flag";
  const std::string& program = protocol_named(plan.protocol).format.program;
  if (const Subject& subject = subject_of(plan); subject.starts_processes)
    throw std::runtime_error(fmt::format("{} cannot be measured{}", subject.plural, remedy));
  if (has_extension(program, ".py")) return code::python_meter(program, folder);
  if (!program.empty()) return code::go_meter(program, folder);
  if (is_built_in(plan.protocol))
    throw std::runtime_error(
        fmt::format("the built-in protocol {} cannot be measured{}", plan.protocol, remedy));
  return code::gcov_meter(folder);
}

}  // namespace

// A slip such as `--coverage ring.py` must not cost a source file.
void clear_coverage_file(const std::filesystem::path& file) {
  namespace fs = std::filesystem;
  if (fs::is_directory(file) || !file.has_filename())
    throw BadUsage("--coverage: " + file.string() + " is a folder; name a file, such as lcov.info");
  if (fs::is_regular_file(file)) {
    std::string first;
    if (std::getline(std::ifstream(file), first) && !first.starts_with("TN:") &&
        !first.starts_with("SF:")) {
      throw BadUsage("--coverage: " + file.string() +
                     " exists and is not an lcov file; name another file, such as lcov.info");
    }
  } else if (fs::exists(file)) {
    return;  // a device or a pipe
  }
  std::error_code shown_by_the_write;
  fs::create_directories(fs::absolute(file).parent_path(), shown_by_the_write);
  if (!write_named_output(file, ""))
    throw OutputError(file.string() + ": cannot write; name another file with --coverage");
  if (!fs::is_symlink(file)) fs::remove(file);
}

std::string code::output_of_tool(const std::vector<std::string>& words, const std::string& input) {
  Finished finished = run_tool(words, input);
  if (finished.end == End{}) return std::move(finished.out);
  finished.err.erase(finished.err.find_last_not_of('\n') + 1);
  if (!finished.err.empty()) throw std::runtime_error(finished.err);
  throw std::runtime_error(
      fmt::format("{} ended with {}; check that it is installed", words[0], finished.end.text()));
}

CodeCoverage::CodeCoverage(const CampaignPlan& plan, std::string file) : file_(std::move(file)) {
  try {
    meter_ = meter_for(plan, std::filesystem::absolute(folder_.path()));
  } catch (const std::runtime_error& error) {
    throw BadUsage(std::string("--coverage: ") + error.what());
  }
  variables_ = meter_->variables();
}

void CodeCoverage::enter_worker() {
  if (std::exchange(is_worker_, true)) return;
  for (std::string& variable : variables_) putenv(variable.data());
}

// The findings of the campaign must still be reported, so a failure only becomes the problem.
void CodeCoverage::read_meter() {
  try {
    reached_.add(meter_->read().json());
  } catch (const std::exception& error) {
    problem_ = error.what();
  }
}

Json CodeCoverage::shard_result() {
  read_meter();
  return {{"files", reached_.json()}, {"problem", problem_}};
}

void CodeCoverage::add_shard(const Json& result) {
  if (result.is_null()) {
    problem_ = "a shard was killed before it saved its coverage; repeat the command";
    return;
  }
  reached_.add(result.at("files"));
  if (problem_.empty()) problem_ = result.at("problem").get<std::string>();
}

void CodeCoverage::finish(const CampaignResult& result) {
  read_meter();
  lost_runs_ = result.lost_runs;
  if (problem_.empty() && result.steps == 0) problem_ = "no run with a step of a node has finished";
  if (problem_.empty() && reached_.totals().lines.ran == 0)
    problem_ = "the tool saw no line run; check that nothing else traces the protocol";
  if (problem_.empty() && !write_named_output(file_, reached_.lcov()))
    problem_ = "check its folder and the free space";
  if (!problem_.empty()) problem_ = fmt::format("{} was not written: {}", file_, problem_);
}

std::string CodeCoverage::text() const {
  if (!problem_.empty()) return problem_ + "\n";
  const auto [lines, branches, functions] = reached_.totals();
  std::string text = fmt::format(
      "code coverage: {} of {} lines, {} of {} branches, {} of {} functions: {}\n", lines.ran,
      lines.total, branches.ran, branches.total, functions.ran, functions.total, file_);
  std::vector<std::string> names;
  for (const auto& [name, file, line] : reached_.functions_never_run()) {
    names.push_back(
        fmt::format("{} ({}:{})", name, std::filesystem::path(file).filename().string(), line));
  }
  if (!names.empty())
    text += fmt::format("handlers and functions that never ran: {}\n", fmt::join(names, ", "));
  if (lost_runs_ > 0) {
    text += fmt::format("the code coverage may lack {} run{} that crashed or hung\n", lost_runs_,
                        lost_runs_ == 1 ? "" : "s");
  }
  return text;
}

Json CodeCoverage::json() const {
  if (!problem_.empty()) return {{"problem", problem_}};
  const auto share = [](code::ReachedCode::Share one) {
    return Json{{"ran", one.ran}, {"total", one.total}};
  };
  Json never_ran = Json::array();
  for (const auto& [name, file, line] : reached_.functions_never_run())
    never_ran.push_back({{"name", name}, {"file", file}, {"line", line}});
  const auto [lines, branches, functions] = reached_.totals();
  return {{"file", file_},
          {"lines", share(lines)},
          {"branches", share(branches)},
          {"functions", share(functions)},
          {"never_ran", never_ran},
          {"lost_runs", lost_runs_}};
}

}  // namespace lockstep::sim
