#include "sim/search/fuzz/uneven_links.hpp"

#include <utility>

#include "sim/scenario/draft.hpp"

namespace lockstep::sim {
namespace {

// Slows down all links of one or two nodes, or half of all links. Links to clients stay fast, so a
// request can overtake the replication of the previous one.
DraftFaults draw_slow_links(Dice& dice, std::uint32_t nodes, Duration longest) {
  const bool scattered = dice.one_in(3);
  const std::uint32_t remote = dice.between(1, nodes);
  const std::uint32_t other = dice.one_in(3) ? dice.between(1, nodes) : remote;
  const auto is_remote = [&](std::uint32_t node) { return node == remote || node == other; };
  DraftFaults links;
  for (std::uint32_t from = 1; from <= nodes; ++from) {
    for (std::uint32_t to = from + 1; to <= nodes; ++to) {
      if (scattered ? dice.one_in(2) : is_remote(from) == is_remote(to)) continue;
      const Duration delay = dice.duration(longest / 3, longest);
      links.push_back(
          DraftFault::at(Duration(0), FaultType::slow_link,
                         Parameters().from(node_name(from)).to(node_name(to)).by(delay)));
    }
  }
  return links;
}

}  // namespace

// An even seed, because Byzantine protocols use the odd ones for attacks by rounds.
bool tests_uneven_links(const Protocol& protocol, std::uint64_t seed) {
  return seed % 32 == 24 && protocol.attacks && protocol.attacks->timely_links;
}

Json draw_uneven_links(const Protocol& protocol, std::uint64_t seed) {
  const TimelyLinks& timely = protocol.attacks.value().timely_links.value();
  Sketch sketch(mix_seed(seed, 0x756E6576));
  Dice& dice = sketch.dice;
  sketch.stage.nodes = dice.pick({3U, 4U, 4U, 4U, 5U, 7U});
  Json& scenario = sketch.scenario;
  scenario["format"] = 1;
  scenario["title"] = "Uneven but timely links do not depose the leader";
  scenario["protocol"] = protocol.format.name;
  scenario["nodes"] = sketch.stage.nodes;
  scenario["seed"] = seed;
  scenario["duration"] = to_text(timely.elected_within + timely.observed_for);

  const Duration fast = dice.duration(timely.longest_delay / 8, timely.longest_delay / 4);
  scenario["network"]["latency"] =
      dice.one_in(2) ? to_text(fast) : "uniform " + to_text(fast / 2) + ".." + to_text(fast);
  if (protocol.format.has_clients && protocol.attacks->draws_clients) {
    scenario["workload"]["clients"] = dice.between(1, 2);
    if (dice.one_in(4)) scenario["workload"]["think"] = dice.span(fast, timely.observed_for / 4);
  }
  scenario["faults"] = Json::array();
  DraftFaults links = draw_slow_links(dice, sketch.stage.nodes, timely.longest_delay - fast);
  scenario = with_faults(scenario, std::move(links));

  // Nodes change their minds one at a time, so any change of leader makes them disagree.
  scenario["expect"]["states"].push_back({{"from", to_text(timely.elected_within)},
                                          {"all", {{"leader", "same"}}},
                                          {"any", {{"role", "leader"}}}});
  if (timely.adjust != nullptr) timely.adjust(sketch);
  return scenario;
}

}  // namespace lockstep::sim
