// Strategy: one way in which a campaign chooses its runs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/scenario/document.hpp"
#include "sim/search/guided/guide.hpp"
#include "sim/search/guided/recipe.hpp"

namespace lockstep::sim {

struct SeedOffer {
  std::uint64_t seed = 0;
  std::uint64_t number = 0;  // of the offers to this strategy, from 1
};

struct FinishedRun {
  guided::Recipe recipe;
  guided::Feedback feedback = {};
  Json report = {};  // of a walk or a run for a crash point; null if that did not finish
};

// A name in the campaign's summary, such as "epochs".
struct KindOfRun {
  std::string name;
  std::string obstacle;  // why the campaign can have no such run, or an empty string
  // The reason to give if the campaign had no such run, although nothing prevented one.
  const char* why_late = "the campaign ended before their first run";
};

class Strategy {
 public:
  virtual ~Strategy() = default;

  // Why the campaign cannot use this strategy, or an empty string.
  [[nodiscard]] virtual std::string obstacle() const = 0;
  // The kinds that the summary lists, also if the strategy has an obstacle.
  [[nodiscard]] virtual std::vector<KindOfRun> kinds_of_run() const = 0;

  // The other functions require that there is no obstacle.

  // Returns nothing to leave the seed to the later strategies.
  [[nodiscard]] virtual std::optional<guided::Recipe> next(SeedOffer offer) = 0;
  // The name of the run's kind, or an empty string if another strategy has chosen the run.
  [[nodiscard]] virtual std::string kind_of(const FinishedRun& run) const = 0;

  // False if next() depends on nothing but the seed. Then learn() is never called.
  [[nodiscard]] virtual bool learns() const { return true; }
  // Gets the run of each seed that was offered, also if this strategy has declined the seed.
  virtual void learn(const FinishedRun& run) = 0;
  // Gets a run from the corpus of an earlier campaign, before the first offer.
  virtual void resume(Duration /*pace*/, const guided::Feedback& /*feedback*/) {}
};

}  // namespace lockstep::sim
