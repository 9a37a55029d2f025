// bench advanced_bully: whole simulations of the advanced Bully. Does a coordinator that falls ill
// hand over before it crashes, how long before, does a healthy one keep its office, and how long do
// a thousand nodes take?
#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "sim/base/stats/quantiles.hpp"
#include "sim/program/bench/measure.hpp"
#include "sim/program/bench/words.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/terminal.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/protocols/advanced_bully/bench/heartbeat.hpp"
#include "sim/protocols/advanced_bully/predict/ailing_rooms.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::sim {
namespace {

constexpr std::size_t rooms_profiles = enumerator_count(RoomsProfile{});
constexpr double wanted_handed_over = 0.95, wanted_false = 1, wanted_wall = 10;
constexpr std::uint64_t shift = 10;  // hours of one healthy run

// Everybody times out at the same instant and stands: nobody can ask for more messages.
constexpr const char* thousand = R"json({
  "format": 1, "title": "A thousand rooms elect", "protocol": "advanced_bully", "nodes": 1000,
  "duration": "30 s", "until": {"leader_stable_for": "1 s"},
  "network": {"latency": "uniform 5..20 ms"},
  "expect": {"recovers_within": "20 s"}})json";

struct AdvancedBullyFlags {
  bool json = false;
  std::uint64_t seeds = 1000, hours = 1000, nodes = 1000;
  std::string latency = RoomsSettings{}.latency;
  unsigned jobs = 2;
  int runs = 3;
};

struct HandOvers {
  Ailment ailment{};
  std::uint64_t in_time = 0;  // somebody healthy led when the ill one crashed
  std::vector<double> leads;  // seconds, sorted, at most `longest_lead`
};

struct Office {
  RoomsProfile profile{};
  std::vector<HandOvers> hand_overs;
  std::uint64_t hours = 0, false_hand_overs = 0;
  [[nodiscard]] double in_ten_hours() const {
    return static_cast<double>(false_hand_overs) * 10 / static_cast<double>(hours);
  }
};

struct Crowd {
  double wall = 0, cpu = 0, elected_s = 0, delivered = 0, mebibytes = 0;
};

// Throws when a rule is broken.
Outcome pass(const Scenario& scenario, FabricKind fabric) {
  RunOptions options;
  options.keep_history = false;
  Outcome outcome = execute(scenario, fabric, options);
  if (outcome.verdict != RunVerdict::pass)
    throw std::runtime_error(fmt::format("seed {}: {}: {}", scenario.seed, name_of(outcome.verdict),
                                         outcome.reasons.empty() ? "" : outcome.reasons.front()));
  return outcome;
}

// Seconds by which somebody else led before the crash; nothing where nobody did.
std::optional<double> lead_of(Ailment ailment, const RoomsSettings& settings, std::uint64_t seed) {
  const AilingRooms ailing = ailing_rooms(ailment, settings, seed);
  const Outcome outcome = pass(ailing.scenario, FabricKind::loop);
  const double crash = ailing.crash.since_start().seconds();
  const double onset = ailing.onset.since_start().seconds();
  const double led_since = outcome.figure("last_coordinator_ms") / 1000;
  const bool asked = outcome.figure("asked_hand_overs") > 0;
  const bool healthy = outcome.figure("last_coordinator") != 4;
  if (!asked || !healthy || led_since < onset) return std::nullopt;
  return crash - led_since;
}

HandOvers fall_ill(Ailment ailment, const RoomsSettings& settings,
                   const AdvancedBullyFlags& flags) {
  const auto run = [=](std::uint64_t seed) { return lead_of(ailment, settings, seed); };
  HandOvers sum{.ailment = ailment, .in_time = 0, .leads = {}};
  for (const auto& lead : in_workers(1, flags.seeds, flags.jobs, run)) {
    if (!lead) continue;
    ++sum.in_time;
    sum.leads.push_back(std::min(*lead, longest_lead.seconds()));
  }
  std::sort(sum.leads.begin(), sum.leads.end());
  return sum;
}

std::uint64_t false_hand_overs(const RoomsSettings& settings, std::uint64_t hours,
                               unsigned workers) {
  const auto run = [=](std::uint64_t number) {
    const std::uint64_t watched = std::min(shift, hours - (number - 1) * shift);
    const Scenario scenario =
        healthy_rooms(seconds(3600) * static_cast<std::int64_t>(watched), settings, number);
    return pass(scenario, FabricKind::loop).figure("asked_hand_overs");
  };
  double sum = 0;
  for (const double count : in_workers(1, (hours + shift - 1) / shift, workers, run)) sum += count;
  return static_cast<std::uint64_t>(sum);
}

// SimGrid serves one run a process.
Crowd gather(std::uint64_t nodes) {
  return in_own_process([=] {
    const auto start = std::chrono::steady_clock::now();
    const Scenario scenario = parse_scenario("bench", thousand, {{"nodes", std::to_string(nodes)}});
    const Outcome outcome =
        pass(scenario, simgrid_is_built() ? FabricKind::simgrid : FabricKind::loop);
    const std::chrono::duration<double> wall = std::chrono::steady_clock::now() - start;
    return Crowd{wall.count(), cpu_seconds(), outcome.figure("last_coordinator_ms") / 1000,
                 static_cast<double>(outcome.delivered), peak_mebibytes()};
  });
}

Office watch(RoomsProfile profile, const AdvancedBullyFlags& flags) {
  Office office{.profile = profile, .hand_overs = {}, .hours = 0, .false_hand_overs = 0};
  const RoomsSettings settings{profile, flags.latency};
  for (std::size_t kind = 0; kind < ailments; ++kind)
    office.hand_overs.push_back(fall_ill(static_cast<Ailment>(kind), settings, flags));
  // As many beats on either profile: a lan has ten times as many an hour.
  office.hours =
      profile == RoomsProfile::wan ? flags.hours : std::max<std::uint64_t>(flags.hours / 10, 1);
  office.false_hand_overs = false_hand_overs(settings, office.hours, flags.jobs);
  return office;
}

double lead(const HandOvers& one, double q) {
  return one.leads.empty() ? 0 : quantile_of_sorted(one.leads, q);
}

nlohmann::ordered_json json_of(const Office& office, std::uint64_t seeds) {
  auto list = nlohmann::ordered_json::array();
  for (const HandOvers& one : office.hand_overs)
    list.push_back({{"ailment", name_of(one.ailment)},
                    {"seeds", seeds},
                    {"handed_over", one.in_time},
                    {"lead_s",
                     {{"p1", lead(one, 0.01)},
                      {"p10", lead(one, 0.1)},
                      {"p50", lead(one, 0.5)},
                      {"p90", lead(one, 0.9)}}}});
  return {{"ailments", list},
          {"healthy",
           {{"hours", office.hours},
            {"false_hand_overs", office.false_hand_overs},
            {"false_hand_overs_per_10_h", office.in_ten_hours()}}}};
}

void print(const Office& office, std::uint64_t seeds) {
  fmt::print("{}: a heartbeat every {}\n", name_of(office.profile),
             to_text(heartbeat_of(office.profile)));
  for (const HandOvers& one : office.hand_overs) {
    const double share = static_cast<double>(one.in_time) / static_cast<double>(seeds);
    fmt::print(
        "  {:<15} handed over before the crash {:>5.1f} %, at least 95 %{}; the successor leads "
        "before it: p1 {:.1f}, p10 {:.1f}, p50 {:.1f}, p90 {:.1f} s\n",
        name_of(one.ailment), share * 100, share < wanted_handed_over ? "  MISSED" : "",
        lead(one, 0.01), lead(one, 0.1), lead(one, 0.5), lead(one, 0.9));
  }
  fmt::print("  healthy for {} h: {} false hand-overs, {:.2f} in 10 h, at most 1{}\n", office.hours,
             office.false_hand_overs, office.in_ten_hours(),
             office.in_ten_hours() > wanted_false ? "  MISSED" : "");
}

void print(const Crowd& crowd, const AdvancedBullyFlags& flags) {
  fmt::print(
      "{} nodes on {}: elected {:.2f} s after the start, {:.0f} messages, {:.0f} MiB; {:.1f} s of "
      "wall time, {:.1f} s of it CPU, at most {:.0f}{}; median of {}\n",
      flags.nodes, simgrid_is_built() ? "SimGrid" : "the loop", crowd.elected_s, crowd.delivered,
      crowd.mebibytes, crowd.wall, crowd.cpu, wanted_wall,
      crowd.wall > wanted_wall ? "  MISSED" : "", flags.runs);
}

int bench_advanced_bully(const AdvancedBullyFlags& flags) {
  Progress progress("bench", rooms_profiles + 1);
  const Crowd crowd = median_of(
      flags.runs, [&] { return gather(flags.nodes); }, &Crowd::wall);
  progress.done(1);
  std::vector<Office> offices;
  for (std::size_t profile = 0; profile < rooms_profiles; ++profile) {
    offices.push_back(watch(static_cast<RoomsProfile>(profile), flags));
    progress.done(profile + 2);
  }
  if (flags.json) {
    nlohmann::ordered_json out;
    for (const Office& office : offices)
      out[std::string(name_of(office.profile))] = json_of(office, flags.seeds);
    out["crowd"] = {{"nodes", flags.nodes},         {"simgrid", simgrid_is_built()},
                    {"wall_s", crowd.wall},         {"cpu_s", crowd.cpu},
                    {"elected_s", crowd.elected_s}, {"messages", crowd.delivered},
                    {"mib", crowd.mebibytes}};
    fmt::print("{}\n", out.dump());
    return exit_pass;
  }
  fmt::print(
      "four nodes, latency {}; {} seeds for each kind of degradation; lead times are capped at "
      "{}\n",
      flags.latency, flags.seeds, to_text(longest_lead));
  for (const Office& office : offices) print(office, flags.seeds);
  print(crowd, flags);
  return exit_pass;
}

}  // namespace

Word bench_advanced_bully_word() {
  Word word("advanced_bully",
            "Benchmark the advanced Bully election: handovers before a crash, false handovers, and "
            "an election among 1000 nodes.");
  auto& flags = word.keep<AdvancedBullyFlags>();
  word.flag("--json", flags.json, "print one JSON object");
  word.flag("--seeds N", within(flags.seeds, 1, 1'000'000),
            "runs for each kind of simulated degradation");
  word.flag("--hours N", within(flags.hours, 1, 1'000'000), "simulated hours of healthy operation");
  word.flag("--latency RANGE", flags.latency,
            "network latency during healthy operation, written as in a scenario");
  word.flag("--nodes N", within(flags.nodes, 4, 10'000), "number of nodes in the large election");
  word.flag("--runs N", within(flags.runs, 1, 99),
            "repetitions of the large election; the median is reported");
  word.flag("--jobs N", within(flags.jobs, 1, 1024), "number of worker processes");
  word.runs([&] { return bench_advanced_bully(flags); });
  return word;
}

}  // namespace lockstep::sim
