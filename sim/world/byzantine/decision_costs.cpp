#include "sim/world/byzantine/decision_costs.hpp"

#include <algorithm>
#include <cmath>

#include "sim/scenario/formats.hpp"
#include "sim/world/channels.hpp"

namespace lockstep::byzantine {

const sim::FigureSpecs& decision_figures() {
  static const sim::FigureSpecs figures{
      {"time_per_decision_ms", sim::FigureKind::duration,
       "Time until the last decision of an honest node, divided by the number of decided slots"},
      {"rounds_per_decision", sim::FigureKind::number,
       "Rounds up to the highest in which an honest node sent until then, for each decided slot"},
      {"messages_per_decision", sim::FigureKind::number,
       "Messages that the honest nodes sent until then, for each decided slot"},
      {"bytes_per_decision", sim::FigureKind::bytes,
       "Encoded size of those messages, for each decided slot"}};
  return figures;
}

void DecisionCosts::decided(NodeId node) {
  Decider& decider = deciders_[node];
  if (decider.slots++ == 0 || decider.first_after_fault < host_.recovery.calm_since)
    decider.first_after_fault = host_.faults.world().now();
  has_decided_ = true;
}

void DecisionCosts::stepped(const StepSummary& step) {
  if (decisions_.is_faulty(step.instance.node)) return;
  before_step_ = {host_.channels->counts.sent, host_.channels->counts.bytes};
  totals_.round = std::max(totals_.round, step.round);
}

void DecisionCosts::step_ends() {
  if (!before_step_) return;
  totals_.messages += host_.channels->counts.sent - before_step_->messages;
  totals_.bytes += host_.channels->counts.bytes - before_step_->bytes;
  before_step_.reset();
  if (!std::exchange(has_decided_, false)) return;
  longest_gap_ = std::max(longest_gap_, host_.faults.world().now() - until_decision_.at);
  until_decision_ = totals_;
  until_decision_.at = host_.faults.world().now();
}

std::optional<Instant> DecisionCosts::resumed_at(const std::vector<NodeId>& nodes,
                                                 Instant since) const {
  Instant last = since;
  for (const NodeId node : nodes) {
    const auto found = deciders_.find(node);
    if (found == deciders_.end() || found->second.first_after_fault < since) return std::nullopt;
    last = std::max(last, found->second.first_after_fault);
  }
  return last;
}

// Whether the run ends while a decision is unusually late.
bool DecisionCosts::awaits_decision(const sim::Outcome& outcome) const {
  if (host_.faults.world().now() - until_decision_.at <= longest_gap_ * 2) return false;
  return host_.scenario.format->byzantine->progress == Progress::continuous ||
         std::isnan(outcome.figure("recovery_ms"));
}

void DecisionCosts::add_figures(sim::Outcome& outcome) const {
  const sim::ProtocolFormat& format = *host_.scenario.format;
  std::uint64_t slots = 0;
  for (const auto& [node, decider] : deciders_) slots = std::max(slots, decider.slots);
  const bool is_open = slots > 0 && awaits_decision(outcome);
  const auto& [messages, bytes, round, decided_at] = is_open ? totals_ : until_decision_;
  const Instant at = is_open ? host_.faults.world().now() : decided_at;
  const double rounds =
      round ? static_cast<double>(*round) - static_cast<double>(format.byzantine->first_round) + 1
            : NAN;
  const double totals[] = {at.since_start().milliseconds(), rounds, static_cast<double>(messages),
                           static_cast<double>(bytes)};
  for (std::size_t i = 0; i < std::size(totals); ++i) {
    const sim::FigureSpec& figure = decision_figures()[i];
    if (std::ranges::count(format.figures, figure) == 0) continue;
    outcome.figures.emplace_back(figure.name,
                                 slots == 0 ? NAN : totals[i] / static_cast<double>(slots));
    if (is_open && !std::isnan(totals[i])) outcome.lower_bounds.emplace_back(figure.name);
  }
}

}  // namespace lockstep::byzantine
