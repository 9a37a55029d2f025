#include "sim/world/random_faults/harms.hpp"

#include <algorithm>
#include <variant>

#include "sim/scenario/fault_limits.hpp"
#include "sim/scenario/fault_spec.hpp"

namespace lockstep::sim {
namespace {

Instant last_strike(const Fault& fault) {
  return fault.when == Fault::When::at ? fault.from : fault.until + fault.trigger.after;
}

// Its end has nothing to undo.
bool is_over_at_once(const FaultAction& action) {
  const FaultSpec& spec = spec_of(action);
  return spec.lasts == Lasts::no ||
         (spec.objection != nullptr && !spec.objection(action, true).empty());
}

Remedy remedy_in(const FaultAction& action) {
  const std::string key = key_of(action);
  for (const Remedy remedy : {Remedy::heal, Remedy::restart, Remedy::resume}) {
    if (key == key_of(remedy)) return remedy;
  }
  return Remedy::none;
}

// One fault that strikes for the last time at `at`, with what it does to whom.
class Damage {
 public:
  explicit Damage(const Scenario& scenario) : scenario_(scenario) {
    for (const NodeId node : scenario.down) down_.insert(node.value());
    remedies_.reserve(scenario.faults.size());
    for (const Fault& fault : scenario.faults) remedies_.push_back(remedy_in(fault.action));
  }

  Harms find() {
    Harms harms;
    if (scenario_.limits) harms.last = scenario_.limits->stable_from;
    const std::size_t count = scenario_.faults.size();
    for (std::size_t i = 0; i < count; ++i) add(i, harms);
    for (const auto node : whom_nothing(Remedy::restart, down_, Instant(), 0))
      harms.nodes.insert(node);
    return harms;
  }

 private:
  // Those of `nodes` that no later fault of the kind that helps reaches. `place`: faults before it
  // in the list come first at the same instant.
  [[nodiscard]] std::set<std::uint32_t> whom_nothing(Remedy remedy, std::set<std::uint32_t> nodes,
                                                     Instant after, std::size_t place) const {
    for (std::size_t i = 0; i < scenario_.faults.size() && !nodes.empty(); ++i) {
      if (!helps(i, remedy, after, place)) continue;
      if (remedy == Remedy::heal) return {};
      const auto lists = target_lists(scenario_.faults[i].action);
      for (const auto node : reach_of(lists.front(), scenario_.nodes).nodes) nodes.erase(node);
    }
    return nodes;
  }
  [[nodiscard]] bool helps(std::size_t i, Remedy remedy, Instant after, std::size_t place) const {
    const Fault& fault = scenario_.faults[i];
    if (remedy == Remedy::none || remedies_[i] != remedy) return false;
    const Instant at = fault.from;  // of several times the first is certain only for `at`
    return fault.when == Fault::When::at && (at > after || (at == after && i >= place));
  }
  // The first fault of the list, by time, that surely helps; the number of faults where none does.
  [[nodiscard]] std::size_t first_help(Remedy remedy, Instant after, std::size_t place) const {
    std::size_t first = scenario_.faults.size();
    for (std::size_t i = 0; i < scenario_.faults.size(); ++i) {
      if (!helps(i, remedy, after, place)) continue;
      if (first == scenario_.faults.size() ||
          scenario_.faults[i].from < scenario_.faults[first].from)
        first = i;
    }
    return first;
  }
  // Those that nothing helps afterwards, of all nodes.
  [[nodiscard]] std::set<std::uint32_t> not_helped(Remedy remedy, Instant after,
                                                   std::size_t place) const {
    std::set<std::uint32_t> all;
    for (std::uint32_t n = 1; n <= scenario_.nodes; ++n) all.insert(all.end(), n);
    return whom_nothing(remedy, std::move(all), after, place);
  }

  void add(std::size_t i, Harms& harms) const {
    const Fault& fault = scenario_.faults[i];
    const Instant at = last_strike(fault);
    harms.last = std::max(harms.last, at);
    const FaultSpec& spec = spec_of(fault.action);
    harms.late = harms.late + spec.aftermath.late(scenario_, fault);
    harms.calm = harms.calm || std::holds_alternative<Heal>(fault.action);
    harms.unclear = harms.unclear || !spec.aftermath.survivable(scenario_, fault.action);
    if (spec.corrupts == Corrupts::disk) return spoil(i, harms);
    // What strikes again, when a node writes or starts.
    const auto* disk = std::get_if<DiskFault>(&fault.action);
    if (disk != nullptr && disk->kind == DiskFault::Kind::fail_sync) return fail_sync(i, at, harms);
    const auto* crash = std::get_if<Crash>(&fault.action);
    if (crash != nullptr && crash->again > 0) return relapse(i, crash->again, at, harms);
    if (is_over_at_once(fault.action)) return;
    const Remedy remedy = spec.aftermath.undone_by;
    const bool undone = remedy == Remedy::heal ? first_help(remedy, at, i) < remedies_.size()
                                               : not_helped(remedy, at, i).empty();
    if (fault.lasts) {
      if (undone) return;
      if (ends_in_time(at + *fault.lasts, harms)) return;
    }
    if (undone) return;
    // Each strike may find another node in a role.
    const std::int64_t strikes = std::min<std::int64_t>(strikes_of(fault), scenario_.nodes);
    for (std::int64_t k = 0; k < strikes && harms.somebody < scenario_.nodes; ++k) {
      const auto before = harms.somebody;
      leave(i, remedy, at, harms);
      if (harms.somebody == before) break;
    }
  }

  // Whether what ends then ends within the run.
  bool ends_in_time(Instant end, Harms& harms) const {
    harms.last = std::max(harms.last, end);
    return end < Instant() + scenario_.duration;
  }

  // Whoever's disk was damaged is lost; of these a budget allows a minority.
  void spoil(std::size_t i, Harms& harms) const {
    const Fault& fault = scenario_.faults[i];
    const Reach reach = reach_of(target_lists(fault.action).front(), scenario_.nodes);
    const auto named = static_cast<std::int64_t>(reach.nodes.size());
    const std::int64_t most = named + reach.somebody * strikes_of(fault);
    const std::int64_t allowed =
        scenario_.spare_majority ? (scenario_.nodes - 1) / 2 : scenario_.nodes;
    harms.spoilt = static_cast<std::uint32_t>(std::min(allowed, harms.spoilt + most));
  }

  // The node ends with its next write, which a heal forestalls, and then it is down.
  void fail_sync(std::size_t i, Instant at, Harms& harms) const {
    const std::size_t heal = first_help(Remedy::heal, at, i);
    if (heal == scenario_.faults.size()) {
      harms.unclear = true;
      return;
    }
    const Instant latest = scenario_.faults[heal].from;
    const auto& lasts = scenario_.faults[i].lasts;
    // Its end strikes also where a restart came first, and was refused for what is on the disk.
    const bool ends = lasts && ends_in_time(latest + *lasts, harms);
    if (not_helped(Remedy::restart, latest, heal).empty()) return;
    if (!ends) leave(i, Remedy::restart, latest, harms, heal);
  }

  // Whatever starts it, it crashes again, so often.
  void relapse(std::size_t i, std::uint32_t again, Instant at, Harms& harms) const {
    const Duration down = *scenario_.faults[i].lasts;
    Instant start = at + down;
    for (const Fault& fault : scenario_.faults) {
      if (std::holds_alternative<Restart>(fault.action))
        start = std::max(start, last_strike(fault));
    }
    if (!ends_in_time(start + down * again, harms)) leave(i, Remedy::none, at, harms);
  }

  // `place`: of what happens at that instant.
  void leave(std::size_t i, Remedy remedy, Instant at, Harms& harms) const {
    leave(i, remedy, at, harms, i);
  }
  void leave(std::size_t i, Remedy remedy, Instant at, Harms& harms, std::size_t place) const {
    const FaultAction& action = scenario_.faults[i].action;
    const auto leaves = spec_of(action).aftermath.leaves;
    if (leaves != nullptr) return leaves(action, scenario_.nodes, harms);
    Reach reach = reach_of(target_lists(action).front(), scenario_.nodes);
    reach.nodes = whom_nothing(remedy, std::move(reach.nodes), at, place);
    // Somebody nobody can name is one of those that nothing helps.
    const auto left = not_helped(remedy, at, place);
    if (reach.somebody > 0 && left.size() < scenario_.nodes) {
      reach.nodes.insert(left.begin(), left.end());
      reach.somebody = 0;
    }
    harms.lose(reach);
  }

  const Scenario& scenario_;
  std::set<std::uint32_t> down_;
  std::vector<Remedy> remedies_;  // that each fault is
};

}  // namespace

void Harms::lose(const Reach& reach) {
  nodes.insert(reach.nodes.begin(), reach.nodes.end());
  somebody += reach.somebody;
  unclear = unclear || reach.clients || reach.rest;
}

void leaves_unclear(const FaultAction&, std::uint32_t, Harms& harms) { harms.unclear = true; }

Harms harms_of(const Scenario& scenario) { return Damage(scenario).find(); }

}  // namespace lockstep::sim
