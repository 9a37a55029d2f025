#include "sim/search/guided/eclipses.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

class Eclipses : FaultWriter {
 public:
  Eclipses(const FaultWriter& writer, const Names& phases) : FaultWriter(writer), phases_(phases) {}

  Duration add_all() {
    if (find_kind(attacks_, FaultType::twins->key) != nullptr && dice_.one_in(4)) add_twins();
    Json rounds = Json::array();
    std::uint32_t gap = dice_.below(4);  // a chain needs a few blocks before it can fork
    for (std::uint32_t count = dice_.between(2, 5); count > 0; --count) {
      for (; gap > 0; --gap) rounds.push_back(draw_round(rounds.size(), false));
      rounds.push_back(draw_round(rounds.size(), true));
      gap = is_regular_ ? usual_gap_ : draw_gap();
    }
    const auto length = static_cast<std::int64_t>(rounds.size());
    sketch_.scenario["rounds"] = std::move(rounds);
    // The others may need two timeouts to leave a round, and sometimes cannot leave it at all.
    sketch_.scenario["calm"]["after"] = dice_.span(pace_ * 3, pace_ * 6);
    return pace_ * (length + 4);  // a conflict shows only after further rounds
  }

 private:
  // What the few nodes suffer.
  struct Accident {
    enum class Kind : std::uint8_t { isolated, unheard, deaf, alone_in_hearing };
    Kind kind;
    std::string phase;    // empty for all phases
    std::uint32_t shift;  // the first victim comes so many places after the leader
  };

  void add_twins() {
    draw_culprits(dice_, sketch_.stage);
    for (const std::uint32_t culprit : sketch_.stage.culprits) twins_.push_back(node_name(culprit));
    if (!twins_.empty()) sketch_.scenario[std::string(FaultType::twins->key)] = twins_;
  }

  std::uint32_t draw_gap() { return dice_.pick({0U, 1U, 1U, 2U}); }

  Accident draw_accident() {
    using enum Accident::Kind;
    // A leader that collects the votes keeps a certificate to itself if it is cut off. If votes go
    // to all nodes, a node does so if it is alone in hearing them.
    const Accident::Kind kind =
        dice_.pick({alone_in_hearing, isolated, isolated, unheard, deaf, alone_in_hearing});
    const bool has_phase = kind == alone_in_hearing || (kind != isolated && dice_.one_in(3));
    std::string phase = has_phase ? dice_.pick(phases_) : "";
    return {kind, std::move(phase), dice_.one_in(3) ? dice_.below(nodes_) : 0};
  }

  Json draw_round(std::size_t index, bool is_eclipsed) {
    Json round = Json::object();
    auto leader = static_cast<std::uint32_t>(index % nodes_);
    if (names_leaders_) {
      leader = dice_.below(nodes_);
      round["leader"] = node_name(leader + 1);
    }
    if (!is_eclipsed) return round;
    const Accident accident = is_regular_ || dice_.one_in(2) ? usual_ : draw_accident();
    round["drop"] =
        drops_for(accident, draw_few(node_name((leader + accident.shift) % nodes_ + 1)));
    if (holds_)
      round["until_round"] = description_.byzantine->first_round + index + dice_.between(2, 4);
    return round;
  }

  // As many honest nodes as a quorum can do without, and one copy of each twin.
  Names draw_few(const std::string& victim) {
    Names few = draw_names(nodes_);
    for (const std::string& twin : twins_) std::erase(few, twin);
    std::stable_partition(few.begin(), few.end(), [&](const auto& one) { return one == victim; });
    few.resize(std::min<std::size_t>(few.size(), std::max(minority_size(), 1U)));
    for (const std::string& twin : twins_) few.push_back(twin + "'");
    return few;
  }

  [[nodiscard]] Json drops_for(const Accident& accident, const Names& few) const {
    using enum Accident::Kind;
    Names rest;
    for (std::uint32_t node = 1; node <= nodes_; ++node) {
      if (std::ranges::count(few, node_name(node)) == 0) rest.push_back(node_name(node));
    }
    Json drops = Json::array();
    if (accident.kind == isolated || accident.kind == unheard)
      drops.push_back({{"from", few}, {"to", rest}});
    if (accident.kind == isolated || accident.kind == deaf)
      drops.push_back({{"from", rest}, {"to", few}});
    if (accident.kind == alone_in_hearing) drops.push_back({{"to", rest}});
    if (!accident.phase.empty()) drops[0]["phase"] = accident.phase;
    return drops;
  }

  const Names& phases_;
  const std::uint32_t nodes_ = sketch_.stage.nodes;
  Names twins_;

  // Swarm selection: in half of the runs, the same accident recurs at equal intervals.
  const bool is_regular_ = dice_.one_in(2);
  const Accident usual_ = draw_accident();
  const std::uint32_t usual_gap_ = draw_gap();
  const bool names_leaders_ = description_.byzantine->has_leaders && dice_.one_in(3);
  const bool holds_ = allows(FaultType::reorder) && dice_.one_in(4);
};

}  // namespace

bool suits_eclipses(const Stage& stage) {
  using enum byzantine::Progress;
  const byzantine::Progress progress = stage.format->byzantine->progress;
  return stage.nodes > 2 && progress != once && progress != broadcast;
}

Duration add_eclipses(const FaultWriter& writer, const Names& phases) {
  return Eclipses(writer, phases).add_all();
}

}  // namespace lockstep::sim::guided
