// How the flooding search is attacked: what a random network is made of, what it survives, and what
// it owes.
#include "sim/protocols/flood/attacks.hpp"

#include <algorithm>
#include <string>

#include "sim/protocols/flood/format.hpp"
#include "sim/protocols/flood/traffic.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/world/fabric/fabric.hpp"
#include "sim/world/random_faults/sketch.hpp"

namespace lockstep::sim {
namespace {

Json draw_topology(Dice& dice, std::uint32_t nodes) {
  Json topology = Json::object();
  switch (dice.below(7)) {
    case 0: return {{"shape", "ring"}};
    case 1: return {{"shape", "grid"}};
    case 2: return {{"shape", "tree"}, {"degree", dice.between(1, 2)}};
    case 3: return {{"shape", "random_regular"}, {"degree", nodes > 4 ? 4 : 2}};
    case 4: {
      const char* chance = dice.pick({"1/10", "1/3", "2/3"});
      return {{"shape", "erdos_renyi"}, {"chance", chance}};
    }
    case 5: return {{"shape", "barabasi_albert"}, {"degree", dice.between(1, 2)}};
    default: return topology;
  }
}

std::string draw_peer(Dice& dice, std::uint32_t nodes) {
  return "n" + std::to_string(dice.between(1, nodes));
}

Json draw_rogues(Dice& dice, std::uint32_t nodes) {
  Json rogue = Json::object();
  rogue["node"] = draw_peer(dice, nodes);
  for (const char* lie : {"false_hits", "bad_chunks", "ignores_ttl"}) {
    if (dice.one_in(2)) rogue[lie] = true;
  }
  if (dice.one_in(2)) rogue["storm"] = dice.between(1, 40);
  return Json::array({rogue});
}

Json draw_order(Dice& dice, std::uint32_t nodes, Duration within) {
  Json order = Json::object();
  order["at"] = dice.span(milliseconds(1), within);
  order["node"] = draw_peer(dice, nodes);
  const char* title = dice.pick({"red song", "blue song", "no song"});
  const std::uint32_t kind = dice.below(8);
  if (kind < 3) {
    order["fetch"] = title;
    return order;
  }
  if (kind == 3) {
    order["unshare"] = title;
    return order;
  }
  const bool words = dice.one_in(2);
  order["search"] = words ? "song" : title;
  if (words) order["by"] = "words";
  const std::string strategy = dice.pick({"flood", "flood", "ring", "walkers"});
  order["strategy"] = strategy;
  if (dice.one_in(2)) order["ttl"] = dice.between(1, 5);
  if (dice.one_in(6)) order["permille"] = dice.between(100, 999);
  if (dice.one_in(2)) order["everywhere"] = true;
  return order;
}

// `busy`: one peer is asked for all.
Json draw_setup(Dice& dice, std::uint32_t nodes, Duration within, bool busy) {
  Json files = Json::array();
  for (const char* title : {"red song", "blue song"}) {
    Json file = Json::object();
    file["name"] = title;
    const std::string size = dice.pick({"0 B", "1 B", "64 KiB", "200 KiB", "513 KiB"});
    file["size"] = size;
    Json on = Json::array();
    for (std::uint32_t n = 1; n <= nodes; ++n) {
      if (dice.one_in(4)) on.push_back("n" + std::to_string(n));
    }
    file["on"] = on;
    files.push_back(file);
  }
  Json orders = Json::array();
  const std::uint32_t count = dice.between(1, 12);
  const std::string one = draw_peer(dice, nodes);
  for (std::uint32_t i = 0; i < count; ++i) {
    Json order = draw_order(dice, nodes, within);
    if (busy) order["node"] = one;
    orders.push_back(order);
  }
  return {{"files", files}, {"orders", orders}};
}

// A few peers that fetch, and cancel, several files of up to some megabytes.
Json draw_downloads(Dice& dice, std::uint32_t nodes, Duration within) {
  Json files = Json::array();
  const std::uint32_t count = dice.between(2, 5);
  for (std::uint32_t i = 0; i < count; ++i) {
    Json file = Json::object();
    file["name"] = "film " + std::to_string(i + 1);
    const std::string size = dice.pick({"100 B", "60 KiB", "300 KiB", "1 MiB", "2 MiB"});
    file["size"] = size;
    const std::uint32_t owner = dice.between(1, nodes);
    for (std::uint32_t n = 1; n <= nodes; ++n) {
      if (n == owner || dice.one_in(6)) file["on"].push_back("n" + std::to_string(n));
    }
    files.push_back(file);
  }
  Json orders = Json::array();
  const std::string busy = draw_peer(dice, nodes);
  for (std::uint32_t left = dice.between(2, 10); left > 0; --left) {
    Json order = Json::object();
    order["at"] = dice.span(milliseconds(1), within);
    order["node"] = dice.one_in(2) ? busy : draw_peer(dice, nodes);
    const char* const verb = dice.one_in(5) ? "unshare" : "fetch";
    order[verb] = "film " + std::to_string(dice.between(1, count + 1));  // nobody has the last
    orders.push_back(order);
  }
  return {{"files", files}, {"orders", orders}};
}

// Links on which a chunk takes from a small part of its timeout to several timeouts, and few slots.
void draw_transfers(Sketch& sketch, Duration look, Duration chunk_timeout) {
  Dice& dice = sketch.dice;
  Json& config = sketch.scenario["config"];
  config["max_fetches"] = dice.between(1, 4);
  config["window"] = dice.pick({1u, 2u, 4u, 16u});
  config["max_searches"] = dice.pick({3u, 30u, 1000u});
  config["first_searches"] = dice.pick({1u, 3u, 1000u});
  if (dice.one_in(4)) config["max_sources"] = dice.between(1, 2);
  const Duration within = look * dice.pick({4, 60});
  sketch.scenario["setup"] = draw_downloads(dice, sketch.stage.nodes, within);
  if (dice.one_in(4)) return;
  const Duration chunk = chunk_timeout * dice.pick({1, 5, 15, 50, 100, 200}) / 100;
  const std::int64_t kbps = std::int64_t{flood::chunk_size} * 8'000'000 / chunk.ns();
  sketch.scenario["network"]["bandwidth"] = std::to_string(kbps) + " kbps";
}

// After the faults, the run of a small network goes on until a stalled fetch would show.
void leave_time_for_transfers(Sketch& sketch) {
  if (!sketch.scenario["config"].contains("max_fetches")) return;
  Json whole = sketch.scenario;
  whole["duration"] = to_text(sketch.calm + sketch.stage.beat * 100);
  const Scenario parsed = parse_scenario("drawn", whole.dump());
  const auto limit =
      FloodTraffic::longest_stall(parsed, flood_settings(parsed), flood_setup(parsed));
  if (limit) sketch.calm = sketch.calm + *limit * 3 / 2;
}

void draw_flood_settings(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const bool transfers = dice.one_in(4);
  sketch.stage.nodes = transfers ? dice.between(3, 5) : dice.pick({3u, 4u, 6u, 9u, 14u, 20u});
  const std::uint32_t nodes = sketch.stage.nodes;
  sketch.scenario["nodes"] = nodes;
  sketch.still = dice.one_in(3);
  const Duration look = dice.duration(milliseconds(50), milliseconds(500));
  Json config = Json::object();
  const Json topology = draw_topology(dice, nodes);
  if (!topology.empty()) config["topology"] = topology;
  config["health_check"] = to_text(look);
  config["login_backoff"] = to_text(look) + ".." + to_text(look * dice.between(2, 8));
  if (!sketch.still && dice.one_in(2)) config["start_linked"] = false;
  if (dice.one_in(3)) config["max_neighbours"] = dice.between(1, 6);
  if (dice.one_in(3)) config["misses"] = dice.between(1, 4);
  if (dice.one_in(2)) config["ttl"] = dice.between(1, 6);
  if (dice.one_in(3)) config["direct_hits"] = true;
  if (dice.one_in(3)) config["max_open"] = dice.between(1, 2);
  if (dice.one_in(6)) config["max_hits"] = dice.between(1, 4);
  if (dice.one_in(4)) config["seen_for"] = dice.span(look * 10, look * 40);
  if (dice.one_in(6)) config["seen_capacity"] = dice.between(1, 8);
  if (dice.one_in(4)) config["query_rate"] = dice.between(1, 20);
  if (dice.one_in(4)) config["query_burst"] = dice.between(1, 20);
  config["answers_within"] = to_text(look * dice.between(2, 10));
  config["ring_wait"] = to_text(look);
  config["settles_after"] = to_text(look / 2);
  const Duration chunk_timeout = look * dice.between(5, 10);  // above two messages
  config["chunk_timeout"] = to_text(chunk_timeout);
  config["retry"] = to_text(look * dice.between(1, 4));
  config["max_searches"] = dice.between(1, 4);
  if (dice.one_in(2)) config["window"] = dice.between(1, 6);
  if (!sketch.still && dice.one_in(3)) config["rogues"] = draw_rogues(dice, nodes);
  sketch.scenario["config"] = config;
  sketch.stage.beat = look * 4;
  const bool busy = sketch.still && dice.one_in(3);
  sketch.scenario["setup"] = draw_setup(dice, nodes, busy ? look * 4 : look * 60, busy);
  sketch.guarded = false;
  Json network = Json::object();
  const bool even = sketch.still && dice.one_in(2);
  network["latency"] = even ? "constant " + dice.span(milliseconds(1), look / 4)
                            : draw_latency_up_to(dice, sketch.owes ? look / 4 : look * 2);
  if (!dice.one_in(4)) network["wire"] = false;
  sketch.scenario["network"] = network;
  if (!sketch.still) draw_noise(sketch, sketch.owes ? look / 4 : look * 4);
  if (!dice.one_in(4)) sketch.scenario["disk"]["latency"] = draw_latency_up_to(dice, look / 4);
  if (transfers) draw_transfers(sketch, look, chunk_timeout);
  if (!sketch.still) return;
  sketch.calm = look * 200;
  leave_time_for_transfers(sketch);
}

// Peers have rogues of their own; what an adversary does to one is theirs.
std::vector<FaultKind> flood_survives() {
  auto kinds = usual({"partition", "cut",        "isolate",   "swizzle",   "clog",      "lose",
                      "duplicate", "corrupt",    "reorder",   "delay",     "slow_link", "throttle",
                      "slow_disk", "stall_disk", "full_disk", "fail_sync", "flip",      "misdirect",
                      "crash",     "pause",      "clock",     "heal",      "restart"});
  for (const char* verb : {"log_out", "log_in"}) kinds.push_back(told(verb, {"log_in"}));
  kinds.push_back({"checkpoint", draw_nodes, Lasts::no, {}});
  return kinds;
}

bool anybody_goes_on(const Scenario& scenario, std::size_t lost) { return lost < scenario.nodes; }

// Neighbours that do not answer are lost, strangers are told so, and who was lost is asked again.
std::optional<Duration> owes_flood(const Scenario& scenario, const Harms& harms) {
  const flood::DirectoryConfig directory = flood_settings(scenario).machine.directory;
  const Duration message = longest_message(scenario, false);
  const bool quick = message * 2 < directory.health_check;
  const bool late_copies = scenario.network.duplicate_by > Duration(0);
  // Pings may then wait behind chunks for so long that neighbours are lost.
  const auto bandwidth = scenario.network.bandwidth;
  if (bandwidth && transmission_time(flood::chunk_size, *bandwidth) * 8 > directory.health_check)
    return std::nullopt;
  if (!quick || late_copies || harms.one_way) return std::nullopt;
  return directory.health_check * (directory.misses + 3) * 3 + directory.backoff_high * 4 +
         message * 10 + harms.late;
}

}  // namespace

Attacks flood_attacks() {
  return {.survives = flood_survives(),
          .unreachable =
              {{"kept_silent", "malicious peers are generated through config.rogues instead"},
               {"lied", "malicious peers are generated through config.rogues instead"},
               {"equivocated", "malicious peers are generated through config.rogues instead"},
               {"replayed", "malicious peers are generated through config.rogues instead"},
               {"forged", "the transport authenticates senders"},
               {"twins", "each peer has a single position in the topology"},
               {"wiped", "a peer that loses its disk has no files left to offer"},
               {"false_manifest", "simulated malicious peers do not forge manifests"}},
          .roles = {"random"},
          .draw_settings = draw_flood_settings,
          .draw_workload = leave_time_for_transfers,
          .goes_on = anybody_goes_on,
          .owes = owes_flood};
}

}  // namespace lockstep::sim
