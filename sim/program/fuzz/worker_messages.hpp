// What a campaign and its worker processes send each other: recipes, and the results of runs. Both
// ends are the same program, so the encoding has no version.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/program/fuzz/never_seen.hpp"
#include "sim/search/fuzz/fingerprint.hpp"
#include "sim/search/guided/guide.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/world/evidence.hpp"

namespace lockstep::sim {

// The part of an Outcome that a campaign adds up or learns from.
struct RunSummary {
  RunEnd end;
  std::uint64_t digest = 0, steps = 0, delivered = 0;
  Instant ended;
  CheckEvidence judged;
  std::map<std::string, CheckList::Entry> checks;
  std::map<Remarks::Key, Remarks::Entry> remarks;
  std::vector<Struck> struck;
  std::vector<std::string> signs;  // see signs_in()
  NeverSeen::OfRun seen;
  guided::Feedback feedback;  // that of a walk has its scenario if the walk has not passed
  Json report;                // for the strategy of the run; may be null
  std::optional<std::string> difference;  // set if the worker has also done the second run
};

// Without the last three members.
[[nodiscard]] RunSummary summarise_run(const Scenario& scenario, Outcome outcome,
                                       const hosted::SeenEvents& events);

[[nodiscard]] std::string encode_recipe(const guided::Recipe& recipe);
[[nodiscard]] guided::Recipe decode_recipe(std::string_view bytes);
[[nodiscard]] std::string encode_summary(const RunSummary& summary);
[[nodiscard]] RunSummary decode_summary(std::string_view bytes);

}  // namespace lockstep::sim
