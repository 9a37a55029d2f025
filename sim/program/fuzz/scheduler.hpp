// Offers each seed of a campaign to a list of strategies in turn, until one of them takes it, and
// lets the strategies learn from the results.
//
// A recipe depends only on results that are a fixed number of seeds old. A campaign therefore runs
// the same scenarios with any number of jobs.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "sim/program/fuzz/strategy.hpp"

namespace lockstep::sim {

class StrategyScheduler {
 public:
  // Leaves out the strategies that have an obstacle. REQUIRES: some other one takes each seed.
  explicit StrategyScheduler(std::vector<std::unique_ptr<Strategy>> strategies);

  // If false, the order of the results does not matter.
  [[nodiscard]] bool learns() const;
  // Learns from a run of an earlier campaign. REQUIRES: no call of next() yet.
  void resume(Duration pace, const guided::Feedback& feedback);
  // False while the next recipe may depend on a result that is missing.
  [[nodiscard]] bool ready() const;
  // REQUIRES: ready().
  [[nodiscard]] guided::Recipe next(std::uint64_t seed);
  // Call this once for each recipe, in the order of next(). Returns the name of the run's kind.
  std::string add(FinishedRun run);

 private:
  // A strategy, and the results that are held back from it until they are old enough.
  struct Entry {
    std::unique_ptr<Strategy> strategy;
    std::uint64_t offers = 0, learnt = 0;
    std::deque<std::shared_ptr<const FinishedRun>> recent = {};

    // The number of results that the strategy must have learnt before its next offer.
    [[nodiscard]] std::uint64_t needed() const;
  };

  std::vector<Entry> entries_;
};

}  // namespace lockstep::sim
