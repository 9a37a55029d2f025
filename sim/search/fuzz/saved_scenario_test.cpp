// A campaign runs the drafts of its generators directly, but a user repeats a finding from its
// file.
#include <doctest/doctest.h>

#include <cstdint>
#include <string>

#include "core/base/random.hpp"
#include "sim/scenario/generated.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/search/fuzz/draw_draft.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/search/guided/dense_scenario.hpp"
#include "sim/search/twins/draw_rounds.hpp"
#include "sim/search/walk/walk.hpp"
#include "sim/search/walk/walk_guide.hpp"
#include "sim/world/declared_checks.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

Outcome outcome_on_loop(const Scenario& scenario) {
  Outcome outcome = runner_of(scenario.protocol)(scenario, *make_loop_fabric(scenario), {});
  conclude_checks(scenario, outcome);
  return outcome;
}

void check_saved_scenario(const Draft& draft) {
  const Json written = written_scenario(draft);
  const std::string file = pretty(written);
  CAPTURE(file);
  CHECK(scenario_text(draft) == written.dump());
  CHECK(scenario_text(draft_of(Json::parse(file, nullptr, true, true))) == written.dump());
  const Scenario direct = read_draft("seed", draft);
  // Only the way through the text would give it the faults.
  CHECK(direct.resolved == draft.settings.dump());
  const Outcome first = outcome_on_loop(direct);
  const Outcome again = outcome_on_loop(parse_scenario("seed", file));
  CHECK(first.digest != 0);
  CHECK(again.digest == first.digest);
  CHECK(again.verdict == first.verdict);
  CHECK(again.reasons == first.reasons);
  CHECK(again.checks.json() == first.checks.json());
}

TEST_CASE("the saved scenario of a broad run or a variation gives the same digest as the run") {
  Random random(7);
  int protocols = 0;
  for (const std::string& name : protocol_names()) {
    const Protocol& protocol = protocol_named(name);
    if (!protocol.attacks) continue;
    ++protocols;
    const int runs = protocol.format.definition ? 24 : 4;  // those of the others take longer
    for (int run = 0; run < runs; ++run) {
      const std::uint64_t seed = random.below(1'000'000);
      const Budget budget = run % 4 == 0 ? Budget::none : Budget::majority;
      const Draft broad = draft_by_any_method(protocol, seed, budget);
      check_saved_scenario(broad);
      if (run % 4 == 1)
        check_saved_scenario(Variations(written_scenario(broad)).draw(seed, budget));
    }
  }
  CHECK(protocols >= 13);
}

TEST_CASE("the saved scenario of a dense run or a walk gives the same digest as the run") {
  using Method = guided::Recipe::Method;
  const guided::Strategies strategies;
  Dice dice(7);
  for (const char* name : {"two_phase_commit", "bracha", "fast_bft"}) {
    const Protocol& protocol = protocol_named(name);
    walk::WalkGuide guide(strategies);
    for (int run = 0; run < 12; ++run) {
      guided::Recipe recipe{dice.below(1'000'000), run % 2 == 0 ? Method::dense : Method::epochs};
      recipe.pace = recipe.timeout = milliseconds(20);
      const Draft dense = guided::draw_dense(protocol, recipe, strategies, Budget::majority);
      check_saved_scenario(dense);

      recipe.method = Method::continued;
      recipe.parent = scenario_text(dense);
      recipe.branch.at = milliseconds(10);
      check_saved_scenario(guided::draw_dense(protocol, recipe, strategies, Budget::majority));

      recipe = guide.next(recipe.seed, dice);
      const auto draw = [](std::uint64_t seed, const walk::Generator& generate) {
        return generate(seed);
      };
      const walk::Task task{protocol, recipe, strategies, Budget::majority, draw, true};
      check_saved_scenario(walk::perform(task, {}).scenario.value());
    }
  }
}

TEST_CASE("a generated scenario has the same errors and shared values as its text") {
  const auto error_of = [](const auto& read) -> std::string {
    try {
      return to_text(read().duration);
    } catch (const ScenarioError& error) {
      return error.what();
    }
  };
  const Json plain{{"format", 1}, {"title", "plain"}, {"protocol", "raft"}};
  const std::pair<Json, const char*> cases[] = {
      {{{"duration", "3 s"}, {"nodes", 5}}, "3 s"},
      {{{"values", {{"long", "7 s"}}}, {"duration", "${long}"}}, "7 s"},
      {{{"nodes", -5}}, "nodes: -5 is out of bounds"},
      {{{"network", {{"latancy", "1 ms"}}}}, "did you mean 'latency'?"},
      {{{"faults", Json::array({{{"at", "1 s"}, {"crash", "n9"}}})}}, "faults[0].crash: 'n9'"},
      {{{"extends", "no_such_file.json"}}, "extends: "}};
  for (const auto& one : cases) {
    Json json = plain;
    json.update(one.first);
    const std::string direct = error_of([&] { return read_generated("seed", json); });
    CAPTURE(direct);
    CHECK(direct.find(one.second) != std::string::npos);
    CHECK(direct == error_of([&] { return parse_scenario("seed", json.dump()); }));
    CHECK(direct == error_of([&] { return read_draft("seed", draft_of(json)); }));
  }
}

}  // namespace
}  // namespace lockstep::sim
