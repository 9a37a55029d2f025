#include "sim/hosted/checks/standard_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "core/text/to_text.hpp"
#include "sim/check/state_key.hpp"
#include "sim/hosted/checks/declaration.hpp"
#include "sim/hosted/checks/monitor.hpp"
#include "sim/hosted/checks/ready_made_rules.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/byzantine/payload_fields.hpp"
#include "sim/world/evidence.hpp"
#include "sim/world/outcome.hpp"

namespace lockstep::hosted {
namespace {

constexpr Instant no_horizon(INT64_MAX);

std::unique_ptr<NoticeMonitor> declared_monitor(CheckDeclaration& declared, bool liveness) {
  if (declared.kind() == "consensus") return consensus_monitor(declared, liveness);
  if (declared.kind() == "log") return log_monitor(declared, liveness);
  if (declared.kind() == "election") return election_monitor(declared, liveness);
  if (declared.kind() == "broadcast") return broadcast_monitor(declared, liveness);
  if (declared.kind() == "raft") return raft_monitor(declared, liveness);
  declared.fail("does not exist; use consensus, log, election, broadcast or raft");
}

}  // namespace

std::string StandardCheck::gap() const {
  return fmt::format("the {} check had no notice '{}' of an honest node to judge", name,
                     notices.front());
}

bool StandardChecks::has_liveness() const {
  return std::any_of(all.begin(), all.end(), [](const auto& one) { return !one.liveness.empty(); });
}

bool StandardChecks::is_internal(std::string_view rule) const {
  return std::ranges::any_of(all, [&](const StandardCheck& one) {
    return one.is_raft && std::ranges::count(one.safety, rule) > 0;
  });
}

void StandardChecks::add_rules(sim::ProtocolFormat& format) const {
  for (const std::string& rule : format.rules) {
    if (has_rule(rule))
      throw std::invalid_argument("a ready-made check has the rule '" + rule + "'; rename yours");
  }
  for (const StandardCheck& one : all) {
    format.rules.insert(format.rules.end(), one.safety.begin(), one.safety.end());
    if (one.liveness.empty()) continue;
    format.rules.push_back(one.liveness);
    format.liveness_rules.push_back(one.liveness);
  }
}

void add_standard_check(Description& description, const JsonTree& declaration,
                        const std::vector<PayloadType>& notices) {
  CheckDeclaration declared(declaration, notices);
  StandardCheck added;
  added.name = declared.text("name", declared.kind());
  if (declared.flag("liveness")) added.liveness = added.name + " liveness";
  added.initial = declared_monitor(declared, !added.liveness.empty());
  added.is_raft = declared.kind() == "raft";
  declared.finish();
  added.notices = added.initial->notices();
  std::erase(added.notices, "");
  const auto describe = [&](const std::string& word) {
    description.sentences.emplace_back(added.name + " " + word,
                                       ready_made_rule(declared.kind(), word).sentence);
  };
  for (const std::string& rule : added.initial->rules()) {
    added.safety.push_back(added.name + " " + rule);
    describe(rule);
  }
  if (!added.liveness.empty()) describe("liveness");

  StandardChecks checks = description.checks ? *description.checks : StandardChecks();
  for (const StandardCheck& other : checks.all) {
    if (other.name == added.name) declared.fail("has the name of another check; set its 'name'");
  }
  checks.all.push_back(std::move(added));
  description.checks = std::make_shared<StandardChecks>(std::move(checks));
}

NoticeChecker::NoticeChecker(const Description& description, std::uint32_t nodes,
                             std::optional<Duration> recovers_within, const sim::NodeKinds& kinds)
    : description_(&description), kinds_(&kinds), nodes_(nodes), recovers_within_(recovers_within) {
  if (!description.checks) return;
  has_liveness_ = description.checks->has_liveness();
  for (const StandardCheck& one : description.checks->all) states_.push_back({&one, one.initial});
}

void NoticeChecker::ignore(const std::vector<std::string>& rules) {
  for (State& state : states_)
    state.ignores_liveness = std::ranges::find(rules, state.declared->liveness) != rules.end();
}

NoticeMonitor& NoticeChecker::State::writable() {
  if (monitor.use_count() > 1) monitor = monitor->clone();
  return *monitor;
}

static std::uint32_t type_bit(const std::vector<std::string>& types, std::string_view type) {
  return 1U << (std::ranges::find(types, type) - types.begin());
}

void NoticeChecker::read_notices(Instant now, NodeId node, const Effects& effects,
                                 std::vector<sim::Violation>& found) {
  if (!calm_since_) calm_since_ = now;
  if (faulty_.contains(node)) return;
  for (const Effect& effect : effects) {
    const auto* notify = std::get_if<Notify<Payload>>(&effect);
    if (notify == nullptr) continue;
    const Payload& notice = notify->notice;
    for (State& state : states_) {
      const std::vector<std::string>& types = state.declared->notices;
      if (std::find(types.begin(), types.end(), notice.type) == types.end()) continue;
      SeenNotice seen{now, node, notice.type, byzantine::body_of(notice), nodes_, faulty_};
      state.seen_types |= type_bit(types, notice.type);
      if (state.writable().noticed(seen)) ++state.judged;
      for (const auto& [rule, deed] : seen.violations)
        found.push_back(
            {state.declared->name + " " + rule, display_name(node) + " " + deed, node, now});
    }
  }
}

void NoticeChecker::crashed(NodeId node) {
  for (State& state : states_) state.writable().left(node);
}

void NoticeChecker::corrupted(NodeId node) {
  if (!states_.empty() && faulty_.insert(node).second) crashed(node);
}

bool NoticeChecker::has_recovered(const Groups& groups) const {
  const bool is_bounded = calm_since_ && recovers_within_;
  return missing(groups, is_bounded ? *calm_since_ + *recovers_within_ / 2 : no_horizon).empty();
}

bool NoticeChecker::can_progress_in(const Groups& groups) const {
  return !has_liveness_ ||
         std::ranges::any_of(groups, [this](const auto& group) { return can_progress(group); });
}

std::vector<sim::Violation> NoticeChecker::overdue(Instant now, const Groups& groups) const {
  auto found = missing(groups, recovers_within_ ? now - *recovers_within_ / 2 : no_horizon);
  for (sim::Violation& violation : found) violation.at = now;
  return found;
}

std::vector<sim::Violation> NoticeChecker::missing(const Groups& groups, Instant horizon) const {
  std::vector<sim::Violation> found;
  if (!has_liveness_) return found;
  for (const std::vector<std::uint32_t>& members : groups) {
    if (!can_progress(members)) continue;
    ConnectedNodes group;
    for (const std::uint32_t n : members) {
      const NodeId node(n + 1);
      std::set<NodeId>& honest = is_exempt(node) ? group.exempt : group.honest;
      (faulty_.contains(node) ? group.faulty : honest).insert(node);
    }
    if (group.honest.empty()) continue;
    for (const State& state : states_) {
      if (state.declared->liveness.empty() || state.ignores_liveness) continue;
      if (std::string what = state.monitor->missing(group, horizon); !what.empty())
        found.push_back({state.declared->liveness, std::move(what), nobody, {}});
    }
  }
  return found;
}

bool NoticeChecker::can_progress(const std::vector<std::uint32_t>& group) const {
  const auto has_enough = [&](const sim::NodeKind& kind) {
    const auto honest = std::ranges::count_if(group, [&](std::uint32_t n) {
      return kind.has(NodeId(n + 1)) && !faulty_.contains(NodeId(n + 1));
    });
    return kind.count == 0 || honest > (description_->fuzzing.needs_majority ? kind.count / 2 : 0);
  };
  return kinds_->empty() ? has_enough({"", 1, nodes_}) : std::ranges::all_of(*kinds_, has_enough);
}

bool NoticeChecker::is_exempt(NodeId node) const {
  const sim::NodeKind* const kind = sim::kind_of_node(*kinds_, node);
  const std::vector<MachineKind>& declared = description_->kinds;
  return kind != nullptr && std::ranges::any_of(declared, &MachineKind::checked) &&
         !declared.at(static_cast<std::size_t>(kind - kinds_->data())).checked;
}

void NoticeChecker::finished(const Groups& groups) {
  requires_progress_ =
      std::ranges::any_of(groups, [&](const auto& members) { return can_progress(members); });
}

std::vector<std::string> NoticeChecker::gaps() const {
  std::vector<std::string> sentences;
  for (const State& state : states_) {
    if (state.judged == 0) sentences.push_back(state.declared->gap());
  }
  return sentences;
}

void NoticeChecker::add_evidence(const sim::Scenario& scenario, sim::Outcome& outcome) const {
  for (const State& state : states_) {
    const bool has_gap = state.judged == 0 || outcome.decisions == 0U;
    outcome.decisions = has_gap ? 0 : outcome.decisions.value_or(0) + state.judged;
  }
  const std::string remedy = "add requests, or check that the nodes emit it";
  for (const State& state : states_) {
    const StandardCheck& declared = *state.declared;
    const bool has_liveness = !declared.liveness.empty();
    if (has_liveness && !requires_progress_ && outcome.checks.is_judged(declared.liveness))
      outcome.checks.skipped(declared.liveness, "too few honest nodes were connected at the end",
                             "restart the nodes, and end all faults with 'heal'");
    if (state.judged > 0) {
      // A rule about notices that the protocol has not emitted concerns an unused feature.
      for (const std::string& rule : state.monitor->rules()) {
        const std::string name = declared.name + " " + rule;
        const std::string_view premise = state.monitor->premise_of(rule);
        if (!premise.empty() && (state.seen_types & type_bit(declared.notices, premise)) == 0 &&
            std::ranges::count(outcome.violations, name, &sim::Violation::rule) == 0)
          outcome.checks.remove(name);
      }
      continue;
    }
    for (const std::string& rule : declared.safety)
      outcome.checks.skipped(rule, declared.gap(), remedy);
    if (has_liveness) outcome.checks.skipped(declared.liveness, declared.gap(), remedy);
    sim::judge_missing_decisions(scenario, declared.gap() + "; " + remedy, outcome);
  }
}

sim::CheckedRules NoticeChecker::checked_rules(sim::CheckedRules rules) const {
  using Inputs = sim::CheckedRules::Inputs;
  // With Inputs::cluster, the search would merge paths whose notices differ only in their order.
  if (!states_.empty() && rules.inputs == Inputs::cluster) {
    const bool has_own = !rules.always.empty() || !rules.at_end.empty() || !rules.partly.empty() ||
                         !description_->coverage.empty();
    rules.inputs = has_own ? Inputs::cluster_and_step : Inputs::step;
  }
  for (const State& state : states_) {
    const StandardCheck& declared = *state.declared;
    rules.always.insert(rules.always.end(), declared.safety.begin(), declared.safety.end());
    if (!declared.liveness.empty()) rules.at_end.push_back(declared.liveness);
  }
  return rules;
}

std::string NoticeChecker::history() const {
  std::string key;
  for (const State& state : states_) sim::append_key(key, faulty_, state.monitor->history());
  return key;
}

void NoticeChecker::add_witnesses(std::set<std::string>& witnesses) const {
  for (const State& state : states_) {
    if (state.judged > 0) witnesses.insert(state.declared->witness());
  }
}

}  // namespace lockstep::hosted
