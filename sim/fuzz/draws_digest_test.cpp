// What a seed draws, what that owes and how it runs, protocol by protocol, as digests: where code
// moves, they stay. A change that means to draw something else writes them anew, and says why.
#include <doctest/doctest.h>

#include <map>
#include <string>

#include "core/base/digest.hpp"
#include "sim/fabric/fabric.hpp"
#include "sim/fuzz/draw.hpp"
#include "sim/fuzz/owed.hpp"
#include "sim/protocols/registry.hpp"
#include "sim/scenario/parse.hpp"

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
      {"raft", {"4fa9447c52754a6c", "b666ecc3b6ba0d76", "f46a649b9fc780dc", "f16cb9728cb331ef"}},
      {"bully", {"f3eaa2dfede72b2d", "0a5b58956c83303c", "5eac367cbcc3ed95", "748b5e6a305b50a9"}},
      {"advanced_bully",
       {"bbfa90436a00cedd", "3d13ffd1d69f0441", "1d9e43a5e80e5051", "4acc25285bc7e9bc"}},
      {"lamport", {"6e6787bc58b48527", "f9c498d53a17f5b8", "a7409ed2ba862415", "b23ca969cc1a55b0"}},
      {"flood", {"7ae7f6a2eac5c5d3", "fbbc673a5baacb06", "79dd3874c363ec2d", "a6c8764a8a45c71f"}},
  };
  for (const auto& [protocol, digests] : expected) {
    CAPTURE(protocol);
    const Folded found = fold(protocol);
    CHECK(found.drawn == digests.drawn);
    CHECK(found.around == digests.around);
    CHECK(found.owed == digests.owed);
    CHECK(found.runs == digests.runs);
  }
}

}  // namespace
}  // namespace lockstep::sim
