#include "sim/program/fuzz/scheduler.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace lockstep::sim {
namespace {

using SeedList = std::vector<std::uint64_t>;

// How a strategy behaves, and what it has seen.
struct StrategyScript {
  std::string name;
  std::uint64_t takes_multiples_of = 1;
  bool learns = true;
  std::string obstacle = {};

  SeedList offered = {}, learnt = {}, resumed_steps = {};
  SeedList learnt_at_offer = {};  // the number of results before each offer
};

class ScriptedStrategy final : public Strategy {
 public:
  explicit ScriptedStrategy(StrategyScript& script) : script_(script) {}

  [[nodiscard]] std::string obstacle() const override { return script_.obstacle; }
  [[nodiscard]] std::vector<KindOfRun> kinds_of_run() const override { return {}; }
  [[nodiscard]] std::optional<guided::Recipe> next(SeedOffer offer) override {
    script_.offered.push_back(offer.seed);
    script_.learnt_at_offer.push_back(script_.learnt.size());
    CHECK(offer.number == script_.offered.size());
    if (offer.seed % script_.takes_multiples_of != 0) return std::nullopt;
    return guided::Recipe{.seed = offer.seed, .parent = script_.name};
  }
  [[nodiscard]] std::string kind_of(const FinishedRun& run) const override {
    return run.recipe.parent == script_.name ? script_.name : "";
  }
  [[nodiscard]] bool learns() const override { return script_.learns; }
  void learn(const FinishedRun& run) override { script_.learnt.push_back(run.recipe.seed); }
  void resume(Duration /*pace*/, const guided::Feedback& feedback) override {
    script_.resumed_steps.push_back(feedback.steps);
  }

 private:
  StrategyScript& script_;
};

StrategyScheduler scheduler_of(std::initializer_list<StrategyScript*> scripts) {
  std::vector<std::unique_ptr<Strategy>> strategies;
  for (StrategyScript* script : scripts)
    strategies.push_back(std::make_unique<ScriptedStrategy>(*script));
  return StrategyScheduler(std::move(strategies));
}

// Keeps as many runs open as the jobs and the scheduler allow. Returns the kinds of the runs.
std::string schedule_seeds(StrategyScheduler scheduler, std::uint64_t seeds, std::size_t jobs = 1) {
  std::string kinds;
  std::deque<guided::Recipe> open;
  for (std::uint64_t seed = 1; seed <= seeds || !open.empty(); open.pop_front()) {
    while (seed <= seeds && open.size() < jobs && scheduler.ready())
      open.push_back(scheduler.next(seed++));
    REQUIRE_FALSE(open.empty());
    kinds += scheduler.add({open.front()});
  }
  return kinds;
}

TEST_CASE("a seed goes to the first strategy that takes it") {
  StrategyScript thirds{"t", 3}, halves{"h", 2}, rest{"r"};
  CHECK(schedule_seeds(scheduler_of({&thirds, &halves, &rest}), 7) == "rhthrtr");
  CHECK(thirds.offered == SeedList{1, 2, 3, 4, 5, 6, 7});
  CHECK(halves.offered == SeedList{1, 2, 4, 5, 7});
  CHECK(rest.offered == SeedList{1, 5, 7});
}

TEST_CASE("a strategy with an obstacle sees nothing") {
  StrategyScript blocked{.name = "b", .obstacle = "it is switched off"};
  StrategyScript rest{.name = "r", .learns = false};
  StrategyScheduler scheduler = scheduler_of({&blocked, &rest});
  CHECK_FALSE(scheduler.learns());
  scheduler.resume(seconds(1), {.steps = 5});
  CHECK(schedule_seeds(std::move(scheduler), 20) == std::string(20, 'r'));
  CHECK(blocked.offered.empty());
  CHECK(blocked.learnt.empty());
  CHECK(blocked.resumed_steps.empty());
}

TEST_CASE("a strategy learns from the seeds that it was offered, in their order") {
  StrategyScript halves{"h", 2}, rest{"r"};
  (void)schedule_seeds(scheduler_of({&halves, &rest}), 24);
  CHECK(halves.learnt == SeedList{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15});
  CHECK(rest.learnt == SeedList{1, 3, 5});
}

TEST_CASE("a recipe waits for the result that is nine seeds older") {
  StrategyScript only{"o"};
  StrategyScheduler scheduler = scheduler_of({&only});
  CHECK(scheduler.learns());
  const guided::Recipe first = scheduler.next(1);
  for (std::uint64_t seed = 2; seed <= 9; ++seed) {
    REQUIRE(scheduler.ready());
    (void)scheduler.next(seed);
  }
  CHECK_FALSE(scheduler.ready());
  (void)scheduler.add({first});
  REQUIRE(scheduler.ready());
  (void)scheduler.next(10);
  CHECK(only.learnt == SeedList{1});
  CHECK_FALSE(scheduler.ready());
}

TEST_CASE("the lag of results grows to an eighth of the offers, and to at most 2048") {
  StrategyScript only{"o"};
  (void)schedule_seeds(scheduler_of({&only}), 20'001);
  CHECK(only.learnt_at_offer.at(64) == 64 - 8);
  CHECK(only.learnt_at_offer.at(800) == 800 - 100);
  CHECK(only.learnt_at_offer.at(20'000) == 20'000 - 2048);
}

TEST_CASE("the number of jobs does not change what a strategy knows at each offer") {
  const auto knowledge_with = [](std::size_t jobs) {
    StrategyScript thirds{"t", 3}, halves{"h", 2}, rest{.name = "r", .learns = false};
    (void)schedule_seeds(scheduler_of({&thirds, &halves, &rest}), 500, jobs);
    return std::vector{thirds.learnt_at_offer, thirds.learnt, halves.learnt_at_offer,
                       halves.learnt};
  };
  CHECK(knowledge_with(3) == knowledge_with(1));
  CHECK(knowledge_with(1000) == knowledge_with(1));
}

TEST_CASE("a strategy that does not learn never makes a recipe wait") {
  StrategyScript only{.name = "o", .learns = false};
  StrategyScheduler scheduler = scheduler_of({&only});
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    REQUIRE(scheduler.ready());
    const guided::Recipe recipe = scheduler.next(seed);
    if (seed % 10 == 0) CHECK(scheduler.add({recipe}) == "o");
  }
  CHECK(only.learnt.empty());
}

TEST_CASE("every strategy gets the runs of an earlier campaign") {
  StrategyScript halves{"h", 2}, rest{"r"};
  StrategyScheduler scheduler = scheduler_of({&halves, &rest});
  scheduler.resume(seconds(1), {.steps = 5});
  scheduler.resume(seconds(1), {.steps = 7});
  CHECK(halves.resumed_steps == SeedList{5, 7});
  CHECK(rest.resumed_steps == SeedList{5, 7});
}

}  // namespace
}  // namespace lockstep::sim
