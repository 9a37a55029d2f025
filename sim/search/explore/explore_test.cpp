#include "sim/search/explore/explore.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "sim/scenario/document.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/search/explore/replay.hpp"
#include "sim/search/explore/state_set.hpp"

namespace lockstep::sim::explore {
namespace {

using Names = std::vector<std::string>;

Scenario included(const std::string& protocol, const Overrides& overrides = {}) {
  return load_scenario("scenarios/" + protocol + "/every_order.json", overrides);
}

Scenario election(Overrides overrides = {}) {
  overrides.insert(overrides.begin(), {"explore.proposals", "0"});
  return included("raft", overrides);
}

std::map<std::string, std::size_t> lengths_by_rule(const Report& report) {
  std::map<std::string, std::size_t> lengths;
  for (const Finding& finding : report.violations) lengths[finding.name] = finding.schedule.size();
  return lengths;
}

TEST_CASE("a state survives packing") {
  const State state{300, {0xFFFFFFFF, 0, 1, 0, 0, 0, 128}, {0, 127, 16384}, {5, 5, 1 << 30}};
  std::string bytes;
  state.pack(bytes);
  State unpacked{1, {1, 1}, {1, 1, 1}, {1}};
  unpacked.unpack(bytes);
  CHECK((unpacked == state));
}

TEST_CASE("states with the same hash stay distinct") {
  StateSet set;
  StateSet::Arena arena;
  for (StateRef i = 0; i < 100; ++i) {
    const StateRef added = set.insert(std::to_string(i), 7, i, arena);
    REQUIRE(added != no_state);
    CHECK(set.parent(added) == i);
    CHECK(set.insert(std::to_string(i / 2), 7, i, arena) == no_state);
  }
}

TEST_CASE("a number survives packing at each length of its encoding") {
  for (int bit = 0; bit < 32; ++bit) {
    const State state{1u << bit, {}, {(1u << bit) - 1}, {1u << bit, (1u << bit) + 1}};
    std::string bytes;
    state.pack(bytes);
    State unpacked{0, {}, {0}, {}};
    unpacked.unpack(bytes);
    CHECK((unpacked == state));
  }
}

TEST_CASE("a successor that is packed from its parent has the same bytes") {
  State parent{200, {}, {}, {}};
  for (Id i = 0; i < 20; ++i) parent.nodes.push_back(i * i * i * i);
  parent.messages = parent.nodes;
  std::string bytes;
  parent.pack(bytes);
  SuccessorPacker packer;
  packer.begin(bytes, parent);
  for (std::uint32_t node = 0; node < parent.nodes.size(); ++node) {
    State next = parent;
    next.checker = next.used[node % next.used.size()] = node;
    next.nodes[node] = 130;
    if (node % 2 == 0) next.messages.resize(node);
    std::string whole, patched(SuccessorPacker::room(next), '\0');
    next.pack(whole);
    const char* const end = packer.pack(next, {node, node % 2 == 0}, patched.data());
    CHECK(std::string(patched.c_str(), end) == whole);
  }
}

TEST_CASE("a set keeps its states while it grows into huge pages") {
  StateSet set(1);
  StateSet::Arena arena;
  const auto insert = [&](std::uint32_t i) {
    const std::string bytes = std::to_string(i) + std::string(i % 128, 'x');
    const std::uint64_t hash = set.hash(bytes) >> 8;  // all in one shard
    set.prefetch_match(hash);
    return set.insert(bytes, hash, i, arena);
  };
  constexpr std::uint32_t count = 120'000;
  std::uint32_t added = 0, known = 0;
  for (std::uint32_t i = 0; i < count; ++i) added += set.parent(insert(i)) == i ? 1u : 0u;
  for (std::uint32_t i = 0; i < count; ++i) known += insert(i) == no_state ? 1u : 0u;
  CHECK(added == count);
  CHECK(known == count);
}

TEST_CASE("a cache returns the right value while it grows and after it was emptied") {
  const std::vector<char> values(140'000);
  Cache<char> cache;
  std::size_t right = 0;
  for (Id i = 0; i < values.size(); ++i) {
    for (const Id key : {i, i / 2})
      right += &cache.get(pair_key(key % 7, key), [&] { return &values[key]; }) == &values[key];
  }
  CHECK(right == 2 * values.size());
}

TEST_CASE("equal rows get the same number, and others a new one") {
  InternedRows rows;
  for (Id i = 0; i < 200; ++i) CHECK(rows.number(std::array{i % 10, i % 100 / 10}) == i % 100);
  CHECK(std::ranges::equal(rows[37], std::array<Id, 2>{7, 3}));
}

TEST_CASE("two-phase commit has the published numbers of states") {
  for (int n = 2; n <= 5; ++n) {
    const Report report = explore(included("two_phase_commit", {{"nodes", std::to_string(n + 1)}}));
    CHECK(report.verdict() == Report::Verdict::complete);
    CHECK(report.counts.states == std::llround(std::pow(6, n) + std::pow(4, n) + std::pow(2, n)));
    if (n == 3) CHECK(report.counts.transitions + 1 == 1146);
  }
}

TEST_CASE("the counts depend neither on the order, nor on threads, nor on remembered steps") {
  for (const Scenario& scenario : {included("two_phase_commit", {{"nodes", "5"}}), election(),
                                   election({{"explore.drop_ignored", "true"}})}) {
    const Counts plain = explore(scenario).counts;
    for (const Options& options :
         {Options{.threads = 3}, Options{.depth_first = true}, Options{.recompute = true}}) {
      const Counts other = explore(scenario, options).counts;
      CHECK(other.states == plain.states);
      CHECK(other.transitions == plain.transitions);
    }
  }
}

TEST_CASE("an emptied disk breaks Raft, and a run of the schedule breaks the same rule") {
  const Report report = explore(election({{"explore.wipes", "1"}}));
  REQUIRE(report.verdict() == Report::Verdict::violation);
  const Finding& found = report.violations[0];
  CHECK(found.name == "vote changed");
  const Outcome outcome = run_schedule(election({{"schedule", Json(found.schedule).dump()}}));
  REQUIRE(outcome.violations.size() == 1);
  CHECK(outcome.violations[0].rule == found.name);
}

TEST_CASE("dropping ignored messages finds the same rules in fewer states") {
  const auto search = [](const char* drop) {
    return explore(
        election(
            {{"explore.max_depth", "9"}, {"explore.wipes", "1"}, {"explore.drop_ignored", drop}}),
        {.keep_going = true});
  };
  const Report plain = search("false"), reduced = search("true");
  CHECK_FALSE(plain.violations.empty());
  CHECK((lengths_by_rule(reduced) == lengths_by_rule(plain)));
  CHECK(reduced.counts.states < plain.counts.states);
}

TEST_CASE("a search that hits a limit or runs out of memory is not complete") {
  const auto limit = [](const Counts& counts) { return counts.states > 500 ? "limit" : ""; };
  const auto no_memory = [](const Counts& counts) {
    if (counts.states > 1500) throw std::bad_alloc();
    return "";
  };
  for (const Options& options :
       {Options{.poll = limit}, Options{.depth_first = true, .poll = limit},
        Options{.threads = 2, .poll = no_memory}})
    CHECK(explore(election(), options).verdict() == Report::Verdict::stopped);
}

TEST_CASE("a search that reaches no commit misses its goal") {
  const Report report = explore(election({{"explore.max_term", "0"}}));
  CHECK(report.cuts.counts[Cuts::max_term] == 3);
  CHECK((report.unreached == Names{"the commit of both proposals"}));
}

TEST_CASE("a search continues from a goal, or from an instant of a run") {
  const Report first = explore(election({{"explore.goals", R"({"leader": {"role": "leader"}})"}}));
  for (const Overrides::value_type& start : Overrides{
           {"schedule", Json(first.goals.at(0).schedule).dump()}, {"explore.from", "900 ms"}}) {
    const Report next = explore(election({start,
                                          {"explore.timers", "0"},
                                          {"explore.proposals", "1"},
                                          {"explore.goals", R"({"commit": {"commit": 2}})"}}));
    CHECK(next.verdict() == Report::Verdict::complete);
    CHECK(next.goals.size() == 1);
  }
}

TEST_CASE("the Bully election is correct only if messages are faster than timeouts") {
  Overrides small{{"nodes", "3"}, {"down", "[]"}};
  const Report timely = explore(included("bully", small));
  CHECK(timely.verdict() == Report::Verdict::complete);
  CHECK(timely.counts.ends > 0);
  small.emplace_back("explore.timers_wait", "false");
  CHECK(explore(included("bully", small)).verdict() == Report::Verdict::violation);
}

TEST_CASE("a monitor remembers a decision that its node has forgotten") {
  const Report report = explore(included("two_phase_commit", {{"explore.crashes", "1"}}));
  CHECK(lengths_by_rule(report).contains("atomicity"));
}

TEST_CASE("one traitor is too many for Bracha's broadcast among three nodes") {
  const Report report = explore(included("bracha", {{"nodes", "3"}}));
  CHECK(lengths_by_rule(report).contains("agreement"));
}

TEST_CASE("the rules of a checker without a history count as checked only in part") {
  const Report report = explore(parse_scenario("test", R"({"format": 1, "title": "t",
      "protocol": "advanced_bully", "nodes": 4, "explore": {"max_depth": 2}})"));
  CHECK(report.counts.depth == 2);
  CHECK((report.rules.always == Names{"internal check"}));
  CHECK_FALSE(report.rules.partly.empty());
}

TEST_CASE("a search refuses what it cannot do") {
  CHECK_THROWS_AS((void)explore(election({{"disk.lies", "true"}})), ScenarioError);
  CHECK_THROWS_AS((void)explore(election({{"schedule", R"(["n1 restarted"])"}})), ScenarioError);
  CHECK_THROWS_AS((void)explore(included("bully", {{"explore.proposals", "1"}})), ScenarioError);
  CHECK_THROWS_AS((void)explore(election({{"explore.max_depth", "3"}}), {.depth_first = true}),
                  ScenarioError);
}

}  // namespace
}  // namespace lockstep::sim::explore
