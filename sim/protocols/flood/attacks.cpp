// How the flooding search is attacked: what a random network is made of, what it survives, and what
// it owes.
#include "sim/protocols/flood/attacks.hpp"

#include <algorithm>
#include <string>

#include "sim/protocols/flood/format.hpp"
#include "sim/protocols/flood/traffic.hpp"
#include "sim/scenario/capacities.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/generated.hpp"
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

// Each of the files may have no owner.
Json draw_films(Dice& dice, std::uint32_t nodes, std::uint32_t count) {
  Json files = Json::array();
  for (std::uint32_t i = 0; i < count; ++i) {
    Json file = Json::object();
    file["name"] = "film " + std::to_string(i + 1);
    const bool is_large = dice.one_in(12);
    file["size"] = is_large ? "2 MiB" : dice.pick({"100 B", "60 KiB", "130 KiB", "400 KiB"});
    file["on"] = Json::array();
    const std::uint32_t owner = dice.one_in(4) ? 0 : dice.between(1, nodes);
    for (std::uint32_t n = 1; n <= nodes && owner != 0; ++n) {
      if (n == owner || dice.one_in(6)) file["on"].push_back("n" + std::to_string(n));
    }
    files.push_back(file);
  }
  return files;
}

// All peers but its owner fetch one large file, so that a fault meets a download whichever peer it
// strikes. The other fetches are mostly short, and few peers take part in them.
void add_swarm(Dice& dice, std::uint32_t nodes, Duration at, Json& setup) {
  const std::string owner = draw_peer(dice, nodes);
  setup["files"].push_back({{"name", "new film"}, {"size", "1 MiB"}, {"on", Json::array({owner})}});
  for (std::uint32_t n = 1; n <= nodes; ++n) {
    const std::string node = "n" + std::to_string(n);
    if (node == owner) continue;
    setup["orders"].push_back({{"at", to_text(at)}, {"node", node}, {"fetch", "new film"}});
  }
}

// Fetches that begin shortly before the faults, so that the faults meet them. Some are cancelled
// and begun again.
Json draw_downloads(Sketch& sketch) {
  Dice& dice = sketch.dice;
  const std::uint32_t nodes = sketch.stage.nodes;
  const Duration beat = sketch.stage.beat;
  std::vector<Duration> moments{beat};
  for (const Json& fault : sketch.scenario.value("faults", Json::array())) {
    if (fault.contains("at"))
      moments.push_back(parse_duration(fault["at"].get<std::string>()).value());
  }
  const auto before_a_fault = [&] {
    const Duration moment = dice.pick(moments);
    return std::max(moment - dice.duration(beat / 8, beat), milliseconds(1));
  };
  const std::uint32_t count = dice.between(2, 5);
  const std::string busy = draw_peer(dice, nodes);
  Json orders = Json::array();
  for (std::uint32_t left = dice.between(4, 16); left > 0; --left) {
    Duration at = before_a_fault();
    const std::string node = dice.one_in(2) ? busy : draw_peer(dice, nodes);
    const std::string title = "film " + std::to_string(dice.between(1, count));
    const bool cancels = dice.one_in(4);
    for (const char* verb : {"fetch", "unshare", "fetch"}) {
      orders.push_back({{"at", to_text(at)}, {"node", node}, {verb, title}});
      if (!cancels) break;
      at = at + dice.duration(beat / 16, beat * 2);
    }
  }
  Json setup = {{"files", draw_films(dice, nodes, count)}, {"orders", orders}};
  if (!sketch.still && dice.one_in(2)) add_swarm(dice, nodes, before_a_fault(), setup);
  return setup;
}

// Links on which a chunk takes from a small part of its timeout to several timeouts, and few slots.
void draw_transfers(Sketch& sketch, Duration chunk_timeout) {
  Dice& dice = sketch.dice;
  Json& config = sketch.scenario["config"];
  config["max_fetches"] = dice.pick({1u, 1u, 2u, 4u});
  config["window"] = dice.pick({1u, 2u, 4u, 16u});
  if (dice.one_in(2)) config["max_searches"] = config["first_searches"] = 1000;
  if (dice.one_in(4)) config["max_sources"] = dice.between(1, 2);
  if (!dice.one_in(4)) config.erase("rogues");  // with them, FloodTraffic judges little
  if (dice.one_in(4)) return;
  const Duration chunk = chunk_timeout * dice.pick({2, 10, 30, 100, 200}) / 100;
  const std::int64_t kbps = std::int64_t{flood::chunk_size} * 8'000'000 / chunk.ns();
  sketch.scenario["network"]["bandwidth"] = std::to_string(kbps) + " kbps";
}

// For a run with draw_transfers(). After the faults, it goes on until a stalled fetch would show.
void draw_transfer_workload(Sketch& sketch) {
  if (!sketch.scenario["config"].contains("max_fetches")) return;
  sketch.scenario["setup"] = draw_downloads(sketch);
  Json whole = sketch.scenario;
  whole["duration"] = to_text(sketch.calm + sketch.stage.beat * 100);
  const Scenario parsed = read_generated("drawn", whole);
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
  Json network = Json::object();
  const bool even = sketch.still && dice.one_in(2);
  network["latency"] = even ? "constant " + dice.span(milliseconds(1), look / 4)
                            : draw_latency_up_to(dice, sketch.owes ? look / 4 : look * 2);
  if (!dice.one_in(4)) network["wire"] = false;
  sketch.scenario["network"] = network;
  if (!sketch.still) draw_noise(sketch, sketch.owes ? look / 4 : look * 4);
  if (!dice.one_in(4)) sketch.scenario["disk"]["latency"] = draw_latency_up_to(dice, look / 4);
  if (transfers) draw_transfers(sketch, chunk_timeout);
  if (!sketch.still) return;
  sketch.calm = look * 200;
  draw_transfer_workload(sketch);
}

// Peers have rogues of their own; what an adversary does to one is theirs.
std::vector<FaultKind> flood_survives() {
  auto kinds = usual({"partition", "cut",        "isolate",   "swizzle",   "clog",      "lose",
                      "duplicate", "corrupt",    "reorder",   "delay",     "slow_link", "throttle",
                      "slow_disk", "stall_disk", "full_disk", "fail_sync", "flip",      "misdirect",
                      "crash",     "pause",      "clock",     "heal",      "restart",   "wipe"});
  for (const char* verb : {"log_out", "log_in"}) kinds.push_back(told(verb, {"log_in"}));
  kinds.push_back({"checkpoint", draw_nodes, Lasts::no, {}});
  kinds.push_back(usual({"flip_last"}).front());
  return kinds;
}

bool anybody_goes_on(const Scenario& scenario, std::size_t lost) { return lost < scenario.nodes; }

// Neighbours that do not answer are lost, strangers are told so, and who was lost is asked again.
std::optional<Duration> owes_flood(const Scenario& scenario, const Harms& harms) {
  const flood::DirectoryConfig directory = flood_settings(scenario).machine.directory;
  const Duration message = longest_message(scenario, false);
  const bool quick = message * 2 < directory.health_check;
  // Pings may then wait behind chunks for so long that neighbours are lost.
  const auto bandwidth = narrowest_link(scenario);
  if (bandwidth && transmission_time(flood::chunk_size, *bandwidth) * 8 > directory.health_check)
    return std::nullopt;
  if (!quick) return std::nullopt;
  return directory.health_check * (directory.misses + 3) * 3 + directory.backoff_high * 4 +
         message * 10 + harms.late + scenario.network.duplicate_by;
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
               {"tail_lost", "no other peer has a copy of a peer's records"},
               {"false_manifest", "simulated malicious peers do not forge manifests"}},
          .roles = {"random"},
          .draw_settings = draw_flood_settings,
          .draw_workload = draw_transfer_workload,
          .goes_on = anybody_goes_on,
          .owes = owes_flood,
          .outlives_bad_disks = true};
}

}  // namespace lockstep::sim
