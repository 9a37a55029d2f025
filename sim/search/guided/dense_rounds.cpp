#include "sim/search/guided/dense_rounds.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/search/guided/dense_traitors.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

class SplitRounds : FaultWriter {
 public:
  SplitRounds(const FaultWriter& writer, const Names& phases)
      : FaultWriter(writer), phases_(phases) {
    draw_culprits(dice_, sketch_.stage);
    for (const std::uint32_t culprit : sketch_.stage.culprits)
      faulty_.push_back(node_name(culprit));
  }

  void add_all() {
    const bool lies = !faulty_.empty() && allows("traitor") && dice_.one_in(2);
    Json rounds = Json::array();
    if (dice_.one_in(8)) rounds.push_back({{"repeat", dice_.between(1, 3)}});
    Split split = draw_split();
    for (int count = dice_.pick({1, lies ? 1 : 2, 2, lies ? 1 : 3}); count > 0; --count) {
      rounds.push_back({{"drop", draw_drops(split, lies)}});
      if (dice_.one_in(3)) split = draw_split();
    }
    if (lies) {
      for (int count = dice_.pick({2, 4}); count > 0; --count) rounds.push_back(draw_lying_round());
    } else if (!faulty_.empty() && allows("crash") && !dice_.one_in(3)) {
      rounds.push_back({{"crash", faulty_}});  // every remaining node is now needed for a quorum
    }
    const Duration length = pace_ * static_cast<std::int64_t>(rounds.size() + 1);
    sketch_.scenario["calm"]["after"] = dice_.span(length * 3, length * 6);
    sketch_.scenario["rounds"] = std::move(rounds);
  }

 private:
  struct Split {
    std::uint32_t early, late;  // phases; early <= late
    bool withholds;             // the few nodes are not heard; otherwise only they hear
  };

  Split draw_split() {
    const auto last = static_cast<std::uint32_t>(phases_.size() - 1);
    const std::uint32_t late = dice_.between(last == 0 || dice_.one_in(8) ? 0 : 1, last);
    const std::uint32_t early = late == 0 || dice_.one_in(2) ? 0 : dice_.below(late);
    return {early, late, !dice_.one_in(3)};
  }

  // Some nodes miss an early phase, which leaves a bare quorum. If a few of its members are not
  // heard in a later phase, only those members see the whole quorum.
  Json draw_drops(Split split, bool lies) {
    const std::uint32_t size = std::max(minority_size(), 1U);
    const Names deaf = lies && !dice_.one_in(3) ? faulty_ : draw_names(size);
    Names others = draw_names(sketch_.stage.nodes), rest = others;
    for (const std::string& node : deaf) std::erase(others, node);
    const Names few = draw_some(others, dice_.between(1, size + (split.withholds ? 0 : 1)));
    for (const std::string& node : few) std::erase(rest, node);
    Json drops = Json::array();
    if (!dice_.one_in(split.withholds ? 8 : 2))
      drops.push_back({{"to", deaf}, {"phase", phases_[split.early]}});
    const bool withholds = split.withholds && !few.empty();
    drops.push_back(
        {{withholds ? "from" : "to", withholds ? few : rest}, {"phase", phases_[split.late]}});
    return drops;
  }

  Json draw_lying_round() {
    Json round = Json::object();
    const bool leads = description_.byzantine->has_leaders && !dice_.one_in(8);
    if (leads) round["leader"] = dice_.pick(faulty_);
    if (may_have_certificates(*sketch_.stage.format) && dice_.one_in(4)) {
      round["changes"] = draw_false_certificates(dice_, sketch_.stage);
    } else if (dice_.one_in(4)) {
      round["changes"] = draw_small_changes(dice_, sketch_.stage);
    } else {
      const std::string& phase = leads && dice_.one_in(2) ? phases_.front() : dice_.pick(phases_);
      round["changes"].push_back({{"from", faulty_}});
      round["changes"].back().update(draw_single_lie(sketch_, phase));
    }
    return round;
  }

  const Names& phases_;
  Names faulty_;
};

}  // namespace

bool tolerates_round_drops(const Protocol& protocol) {
  const auto& declared = protocol.format.byzantine;
  return declared && declared->has_rounds &&
         find_kind(*protocol.attacks, declared->reliable_links ? "reorder" : "lose") != nullptr;
}

void add_split_rounds(const FaultWriter& writer, const Names& phases) {
  SplitRounds(writer, phases).add_all();
}

}  // namespace lockstep::sim::guided
