#include "sim/search/guided/dense_traitors.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/hosted/fuzzing.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

constexpr int max_lies = 100;  // so that a traitor cannot keep an exchange going for ever

std::string last_name(const std::string& path) { return path.substr(path.rfind('.') + 1); }

// The last part of each field's path, once for each occurrence.
std::vector<std::string> field_names(const ProtocolFormat& format) {
  std::vector<std::string> names;
  for (const MessageFormat& message : format.messages) {
    for (const std::string& path : message.fields) names.push_back(last_name(path));
  }
  return names;
}

void add_behaviour(const char* name, Parameters parameters, Json& does) {
  does.push_back(Parameters().with(name, std::move(parameters).json()).json());
}

// Changes the fields of that name alike in all messages, so that the victims hear one account.
void add_consistent_lie(Dice& dice, const ProtocolFormat& format, const std::string& name,
                        const Names& victims, Json& does) {
  std::set<std::string> paths;
  for (const MessageFormat& message : format.messages) {
    for (const std::string& path : message.fields) {
      if (last_name(path) == name) paths.insert(path);
    }
  }
  const char* change = dice.pick({"add", "add", "set", "heard"});
  for (const std::string& path : paths) {
    add_behaviour(
        "lie", Parameters().with("field", path).with(change, 1).to(victims).with("times", max_lies),
        does);
  }
}

// Repeats each statement in the name of every node.
void add_forged_copies(const Stage& stage, bool on_their_links,
                       const std::vector<std::string>& victims, Json& does) {
  for (std::uint32_t node = 1; node <= stage.nodes; ++node) {
    Parameters forge =
        Parameters().with("signer", node_name(node)).to(victims).with("times", max_lies);
    if (on_their_links) forge.with("link", true);
    add_behaviour("forge", std::move(forge), does);
  }
}

Json draw_deception(Sketch& sketch, const Protocol& protocol) {
  const ProtocolFormat& format = protocol.format;
  Dice& dice = sketch.dice;
  const std::vector<std::uint32_t>& culprits = sketch.stage.culprits;
  std::vector<std::string> traitors, victims;
  for (std::uint32_t node = 1; node <= sketch.stage.nodes; ++node) {
    const bool faulty = std::count(culprits.begin(), culprits.end(), node) > 0;
    (faulty ? traitors : victims).push_back(node_name(node));
  }
  dice.shuffle(victims);
  victims.resize(dice.between(1, static_cast<std::uint32_t>(victims.size())));

  std::vector<std::string> names = field_names(format);
  const bool signs = std::erase(names, "signer") > 0;
  std::erase(names, "signature");
  if (names.empty()) return draw_traitor(dice, sketch.stage);
  Json does = Json::array();
  for (int lies = dice.pick({1, 1, 2}); lies > 0; --lies)
    add_consistent_lie(dice, format, dice.pick(names), victims, does);
  if (signs && !dice.one_in(3)) {
    const bool links =
        hosted::allows_forged_senders(format.definition->description()) &&
        std::ranges::count(protocol.attacks->unreachable, "forged", &Unreachable::witness) == 0;
    add_forged_copies(sketch.stage, links && dice.one_in(2), victims, does);
  }
  return Parameters().who(traitors).with("does", std::move(does)).json();
}

// Leaves it to the composed messages what some nodes hear from the traitors.
Json draw_silence(Dice& dice, const Stage& stage) {
  Json traitor{{"who", Json::array()}}, silent = Json::object();
  for (const std::uint32_t node : stage.culprits) traitor["who"].push_back(node_name(node));
  const bool to_some = dice.one_in(2);
  for (std::uint32_t node = 1; to_some && node <= stage.nodes; ++node) {
    if (dice.one_in(2)) silent["to"].push_back(node_name(node));
  }
  if (dice.one_in(3)) silent["message"] = dice.pick(stage.format->messages).name;
  traitor["does"].push_back({{"silent", std::move(silent)}});
  return traitor;
}

// Unlike a fault at 0 s, a round also changes the messages that a node sends as it starts.
Json as_rounds(const Json& traitor) {
  Json changes;
  for (const Json& behaviour : traitor["does"]) {
    Parameters change = Parameters().from(TargetList(traitor["who"]));
    for (const auto& [name, value] : behaviour.get_ref<const Json::object_t&>())
      change.with(name, value);
    changes.push_back(std::move(change).json());
  }
  Parameters round = Parameters().with("repeat", 100);
  if (!changes.is_null()) round.with("changes", std::move(changes));
  Json rounds;
  rounds.push_back(std::move(round).json());
  return rounds;
}

}  // namespace

Json draw_single_lie(Sketch& sketch, const std::string& phase) {
  const std::vector<MessageFormat>& messages = sketch.stage.format->messages;
  const auto is_phase = [&](const MessageFormat& message) { return message.name == phase; };
  const bool is_type = std::any_of(messages.begin(), messages.end(), is_phase);
  std::vector<std::string> paths;
  for (const MessageFormat& message : messages) {
    if (is_type && !is_phase(message)) continue;
    for (const std::string& path : message.fields) {
      if (last_name(path) != "signer" && last_name(path) != "signature") paths.push_back(path);
    }
  }
  Json lie{{"phase", phase}};
  if (paths.empty()) return {{"silent", lie}};
  Dice& dice = sketch.dice;
  const std::string path = dice.pick(paths);
  const auto [change, amount] = dice.pick<std::pair<const char*, int>>(
      {{"add", 1}, {"add", 1}, {"add", -1}, {"set", 0}, {"heard", 1}, {"heard", 2}});
  // An old certificate is valid only as a whole.
  const bool whole = change == std::string("heard") && dice.one_in(2);
  lie["field"] = whole ? path.substr(0, path.rfind('.')) : path;
  lie[change] = amount;
  lie["times"] = max_lies;
  return {{"lie", lie}};
}

void add_dense_traitors(DraftSketch& sketch, const Protocol& protocol,
                        const Strategies& strategies) {
  Dice& dice = sketch.dice;
  const bool lies = find_kind(*protocol.attacks, FaultType::traitor->key) != nullptr;
  if (can_compose(sketch.stage, *protocol.attacks) && dice.one_in(2) &&
      strategies.has(Strategy::composing)) {
    add_composing_traitors(sketch, sketch.stage.beat);
    if (dice.one_in(2)) sketch.scenario["rounds"] = as_rounds(draw_silence(dice, sketch.stage));
    return draw_faulty_leader(sketch);
  }
  DraftFault fault = DraftFault::at(Duration(0));
  if (find_kind(*protocol.attacks, FaultType::twins->key) != nullptr && (!lies || dice.one_in(4))) {
    fault.set_action(FaultType::twins, Parameters(draw_twins(dice, sketch.stage)));
  } else if (protocol.format.byzantine && strategies.has(Strategy::forgeries) && !dice.one_in(3)) {
    fault.set_action(FaultType::traitor, Parameters(draw_deception(sketch, protocol)));
  } else {
    fault.set_action(FaultType::traitor, Parameters(draw_traitor(dice, sketch.stage)));
  }
  if (protocol.format.byzantine && fault.is(FaultType::traitor) && dice.one_in(2)) {
    sketch.scenario["rounds"] = as_rounds(fault.parameters());
  } else {
    sketch.faults.push_back(std::move(fault));
  }
}

}  // namespace lockstep::sim::guided
