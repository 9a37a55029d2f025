#include "sim/search/guided/dense_rounds.hpp"

#include <string>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/parse_treason.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {

void add_round_drops(Sketch& sketch, const Protocol& protocol) {
  const auto& declared = protocol.format.byzantine;
  if (!declared || !declared->has_rounds ||
      find_kind(*protocol.attacks, declared->reliable_links ? "reorder" : "lose") == nullptr)
    return;
  Dice& dice = sketch.dice;
  const Json of_traitors = sketch.scenario.value("rounds", Json::array());
  Json rounds = Json::array();
  for (int count = dice.pick({1, 1, 2, 4}); count > 0; --count) {
    Json round = Json::object();
    for (const std::string& phase : phase_names(protocol.format)) {
      for (const char* end : {"from", "to"}) {
        if (!dice.one_in(3)) continue;
        const std::string node = node_name(dice.between(1, sketch.stage.nodes));
        round["drop"].push_back({{end, node}, {"phase", phase}});
      }
    }
    if (!of_traitors.empty()) round["changes"] = of_traitors.front()["changes"];
    rounds.push_back(std::move(round));
  }
  rounds.insert(rounds.end(), of_traitors.begin(), of_traitors.end());
  sketch.scenario["rounds"] = std::move(rounds);
  sketch.scenario["calm"]["after"] = dice.span(sketch.stage.beat * 2, sketch.stage.beat * 16);
}

}  // namespace lockstep::sim::guided
