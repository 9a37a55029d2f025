#include "sim/protocols/lamport/strain.hpp"

#include <algorithm>
#include <string>

#include "core/lamport/log.hpp"
#include "core/lamport/window.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/random_faults/lasting_faults.hpp"
#include "sim/world/random_faults/stage.hpp"

namespace lockstep::sim {
namespace {

constexpr std::uint64_t nanoseconds_a_second = 1'000'000'000;

// Nothing: a closed loop without pauses.
std::optional<std::uint64_t> posts_a_second(const Workload& load) {
  if (load.rate) return load.rate->numerator / load.rate->denominator + 1;
  if (load.clients == 0) return 0;
  if (load.think <= Duration(0)) return std::nullopt;
  const std::uint64_t open = std::uint64_t{load.clients} * std::min(load.pipeline, 1U << 16U);
  return open * nanoseconds_a_second / static_cast<std::uint64_t>(load.think.ns()) + 1;
}

std::uint64_t bytes_within(Duration time, std::uint64_t bytes_a_second) {
  return bytes_a_second * static_cast<std::uint64_t>(time.ns() / 1'000'000 + 1) / 1000;
}

}  // namespace

Json draw_lamport_backlog(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration beat = sketch.stage.beat;
  const std::uint64_t link_bytes = std::uint64_t{1024} * dice.pick({256U, 512U, 2048U});  // a beat
  const std::uint64_t kbps = link_bytes * 8'000'000 / static_cast<std::uint64_t>(beat.ns()) + 1;
  sketch.scenario["network"]["bandwidth"] = std::to_string(kbps) + " kbps";
  if (dice.one_in(3)) sketch.scenario["disk"]["bandwidth"] = std::to_string(kbps) + " kbps";

  // A closed loop, because the clients have no congestion control for their retries.
  const std::uint64_t load_bytes =
      std::min<std::uint64_t>(link_bytes / sketch.stage.nodes / 4, 60'000);
  const std::uint32_t posts = sketch.stage.clients * dice.pick({1U, 2U, 8U});  // in a beat
  Json load = Json::object();
  load["clients"] = sketch.stage.clients;
  load["think"] = to_text(beat * sketch.stage.clients / posts);
  load["value_bytes"] = load_bytes / posts;
  load["attempt_timeout"] = dice.span(beat, beat * 3);
  load["timeout"] = to_text(beat * 10);
  load["backoff"] = to_text(beat / 4) + ".." + to_text(beat / 2);

  undo_everything(sketch);
  const Duration away = beat * dice.between(8, 48);
  const char* fault = dice.pick({"crash", "crash", "isolate", "full_disk"});
  const Json victims = draw_victims(sketch);
  sketch.scenario["faults"].push_back(
      {{"at", to_text(sketch.calm + beat * 3)}, {fault, victims}, {"for", to_text(away)}});
  sketch.calm = sketch.calm + beat * 3 + away;
  return load;
}

std::optional<Duration> time_for_backlog(const Scenario& scenario, const lamport::Config& config,
                                         const Harms& harms, Duration way) {
  using lamport::Window;
  const std::uint64_t entry = lamport::Log::entry_bytes + scenario.workload.value_bytes;
  const auto posts = posts_a_second(scenario.workload);
  constexpr std::uint64_t large_entry = 1024;
  if (!posts && entry > large_entry) return std::nullopt;
  const std::uint64_t bytes_a_second = entry * posts.value_or(0);
  const std::uint64_t backlog = bytes_within(harms.last.since_start(), bytes_a_second);

  const std::uint64_t window = std::min(config.max_bytes_in_flight, Window::batch_bytes * 4);
  if (bytes_within(way * 4, bytes_a_second) > window) return std::nullopt;
  Duration time = way * static_cast<std::int64_t>(4 * backlog / window);
  const std::pair<std::uint64_t, std::uint64_t> limits[] = {
      {narrowest_link(scenario).value_or(0), scenario.nodes},
      {slowest_disk_bandwidth(scenario), 1}};
  for (const auto& [bandwidth, copies] : limits) {
    if (bandwidth == 0) continue;
    if (bytes_a_second * 8 * copies * 2 > bandwidth) return std::nullopt;
    time = time + transmission_time(backlog * copies * 2, bandwidth);
  }
  // The first batch after the faults may wait for a timeout that they have made long.
  return time + Window::longest_timeout(config, std::min(backlog, Window::first_bytes) + entry);
}

}  // namespace lockstep::sim
