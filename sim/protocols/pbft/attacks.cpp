#include "sim/protocols/pbft/attacks.hpp"

#include "core/quorum/request_schedule.hpp"
#include "sim/protocols/pbft/format.hpp"
#include "sim/world/random_faults/lasting_faults.hpp"

namespace lockstep::sim {
inline namespace built_in {
namespace {

// Short intervals give even a short run several checkpoints and views.
void draw_pbft_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const Duration timeout = milliseconds(200);
  sketch.stage.beat = timeout;
  sketch.stage.nodes = dice.pick({4u, 4u, 4u, 4u, 4u, 4u, 5u, 7u});
  sketch.stage.clients = dice.between(2, 3);
  sketch.scenario["nodes"] = sketch.stage.nodes;

  Json config = {{"view_timeout", to_text(timeout)}, {"max_view_timeout", to_text(timeout * 2)}};
  config["status_interval"] = dice.pick({"50 ms", "100 ms", "200 ms"});
  config["checkpoint_interval"] = dice.pick({1, 2, 4, 8});
  if (dice.one_in(3)) config["requests_per_view"] = dice.between(1, 4);
  sketch.scenario["config"] = config;

  const Duration longest = sketch.owes ? timeout / 20 : timeout;
  sketch.scenario["network"]["latency"] = draw_latency_up_to(dice, longest);
  if (!dice.one_in(4)) sketch.scenario["network"]["wire"] = false;
  draw_noise(sketch, timeout);
  if (!dice.one_in(4)) sketch.scenario["disk"]["latency"] = dice.span(longest / 8, longest);
}

void draw_pbft_workload(Sketch& sketch) {
  const Duration beat = sketch.stage.beat;
  Json load = {{"clients", sketch.stage.clients}, {"attempt_timeout", to_text(beat)}};
  load["keys"] = sketch.dice.between(1, 2);
  load["think"] = sketch.dice.span(beat / 4, beat * 2);
  load["timeout"] = sketch.dice.span(beat * 4, beat * 40);
  load["mix"] = {{"get", 4}, {"put", 2}, {"append", 2}, {"cas", 1}, {"delete", 1}};
  if (sketch.still) {
    // The faults are tied to views, so the run must pass through about ten of them.
    const std::uint32_t per_view = sketch.dice.pick({1u, 2u, 2u, 3u});
    sketch.scenario["config"]["requests_per_view"] = per_view;
    load["operations"] = 12 * per_view;
    load["timeout"] = "1 h";
    load["think"] = sketch.dice.pick({"0 ms", "10 ms", "50 ms"});
  } else {
    sketch.scenario["until"]["recovered_for"] = to_text(beat * 2);
  }
  if (sketch.dice.one_in(3)) load["pipeline"] = sketch.dice.between(2, 3);
  if (sketch.dice.one_in(load.contains("pipeline") ? 2 : 3)) {
    sketch.scenario["config"]["batch_size"] = sketch.dice.pick({2, 3, 100});
    sketch.scenario["config"]["open_batches"] = sketch.dice.pick({1, 4});
    // The run still needs as many sequence numbers.
    if (sketch.still) load["operations"] = load["operations"].get<std::uint32_t>() * 2;
  }
  sketch.scenario["workload"] = load;
  if (can_lose_a_node(sketch) && sketch.stage.culprits.empty() && sketch.dice.one_in(3))
    draw_lasting_harm(sketch);
}

// Traitors and twins may use up the whole fault bound.
bool pbft_goes_on(const Scenario& scenario, std::size_t lost) {
  const bool betrayed =
      scenario.byzantine || has_fault<Traitor>(scenario) || has_fault<Twins>(scenario);
  return betrayed ? lost == 0 : lost * 3 < scenario.nodes;
}

std::optional<Duration> owes_pbft(const Scenario& scenario, const Harms& harms) {
  const pbft::Config config = pbft_settings(scenario);
  const Duration hop = longest_message(scenario, harms.calm) + longest_of(scenario.disk.latency);
  if (hop * 8 > config.view_timeout) return std::nullopt;
  // With batches, a large message is repeated for every eighth status at the least.
  const Duration view =
      config.max_view_timeout + config.status_interval * (config.batch_size > 1 ? 10 : 2);
  const Workload& load = scenario.workload;
  const std::int64_t backoff =
      pbft_clients_back_off(scenario) ? quorum::RequestSchedule::max_backoff : 0;
  const Duration replicas =
      view * (scenario.nodes + 2) + harms.late + load.attempt_timeout * backoff;
  // A client that does not give up needs only one more attempt, because it asks every replica.
  const auto clients = !load.rate && load.script.empty() && load.timeout > scenario.duration
                           ? load.attempt_timeout + load.think
                           : clients_need(scenario, harms);
  return clients ? std::optional(replicas + *clients) : std::nullopt;
}

}  // namespace

Attacks pbft_attacks() {
  const char* const loses = "a replica that loses records is faulty, which twins cover";
  return {
      .survives = usual({"partition", "cut",        "isolate",   "swizzle", "clog",      "lose",
                         "duplicate", "corrupt",    "reorder",   "delay",   "slow_link", "throttle",
                         "slow_disk", "stall_disk", "fail_sync", "crash",   "pause",     "clock",
                         "traitor",   "twins",      "heal",      "restart"}),
      .unreachable = {{"bit_flipped", loses},
                      {"misdirected", loses},
                      {"start_refused", loses},
                      {"tail_lost", loses},
                      {"disk_full", "a replica with a full disk stops, which fail_sync covers"}},
      .roles = {"leader", "follower"},
      .draw_settings = draw_pbft_settings,
      .draw_workload = draw_pbft_workload,
      .linearizable = true,
      .goes_on = pbft_goes_on,
      .owes = owes_pbft,
      .timely_links = TimelyLinks{.longest_delay = milliseconds(60), .observed_for = seconds(2)},
      .outlives_bad_disks = true};
}

}  // namespace built_in
}  // namespace lockstep::sim
