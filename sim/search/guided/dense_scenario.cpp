#include "sim/search/guided/dense_scenario.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/hosted/fuzzing.hpp"
#include "sim/search/guided/dense_faults.hpp"
#include "sim/search/guided/dense_rounds.hpp"
#include "sim/search/guided/dense_traitors.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::guided {
namespace {

Duration duration_at(const Json& object, const char* key) {
  return parse_duration(object.value(key, "0 s")).value();
}
Duration start_of(const Json& fault) {
  return duration_at(fault, fault.contains("at") ? "at" : "from");
}

class DenseScenario {
 public:
  DenseScenario(const Protocol& protocol, const Recipe& recipe, const Strategies& strategies)
      : protocol_(protocol), recipe_(recipe), strategies_(strategies) {
    draw_cluster(sketch_, protocol, recipe.seed);
    stage_.beat = recipe.pace;
    stage_.fifo = !allows("reorder");
    sketch_.owes = dice_.one_in(2);
  }

  void begin() {
    scenario_["title"] = "Dense faults, from seed " + std::to_string(recipe_.seed);
    scenario_["nodes"] = stage_.nodes = draw_size();
    scenario_["faults"] = Json::array();
    draw_latencies();
    if (survives_treason(attacks_) && !dice_.one_in(4)) draw_culprits(dice_, stage_);
    if (has_culprits(stage_)) add_dense_traitors(sketch_, protocol_, strategies_);
    if (dice_.one_in(2) && strategies_.has(Strategy::rounds)) add_round_drops(sketch_, protocol_);
    sketch_.still = scenario_.contains("calm") && !dice_.one_in(3);
    window_.until = recipe_.pace * dice_.pick({2, 4, 8, 16});
    if (stage_.clients > 0) draw_load();
    add_dense_faults(sketch_, protocol_, strategies_, window_);
  }

  // The parent's seed and earlier faults stay, so the run is the same up to the branch.
  void continue_parent() {
    scenario_ = Json::parse(recipe_.parent);
    scenario_["title"] = "Continued at " + to_text(recipe_.branch.at) + ", from seed " +
                         std::to_string(recipe_.seed);
    for (const char* key : {"expect", "until"}) scenario_.erase(key);
    if (checks_progress()) scenario_.erase("calm");
    stage_.nodes = scenario_["nodes"].get<std::uint32_t>();
    stage_.clients = scenario_.value(Json::json_pointer("/workload/clients"), 0U);
    window_ = {recipe_.branch.at, recipe_.branch.at + recipe_.pace * dice_.pick({1, 2, 4, 8})};
    if (stage_.clients > 0 &&
        scenario_["workload"].contains("think")) {  // bounds the number of operations
      const Duration cycle = duration_at(scenario_["workload"], "think") + fuzzing_.latency;
      window_.until = std::min(window_.until, window_.from + cycle * 16);
    }
    std::erase_if(faults(), [&](const Json& fault) { return start_of(fault) > window_.from; });
    const Duration end = dice_.one_in(2) ? window_.from + Duration(1) : window_.until;
    for (Json& fault : faults()) cut_short(fault, end);
    add_branch_faults(sketch_, protocol_, strategies_, window_, recipe_.branch.node);
  }

  Json finish(Budget budget) {
    sketch_.calm = window_.until + fuzzing_.latency * 2;  // after the last delayed trigger
    for (Json& fault : faults()) cut_short(fault, sketch_.calm);
    std::stable_sort(faults().begin(), faults().end(),
                     [](const Json& a, const Json& b) { return start_of(a) < start_of(b); });
    faults().push_back({{"at", to_text(sketch_.calm)}, {"heal", "all"}});
    stage_.beat = fuzzing_.timescale;
    sketch_.owes = sketch_.owes && budget == Budget::majority && can_check_liveness();
    add_expectations(sketch_, attacks_);
    // Without such faults, a final check may rely on every exchange having ended.
    if (stage_.clients > 0 || allows("crash") || allows("lose") || allows("partition"))
      shorten_ending();
    return in_reading_order(scenario_);
  }

 private:
  bool allows(std::string_view fault) const { return find_kind(attacks_, fault) != nullptr; }
  bool checks_progress() const {
    return scenario_.contains(Json::json_pointer("/calm/progress_within"));
  }
  Json::array_t& faults() { return scenario_["faults"].get_ref<Json::array_t&>(); }

  // Usually the smallest cluster that tolerates a faulty node.
  std::uint32_t draw_size() {
    if (dice_.one_in(16)) return stage_.nodes;
    std::uint32_t nodes = std::max(fuzzing_.min_nodes, 3U);
    while (survives_treason(attacks_) && nodes < fuzzing_.max_nodes &&
           tolerated_traitors(protocol_.format, nodes) == 0)
      ++nodes;
    nodes += static_cast<std::uint32_t>(dice_.weighted({6, 1, 1}));
    return std::min(nodes, fuzzing_.max_nodes);
  }

  // A few dozen operations. In an open loop, they also pile up at a node that does not answer.
  void draw_load() {
    const hosted::Service& service = protocol_.format.definition->description().service.value();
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
    return !scenario_.contains("rounds") &&
           !scenario_.contains(Json::json_pointer("/workload/rate")) &&
           (stage_.clients == 0 || protocol_.format.liveness_rules.empty());
  }

  // Longer delays than the declared latency are faults, which end. A protocol that tolerates no
  // such faults must still be safe on a network that is slow throughout, up to its timescale.
  void draw_latencies() {
    Duration hop = fuzzing_.latency;
    if (!sketch_.owes && !allows("delay") && stage_.fifo)
      hop = std::max(hop, std::min(recipe_.pace / 4, fuzzing_.timescale));
    scenario_["network"] = {{"latency", "uniform " + to_text(hop / 50) + ".." + to_text(hop)}};
    if (stage_.fifo) scenario_["network"]["ordering"] = "fifo";
  }

  // REQUIRES: the fault starts before `end`.
  static void cut_short(Json& fault, Duration end) {
    if (fault.contains("until")) {
      fault["until"] = to_text(std::min(duration_at(fault, "until"), end));
    } else if (fault.contains("for") && !fault.contains("swizzle")) {
      fault["for"] = to_text(std::min(duration_at(fault, "for"), end - start_of(fault)));
    }
  }

  // The run ends soon after the faults, or after recovery. Broad runs check that recovery lasts.
  void shorten_ending() {
    const Duration rest = recipe_.pace * 2;
    if (checks_progress()) {
      scenario_["calm"].erase("stop");
      if (scenario_.contains("expect")) scenario_["expect"].erase("recovers_within");
    } else if (scenario_.contains(Json::json_pointer("/expect/recovers_within"))) {
      scenario_["until"]["recovered_for"] = to_text(rest);
    } else {
      scenario_["duration"] = to_text(sketch_.calm + rest);
    }
  }

  const Protocol& protocol_;
  const Recipe& recipe_;
  const Strategies& strategies_;
  const Attacks& attacks_ = *protocol_.attacks;
  const hosted::Fuzzing& fuzzing_ = protocol_.format.definition->description().fuzzing;
  Sketch sketch_{mix_seed(recipe_.seed, 0x64656E73)};
  Dice& dice_ = sketch_.dice;
  Stage& stage_ = sketch_.stage;
  Json& scenario_ = sketch_.scenario;
  Window window_;
};

}  // namespace

Json draw_dense(const Protocol& protocol, const Recipe& recipe, const Strategies& strategies,
                Budget budget) {
  DenseScenario scenario(protocol, recipe, strategies);
  recipe.method == Recipe::Method::continued ? scenario.continue_parent() : scenario.begin();
  return scenario.finish(budget);
}

}  // namespace lockstep::sim::guided
