// bench explore: distinct states per second of processor time, on one thread, beside SPIN.
#include "sim/search/explore/explore.hpp"

#include <fmt/core.h>
#include <sys/resource.h>

#include <algorithm>

#include "sim/base/process/programs.hpp"
#include "sim/program/bench/spin.hpp"
#include "sim/program/bench/words.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/scenario/document.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

// The searches of scenarios/two_phase_commit/every_order.json and scenarios/raft/every_order.json.
constexpr const char* two_phase_search = R"({
  "format": 1, "title": "two-phase commit", "protocol": "two_phase_commit",
  "config": {"work": "0 ms", "timeout": "0 ms"},
  "explore": {"timers": "unlimited", "duplicates": "unlimited",
              "only_to": {"prepared": "collecting"}}})";
constexpr const char* raft_search = R"({
  "format": 1, "title": "Raft", "protocol": "raft", "nodes": 3,
  "config": {"pre_vote": false, "sticky": false, "check_quorum": false, "check_disk": false,
             "sessions": false},
  "explore": {"timers": {"election": 1}, "max_term": 1, "syncs": "immediate"}})";

struct BenchExploreFlags {
  unsigned participants = 8, proposals = 2, repeat = 3;
  bool json = false;
};

double cpu_seconds_with_children() {
  double total = 0;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage usage{};
    getrusage(who, &usage);
    for (const timeval& part : {usage.ru_utime, usage.ru_stime})
      total += static_cast<double>(part.tv_sec) + static_cast<double>(part.tv_usec) / 1e6;
  }
  return total;
}

struct TimedSearch {
  std::uint64_t states = 0;
  std::vector<double> times;

  void measure(const std::function<std::uint64_t()>& search) {
    const double start = cpu_seconds_with_children();
    states = search();
    times.push_back(cpu_seconds_with_children() - start);
    std::sort(times.begin(), times.end());
  }
  [[nodiscard]] double median() const { return std::max(1e-6, times[times.size() / 2]); }
  [[nodiscard]] double rate() const { return static_cast<double>(states) / median(); }
  [[nodiscard]] Json json() const {
    if (times.empty()) return nullptr;
    return {{"states", states}, {"cpu_seconds", median()}, {"states_per_second", rate()}};
  }
  void print(const std::string& name) const {
    fmt::print("{:44} {:>9} {:>8.2f} {:>10.0f}\n", name, states, median(), rate());
  }
};

std::uint64_t states_of_search(const char* scenario, const std::string& key, unsigned value) {
  const explore::Report report =
      explore::explore(parse_scenario("bench", scenario, {{key, std::to_string(value)}}));
  check(report.verdict() == explore::Report::Verdict::complete, "the measured search is complete");
  return report.counts.states;
}

int bench_explore(const BenchExploreFlags& flags) {
  TimedSearch ours, spin, raft;
  std::optional<SpinVerifier> verifier;
  for (unsigned i = 0; i < flags.repeat; ++i) {
    ours.measure(
        [&] { return states_of_search(two_phase_search, "nodes", flags.participants + 1); });
    if (!verifier && is_in_path("spin") && is_in_path("gcc"))
      verifier.emplace(flags.participants, ours.states);
    if (verifier) spin.measure([&] { return verifier->search(); });
    raft.measure(
        [&] { return states_of_search(raft_search, "explore.proposals", flags.proposals); });
  }
  check(!verifier || spin.states == ours.states, "SPIN finds the same number of states");
  if (flags.json) {
    const Json all{{"two_phase_commit", ours.json()}, {"spin", spin.json()}, {"raft", raft.json()}};
    fmt::print("{}\n", json_text(all));
    return exit_pass;
  }
  fmt::print("{:44} {:>9} {:>8} {:>10}\n", "search, on one thread", "states", "CPU s", "states/s");
  raft.print(fmt::format("Raft, 3 servers, 1 term, {} proposals", flags.proposals));
  ours.print(fmt::format("two-phase commit, {} participants", flags.participants));
  if (verifier) {
    spin.print("the same in SPIN, without compilation");
    fmt::print("Lockstep is {:.2f} times as fast as SPIN\n", ours.rate() / spin.rate());
  } else {
    fmt::print("SPIN was not measured; install the packages spin and gcc\n");
  }
  return exit_pass;
}

}  // namespace

Word bench_explore_word() {
  Word word("explore",
            "Measure the exhaustive search on Raft and two-phase commit, and compare with SPIN if "
            "it is installed.");
  auto& flags = word.keep<BenchExploreFlags>();
  word.flag("--participants N", within(flags.participants, 1, 9),
            "number of participants in two-phase commit");
  word.flag("--proposals N", within(flags.proposals, 0, 2), "number of proposals in Raft");
  word.flag("--repeat N", within(flags.repeat, 1, 99), "report the median of N searches");
  word.flag("--json", flags.json, "print only one JSON object");
  word.runs([&] { return bench_explore(flags); });
  return word;
}

}  // namespace lockstep::sim
