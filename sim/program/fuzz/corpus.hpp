// The corpus: a folder in which campaigns keep their findings, and the runs that reached new
// states.
//
//   findings/<rule>-<kind>-<hash>.json   scenario files
//   runs/<hash>.run                      scenarios that a guided campaign continues
//
// There is no index. Each file is named after its content and is written whole, so copying one
// corpus into another merges the two. No file records states: a campaign replays the runs, and so
// learns what they reach in the current protocol.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/program/fuzz/campaign.hpp"
#include "sim/search/guided/state_cover.hpp"

namespace lockstep::sim {

struct CorpusEntry {
  std::string file;
  Json scenario;       // ready to run
  Duration pace = {};  // of a run
};

class Corpus {
 public:
  // Reads FOLDER/<protocol>. The plan must outlive the corpus. Throws OutputError.
  Corpus(const std::filesystem::path& folder, const CampaignPlan& plan, bool writes);

  [[nodiscard]] const std::vector<CorpusEntry>& findings() const { return findings_; }
  [[nodiscard]] const std::vector<CorpusEntry>& runs() const { return runs_; }
  void replayed_finding(const CorpusEntry& finding, const RunEnd& end);
  // `states` is empty unless the run passed.
  void replayed_run(const CorpusEntry& run, std::vector<std::uint64_t> states);

  // Writes the finding at once, unless there are enough of its kind.
  void add(const Finding& finding);
  void offer(guided::CoveringRun run) { cover_.offer(std::move(run)); }
  // The offered runs that are worth keeping.
  [[nodiscard]] std::vector<guided::CoveringRun> new_runs() const;
  // Writes the new runs, and deletes the files that the replays have shown to be redundant.
  void save();

  // Lines about the findings that are not replayed.
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }
  [[nodiscard]] std::string text() const;
  [[nodiscard]] Json json() const;

 private:
  struct FindingFile {
    enum class State : std::uint8_t { fails, passes, unusable };  // the most valuable first
    State state = State::unusable;
    std::string kind = {};  // empty if a user wrote or edited the file, which is then never deleted
    std::size_t bytes = 0;
  };

  void load_finding(const std::filesystem::path& file);
  void borrow_finding(const std::filesystem::path& file, const Json& stored);
  void queue_finding(const std::filesystem::path& file, const Json& scenario);
  void warn_of_orphans();
  void load_run(const std::filesystem::path& file);
  void write(const std::filesystem::path& file, const std::string& content) const;
  void prune_findings();
  void save_runs();

  const CampaignPlan& plan_;
  std::filesystem::path folder_, findings_folder_, runs_folder_;
  bool writes_;
  std::vector<CorpusEntry> findings_, runs_;
  std::map<std::string, FindingFile> finding_files_;
  std::set<std::string> run_files_;
  std::set<std::string> unclaimed_runs_;  // those of run_files_ whose subject is unknown
  bool may_share_folder_ = false;         // one of them does not fit, so none of them is deleted
  std::size_t foreign_files_ = 0;         // of other subjects, and not replayed
  guided::StateCover cover_;
  std::vector<std::string> warnings_;
  std::size_t replayed_findings_ = 0, failed_findings_ = 0, undecided_findings_ = 0;
  std::size_t unusable_findings_ = 0, misfit_findings_ = 0;
  std::size_t replayed_runs_ = 0, failed_runs_ = 0, unusable_runs_ = 0, known_states_ = 0;
};

}  // namespace lockstep::sim
