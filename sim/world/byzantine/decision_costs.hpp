// The metrics that divide a run's time, rounds, messages and bytes by its decisions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/scenario/figures.hpp"
#include "sim/world/byzantine/decisions.hpp"
#include "sim/world/byzantine/engine.hpp"

namespace lockstep::byzantine {

// A protocol that has a metric of the same name keeps its own.
[[nodiscard]] const sim::FigureSpecs& decision_figures();

class DecisionCosts {
 public:
  // Both must outlive the object.
  DecisionCosts(const Host& host, const Decisions& decisions)
      : host_(host), decisions_(decisions) {}

  // These three are called in this order for each step, the first only for a new decision.
  void decided(NodeId node);
  void stepped(const StepSummary& step);
  void step_ends();

  // When the last of the nodes first decided at or after `since`. Earlier decisions do not count.
  [[nodiscard]] std::optional<Instant> resumed_at(const std::vector<NodeId>& nodes,
                                                  Instant since) const;
  void add_figures(sim::Outcome& outcome) const;

 private:
  [[nodiscard]] bool awaits_decision(const sim::Outcome& outcome) const;

  // Of the honest nodes.
  struct Totals {
    std::uint64_t messages = 0, bytes = 0;
    std::optional<std::uint64_t> round = {};
    Instant at = {};
  };
  struct Decider {
    std::uint64_t slots = 0;
    Instant first_after_fault;
  };

  const Host& host_;
  const Decisions& decisions_;
  std::map<NodeId, Decider> deciders_;
  Totals totals_, until_decision_;
  std::optional<Totals> before_step_;  // the run's counts, during the step of an honest node
  bool has_decided_ = false;           // in this step
  Duration longest_gap_;               // before a decision
};

}  // namespace lockstep::byzantine
