#include "sim/scenario/figures.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <cmath>
#include <cstdlib>

#include "sim/program/common/whole_files.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/window_figures.hpp"
#include "sim/world/runs_for_tests.hpp"

namespace lockstep::sim {
namespace {

TEST_CASE("a run has the figures that its protocol lists, and their names tell their kind") {
  for (const Protocol& protocol : protocols()) {
    const char* keys = protocol.format.has_clients ? R"("workload": {"clients": 1, "rate": "5 /s"})"
                                                   : R"("nodes": 4)";
    const Overrides which{{"protocol", protocol.format.name}};
    std::vector<std::string> listed, found;
    for (const FigureSpec& figure : figures_of(story_with(keys, which))) {
      listed.emplace_back(figure.name);
      const std::string_view name = figure.same_as.empty() ? figure.name : figure.same_as;
      CHECK(name.ends_with("_at_ms") == (figure.kind == FigureKind::instant));
      CHECK(name.ends_with("_ms") == (unit_of(figure.kind) == "ms"));
    }
    for (const auto& figure : outcome_of_story(keys, which).figures) found.push_back(figure.first);
    CHECK(listed == found);
  }
}

TEST_CASE("a failover lasts from the crash of the leader, whatever a protocol calls it") {
  const std::string crash = R"("faults": [{"at": "1 s", "crash": "leader"}])";
  const Outcome raft = outcome_of_story(crash);
  const double gap = raft.figure("stable_leader_at_ms") - 1000;
  CHECK(raft.figure("failover_ms") == doctest::Approx(gap));
  CHECK(raft.figure("leaderless_ms") == doctest::Approx(raft.figure("first_leader_at_ms") + gap));
  const Outcome bully = outcome_of_story(crash, {{"protocol", "bully"}});
  CHECK(bully.figure("failover_ms") == bully.figure("last_coordinator_at_ms") - 1000);
  CHECK(outcome_of_story(crash, {{"protocol", "lamport"}}).figure("failover_ms") > 500);
  const Outcome two = outcome_of_story(crash, {{"nodes", "2"}});
  CHECK(two.figure("failover_ms") == 2000);
  CHECK(two.is_lower_bound("failover_ms"));
  CHECK(two.figure("leaderless_ms") == doctest::Approx(two.figure("first_leader_at_ms") + 2000));
}

std::string figures_section(const std::string& heading, const FigureSpecs& figures) {
  std::string text =
      "## " + heading + "\n\n| metric | kind | unit | meaning |\n|---|---|---|---|\n";
  for (const auto& [name, kind, meaning, same_as] : figures) {
    const std::string first = same_as.empty() ? "" : fmt::format("`{}`, also ", same_as);
    text += fmt::format("| {}`{}` | {} | {} | {} |\n", first, name, name_of(kind), unit_of(kind),
                        meaning);
  }
  return text + "\n";
}

TEST_CASE("docs/reference/metrics.md has every figure; LOCKSTEP_REWRITE=1 writes its tables") {
  std::string tables =
      figures_section("Every run", world_figures()) +
      figures_section("With clients", client_figures()) +
      figures_section("With a measured window", window_figures()) +
      figures_section("With a leader or coordinator", leader_figures()) +
      figures_section("With a limited link, processor or disk", utilisation_figures());
  for (const char* name : {"raft", "bully", "advanced_bully", "lamport", "flood", "groups", "pbft"})
    tables +=
        figures_section(fmt::format("Protocol `{}`", name), protocol_named(name).format.figures);
  const std::string page = read_whole("docs/reference/metrics.md", "run this from the checkout");
  const std::string wanted =
      page.substr(0, page.find("## Every run")) + tables + page.substr(page.find("## Sweeps"));
  if (std::getenv("LOCKSTEP_REWRITE") != nullptr)
    return write_whole("docs/reference/metrics.md", wanted);
  CHECK(page == wanted);
}

}  // namespace
}  // namespace lockstep::sim
