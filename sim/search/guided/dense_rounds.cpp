#include "sim/search/guided/dense_rounds.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/search/guided/dense_traitors.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

class SplitRounds : FaultWriter {
 public:
  SplitRounds(const FaultWriter& writer, const Names& phases, std::size_t opening)
      : FaultWriter(writer),
        phases_(phases),
        opening_(opening > 1 && !dice_.one_in(4) ? opening : phases.size()) {
    draw_culprits(dice_, sketch_.stage);
    for (const std::uint32_t culprit : sketch_.stage.culprits)
      faulty_.push_back(node_name(culprit));
  }

  void add_all() {
    const bool duels = description_.byzantine->has_leaders && sketch_.stage.nodes > 2 &&
                       phases_.size() > 1 && uses(Strategy::duels, 2);
    const bool lies =
        !faulty_.empty() && allows(FaultType::traitor) && dice_.below(4) < (duels ? 3U : 2U);
    composes_ = lies && can_compose(sketch_.stage, attacks_) &&
                strategies_.has(Strategy::composing) && (duels || dice_.one_in(2));
    Json rounds = duels ? draw_duel(lies) : draw_splits(lies);
    const Duration length = pace_ * static_cast<std::int64_t>(rounds.size() + 1);
    sketch_.scenario["calm"]["after"] = dice_.span(length * 3, length * 6);
    sketch_.scenario["rounds"] = std::move(rounds);
  }

 private:
  struct Split {
    std::uint32_t early, late;  // phases; early <= late
    bool withholds;             // the few nodes are not heard; otherwise only they hear
  };

  Json draw_splits(bool lies) {
    Json rounds = Json::array();
    if (dice_.one_in(8)) rounds.push_back({{"repeat", dice_.between(1, 3)}});
    Split split = draw_split();
    for (int count = dice_.pick({1, lies ? 1 : 2, 2, lies ? 1 : 3}); count > 0; --count) {
      rounds.push_back({{"drop", draw_drops(split, lies)}});
      if (dice_.one_in(3)) split = draw_split();
    }
    if (lies) {
      if (composes_) add_composing(rounds);
      for (int count = dice_.pick({2, 4}); count > 0; --count) rounds.push_back(draw_lying_round());
    } else if (!faulty_.empty() && allows(FaultType::crash) && !dice_.one_in(3)) {
      rounds.push_back({{"crash", faulty_}});  // every remaining node is now needed for a quorum
    }
    return rounds;
  }

  // Two rivals lead in turn, and each misses the rounds of the other. Only a few nodes see that a
  // round has succeeded, and the others learn of it when its leader is back. The last of these
  // rounds gets furthest, and the next leader is the one that knows nothing of it.
  Json draw_duel(bool lies) {
    Names rivals = draw_names(sketch_.stage.nodes);
    if (!dice_.one_in(4))
      std::stable_partition(rivals.begin(), rivals.end(),
                            std::bind_front(&SplitRounds::is_honest, this));
    const auto phases = static_cast<std::uint32_t>(opening_);
    const std::uint32_t decisive = dice_.one_in(2) ? phases - 1 : dice_.between(1, phases - 1);
    const std::uint32_t usual =
        decisive > 1 && !dice_.one_in(4) ? dice_.between(1, decisive - 1) : decisive;
    const bool withholds = !dice_.one_in(4), holds = allows(FaultType::reorder) && !dice_.one_in(4);
    const std::uint32_t turns = dice_.pick({1U, 1U, 2U, 2U, 3U, 3U, 4U});
    Json rounds = Json::array();
    const bool leaders_see = !dice_.one_in(4);
    Names few;
    for (std::uint32_t turn = 0; turn < turns; ++turn) {
      const std::string& leader = rivals[turn % 2];
      const Names deaf = draw_group(rivals[1 - turn % 2], {leader});
      few = draw_group(turn + 1 < turns && leaders_see ? leader : "", deaf);
      const Split split{0, turn + 1 < turns ? usual : decisive, withholds};
      Json round{{"leader", leader}, {"drop", drops_for(split, deaf, few)}};
      if (holds) round["until_round"] = description_.byzantine->first_round + turn + 2;
      rounds.push_back(std::move(round));
    }
    if (composes_) add_composing(rounds);
    Json last = lies && !composes_ ? draw_lying_round() : Json::object();
    last["leader"] = lies && dice_.one_in(3) ? dice_.pick(faulty_) : rivals[turns % 2];
    // Otherwise the few nodes would tell the others what they have seen.
    if (!dice_.one_in(3)) last["drop"].push_back({{"from", few}});
    rounds.push_back(std::move(last));
    return rounds;
  }

  [[nodiscard]] bool is_honest(const std::string& node) const {
    return std::ranges::count(faulty_, node) == 0;
  }

  // As many nodes as a quorum can do without, mostly honest ones. `first` may be empty.
  Names draw_group(const std::string& first, const Names& excluded) {
    Names group = draw_names(sketch_.stage.nodes);
    for (const std::string& node : excluded) std::erase(group, node);
    if (!dice_.one_in(8))
      std::stable_partition(group.begin(), group.end(),
                            std::bind_front(&SplitRounds::is_honest, this));
    std::stable_partition(group.begin(), group.end(),
                          [&](const std::string& node) { return node == first; });
    group.resize(std::min<std::size_t>(group.size(), std::max(minority_size(), 1U)));
    return group;
  }

  // Mostly only after these rounds, because a lie would spoil what they prepare.
  void add_composing(const Json& rounds) {
    add_composing_traitors(sketch_, pace_);
    std::uint64_t next = description_.byzantine->first_round;
    for (const Json& round : rounds) next += round.value("repeat", 1U);
    if (dice_.one_in(8)) return;
    // Few occasions are left, and a lie succeeds only if the traitors then vote for it.
    Json& composition = sketch_.scenario["adversary"]["compose"][0];
    composition["from_round"] = next;
    if (!dice_.one_in(4)) composition["ratio"] = "1/1";
    if (!composition.contains("echo") && !dice_.one_in(3)) composition["echo"] = "all";
  }

  Split draw_split() {
    const auto last = static_cast<std::uint32_t>(opening_ - 1);
    const std::uint32_t late = dice_.between(last == 0 || dice_.one_in(8) ? 0 : 1, last);
    const std::uint32_t early = late == 0 || dice_.one_in(2) ? 0 : dice_.below(late);
    return {early, late, !dice_.one_in(3)};
  }

  // Some nodes miss an early phase, which leaves a bare quorum. If a few of its members are not
  // heard in a later phase, only those members see the whole quorum.
  Json draw_drops(Split split, bool lies) {
    const std::uint32_t size = std::max(minority_size(), 1U);
    const Names deaf = lies && !dice_.one_in(3) ? faulty_ : draw_names(size);
    Names others = draw_names(sketch_.stage.nodes);
    for (const std::string& node : deaf) std::erase(others, node);
    const Names few = draw_some(others, dice_.between(1, size + (split.withholds ? 0 : 1)));
    Json drops = drops_for(split, deaf, few);
    if (dice_.one_in(split.withholds ? 8 : 2)) drops.erase(0);
    return drops;
  }

  [[nodiscard]] Json drops_for(Split split, const Names& deaf, const Names& few) const {
    Names rest;
    for (std::uint32_t node = 1; node <= sketch_.stage.nodes; ++node) {
      if (std::ranges::count(few, node_name(node)) == 0) rest.push_back(node_name(node));
    }
    const bool withholds = (split.withholds && !few.empty()) || rest.empty();
    Json drops = Json::array();
    drops.push_back({{"to", deaf}, {"phase", phases_[split.early]}});
    drops.push_back(
        {{withholds ? "from" : "to", withholds ? few : rest}, {"phase", phases_[split.late]}});
    return drops;
  }

  Json draw_lying_round() {
    Json round = Json::object();
    const bool leads = description_.byzantine->has_leaders && !dice_.one_in(8);
    if (leads) round["leader"] = dice_.pick(faulty_);
    if (composes_) return round;
    if (dice_.one_in(4)) {
      round["changes"] = draw_small_changes(dice_, sketch_.stage);
    } else {
      const std::string& phase = leads && dice_.one_in(2) ? phases_.front() : dice_.pick(phases_);
      round["changes"].push_back({{"from", faulty_}});
      round["changes"].back().update(draw_single_lie(sketch_, phase));
    }
    return round;
  }

  const Names& phases_;
  const std::size_t opening_;  // how many of the phases the splits use
  Names faulty_;
  bool composes_ = false;
};

}  // namespace

bool tolerates_round_drops(const Protocol& protocol) {
  const auto& declared = protocol.format.byzantine;
  return declared && declared->has_rounds &&
         find_kind(*protocol.attacks,
                   (declared->reliable_links ? FaultType::reorder : FaultType::lose)->key) !=
             nullptr;
}

void add_split_rounds(const FaultWriter& writer, const Names& phases, std::size_t opening) {
  SplitRounds(writer, phases, opening).add_all();
}

}  // namespace lockstep::sim::guided
