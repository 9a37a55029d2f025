#include "sim/program/fuzz/corpus.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <system_error>
#include <tuple>
#include <utility>

#include "core/base/digest.hpp"
#include "sim/program/common/whole_files.hpp"
#include "sim/program/fuzz/generation.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/fuzz/stored_scenario.hpp"
#include "sim/program/fuzz/strategies.hpp"
#include "sim/program/fuzz/subject.hpp"
#include "sim/program/results/results.hpp"
#include "sim/scenario/fault_type.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace fs = std::filesystem;
namespace {

constexpr std::size_t kept_findings_per_kind = 3, max_kept_findings = 100;

std::string hex_hash(const std::string& text, std::size_t digits) {
  Digest digest;
  digest.bytes(text);
  return fmt::format("{:016x}", digest.value()).substr(0, digits);
}

// The path of the protocol is left out, because it differs between checkouts.
std::string content_name(Json content) {
  if (content.is_object()) content.erase("protocol");
  return hex_hash(json_text(content), 12);
}

// "one_leader-3fa2".
std::string kind_name(const RunEnd& end) {
  std::string rule = end.rule.substr(0, 40);
  for (char& c : rule) {
    const auto byte = static_cast<unsigned char>(c);
    c = std::isalnum(byte) != 0 ? static_cast<char>(std::tolower(byte)) : '_';
  }
  return rule + "-" + hex_hash(end.fingerprint, 4);
}

// A campaign must not continue the runs of one that had other options.
std::string runs_folder_name(const CampaignPlan& plan) {
  const Overrides fixed = guided_settings(plan).overrides;
  if (fixed.empty() && plan.strategies.without.empty() && plan.budget == Budget::majority)
    return "runs";
  const Json options =
      Json::array({Json(fixed), Json(plan.strategies.without), plan.budget == Budget::none});
  return "runs-" + hex_hash(json_text(options), 8);
}

// All entries of the folder if `extension` is null.
std::set<fs::path> corpus_files(const fs::path& folder, const char* extension) {
  std::set<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    if (extension == nullptr || it->path().extension() == extension) files.insert(it->path());
  }
  if (error && error != std::errc::no_such_file_or_directory) {
    throw OutputError(fmt::format("{}: cannot read this folder: {}; choose another with --corpus",
                                  folder.string(), error.message()));
  }
  return files;
}

// The findings whose subject is gone. A damaged file counts only if the others show that.
std::size_t count_orphans(const fs::path& findings, const CampaignPlan& plan) {
  std::size_t orphans = 0, damaged = 0;
  for (const fs::path& file : corpus_files(findings, ".json")) {
    try {
      if (has_lost_subject(Document::load(file).json(), plan, findings)) ++orphans;
    } catch (const ScenarioError&) {
      ++damaged;
    }
  }
  return orphans == 0 ? 0 : orphans + damaged;
}

// A finding may come from a campaign with other values, such as a bug that was switched on.
Json with_fixed_values(const Json& scenario, const CampaignPlan& plan) {
  CampaignSettings settings = guided_settings(plan);
  // restored_scenario() has given a server's finding the current `config`.
  for (const auto& [path, value] : plan.set_in_base) {
    if (!subject_of(plan).needs_scenario_file || !path.starts_with("config"))
      settings.overrides.emplace_back(path, value);
  }
  // The number of nodes alone says where to search, and excuses no failure of another cluster.
  if (std::ranges::all_of(settings.overrides, [](const auto& one) { return one.first == "nodes"; }))
    return scenario;
  settings.attempts = 2;  // the last attempt would accept too many traitors
  Json fixed = settings.draw(0, [&](std::uint64_t) { return scenario; });
  // With another course, the scenario would pass although its bug is still there.
  const std::string twins(FaultType::twins->key);
  for (const char* key : {"faults", "rounds", twins.c_str(), "adversary", "schedule", "edits",
                          "down", "workload.script"}) {
    const Json stored = scenario.value(pointer_to(key), Json());
    if (!stored.empty() &&
        nlohmann::json(stored) != nlohmann::json(fixed.value(pointer_to(key), Json())))
      throw ScenarioError("", {}, key, "is fixed by the campaign");
  }
  const auto length = [](const Json& one) { return parse_duration(one.value("duration", "10 s")); };
  if (length(fixed) < length(scenario))
    throw ScenarioError("", {}, "duration", "is fixed by the campaign");
  Json same_length = fixed;  // a fixed deadline lengthens a run each time it is applied
  same_length["duration"] = scenario.value("duration", Json());
  return nlohmann::json(same_length) == nlohmann::json(scenario) ? scenario : fixed;
}

void make_corpus_folder(const fs::path& folder) {
  try {
    require_writable(folder);
  } catch (const OutputError&) {
    throw OutputError(folder.string() +
                      ": cannot write into this folder; choose another with --corpus");
  }
}

void delete_corpus_file(const std::string& file) {
  std::error_code error;
  fs::remove(file, error);
  if (error)
    throw OutputError(file + ": cannot delete: " + error.message() + "; check its permissions");
}

}  // namespace

Corpus::Corpus(const fs::path& folder, const CampaignPlan& plan, bool writes)
    : plan_(plan),
      folder_(folder / folder_of_findings(plan)),
      findings_folder_(folder_ / "findings"),
      runs_folder_(folder_ / runs_folder_name(plan)),
      writes_(writes) {
  if (writes) make_corpus_folder(folder_);
  if (plan.part != CampaignPlan::Part::seeds) {
    for (const fs::path& file : corpus_files(findings_folder_, ".json")) load_finding(file);
    if (misfit_findings_ > 0) {
      warnings_.push_back(fmt::format(
          "note: {} stored finding{} not replayed, because the values of --set or of the scenario "
          "do not "
          "fit, such as other nodes or faults; a campaign without them replays everything in {}",
          misfit_findings_, misfit_findings_ == 1 ? " was" : "s were", findings_folder_.string()));
    }
    warn_of_orphans();
  }
  if (!has_dense_runs(plan)) return;
  for (const fs::path& file : corpus_files(runs_folder_, ".run")) load_run(file);
}

void Corpus::load_finding(const fs::path& file) {
  FindingFile& known = finding_files_[file];
  try {
    const Json stored = Document::load(file).json();
    if (stored_for(stored, plan_, findings_folder_) == StoredFor::another_subject) {
      finding_files_.erase(file);
      return borrow_finding(file, stored);
    }
    const std::string stem = file.stem(), suffix = "-" + content_name(stored);
    if (stem.ends_with(suffix)) known.kind = stem.substr(0, stem.size() - suffix.size());
    known.bytes = json_text(stored).size();
    queue_finding(file, restored_scenario(stored, plan_, file));
  } catch (const ScenarioError& error) {
    ++unusable_findings_;
    warnings_.push_back(fmt::format(
        "warning: a stored finding was not replayed; update or delete it: {}", error.what()));
  }
}

// A finding that does not fit the fixed values is left to other campaigns, and is never deleted.
void Corpus::queue_finding(const fs::path& file, const Json& scenario) {
  try {
    findings_.push_back({file, with_fixed_values(scenario, plan_)});
  } catch (const ScenarioError&) {
    ++misfit_findings_;
    if (finding_files_.contains(file)) finding_files_.at(file).kind.clear();
  }
}

// The corpus has a folder for each name, so a subject that is renamed starts with an empty one.
void Corpus::warn_of_orphans() {
  if (is_built_in(plan_.protocol) && !subject_of(plan_).needs_scenario_file) return;
  for (const fs::path& other : corpus_files(folder_.parent_path(), nullptr)) {
    const fs::path findings = other / findings_folder_.filename();
    if (other == folder_ || access(findings.c_str(), R_OK) != 0 || !fs::is_directory(findings))
      continue;
    const std::size_t orphans = count_orphans(findings, plan_);
    if (orphans == 0) continue;
    warnings_.push_back(fmt::format(
        "warning: {} has {} finding{} of {}, which no longer exists; if it was renamed to {}, move "
        "the files to {} so that campaigns replay them, and otherwise delete them",
        findings.string(), orphans, orphans == 1 ? "" : "s", other.filename().string(),
        folder_.filename().string(), findings_folder_.string()));
  }
}

// The other subject may be this protocol in another checkout, whose findings must not get lost.
// Only a protocol declares enough to tell whether the scenario is fair to it.
void Corpus::borrow_finding(const fs::path& file, const Json& stored) {
  if (subject_of(plan_).needs_scenario_file) {
    ++foreign_files_;
    return;
  }
  try {
    queue_finding(file, restored_scenario(stored, plan_, file));
  } catch (const ScenarioError&) {
    ++foreign_files_;
  }
}

// Only an unchanged file is certain to have the form that the generator can continue.
void Corpus::load_run(const fs::path& file) {
  StoredFor subject = StoredFor::this_subject;  // any campaign may delete a damaged file
  try {
    const Json stored = Document::load(file).json();
    if (file.stem() == content_name(stored) && stored.value("format", 0) == 1) {
      subject = stored_for(stored.at("scenario"), plan_, runs_folder_);
      if (subject == StoredFor::another_subject) {
        ++foreign_files_;
        return;
      }
      runs_.push_back({file, restored_scenario(stored.at("scenario"), plan_, file),
                       Duration(stored.at("pace_ns").get<std::int64_t>())});
    } else {
      ++unusable_runs_;
    }
  } catch (const ScenarioError&) {
    ++unusable_runs_;  // the summary has the number, and new runs take their place
    may_share_folder_ = may_share_folder_ || subject == StoredFor::unknown;
  }
  run_files_.insert(file);
  if (subject == StoredFor::unknown) unclaimed_runs_.insert(file);
}

void Corpus::replayed_finding(const CorpusEntry& finding, const RunEnd& end) {
  ++replayed_findings_;
  if (end.finding()) ++failed_findings_;
  if (end.kind == RunEnd::Kind::undecided) ++undecided_findings_;
  if (!finding_files_.contains(finding.file)) return;  // it is borrowed
  finding_files_.at(finding.file).state =
      end.finding() ? FindingFile::State::fails : FindingFile::State::passes;
}

void Corpus::replayed_run(const CorpusEntry& run, std::vector<std::uint64_t> states) {
  ++replayed_runs_;
  if (states.empty()) {
    ++failed_runs_;
    return;
  }
  cover_.add({run.scenario.dump(), run.pace, std::move(states), run.file});
  known_states_ = cover_.states();
}

void Corpus::add(const Finding& finding) {
  if (!writes_ || finding_files_.contains(finding.stored_file)) return;
  const std::string kind = kind_name(finding.end);
  std::size_t failing = 0, alike = 0;
  for (const auto& [file, known] : finding_files_) {
    if (known.state != FindingFile::State::fails) continue;
    ++failing;
    if (known.kind == kind) ++alike;
  }
  if (alike >= kept_findings_per_kind || failing >= max_kept_findings) return;
  Json scenario = scenario_of(plan_, finding);
  if (scenario.is_null()) return;
  try {
    scenario = Json::parse(json_text(stored_scenario(scenario, plan_, findings_folder_)));
  } catch (const ScenarioError&) {
    return;  // the campaign reports this error as the finding, and there is nothing to replay
  }
  const fs::path file = findings_folder_ / (kind + "-" + content_name(scenario) + ".json");
  write(file, pretty(scenario));
  finding_files_[file] = {FindingFile::State::fails, kind, scenario.dump().size()};
}

std::vector<guided::CoveringRun> Corpus::new_runs() const {
  guided::StateCover reduced = cover_;  // the time of a checkpoint must not change the result
  reduced.reduce();
  std::vector<guided::CoveringRun> runs = reduced.runs();
  std::erase_if(runs, [](const guided::CoveringRun& run) { return !run.file.empty(); });
  return runs;
}

void Corpus::write(const fs::path& file, const std::string& content) const {
  make_corpus_folder(file.parent_path());
  write_whole(file, content, writer_mark());
}

void Corpus::save() {
  if (!writes_) return;
  if (replayed_findings_ == findings_.size()) prune_findings();
  if (replayed_runs_ == runs_.size()) save_runs();
}

// Findings that pass now stay as regression tests, until others need their place.
void Corpus::prune_findings() {
  std::vector<std::tuple<FindingFile::State, std::size_t, std::string>> ranked;
  for (const auto& [file, known] : finding_files_) {
    if (!known.kind.empty()) ranked.emplace_back(known.state, known.bytes, file);
  }
  std::sort(ranked.begin(), ranked.end());
  std::map<std::string, std::size_t> alike;
  std::size_t kept = 0;
  for (const auto& [state, bytes, file] : ranked) {
    const bool is_spare = ++alike[finding_files_.at(file).kind] > kept_findings_per_kind;
    if (!is_spare && ++kept <= max_kept_findings) continue;
    delete_corpus_file(file);
    finding_files_.erase(file);
  }
}

void Corpus::save_runs() {
  std::set<std::string> needed;
  cover_.reduce();
  for (const guided::CoveringRun& run : new_runs()) {
    Json scenario = stored_scenario(Json::parse(run.scenario), plan_, runs_folder_);
    scenario.erase("protocol");
    const Json stored{{"format", 1}, {"pace_ns", run.pace.ns()}, {"scenario", scenario}};
    const fs::path file = runs_folder_ / (content_name(stored) + ".run");
    write(file, stored.dump() + "\n");
    needed.insert(file);
    run_files_.insert(file);
  }
  // A broken protocol reaches few states. The runs will be useful again after the fix.
  if (failed_runs_ > 0 && run_files_.size() <= guided::StateCover::max_runs) return;
  for (const guided::CoveringRun& run : cover_.runs()) {
    if (!run.file.empty()) needed.insert(run.file);
  }
  if (may_share_folder_) needed.insert(unclaimed_runs_.begin(), unclaimed_runs_.end());
  for (const std::string& file : run_files_) {
    if (!needed.contains(file)) delete_corpus_file(file);
  }
  run_files_ = std::move(needed);
}

std::string Corpus::text() const {
  std::string text = fmt::format("corpus {}: {} findings replayed, {} still fail", folder_.string(),
                                 replayed_findings_, failed_findings_);
  if (undecided_findings_ > 0) text += fmt::format(", {} undecided", undecided_findings_);
  text += fmt::format(", {} stored\n", finding_files_.size());
  if (has_dense_runs(plan_)) {
    text += fmt::format("corpus {}: {} runs replayed", folder_.string(), replayed_runs_);
    if (unusable_runs_ > 0) text += fmt::format(", {} no longer usable", unusable_runs_);
    text += fmt::format(", {} stored; {} states, {} of them new\n", run_files_.size(),
                        cover_.states(), cover_.states() - known_states_);
  }
  if (foreign_files_ > 0) {
    text += fmt::format("corpus {}: {} files not replayed; they belong to another {}\n",
                        folder_.string(), foreign_files_, folder_.filename().string());
  }
  for (const std::string& warning : warnings_) text += warning + "\n";
  return text;
}

Json Corpus::json() const {
  return {
      {"folder", folder_.string()},
      {"findings",
       {{"replayed", replayed_findings_},
        {"failed", failed_findings_},
        {"undecided", undecided_findings_},
        {"unusable", unusable_findings_},
        {"skipped", misfit_findings_},
        {"stored", finding_files_.size()}}},
      {"runs",
       {{"replayed", replayed_runs_}, {"unusable", unusable_runs_}, {"stored", run_files_.size()}}},
      {"states", cover_.states()},
      {"new_states", cover_.states() - known_states_},
      {"files_of_others", foreign_files_},
      {"warnings", warnings_}};
}

}  // namespace lockstep::sim
