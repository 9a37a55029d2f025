// What a seed draws, what that owes and how it runs, protocol by protocol, as digests: where code
// moves, they stay. A change that means to draw something else writes them anew, and says why.
#include <doctest/doctest.h>

#include <map>
#include <string>

#include "core/base/digest.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/fuzz/draw.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/random_faults/owed.hpp"
#include "sim/world/registry.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t seeds = 200;

struct Folded {
  std::string drawn, around, owed, runs;
  friend bool operator==(const Folded&, const Folded&) = default;
};

std::string owed_text(const Scenario& scenario) {
  const auto owed = owed_within(scenario);
  return (owed ? to_text(*owed) : "nothing") + (leaves_enough(scenario) ? " " : " less ") +
         to_text(last_disturbance(scenario));
}

Folded fold(const std::string& protocol) {
  Digest drawn, around, owed, runs;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const Json first = draw_scenario(protocol, seed);
    const Json unbound = draw_scenario(protocol, seed, Budget::none);
    const Json second = draw_around(first, seed);
    drawn.bytes(first.dump());
    drawn.bytes(unbound.dump());
    around.bytes(second.dump());
    around.bytes(draw_around(first, seed, Budget::none).dump());
    for (const Json& one : {first, unbound, second})
      owed.bytes(owed_text(parse_scenario("drawn", one.dump())));
    if (seed % 4 != 0) continue;
    const Scenario scenario = parse_scenario("drawn", first.dump());
    const auto fabric = make_loop_fabric(scenario);
    const Outcome outcome = runner_of(protocol)(scenario, *fabric, {});
    runs.word(outcome.digest);
    runs.word(static_cast<std::uint64_t>(outcome.verdict));
  }
  return {digest_text(drawn.value()), digest_text(around.value()), digest_text(owed.value()),
          digest_text(runs.value())};
}

TEST_CASE("what 200 seeds draw, what that owes, and how it runs") {
  const std::map<std::string, Folded> expected{
      {"raft", {"2ba988d86897ac7f", "2c46a54c500dad51", "3c15b73f34662ef1", "7a4cb13542258242"}},
      {"bully", {"a3194f7144770883", "872cf683aaa16dc9", "194bc85f09be29a4", "b7efbe2f04c1f548"}},
      {"advanced_bully",
       {"875980180207033a", "2e11087b37312db4", "0bcaa82cab732638", "79238ad1f6a2dc3c"}},
      {"lamport", {"0b5b0e96d7d09f14", "44255b3f42eff503", "081b09dd45d7676d", "61409227a5f071be"}},
      {"flood", {"aebc98ee0490b4ce", "1d93d91ededa9cc4", "3689e6860155ec3c", "a31e4988aa7ba0bc"}},
  };
  for (const auto& entry : expected) {
    const auto& [protocol, digests] = entry;
    CAPTURE(entry.first);
    const Folded found = fold(protocol);
    CHECK(found.drawn == digests.drawn);
    CHECK(found.around == digests.around);
    CHECK(found.owed == digests.owed);
    CHECK(found.runs == digests.runs);
  }
}

}  // namespace
}  // namespace lockstep::sim
