#include "sim/program/fuzz/findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/program/common/own_command.hpp"
#include "sim/program/fuzz/corpus.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/results/results.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/pretty.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;

void Findings::add(const Finding& finding) {
  const std::uint64_t times = ++found_.times[finding.end.fingerprint];
  differs_only_ = differs_only_ && finding.end.kind == RunEnd::Kind::differs;
  if (finding.stored_file.empty())
    found_.lowest_seed = std::min(found_.lowest_seed.value_or(finding.seed), finding.seed);
  if (plan_.corpus != nullptr) plan_.corpus->add(finding);
  const std::string file = times <= saved_findings_per_kind ? save(finding) : "";
  if (times > 1) return;
  const std::string again = command_for(finding, file);
  found_.firsts.push_back({finding, file, again});
  if (flags_.json) return;
  fmt::print("{}: {}: {}: {}\n  again: {}\n", finding.origin(), name_of(finding.end.kind),
             finding.end.rule, finding.end.text, again);
  std::fflush(stdout);
}

std::string Findings::command_for(const Finding& finding, const std::string& file) const {
  if (!file.empty()) {
    return fmt::format("{} run {} --fabric loop{}", own_command(), command_argument(file),
                       finding.end.kind == RunEnd::Kind::differs ? " --twice" : "");
  }
  const std::uint64_t first = finding.first_seed.value_or(plan_.first);
  const std::string seeds = !finding.stored_file.empty() ? std::to_string(first)
                            : is_guided(plan_) ? fmt::format("{}..{}", first, finding.seed)
                                               : std::to_string(finding.seed);
  return fmt::format("{} fuzz {} --seeds {}{}", own_command(), command_argument(flags_.protocol),
                     seeds, generator_flags(flags_));
}

std::string Findings::save(const Finding& finding) const {
  if (flags_.no_write) return "";
  const Json scenario = scenario_of(plan_, finding);
  if (scenario.is_null()) return "";
  const fs::path folder = fs::path(flags_.out) / folder_of_findings(plan_);
  require_writable(folder);
  const std::string name = finding.stored_file.empty()
                               ? fmt::format("seed-{}", finding.seed)
                               : fs::path(finding.stored_file).stem().string();
  const fs::path path = folder / (name + ".json");
  std::ofstream file(path, std::ios::binary);
  file << pretty(put_down(scenario, plan_.written, path.string()));
  file.close();
  if (!file) throw OutputError(fmt::format("{}: cannot write; is the disk full?", path.string()));
  return path.string();
}

}  // namespace lockstep::sim
