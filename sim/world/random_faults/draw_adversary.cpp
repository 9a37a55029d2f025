#include "sim/world/random_faults/draw_adversary.hpp"

#include <algorithm>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/fault_traits.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim {
namespace {

bool delays_messages(std::string_view kind) { return fault_traits(kind).delays_messages(); }
bool loses_messages(std::string_view kind) { return fault_traits(kind).loses_messages(); }

}  // namespace

bool tolerates_late_messages(const std::vector<std::string>& kinds) {
  return std::ranges::any_of(kinds, delays_messages) || std::ranges::any_of(kinds, loses_messages);
}

bool tolerates_round_partitions(const ProtocolFormat& format, const Attacks& attacks) {
  const byzantine::Declaration& declared = *format.byzantine;
  if (declared.timing == byzantine::Timing::synchronous) return true;  // they end within the bound
  return std::ranges::any_of(attacks.survives, [&](const FaultKind& kind) {
    return loses_messages(kind.name) || (declared.reliable_links && delays_messages(kind.name));
  });
}

bool can_compose(const Stage& stage, const Attacks& attacks) {
  const auto& declared = stage.format->byzantine;
  return declared && !declared->prototypes.empty() && has_culprits(stage) &&
         find_kind(attacks, "traitor") != nullptr;
}

// Few messages spoil little, and many try more.
Json draw_composition(Dice& dice, Duration timeout) {
  const char* const echo = dice.pick({"", "", "", "sender", "all"});
  Json composition = Json::object();
  composition["ratio"] = *echo != '\0' && dice.one_in(3) ? "0/1" : dice.pick({"1/8", "1/3", "1/1"});
  composition["times"] = dice.pick({20, 60});
  if (dice.one_in(2)) composition["within"] = dice.span(timeout / 8, timeout * 4);
  if (*echo != '\0') composition["echo"] = echo;
  return composition;
}

void add_composing_traitors(Sketch& sketch, Duration timeout) {
  Json adversary = sketch.scenario.value("adversary", Json::object());
  adversary["traitors"] = Json::array();
  for (const std::uint32_t node : sketch.stage.culprits)
    adversary["traitors"].push_back(node_name(node));
  adversary["compose"] = Json::array({draw_composition(sketch.dice, timeout)});
  sketch.scenario["adversary"] = std::move(adversary);
}

void draw_faulty_leader(Sketch& sketch) {
  if (!sketch.stage.format->byzantine->has_leaders || sketch.dice.one_in(2)) return;
  const std::string leader = node_name(sketch.dice.pick(sketch.stage.culprits));
  sketch.scenario["rounds"][0]["leader"] = leader;
}

}  // namespace lockstep::sim
