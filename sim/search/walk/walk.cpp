#include "sim/search/walk/walk.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "sim/hosted/administration/generator.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/declared_limits.hpp"
#include "sim/hosted/fuzzing.hpp"
#include "sim/scenario/byzantine_declaration.hpp"
#include "sim/scenario/fault_estimates.hpp"
#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/read_draft.hpp"
#include "sim/search/fuzz/declared_limits.hpp"
#include "sim/search/fuzz/draw_draft.hpp"
#include "sim/search/guided/dense_scenario.hpp"
#include "sim/search/guided/dense_traitors.hpp"
#include "sim/search/guided/probes.hpp"
#include "sim/search/walk/live_run.hpp"
#include "sim/search/walk/turns.hpp"
#include "sim/world/random_faults/draw_adversary.hpp"
#include "sim/world/random_faults/draw_treason.hpp"

namespace lockstep::sim::walk {
namespace {

using guided::instant;
using guided::Strategy;

bool is_treason(const DraftFault& fault) {
  return fault.type()->family == FaultTraits::Family::byzantine;
}

// A `still` sketch is a whole scenario with a special purpose, and takes no further faults.
DraftSketch draw_open_cluster(const Protocol& protocol, std::uint64_t seed) {
  for (std::uint64_t stream = 0x7374796C;; ++stream) {
    Sketch sketch(mix_seed(seed, stream));
    draw_cluster(sketch, protocol, seed);
    if (!sketch.still) return DraftSketch(std::move(sketch));
  }
}

DraftSketch vary_base(const Task& task, std::uint64_t seed) {
  DraftSketch sketch(mix_seed(seed, 0x62617365));
  sketch.take(task.base->draw(seed, Budget::none));
  const Scenario parsed = read_draft("walk", sketch.scenario, sketch.faults);
  Stage& stage = sketch.stage;
  stage.nodes = parsed.nodes;
  stage.clients = parsed.workload.clients;
  stage.beat = milliseconds(300);
  stage.fifo = parsed.network.fifo;
  stage.roles = targeted_roles(*task.protocol.attacks);
  stage.format = &task.protocol.format;
  sketch.scenario["duration"] = to_text(parsed.duration);
  return sketch;
}

// Owns the sketch, which the base class of Walk refers to.
struct Cluster {
  Cluster(const Task& task, std::uint64_t seed)
      : sketch(task.base != nullptr ? vary_base(task, seed)
                                    : draw_open_cluster(task.protocol, seed)) {
    sketch.owes = false;  // only now, so that the network is not too slow
    if (task.base == nullptr) sketch.begin_faults();
  }

  DraftSketch sketch;
};

class Walk : Cluster, guided::FaultWriter {
 public:
  Walk(const Task& task, const Plan& plan, std::uint64_t seed)
      : Cluster(task, seed),
        FaultWriter(sketch, task.protocol, task.strategies),
        task_(task),
        plan_(plan) {
    draw_style();
    draw_separation();
    // Another seed means that --set did not fit, and it may ask for a size that walks avoid.
    const bool takes_any_size = seed != plan.root && dice_.one_in(2);
    if (is_hosted_ && sketch.stage.kinds.empty() && !takes_any_size) draw_size();
    if (is_hosted_ && !takes_any_size) guided::prefer_small_kinds(sketch);
    if (task.base == nullptr) is_hosted_ ? begin_hosted() : begin_built_in();
  }

  // Leaves the walk without a scenario, until perform() gets one.
  [[nodiscard]] Draft start() { return sketch.release(); }

  // `start` has the campaign's settings.
  Result perform(Draft start, const RunOptions& options) {
    sketch.take(std::move(start));
    Result result{{}, read_draft("walk", scenario_, sketch.faults), {}, {}};
    if (!is_hosted_) {
      style_.hop = std::max(longest_message(result.walked, true), instant * 4);
      style_.sync = style_.hop;
      result.walked.duration = result.walked.duration + longest_walk();
    } else if (task_.has_fixed_timing) {
      style_.hop = std::max(style_.hop, longest_message(result.walked, true));
      style_.sync = std::max(style_.sync, longest_of(result.walked.disk.latency));
      result.walked.duration = longest_walk();
    }
    style_.checks_liveness = draws_liveness();
    Report report;
    const auto save = [&] {
      if (!task_.save) return;
      Json so_far = written_scenario({scenario_, sketch.faults});
      so_far["title"] = title();
      so_far["duration"] = to_text(result.walked.duration);
      task_.save(in_reading_order(std::move(so_far)));
    };
    save();
    LiveRun run(result.walked, save);
    result.outcome = run.execute(
        options, [&] { report = take_turns(*this, style_, plan_, task_.recipe.seed, run); });
    const bool passed = result.outcome.verdict == RunVerdict::pass;
    if (!passed) report.states.clear();
    result.report = report.json();
    dice_ = Dice(mix_seed(task_.recipe.seed, 0x656E64));
    // A walk that is undecided has probably seen too little progress.
    const bool checks_liveness =
        !report.is_restless && (passed ? style_.checks_liveness
                                       : result.outcome.violations.empty() && may_check_liveness());
    if (passed && !checks_liveness && !task_.wants_scenario) return result;
    scenario_["title"] = title();
    const Draft whole =
        is_hosted_ ? finish_hosted(checks_liveness, report.nodes) : finish_built_in();
    result.scenario = task_.draw(task_.recipe.seed, [&](std::uint64_t) { return whole; });
    return result;
  }

 private:
  [[nodiscard]] std::string title() const {
    return "A walk, from seed " + std::to_string(task_.recipe.seed);
  }

  void draw_style() {
    style_.timescale = pace_;
    style_.turns = dice_.pick({3U, 4U, 4U, 5U, 6U, 8U});
    style_.favourite = dice_.pick({3U, 6U, 8U});
    style_.stale = style_.requests = 8;
    style_.reboots = uses(Strategy::crashes, 2) ? dice_.pick({2U, 4U, 8U}) : 0;
    style_.stalls = allows(FaultType::slow_disk) && dice_.one_in(6) ? 6 : 0;
    style_.crowds = description_.byzantine ? 6 : 0;
    style_.insistence = dice_.pick({0U, 0U, 6U});
    style_.administration = dice_.pick({0U, 0U, 8U, 8U, 8U});
    // A further accident usually spoils what another one has prepared, so half of the walks have
    // none.
    if (!chance_of(4)) {
      style_.variety = 2;
      style_.keeps = style_.backlog = 3;
      style_.favourite = dice_.pick({0U, 0U, 4U});
      style_.stale = dice_.pick({2U, 6U, 8U});
      style_.requests = dice_.pick({4U, 7U, 8U});
      style_.reads = dice_.pick({0U, 2U, 8U});
      style_.delays = uses(Strategy::priorities, 2) ? dice_.pick({2U, 6U}) : 0;
      style_.slow_disks = dice_.one_in(4) ? dice_.pick({2U, 6U}) : 0;
      if (dice_.one_in(4)) style_.crowds = 4;
      style_.administration /= 2;
    }
    if (style_.administration > 0) draw_administration();
    if (plan_.kinds.empty()) style_.variety = 2;  // every kind of step counts as rare
    style_.favourite_kind = draw_kind(dice_, plan_.kinds);
  }

  // At least one of the protocol's kinds of administration.
  void draw_administration() {
    guided::Names kinds;
    for (const std::string& type : description_.administration) {
      const std::string kind(hosted::administration_kind(type));
      if (std::ranges::count(strategies_.without, kind) + std::ranges::count(kinds, kind) == 0)
        kinds.push_back(kind);
    }
    if (kinds.empty()) return;
    kinds = draw_some(kinds, dice_.between(1, static_cast<std::uint32_t>(kinds.size())));
    changes_voters_ = std::ranges::count(kinds, hosted::membership) > 0;
    for (const std::string& type : description_.administration) {
      if (std::ranges::count(kinds, hosted::administration_kind(type)) > 0)
        style_.administered.push_back(type);
    }
  }

  void draw_separation() {
    guided::FaultTypes separations = allowed({FaultType::partition, FaultType::cut, FaultType::clog,
                                              FaultType::lose, FaultType::crash, FaultType::pause});
    if (!restarts_) std::erase(separations, FaultType::crash);
    if (separations.empty()) return;
    // A loss happens as a message is sent, and so spares the late messages of earlier turns.
    if (allows(FaultType::lose) && allows(FaultType::delay) && uses(Strategy::priorities, 5)) {
      style_.holds_answers = true;
      style_.backlog = 6;
      // Other accidents would rarely let the same node ask again.
      style_.stalls = 0;
      if (dice_.one_in(2)) style_.reboots = 0;
      if (dice_.one_in(2)) {
        style_.administered.clear();
        changes_voters_ = false;
      }
      style_.separation = FaultType::lose;
      return;
    }
    style_.separation =
        chance_of(style_.variety * 2) ? dice_.pick(separations) : separations.front();
  }

  // Mostly sizes at which two quorums share a single node. If the voters change, an even number of
  // them is a single change away from that.
  void draw_size() {
    const hosted::Fuzzing& fuzzing = description_.fuzzing;
    std::uint32_t nodes = 3;
    if (survives_treason(attacks_)) {
      while (nodes < fuzzing.max_nodes && tolerated_traitors(task_.protocol.format, nodes) == 0)
        ++nodes;
      nodes += dice_.one_in(8) ? 1 : 0;
    } else {
      const std::uint32_t two = fuzzing.needs_majority ? 0 : 3;
      // Only with five nodes can other leaders work without both the asker and the answerer.
      const std::uint32_t five = style_.holds_answers ? 3 : 1;
      const std::size_t size = changes_voters_ ? dice_.weighted({0, 1, 4, 2 * five})
                                               : dice_.weighted({two, 8, 1, 4 * five});
      nodes = 2 + static_cast<std::uint32_t>(size);
    }
    nodes = std::clamp(nodes, fuzzing.min_nodes, fuzzing.max_nodes);
    scenario_["nodes"] = sketch.stage.nodes = nodes;
    if (!hosted::has_initial_voters(description_)) return;
    if (scenario_.contains("config")) scenario_["config"].erase(hosted::initial_voters);
    if (changes_voters_ && nodes > 1 && chance_of(nodes == 4 ? 2 : 5))
      scenario_["config"][hosted::initial_voters] = nodes - 1;
  }

  // Only a protocol that tolerates any clock is safe whenever its timers fire.
  bool may_fire_timers() {
    const auto& byzantine = description_.byzantine;
    const bool never_rests = byzantine && byzantine->progress == byzantine::Progress::continuous;
    const bool has_own_clients = description_.service && description_.service->open_clients;
    if (!allows(FaultType::clock) || plan_.is_restless || never_rests || has_own_clients)
      return false;
    if (task_.has_fixed_timing) return false;
    if (!scenario_.contains("limits") && hosted::declared_limits(description_).is_null())
      return true;
    Draft limited{scenario_, sketch.faults};
    add_declared_limits(limited.settings, limited.faults, task_.protocol.format);
    return !read_draft("walk", limited).limits->bounds_time();
  }

  [[nodiscard]] Duration longest_walk() const {
    const Duration turn = (pace_ + milliseconds(1)) * 8 + style_.reconnection + style_.hop * 200;
    return turn * (max_turns + 1);
  }

  void begin_hosted() {
    Stage& stage = sketch.stage;
    style_.fires_timers = may_fire_timers() && !chance_of(style_.variety / 2);
    const Duration brief = instant * (pace_ < milliseconds(100) ? 4 : 20);
    style_.hop = style_.fires_timers ? brief : instant * (hop_.ns() / 8'000 * 4);
    style_.sync = style_.hop / 4;
    if (style_.holds_answers && !style_.fires_timers) style_.reads = 8;
    if (const auto& connections = description_.connections)
      style_.reconnection = connections->detect_within + connections->reopen_within;
    scenario_["duration"] = to_text(longest_walk());

    scenario_.erase("disk");
    if (description_.durable && !hosted::is_synchronous(description_))
      scenario_["disk"]["latency"] = to_text(style_.sync);
    const std::string hop = to_text(style_.hop);
    scenario_["network"] = {{"latency", chance_of(style_.variety * 2)
                                            ? "uniform " + to_text(style_.hop / 8) + ".." + hop
                                            : hop}};
    stage.fifo = !allows(FaultType::reorder) || description_.connections;
    if (stage.fifo) scenario_["network"]["ordering"] = "fifo";
    if (allows(FaultType::duplicate) && !stage.fifo && style_.variety > 0 &&
        uses(Strategy::duplicates, 6)) {
      scenario_["network"]["duplicate"] = "1/3";
      scenario_["network"]["duplicate_by"] = to_text(style_.hop * dice_.pick({20, 300}));
    }
    if (survives_treason(attacks_) && !dice_.one_in(4)) draw_culprits(dice_, stage);
    if (has_culprits(stage)) guided::add_dense_traitors(sketch, task_.protocol, strategies_);
    if (guided::accepts_probes(description_)) stage.clients = 0;
    if (stage.clients > 0 || (strategies_.needs_clients && description_.service)) draw_clients();
    add_declared_limits(scenario_, sketch.faults, task_.protocol.format);
  }
  bool chance_of(std::uint32_t eighths) { return dice_.below(8) < eighths; }

  // Each client has a few operations in each turn.
  void draw_clients() {
    const Duration think = style_.fires_timers ? style_.hop * 30 : pace_ / 2;
    sketch.stage.clients = dice_.pick({2U, 3U});
    hosted::draw_clients(sketch, think);
    if (!style_.fires_timers) return;
    Json& load = scenario_["workload"];
    load["attempt_timeout"] = to_text(style_.hop * 20);
    load["timeout"] = to_text(style_.hop * 200);
    load["backoff"] = to_text(style_.hop) + ".." + to_text(style_.hop * 8);
  }

  // The settings, the clients and the traitors are those of a broad run.
  void begin_built_in() {
    if (!attacks_.chooses_culprits && survives_treason(attacks_) && !has_culprits(sketch.stage))
      draw_culprits(dice_, sketch.stage);
    draft_faults(sketch, attacks_);
    std::erase_if(sketch.faults, [](const DraftFault& fault) {
      return !fault.has(FaultKey::at) || !is_treason(fault);
    });
    sketch.calm = std::max(sketch.calm, pace_ * 4 * style_.turns);
    draft_workload(sketch, attacks_);
    draft_expectations(sketch, attacks_);
    if (!can_compose(sketch.stage, attacks_) || !uses(Strategy::composing, 2)) return;
    std::erase_if(sketch.faults, is_treason);
    add_composing_traitors(sketch, pace_);
  }

  Draft finish_built_in() {
    // The workload was drawn for the earlier duration.
    const Duration drawn = parse_duration(scenario_["duration"].get<std::string>()).value();
    const Duration walked = std::max(sketch.calm, latest_start()) + pace_ * 4;
    scenario_["duration"] = to_text(std::max(drawn, walked));
    return in_reading_order(sketch.release());
  }

  [[nodiscard]] bool may_check_liveness() const {
    return is_hosted_ && task_.budget == Budget::majority &&
           (description_.fuzzing.recovers_within || description_.byzantine);
  }

  // Such a walk is run a second time, and a service then also needs clients. A branch decides this
  // for itself.
  [[nodiscard]] bool draws_liveness() const {
    const std::uint64_t rarity = description_.service ? 10 : description_.checks ? 4 : 2;
    return may_check_liveness() && mix_seed(task_.recipe.seed, 0x6C697665) % rarity == 0;
  }

  // The nodes that are left must recover without the others, which are often those that know most.
  Draft finish_hosted(bool checks_liveness, std::vector<std::uint32_t> nodes) {
    sketch.calm = std::max(sketch.calm, latest_start() + instant);
    if (checks_liveness && sketch.stage.culprits.empty() && !dice_.one_in(4)) {
      sketch.calm = sketch.calm + instant * 4;  // after the last restart
      if (dice_.one_in(2)) dice_.shuffle(nodes);
      // Recovery is required only if every kind of machine keeps enough nodes.
      for (const NodeKind& kind : sketch.stage.kinds) {
        std::uint32_t seen = 0;
        std::vector<std::uint32_t> kept;
        for (const std::uint32_t node : nodes) {
          if (!kind.has(NodeId(node)) || ++seen <= spare_nodes(kind)) kept.push_back(node);
        }
        nodes = std::move(kept);
      }
      for (const std::uint32_t node : nodes) {
        if (can_lose_node() && !dice_.one_in(8))
          add_timed(DraftFault::at(sketch.calm), FaultType::crash,
                    Parameters::only(node_name(node)));
      }
    }
    guided::Recipe recipe = task_.recipe;
    recipe.pace = recipe.timeout = pace_;
    return guided::finish_dense(task_.protocol, recipe, strategies_, sketch.release(),
                                sketch.calm + instant, checks_liveness);
  }

  Duration latest_start() {
    Duration latest;
    for (const DraftFault& fault : sketch.faults) {
      if (!fault.has(FaultKey::random)) latest = std::max(latest, fault.start());
    }
    return latest;
  }

  const Task& task_;
  const Plan& plan_;
  const bool is_hosted_ = task_.protocol.format.definition != nullptr;
  Json& scenario_ = sketch.scenario;
  Style style_;
  bool changes_voters_ = false;
};

}  // namespace

Result perform(const Task& task, const RunOptions& options) {
  const Plan plan = Plan::from(task.recipe.parent);
  std::optional<Walk> walk;
  Draft start = task.draw(
      plan.root, [&](std::uint64_t seed) { return walk.emplace(task, plan, seed).start(); });
  return walk.value().perform(std::move(start), options);
}

void try_start(const Task& task) {
  const Plan plan{task.recipe.seed};
  (void)task.draw(plan.root, [&](std::uint64_t seed) { return Walk(task, plan, seed).start(); });
}

}  // namespace lockstep::sim::walk
