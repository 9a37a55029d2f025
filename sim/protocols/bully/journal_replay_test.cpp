#include <doctest/doctest.h>

#include <cstdlib>

#include "core/base/random.hpp"
#include "core/bully/bully.hpp"
#include "core/journal/describe.hpp"
#include "core/wire/frame.hpp"
#include "sim/protocols/bully/format.hpp"
#include "sim/real/journal/merge.hpp"
#include "sim/real/journal/replay.hpp"
#include "sim/real/journal/setup.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

// The steps of three nodes, which a test may alter before they are written as journals.
struct ThreeJournals {
  ThreeJournals() { REQUIRE(mkdtemp(root.data()) != nullptr); }
  ~ThreeJournals() { fs::remove_all(root); }

  // Starts three Bully machines, starts an election and delivers all messages.
  void elect() {
    std::vector<bully::Bully> machines;
    std::deque<std::pair<std::uint32_t, Event<bully::Alphabet>>> events;
    for (std::uint32_t n = 0; n < 3; ++n) {
      machines.emplace_back(NodeId(n + 1), 3, bully_settings(scenario), 7);
      events.emplace_back(n, Started<Nothing>{});
    }
    events.emplace_back(0, Requested<bully::Request>{RequestId(1), bully::StartElection{}});
    for (Instant now; !events.empty(); events.pop_front(), now = now + milliseconds(1)) {
      const auto& [n, event] = events.front();
      journal::Step& step = steps[n].emplace_back();
      Effects<bully::Alphabet> effects;
      journal::describe_event(now, event, step);
      machines[n].step(now, event, effects);
      journal::describe_effects(effects, step);
      step.wall_ns = now.ns();
      for (const auto& effect : effects) {
        if (const auto* send = std::get_if<Send<bully::Message>>(&effect))
          events.emplace_back(send->to.value() - 1,
                              Received<bully::Message>{NodeId(n + 1), send->message});
      }
    }
  }

  NodeJournal write(std::uint32_t n, const std::string& cluster = "") const {
    std::string records, bytes(journal::first_line);
    journal::append_record(
        journal::Header{"bully", NodeId(n + 1), 7, 0, journal_setup(scenario), cluster}, records);
    for (const journal::Step& step : steps[n]) journal::append_record(step, records);
    for (std::size_t at = 0; at < records.size(); at += 100)
      wire::append_frame(std::string_view(records).substr(at, 100), bytes);
    const fs::path directory = fs::path(root) / std::to_string(n);
    fs::create_directory(directory);
    std::ofstream(directory / journal::file_name(1, journal::segment_suffix)) << bytes;
    return open_journal(directory, false);
  }
  std::vector<NodeJournal> write_all() const { return {write(0), write(1), write(2)}; }

  static ReplayResult replay(const std::vector<NodeJournal>& journals, ReplayOptions options = {}) {
    return replay_journals(scenario_of_journals(journals), journals, options);
  }

  std::string root = (fs::temp_directory_path() / "journals-XXXXXX").string();
  Scenario scenario = parse_scenario(
      "s.json",
      R"({"format": 1, "title": "t", "protocol": "bully", "nodes": 3, "duration": "1 s"})");
  std::vector<journal::Step> steps[3];
};

TEST_CASE_FIXTURE(ThreeJournals,
                  "journals replay to their digests, with an arrow for each message") {
  elect();
  const ReplayResult result = replay(write_all());
  CHECK(result.same());
  CHECK(result.outcome.verdict == RunVerdict::pass);
  CHECK(result.outcome.steps == steps[0].size() + steps[1].size() + steps[2].size());
  std::size_t arrows = 0;
  for (const TraceLine& line : result.trace) {
    if (const auto* step = std::get_if<TracedStep>(&line)) {
      for (const TracedSend& sent : step->sent) arrows += sent.arrives > step->at;
    }
  }
  CHECK(arrows > 3);
  CHECK(arrows == result.outcome.steps - 4);
}

TEST_CASE_FIXTURE(ThreeJournals, "a step that differs from its journal is named and traced") {
  elect();
  ++steps[1][1].digest;
  const ReplayResult result = replay(write_all(), {.trace_steps = 1});
  CHECK_FALSE(result.same());
  REQUIRE(result.outcome.violations.size() == 1);
  CHECK(result.outcome.violations[0].rule == "determinism");
  CHECK(result.nodes[1].verified == 2);
  CHECK(result.nodes[0].verified == steps[0].size());
  const auto told = std::find_if(result.trace.begin(), result.trace.end(), [](const auto& line) {
    return std::holds_alternative<TracedViolation>(line);
  });
  CHECK(std::get<TracedStep>(*(told - 1)).at == steps[1][1].now);
}

TEST_CASE_FIXTURE(ThreeJournals,
                  "incomplete journals are verified as far as possible and never pass") {
  elect();
  const ReplayResult alone = replay({write(0)});
  CHECK(alone.nodes[0].verified == steps[0].size());
  CHECK(alone.outcome.verdict == RunVerdict::undecided);
  steps[0][1].kind = journal::Kind::omitted;
  const ReplayResult with_gap = replay(write_all());
  CHECK(with_gap.same());
  CHECK(with_gap.nodes[0].unverified == steps[0].size() - 1);
  CHECK(with_gap.outcome.verdict == RunVerdict::undecided);
}

TEST_CASE_FIXTURE(ThreeJournals, "journals that do not belong together are refused") {
  CHECK_THROWS_WITH(replay({write(0), write(1, "b")}), doctest::Contains("another cluster"));
  CHECK_THROWS_WITH(replay({write(0), write(0)}), doctest::Contains("second journal of node 1"));
  steps[0].emplace_back().event = "no event";
  CHECK_THROWS_WITH(replay({write(0)}), doctest::Contains("cannot decode an event"));
}

TEST_CASE_FIXTURE(ThreeJournals, "a changed byte anywhere in a journal is an error") {
  elect();
  const NodeJournal whole = write(0);
  std::fstream file(whole.segments[0].file);
  const auto flip = [&](std::uint64_t at) {
    const int byte = file.seekg(static_cast<std::streamoff>(at)).peek();
    file.seekp(static_cast<std::streamoff>(at)).put(static_cast<char>(byte ^ 4)).flush();
  };
  for (std::uint64_t at = 0; at < whole.segments[0].bytes; ++at) {
    flip(at);
    CHECK_THROWS_AS((void)open_journal(whole.directory, false), ScenarioError);
    flip(at);
  }
  CHECK(replay({open_journal(whole.directory, false)}).same());
}

TEST_CASE_FIXTURE(ThreeJournals, "merged journals are in causal order, whatever the clocks say") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    std::int64_t clocks[3];
    std::vector<std::pair<NodeId, std::uint64_t>> inboxes[3];
    for (auto& clock : clocks) clock = random.between(100'000, 200'000);
    for (auto& own : steps) own.clear();
    for (std::uint64_t tag = 1; tag <= 200; ++tag) {
      const auto n = static_cast<std::uint32_t>(random.below(3));
      const auto to = static_cast<std::uint32_t>(random.below(3));
      journal::Step& step = steps[n].emplace_back();
      step.wall_ns = clocks[n] += random.between(-100, 1000);
      if (!inboxes[n].empty()) std::tie(step.from, step.cause) = random.pick(inboxes[n]);
      step.sent = {{NodeId(to + 1), tag}};
      inboxes[to].emplace_back(NodeId(n + 1), tag);
    }
    const auto journals = write_all();
    JournalMerge merge(journals, true);
    std::map<std::uint64_t, std::uint64_t> ids{{0, 0}};
    std::int64_t time = 0;
    while (const auto merged = merge.next()) {
      REQUIRE(ids.contains(merged->step.cause));
      CHECK(merged->message == ids[merged->step.cause]);
      CHECK(std::exchange(time, merged->step.wall_ns) <= merged->step.wall_ns);
      ids[merged->step.sent[0].tag] = merged->first_sent;
    }
    CHECK(ids.size() == 201);
  }
}

}  // namespace
}  // namespace lockstep::sim
