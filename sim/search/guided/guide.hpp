// Chooses the recipes of dense runs from the results of earlier runs. Runs that reached a rare
// situation are kept, and later seeds continue from the step that reached it. Memory is bounded.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sim/scenario/protocol_description.hpp"
#include "sim/search/guided/observer.hpp"
#include "sim/search/guided/recipe.hpp"
#include "sim/world/random_faults/dice.hpp"

namespace lockstep::sim::guided {

struct Feedback {
  std::uint64_t steps = 0;
  std::string scenario = {};  // empty if the run cannot be continued
  Observation observation = {};

  // Continuing a scenario makes it longer.
  [[nodiscard]] bool can_be_continued() const {
    return !scenario.empty() && scenario.size() <= 8192;
  }
};

class Guide {
 public:
  Guide(const hosted::Description& description, Strategies strategies);

  // Learns from a run of an earlier campaign, and ends the warm-up.
  void resume(Duration pace, const Feedback& feedback);
  void learn(const Recipe& recipe, const Feedback& feedback);
  // No run is continued during the campaign's warm-up.
  [[nodiscard]] Recipe next(std::uint64_t seed, Dice& dice, bool is_warm);

 private:
  struct Situation {
    std::shared_ptr<const std::string> scenario;
    Moment moment;
    Duration pace;
    std::uint64_t wear = 0;  // grows with each run that reaches it or continues from it
  };
  struct Mean {
    std::uint64_t count = 0, sum = 0;

    void add(std::uint64_t sample) {
      ++count;
      sum += sample;
    }
    [[nodiscard]] std::uint64_t value() const { return count == 0 ? 0 : sum / count; }
  };

  void learn_traits(const Traits& seen);
  [[nodiscard]] Duration draw_pace(Dice& dice) const;
  [[nodiscard]] Duration draw_timeout(Dice& dice) const;
  [[nodiscard]] Situation& draw_rare_situation(Dice& dice);

  hosted::Fuzzing fuzzing_;
  std::uint32_t epochs_in_six_;  // of the fresh dense runs
  Strategies strategies_;
  std::uint64_t runs_ = 0, dense_runs_ = 0;  // that were learnt
  bool resumed_ = false;
  std::vector<Situation> situations_;
  std::map<std::uint64_t, std::size_t> index_;  // of situations_, by hash
  std::map<Duration, std::uint32_t> timeouts_;  // with the number of runs that set them
  Traits traits_;
  std::map<std::string, Mean> phase_ranks_;  // in thousandths
  std::map<std::string, std::uint32_t>
      openings_;  // the runs that had the phase in their first round
};

}  // namespace lockstep::sim::guided
