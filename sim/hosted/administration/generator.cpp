#include "sim/hosted/administration/generator.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/random.hpp"
#include "sim/hosted/administration/requests.hpp"
#include "sim/hosted/definition.hpp"
#include "sim/scenario/formats.hpp"

namespace lockstep::hosted {
namespace {

using sim::DraftFault;
using sim::FaultKey;
using sim::Json;

std::uint32_t voters_at_start(const Json& config, std::uint32_t nodes) {
  const std::uint32_t count = config.is_object() ? config.value(initial_voters, 0U) : 0U;
  return count == 0 ? nodes : std::min(count, nodes);
}

bool has_request(const DraftFault& fault, const Description& description, std::string_view kind) {
  return std::ranges::any_of(description.administration, [&](const std::string& request) {
    return fault.name() == request && administration_kind(request) == kind;
  });
}

class Administrator {
 public:
  Administrator(sim::DraftSketch& sketch, Duration from, Duration until)
      : sketch_(sketch), from_(from), until_(until), previous_(from) {
    const std::uint32_t count =
        voters_at_start(sketch.scenario.value("config", Json()), sketch.stage.nodes);
    for (std::uint32_t node = 1; node <= count; ++node) voters_.insert(node);
    // A continued run keeps its parent's seed, and so the same node.
    const std::uint64_t seed = sketch.scenario["seed"].get<std::uint64_t>();
    kept_ = 1 + static_cast<std::uint32_t>(mix_seed(seed, 0x6B657074) % count);
    for (const DraftFault& fault : sketch.faults) note_times(fault);
  }

  // Swarm selection: each type of request is on or off for the whole window.
  void add_all() {
    std::vector<std::string> requests = description_.administration;
    std::erase_if(requests, [&](const std::string&) { return dice_.one_in(2); });
    if (std::ranges::count(requests, "compact") > 0 && dice_.one_in(2)) add_regular_compaction();
    if (requests.empty()) return;
    std::vector<Duration> times(dice_.pick({2U, 4U, 8U, 16U}));
    for (Duration& at : times) at = previous_ = draw_time();
    std::ranges::sort(times);
    for (const Duration at : times) {
      const std::string& type = dice_.pick(requests);
      add_request(at, type, draw_receiver(type));
    }
  }

  void add_request(Duration at, const std::string& type, const std::string& who) {
    Json request{{"who", who}};
    if (type == "add_voter" || type == "remove_voter") {
      const std::uint32_t node = draw_change(type == "add_voter");
      if (node == 0) return;
      request["node"] = sim::node_name(node);
    } else if (type == "transfer_leadership") {
      request["to"] = draw_name();
    } else if (type == "change_voters" && !draw_joint_change(request)) {
      return;
    }
    DraftFault fault = DraftFault::at(at);
    fault.set_action(type, sim::Parameters(std::move(request)));
    add_fault(std::move(fault));
  }

 private:
  void note_times(const DraftFault& fault) {
    const auto start = fault.time(FaultKey::at);
    if (!start) return;
    if (*start >= from_) fault_times_.push_back(*start);
    const auto length = fault.time(FaultKey::length);
    if (length && *start + *length >= from_) fault_times_.push_back(*start + *length);
  }

  // A request is most at risk while another one is in progress, or when a fault begins or ends.
  Duration draw_time() {
    const Duration hop = description_.fuzzing.latency;
    Duration at = from_ + ((until_ - from_) / 1000 * dice_.below(1000));
    Duration near = at;
    if (dice_.one_in(4)) {
      near = previous_ + dice_.duration(hop / 4, hop * 16);
    } else if (!fault_times_.empty() && dice_.one_in(3)) {
      near = dice_.pick(fault_times_);
      near = near - dice_.duration(hop / 16, hop * 4);
    }
    if (near >= from_ && near < until_) at = near;
    return std::max(from_, Duration(at.ns() / 1000 * 1000));
  }

  // Real deployments compact by a schedule, on every node.
  void add_regular_compaction() {
    const Duration period = (until_ - from_) / dice_.pick({4, 8, 16, 32});
    if (period < milliseconds(1)) return;
    DraftFault fault;
    fault.set(FaultKey::every, milliseconds(period.ns() / 1'000'000));
    fault.set(FaultKey::from, from_);
    fault.set(FaultKey::until, until_);
    fault.set_action("compact", sim::Parameters::only("all"));
    add_fault(std::move(fault));
  }

  bool draw_joint_change(Json& request) {
    std::set<std::uint32_t> changed{0};
    for (std::uint32_t count = dice_.between(1, 3); count > 0; --count) {
      const bool adds = dice_.one_in(2);
      const std::uint32_t node = draw_change(adds);
      if (changed.insert(node).second)
        request[adds ? "add" : "remove"].push_back(sim::node_name(node));
    }
    return changed.size() > 1;
  }

  // A node to add or to remove, or 0. Any earlier request may have failed, so some repeat a change.
  std::uint32_t draw_change(bool adds) {
    const bool repeats = dice_.one_in(4);
    std::vector<std::uint32_t> candidates;
    for (std::uint32_t node = 1; node <= sketch_.stage.nodes; ++node) {
      if (node != kept_ && (repeats || voters_.contains(node) != adds)) candidates.push_back(node);
    }
    if (candidates.empty()) return 0;
    const std::uint32_t node = dice_.pick(candidates);
    voters_.erase(node);
    if (adds) voters_.insert(node);
    return node;
  }

  // A node that is named may be a follower, or a leader that has been deposed.
  std::string draw_receiver(const std::string& type) {
    if (dice_.one_in(4)) return draw_name();
    const bool knows_leader = std::ranges::count(description_.roles, "leader") > 0;
    return !knows_leader || (type == "compact" && dice_.one_in(2)) ? "all" : "leader";
  }
  std::string draw_name() { return sim::node_name(dice_.between(1, sketch_.stage.nodes)); }

  // Keeps the faults in the order of their times, for the reader.
  void add_fault(DraftFault fault) {
    const auto later = std::ranges::find_if(sketch_.faults, [&](const DraftFault& other) {
      return !other.has(FaultKey::random) && other.start() > fault.start();
    });
    sketch_.faults.insert(later, std::move(fault));
  }

  sim::DraftSketch& sketch_;
  sim::Dice& dice_ = sketch_.dice;
  const Description& description_ = sketch_.stage.format->definition->description();
  Duration from_, until_, previous_;
  std::vector<Duration> fault_times_;
  std::set<std::uint32_t> voters_;  // if all requests so far succeed
  std::uint32_t kept_ = 1;          // is never removed, so that a voter remains
};

}  // namespace

void draw_initial_voters(sim::Sketch& sketch) {
  const std::uint32_t nodes = sketch.stage.nodes;
  if (!has_initial_voters(sketch.stage.format->definition->description())) return;
  if (sketch.scenario.contains("config")) sketch.scenario["config"].erase(initial_voters);
  if (nodes < 2 || !sketch.dice.one_in(4)) return;
  sketch.scenario["config"][initial_voters] = sketch.dice.between((nodes + 1) / 2, nodes - 1);
}

void draw_administration(sim::DraftSketch& sketch, Duration from, Duration until) {
  if (sketch.stage.format->definition->description().administration.empty()) return;
  if (from < until) Administrator(sketch, from, until).add_all();
}

void draw_administration_request(sim::DraftSketch& sketch, Duration at, const std::string& type,
                                 const std::string& who) {
  Administrator(sketch, at, at).add_request(at, type, who);
}

void end_administration(sim::DraftSketch& sketch) {
  const Description& description = sketch.stage.format->definition->description();
  if (!changes_voters(description)) return;
  const auto is_change = [&](const DraftFault& one) {
    return has_request(one, description, membership);
  };
  if (std::ranges::any_of(sketch.faults, is_change) ||
      sketch.scenario.value("config", Json()).contains(initial_voters)) {
    sketch.faults.emplace_back(DraftFault::at(sketch.calm))
        .set_action(stop_removed, sim::Parameters::only("all"));
  }
}

void remove_administration(sim::Draft& draft, const Description& description,
                           std::string_view kind) {
  const bool fixes_voters = kind == membership && changes_voters(description);
  if (fixes_voters && draft.settings.contains("config"))
    draft.settings["config"].erase(initial_voters);
  std::erase_if(draft.faults, [&](const DraftFault& fault) {
    return has_request(fault, description, kind) || (fixes_voters && fault.name() == stop_removed);
  });
}

bool voters_can_recover(const sim::Scenario& scenario, bool loses_nodes) {
  const Description& description = definition_of(scenario)->description();
  if (!changes_voters(description)) return true;
  bool may_differ =
      has_initial_voters(description) &&
      voters_at_start(Json::parse(config_of(scenario)), scenario.nodes) < scenario.nodes;
  bool stops_removed = false;
  for (const sim::Fault& fault : scenario.faults) {
    const auto* tell = std::get_if<sim::Tell>(&fault.action);
    if (tell == nullptr) continue;
    const std::string type = request_of(tell->verb).type;
    may_differ = may_differ || administration_kind(type) == membership;
    stops_removed = stops_removed || type == stop_removed;
  }
  return !may_differ || (stops_removed && !loses_nodes);
}

}  // namespace lockstep::hosted
