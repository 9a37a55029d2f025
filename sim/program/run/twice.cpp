#include "sim/program/run/twice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <stdexcept>
#include <vector>

#include "core/text/to_text.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

std::string step_in_one_line(const TracedStep& step) {
  return fmt::format("at {}, {} {} -> [{}]", to_text(step.at), display_name(step.node), step.text,
                     fmt::join(step.effects, ", "));
}

Json summary_of_second_run(const ScenarioFlags& flags, const std::string& digests) {
  const ScratchFile file(digests);
  const std::string path = fmt::format("/proc/{}/fd/{}", getpid(), file.descriptor());
  std::vector<std::string> arguments{"run", flags.file, "--json", "--no-write"};
  arguments.insert(arguments.end(), {"--fabric", flags.fabric, "--step-digests", path});
  if (flags.seed) arguments.insert(arguments.end(), {"--seed", std::to_string(*flags.seed)});
  for (const auto& setting : flags.settings) arguments.insert(arguments.end(), {"--set", setting});
  return Json::parse(output_of_self(arguments), nullptr, false);
}

std::vector<std::string> explain_differing_step(const Recording& first, const Json& second) {
  if (second.at("twice").contains("bytes")) return {second["twice"]["bytes"].get<std::string>()};
  const auto number = second.at("twice").at("step").get<std::uint64_t>();
  std::vector<std::string> lines{fmt::format(
      "step {} is the first that differs in another process, which computed the digest {}; "
      "look for a clock, randomness or state outside the machine",
      number, second.at("digest").get<std::string>())};
  for (const TraceLine& line : first.lines()) {
    const auto* step = std::get_if<TracedStep>(&line);
    if (step != nullptr && step->number == number)
      lines.push_back("  first run:  " + step_in_one_line(*step));
  }
  lines.push_back("  second run: " + second.at("twice").at("text").get<std::string>());
  return lines;
}

// Empty if the runs are the same.
std::vector<std::string> explain_difference(const RunRecord& record, const Json& second) {
  if (!second.is_object()) return {"the second run did not finish; see stderr for the reason"};
  if (!second.at("twice").is_null()) return explain_differing_step(*record.recording, second);
  // The digest covers neither the state of the machines nor the checks.
  const Json first = Json::parse(json_text(summary_json(record)));
  for (const char* key : {"digest", "verdict", "figures", "witnesses"}) {
    if (first.at(key) == second.at(key)) continue;
    return {fmt::format(
        "another process took the same steps, but reported the {} {}; look for a clock or "
        "randomness in the state and the checks",
        key, second.at(key).dump())};
  }
  return {};
}

}  // namespace

void FirstRun::observe(RunOptions& options) {
  options.observers.push_back(&output_);
  options.digest_listener = [this](std::uint64_t digest, const auto&) {
    digests_.append(reinterpret_cast<const char*>(&digest), sizeof digest);
  };
}

bool FirstRun::repeat(const ScenarioFlags& flags, RunRecord& record, Outcome& outcome) const {
  const Json second = summary_of_second_run(
      flags, fmt::format("{}\n{}{}", output_.records().size(), output_.records(), digests_));
  std::vector<std::string> reasons = explain_difference(record, second);
  record.twice = {{"same", reasons.empty()}};
  if (reasons.empty()) return true;
  if (second.is_object() && !second.at("twice").is_null())
    record.twice["step"] = second.at("twice").at("step");
  reasons.front().insert(0, "not deterministic: ");
  outcome.reasons.insert(outcome.reasons.end(), reasons.begin(), reasons.end());
  if (outcome.verdict == RunVerdict::pass) outcome.verdict = RunVerdict::undecided;
  return false;
}

SecondRun::SecondRun(const std::string& path) : digests_(path, std::ios::binary) {
  std::size_t size = 0;
  (digests_ >> size).ignore();
  first_output_.resize(size);
  digests_.read(first_output_.data(), static_cast<std::streamsize>(size));
  if (!digests_) throw std::runtime_error(path + ": cannot read the digests of the first run");
}

void SecondRun::observe(RunOptions& options) {
  options.observers.push_back(&output_);
  options.digest_listener = [this](std::uint64_t digest, const auto& describe) {
    if (!differing_step_.empty()) return;
    std::uint64_t expected = 0;
    if (digests_.read(reinterpret_cast<char*>(&expected), sizeof expected) && digest == expected) {
      ++equal_steps_;
    } else {
      differing_step_ = step_in_one_line(describe());
    }
  };
}

Json SecondRun::difference() {
  if (differing_step_.empty() && digests_.peek() == std::ifstream::traits_type::eof()) return {};
  Json found{{"step", equal_steps_ + 1},
             {"text", differing_step_.empty() ? "ended before this step" : differing_step_}};
  const std::string bytes = first_differing_bytes(first_output_, output_.records());
  if (!bytes.empty()) found["bytes"] = bytes;
  return found;
}

}  // namespace lockstep::sim
