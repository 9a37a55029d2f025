// A campaign: many drawn scenarios, each run once in a worker process, some of them twice. What a
// run does to its process costs that run alone. Memory does not grow with the number of runs.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/program/fuzz/never_seen.hpp"
#include "sim/program/fuzz/settings.hpp"
#include "sim/search/fuzz/coverage.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/fuzz/fingerprint.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/search/twins/draw_rounds.hpp"
#include "sim/world/evidence.hpp"

namespace lockstep::sim {

// A third of a second of search: what is not decided by then is counted, and is no finding.
constexpr std::uint64_t campaign_search_steps = 300'000;
// A run that makes progress may take this many times --patience.
constexpr int slow_run_factor = 10;
constexpr std::size_t campaign_warnings = 20;  // the most in CampaignResult::warnings

class CodeCoverage;
class Corpus;
class Growth;
struct CrashPoints;

struct CampaignPlan {
  // On an engine, one process replays the corpus, and others run the seeds.
  enum class Part : std::uint8_t { whole, replays, seeds };

  std::string protocol;
  Budget budget = Budget::majority;
  std::optional<Json> base;  // draw around this scenario, …
  Json written;              // … which its file has so
  std::optional<ByzzFuzz> byzzfuzz;
  std::uint64_t first = 1;
  std::uint64_t last = UINT64_MAX;           // included
  std::optional<std::chrono::seconds> time;  // no further run is begun after it
  unsigned jobs = 1;
  unsigned twice_percent = 5;
  std::uint64_t most_findings = UINT64_MAX;  // no further run is begun after these
  std::chrono::seconds patience{60};         // after which a run hangs
  std::optional<std::uint64_t> dies, hangs;  // for tests: the run of this seed does
  guided::Strategies strategies = {};
  CampaignSettings settings = {};
  bool strict = false;       // a check that no run judged makes the campaign undecided
  Corpus* corpus = nullptr;  // is replayed before the first seed, and gets the new runs
  Part part = Part::whole;
  std::string programs = {};  // the file of `base`, if it is a scenario of unmodified programs
  // The values of `base` that guided runs keep. Without this, all runs are variations of `base`.
  std::optional<Overrides> kept = {};
  std::map<std::string, std::string> misfits = {};  // why the fixed values fit no run of a strategy
  std::shared_ptr<const CrashPoints> crash_points = {};  // null if the campaign does not try each
  bool ignores_traitors = false;  // a Byzantine protocol need not meet a faulty node
  Remarks remarks = {};           // on the command line
  Overrides set_in_base = {};  // the values of --set that `base` has, and that its variations keep
  CodeCoverage* code_coverage = nullptr;  // measures the runs
};

struct Finding {
  std::uint64_t seed = 0;
  RunEnd end;
  double wall_seconds = 0;  // since the campaign began
  guided::Recipe recipe = {};
  Json scenario = {};                            // null if the recipe generates it
  std::string stored_file = {};                  // in the corpus; empty if a seed found it
  std::optional<std::uint64_t> first_seed = {};  // of the shard that found it

  [[nodiscard]] std::string origin() const {
    return stored_file.empty() ? "seed " + std::to_string(seed) : stored_file;
  }
};

struct CampaignResult {
  explicit CampaignResult(const std::string& protocol);
  std::uint64_t runs = 0, twice = 0, undecided = 0, findings = 0;
  double wall_seconds = 0, simulated_seconds = 0, messages = 0, steps = 0;
  std::optional<std::uint64_t> last_seed;        // the highest that was run
  std::optional<std::uint64_t> first_undecided;  // a seed
  std::string undecided_text;                    // of it
  Coverage coverage;
  bool interrupted = false;
  std::uint64_t timed_out = 0;  // runs that were too slow to finish; the campaign cannot pass
  CheckEvidence judged = {};
  NeverSeen never_seen = {};
  std::set<std::string> warnings = {};  // the texts of a few warnings in `remarks`
  CheckList checks = {};
  bool strict = false;                                               // as in the plan
  std::vector<std::pair<std::uint64_t, std::uint64_t>> shards = {};  // first and last seeds
  std::string incomplete = {};  // says which shards are missing; the campaign then cannot pass
  std::uint64_t differed = 0;   // of the runs in `twice`
  std::map<std::string, std::uint64_t> strategy_runs = {};
  std::uint64_t points_in_recoveries = 0;  // that the runs for crash points have seen
  Remarks remarks = {};                    // of the runs and replays
  std::uint64_t replays = 0;               // of the corpus; not included in `runs`
  std::shared_ptr<Growth> growth;          // never null
  std::uint64_t lost_runs = 0;             // runs and replays whose worker gave no result

  void add_remarks(const Remarks& more);
};

// Whether the scenario of a seed depends on the campaign's earlier runs (sim/search/guided).
[[nodiscard]] bool is_guided(const CampaignPlan& plan);
// Why the campaign can have no walks (sim/search/walk), or an empty string.
[[nodiscard]] std::string obstacle_to_walks(const CampaignPlan& plan);
// For a walk, this runs the protocol.
[[nodiscard]] Json scenario_of(const CampaignPlan& plan, const guided::Recipe& recipe);
// With the failure in its `why`. Null if generating the scenario is what failed.
[[nodiscard]] Json scenario_of(const CampaignPlan& plan, const Finding& finding);
// The scenario of `plan.last`. For a guided campaign, this runs the seeds before it, and returns
// null if it is interrupted.
[[nodiscard]] Json last_scenario(const CampaignPlan& plan);
// The scenario of a seed in a campaign that is not guided.
[[nodiscard]] Json drawn_scenario(const CampaignPlan& plan, std::uint64_t seed);

struct CampaignEvents {
  std::function<void(const Finding&)> found;
  std::function<void(const CampaignResult&)> tick;  // now and then
};
[[nodiscard]] CampaignResult run_campaign(const CampaignPlan& plan, const CampaignEvents& events);

}  // namespace lockstep::sim
