#include "sim/search/guided/dense_scenario.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/hosted/administration/generator.hpp"
#include "sim/hosted/fuzzing.hpp"
#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/search/fuzz/draw_draft.hpp"
#include "sim/search/guided/crowds.hpp"
#include "sim/search/guided/dense_adversary.hpp"
#include "sim/search/guided/dense_faults.hpp"
#include "sim/search/guided/dense_rounds.hpp"
#include "sim/search/guided/dense_traitors.hpp"
#include "sim/search/guided/eclipses.hpp"
#include "sim/search/guided/epochs.hpp"
#include "sim/search/guided/probes.hpp"
#include "sim/search/guided/takeovers.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

Duration duration_at(const Json& object, const char* key) {
  return parse_duration(object.value(key, "0 s")).value();
}

void sort_by_start(DraftFaults& faults) {
  std::vector<std::pair<Duration, std::size_t>> order;
  order.reserve(faults.size());
  for (const DraftFault& fault : faults) order.emplace_back(fault.start(), order.size());
  std::ranges::sort(order);
  DraftFaults sorted;
  sorted.reserve(faults.size() + 2);
  for (const auto& [start, index] : order) sorted.push_back(std::move(faults[index]));
  faults = std::move(sorted);
}

class DenseScenario {
 public:
  DenseScenario(const Protocol& protocol, const Recipe& recipe, const Strategies& strategies)
      : protocol_(protocol), recipe_(recipe), strategies_(strategies) {
    draw_cluster(sketch_, protocol, recipe.seed);
    if (strategies.needs_clients && description_.service)
      stage_.clients = std::max(stage_.clients, 1U);
    stage_.beat = recipe.pace;
    stage_.fifo = !allows(FaultType::reorder) || description_.connections;
    sketch_.owes = dice_.one_in(2);
  }

  void begin() {
    scenario_["title"] = "Dense faults, from seed " + std::to_string(recipe_.seed);
    if (stage_.kinds.empty()) scenario_["nodes"] = stage_.nodes = draw_size();
    sketch_.begin_faults();
    hosted::draw_initial_voters(sketch_);
    draw_latencies();
    if (accepts_crowds(description_) && takes_turn(Strategy::crowds, 3)) return begin_crowd();
    if (can_split_rounds() && suits_eclipses(stage_) && takes_turn(Strategy::eclipses, 3))
      return begin_eclipses();
    if (suits_takeovers(protocol_) && takes_turn(Strategy::takeovers, 6)) return begin_takeovers();
    if (has_written_adversary() && dice_.one_in(4)) return begin_written_adversary();
    if (can_choose_delays(protocol_) && strategies_.has(Strategy::delays) && dice_.one_in(3))
      return begin_slow_messages();
    if (can_split_rounds() && dice_.below(5) < 3) return begin_split_rounds();
    if (survives_treason(attacks_) && !dice_.one_in(4)) draw_culprits(dice_, stage_);
    if (has_culprits(stage_)) add_dense_traitors(sketch_, protocol_, strategies_);
    const bool by_epochs = recipe_.method == Recipe::Method::epochs;
    if (dice_.one_in(by_epochs ? 4 : 8)) add_late_duplicates();
    if (by_epochs) {
      if (accepts_probes(description_) && !strategies_.needs_clients) stage_.clients = 0;
      stage_.beat = recipe_.timeout;
      window_.until = add_epochs(writer(), window_.from, {});
      if (stage_.clients > 0) draw_load();
    } else {
      window_.until = recipe_.pace * dice_.pick({2, 4, 8, 16});
      if (stage_.clients > 0) draw_load();
      add_dense_faults(writer(), window_);
    }
    if (recipe_.traits.sends_at_start) start_after_faults();
  }

  // The parent's seed and earlier faults stay, so the run is the same up to the branch.
  void continue_parent() {
    take(draft_of(Json::parse(recipe_.parent)));
    scenario_["title"] = "Continued at " + to_text(recipe_.branch.at) + ", from seed " +
                         std::to_string(recipe_.seed);
    for (const char* key : {"expect", "until"}) scenario_.erase(key);
    if (checks_progress()) scenario_["calm"].erase("progress_within");
    if (!has_member("calm", "after")) scenario_.erase("calm");
    // The step itself must happen again. Its messages and writes may get time to arrive.
    window_.from = recipe_.branch.at + instant + fuzzing_.latency * dice_.pick({0, 0, 1, 2}) / 2;
    std::erase_if(faults(), [&](const DraftFault& fault) { return fault.start() >= window_.from; });
    compose_anew(sketch_, window_.from, recipe_.timeout);
    const bool has_load = stage_.clients > 0 && !scenario_["workload"].contains("stop");
    const bool by_epochs = description_.service ? accepts_probes(description_) : dice_.one_in(2);
    if (by_epochs && strategies_.has(Strategy::epochs)) {
      stage_.beat = recipe_.timeout;
      for (DraftFault& fault : faults()) cut_short(fault, window_.from);
      if (has_load) scenario_["workload"]["stop"] = to_text(window_.from);
      window_.until = add_epochs(writer(), window_.from, node_name(recipe_.branch.node));
    } else {
      continue_with_mixed_faults();
    }
  }

  // Only clients can show that a service recovers. They start late, and so change nothing earlier.
  void adopt(Draft draft, Duration until, bool checks_liveness) {
    take(std::move(draft));
    window_.from = window_.until = until;
    sketch_.owes = checks_liveness;
    if (!checks_liveness || !description_.service || stage_.clients > 0 ||
        !protocol_.format.liveness_rules.empty())
      return;
    stage_.clients = 2;
    hosted::draw_clients(sketch_, recipe_.pace / 2);
    scenario_["workload"]["start"] = to_text(until);
  }

  Draft finish(Budget budget) {
    hosted::draw_administration(sketch_, window_.from, window_.until);
    sketch_.calm = window_.until + fuzzing_.latency * 2;  // after the last delayed trigger
    for (DraftFault& fault : faults()) cut_short(fault, sketch_.calm);
    // A bound on delays cannot hold on a link that is busy.
    if (has_member("limits", "max_delay"))
      std::erase_if(faults(),
                    [](const DraftFault& fault) { return fault.is(FaultType::throttle); });
    sort_by_start(faults());
    faults().push_back(DraftFault::at(sketch_.calm, FaultType::heal, Parameters::only("all")));
    hosted::end_administration(sketch_);
    stage_.beat = fuzzing_.timescale;
    sketch_.owes = sketch_.owes && budget == Budget::majority && can_check_liveness();
    draft_expectations(sketch_, attacks_);
    // Without such faults, a final check may rely on every exchange having ended.
    if (description_.service || allows(FaultType::crash) || allows(FaultType::lose) ||
        allows(FaultType::partition))
      shorten_ending();
    if (checks_progress() && scenario_.contains("rounds")) wait_for_rounds();
    return in_reading_order(sketch_.release());
  }

 private:
  bool allows(FaultType type) const { return find_kind(attacks_, type->key) != nullptr; }
  bool has_member(std::string_view part, std::string_view key) const {
    const auto found = scenario_.find(part);
    return found != scenario_.end() && found->contains(key);
  }
  bool checks_progress() const { return has_member("calm", "progress_within"); }
  DraftFaults& faults() { return sketch_.faults; }

  void take(Draft draft) {
    sketch_.take(std::move(draft));
    stage_.nodes = scenario_["nodes"].get<std::uint32_t>();
    stage_.clients =
        scenario_.contains("workload") ? scenario_["workload"].value("clients", 0U) : 0U;
    hosted::restore_kinds(sketch_);
  }

  FaultWriter writer() { return {sketch_, protocol_, strategies_}; }

  // True for one in `rarity` of the runs after the warm-up. Has its own dice, so that the other
  // runs do not depend on whether the strategy applies.
  [[nodiscard]] bool takes_turn(Strategy strategy, std::uint32_t rarity) const {
    Dice dice(mix_seed(recipe_.seed, 0x7475726E, static_cast<std::uint64_t>(strategy)));
    return recipe_.is_warm && strategies_.has(strategy) && dice.one_in(rarity);
  }

  // Checks only safety, because no operation may follow the crowd.
  void begin_crowd() {
    sketch_.owes = false;
    stage_.beat = recipe_.timeout;
    if (!attacks_.roles.empty()) window_.from = recipe_.timeout * 2;  // after the first election
    window_.until = add_crowd(writer(), window_.from);
    sketch_.still = !dice_.one_in(3);
    add_dense_faults(writer(), window_);
  }

  // Checks only safety, because timeouts that double in each failed round exceed any deadline.
  void begin_eclipses() {
    sketch_.owes = false;
    stage_.beat = recipe_.timeout;
    window_.until = add_eclipses(writer(), recipe_.traits.phases);
    sketch_.still = !dice_.one_in(6);
    if (stage_.clients > 0) draw_load();
    add_dense_faults(writer(), window_);
  }

  void begin_takeovers() {
    prefer_small_kinds(sketch_);
    if (accepts_probes(description_) && !strategies_.needs_clients) stage_.clients = 0;
    stage_.beat = recipe_.timeout;
    window_.until = add_takeovers(writer());
    if (stage_.clients > 0) draw_load();
  }

  [[nodiscard]] bool can_split_rounds() const {
    return !recipe_.traits.phases.empty() && tolerates_round_drops(protocol_) &&
           strategies_.has(Strategy::rounds);
  }

  void begin_split_rounds() {
    stage_.beat = recipe_.timeout;
    add_split_rounds(writer(), recipe_.traits.phases, recipe_.traits.opening_phases.size());
    sketch_.still = !dice_.one_in(6);
    sketch_.owes = sketch_.owes || scenario_["rounds"].back().contains("crash");
    window_.until = duration_at(scenario_["calm"], "after");
    // Such a protocol is never idle, so each further timeout costs many steps.
    if (description_.byzantine->progress == byzantine::Progress::continuous)
      window_.until = window_.until / 3;
    if (stage_.clients > 0) draw_load();
    add_dense_faults(writer(), window_);
  }

  [[nodiscard]] bool has_written_adversary() const {
    return description_.byzantine && !description_.byzantine->adversaries.empty() &&
           strategies_.has(Strategy::adversaries);
  }

  // Other faults would only disturb its plan.
  void begin_written_adversary() {
    draw_culprits(dice_, stage_);
    sketch_.still = sketch_.owes = true;
    window_.until = recipe_.pace * dice_.pick({1, 2, 4});
    if (stage_.clients > 0) draw_load();
    add_dense_faults(writer(), window_);
    add_written_adversary(sketch_, protocol_, window_.until);
  }

  void begin_slow_messages() {
    if (survives_treason(attacks_) && !dice_.one_in(4)) draw_culprits(dice_, stage_);
    if (has_culprits(stage_)) add_dense_traitors(sketch_, protocol_, strategies_);
    sketch_.still = !dice_.one_in(4);
    window_.until = recipe_.pace * dice_.pick({2, 4, 8, 16});
    if (stage_.clients > 0) draw_load();
    add_dense_faults(writer(), window_);
    add_slow_messages(sketch_, protocol_, window_.until);
    if (recipe_.traits.sends_at_start) start_after_faults();
  }

  void continue_with_mixed_faults() {
    window_.until = window_.from + recipe_.pace * dice_.pick({1, 2, 4, 8});
    if (stage_.clients > 0 && scenario_["workload"].contains("think")) {
      const Duration cycle = duration_at(scenario_["workload"], "think") + fuzzing_.latency;
      window_.until = std::min(window_.until, window_.from + cycle * 16);  // bounds the operations
    }
    const Duration end = dice_.one_in(2) ? window_.from : window_.until;
    for (DraftFault& fault : faults()) cut_short(fault, end);
    if (stage_.clients == 0 && accepts_waves(description_) && strategies_.has(Strategy::crowds))
      window_.until = std::max(window_.until, add_crowd(writer(), window_.from));
    add_branch_faults(writer(), window_, recipe_.branch.node);
  }

  // A copy arrives when its receiver has moved on, or has restarted.
  void add_late_duplicates() {
    if (!strategies_.has(Strategy::duplicates) || !allows(FaultType::duplicate) || stage_.fifo)
      return;
    scenario_["network"]["duplicate"] = "1/2";
    scenario_["network"]["duplicate_by"] = dice_.span(recipe_.timeout / 8, recipe_.timeout * 2);
  }

  // Nodes normally start before the faults at 0 s, which would spare their first messages.
  void start_after_faults() {
    const auto affects_sending = [](const DraftFault& fault) {
      const auto types = {FaultType::lose,  FaultType::duplicate, FaultType::reorder,
                          FaultType::delay, FaultType::clog,      FaultType::traitor};
      return fault.start() == Duration(0) && std::ranges::count(types, fault.type()) > 0;
    };
    if (std::none_of(faults().begin(), faults().end(), affects_sending) || dice_.one_in(4)) return;
    for (std::uint32_t n = 1; n <= stage_.nodes; ++n) scenario_["down"].push_back(node_name(n));
    faults().insert(faults().begin(),
                    DraftFault::at(Duration(0), FaultType::restart, Parameters::only("all")));
  }

  // Each round may stall until it heals, and the protocol's timeouts may grow meanwhile.
  void wait_for_rounds() {
    const auto rounds = static_cast<std::int64_t>(scenario_["rounds"].size());
    Json& calm = scenario_["calm"];
    const Duration deadline =
        duration_at(calm, "progress_within") + duration_at(calm, "after") * rounds;
    calm["progress_within"] = to_text(deadline);
    scenario_["duration"] = to_text(duration_at(scenario_, "duration") + deadline * (rounds + 1));
  }

  // Usually the smallest cluster that tolerates a faulty node. Some bugs need a minority of two, or
  // several permanent crashes.
  std::uint32_t draw_size() {
    if (dice_.one_in(16)) return stage_.nodes;
    std::uint32_t nodes = std::max(fuzzing_.min_nodes, 3U);
    while (survives_treason(attacks_) && nodes < fuzzing_.max_nodes &&
           tolerated_traitors(protocol_.format, nodes) == 0)
      ++nodes;
    std::vector<std::uint32_t> weights{6, 1, 1};
    if (recipe_.method == Recipe::Method::epochs && !description_.byzantine)
      weights = {allows(FaultType::restart) ? 5U : 1U, 1, 2};
    nodes += static_cast<std::uint32_t>(dice_.weighted(weights));
    return std::min(nodes, fuzzing_.max_nodes);
  }

  // A few dozen operations. In an open loop, they also pile up at a node that does not answer.
  void draw_load() {
    const hosted::Service& service = description_.service.value();
    const bool is_standard = service.kind != hosted::Service::Kind::custom && !service.open_clients;
    stage_.clients = dice_.pick({2U, 3U, 3U, is_standard ? 4U : 2U});
    const Duration think = window_.length() / dice_.pick({4, 8, 16});
    hosted::draw_clients(sketch_, think);
    if (service.kind == hosted::Service::Kind::key_value) preserve_evidence();
    if (!is_standard || !dice_.one_in(3)) return;
    const std::int64_t rate = seconds(2).ns() / std::max(think, recipe_.pace / 2).ns();
    if (rate == 0) return;
    scenario_["workload"].erase("think");
    scenario_["workload"]["rate"] = std::to_string(rate) + " /s";
  }

  // A later write to the same key hides a write that was lost or applied twice.
  void preserve_evidence() {
    Json& load = scenario_["workload"];
    if (dice_.one_in(4)) load["keys"] = 4;
    if (load["mix"].contains("append") && load["mix"].contains("get") && dice_.one_in(2))
      load["mix"] = {{"append", 1}, {"get", 1}};
  }

  // Broad runs check the other cases, which take long.
  bool can_check_liveness() const {
    if (description_.service && stage_.clients == 0 && protocol_.format.liveness_rules.empty())
      return false;
    return (!scenario_.contains("rounds") || scenario_.contains("calm")) &&
           !has_member("workload", "rate") &&
           (stage_.clients == 0 || protocol_.format.liveness_rules.empty());
  }

  // Longer delays than the declared latency are faults, which end. A protocol that tolerates no
  // such faults must still be safe on a network that is slow throughout, up to its timescale.
  void draw_latencies() {
    Duration hop = fuzzing_.latency;
    if (!sketch_.owes && !allows(FaultType::delay) && stage_.fifo &&
        recipe_.method != Recipe::Method::epochs)
      hop = std::max(hop, std::min(recipe_.pace / 4, fuzzing_.timescale));
    scenario_["network"] = {{"latency", "uniform " + to_text(hop / 50) + ".." + to_text(hop)}};
    if (stage_.fifo) scenario_["network"]["ordering"] = "fifo";
  }

  // REQUIRES: the fault starts before `end`.
  static void cut_short(DraftFault& fault, Duration end) {
    if (fault.has(FaultKey::until)) {
      fault.set(FaultKey::until, std::min(fault.time(FaultKey::until).value(), end));
    } else if (fault.has(FaultKey::length) && !fault.is(FaultType::swizzle)) {
      fault.set(FaultKey::length,
                std::min(fault.time(FaultKey::length).value(), end - fault.start()));
    }
  }

  // The run ends soon after the faults, or after recovery. Broad runs check that recovery lasts.
  void shorten_ending() {
    Duration rest = recipe_.pace * (description_.service ? 1 : 2);
    if (scenario_.contains("limits"))
      rest = std::max(rest, duration_at(scenario_["limits"], "max_delay") * 16);
    if (checks_progress()) {
      scenario_["calm"].erase("stop");
      if (scenario_.contains("expect")) scenario_["expect"].erase("recovers_within");
    } else if (has_member("expect", "recovers_within")) {
      scenario_["until"]["recovered_for"] = to_text(rest);
    } else {
      scenario_["duration"] = to_text(sketch_.calm + rest);
    }
  }

  const Protocol& protocol_;
  const Recipe& recipe_;
  const Strategies& strategies_;
  const Attacks& attacks_ = *protocol_.attacks;
  const hosted::Description& description_ = protocol_.format.definition->description();
  const hosted::Fuzzing& fuzzing_ = description_.fuzzing;
  DraftSketch sketch_{mix_seed(recipe_.seed, 0x64656E73)};
  Dice& dice_ = sketch_.dice;
  Stage& stage_ = sketch_.stage;
  Json& scenario_ = sketch_.scenario;
  Window window_;
};

}  // namespace

Draft draw_dense(const Protocol& protocol, const Recipe& recipe, const Strategies& strategies,
                 Budget budget) {
  DenseScenario scenario(protocol, recipe, strategies);
  recipe.method == Recipe::Method::continued ? scenario.continue_parent() : scenario.begin();
  return scenario.finish(budget);
}

Draft finish_dense(const Protocol& protocol, const Recipe& recipe, const Strategies& strategies,
                   Draft draft, Duration until, bool checks_liveness) {
  DenseScenario ending(protocol, recipe, strategies);
  ending.adopt(std::move(draft), until, checks_liveness);
  return ending.finish(Budget::majority);
}

}  // namespace lockstep::sim::guided
