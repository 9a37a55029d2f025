// The distinct states of a protocol's checker. The checker's state is part of the state of the
// search, so two paths merge only if no invariant can tell them apart.
#pragma once

#include <deque>
#include <set>
#include <span>

#include "sim/search/explore/node_graph.hpp"

namespace lockstep::sim::explore {

struct Checked {
  Id after = 0;  // meaningless if there are violations
  std::vector<Violation> violations;
};

// A step that is taken in a state of the checker.
struct StepToCheck {
  Id checker = 0;
  const Step* step = nullptr;
};

// Thrown if CheckerGraph::check_together() fails. Only a search that checks one step at a time can
// tell which step is the cause.
struct BatchFailed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The checker's state at the start has the number 0. All functions need Model's lock.
class CheckerGraph {
 public:
  CheckerGraph(const Scenario& scenario, DirectedWorld& world, const NodeGraph& nodes,
               const std::vector<Id>& initial_nodes);

  const Checked& check_step(Id checker, const Step& step);
  // Has another process judge the new clusters in a few round trips. Returns the result of each
  // step that its cluster decides, and null for the others. REQUIRES: can_check_together().
  std::vector<const Checked*> check_together(std::span<const StepToCheck> steps);
  [[nodiscard]] bool can_check_together() const { return can_check_together_; }
  [[nodiscard]] std::vector<Violation> check_end(Id checker, const std::vector<Id>& nodes);
  // See Checker::judge_liveness. The result may also have violations of other rules.
  [[nodiscard]] std::vector<Violation> check_liveness(Id checker, const std::vector<Id>& nodes);
  // Whether an idle step would leave the checker as it is.
  [[nodiscard]] bool ignores(Id checker, const Step& step) const;

  [[nodiscard]] const CheckedRules& rules() const { return rules_; }
  [[nodiscard]] const std::vector<std::string>& unchecked() const { return unchecked_; }
  [[nodiscard]] const std::set<std::string>& witnesses() const { return witnesses_; }
  [[nodiscard]] const PremiseSigns& signs() const { return signs_; }
  [[nodiscard]] Id size() const { return keys_.size(); }

 private:
  struct Entry {
    std::unique_ptr<Checker> checker;
    Id cluster = 0;  // always 0 for a checker that sees only the latest step
    Checked passed = {};
  };
  struct Cluster {
    const Checked* result = nullptr;  // of every step that leads here, if the cluster decides it
    bool holds = false;               // the remote checks need not be asked about it again
    bool is_asked = false;            // by check_together()
  };
  // A copy of the checker that has been shown a step, but not yet been numbered.
  struct Shown {
    StepToCheck origin;
    Entry entry;
    std::vector<Violation> violations;
  };

  void classify_rules(const Scenario& scenario);
  [[nodiscard]] bool is_decided_by_cluster(const Step& step) const;
  Id cluster_after(const Entry& before, const Step& step);
  Id number_cluster();
  const Checked& compute(Id checker, const Step& step);
  [[nodiscard]] bool begin_question(const StepToCheck& one, Id cluster);
  void ask(std::vector<Shown>& questions);
  Shown show_to_copy(const StepToCheck& one, Id cluster, bool skips_remote_checks) const;
  const Checked& conclude(Shown shown);
  std::vector<Violation> show(Checker& checker, const Step& step) const;
  std::vector<Violation> violations_in(Checker& checker, const std::function<void()>& call) const;
  const Checked& add(Entry entry);
  std::vector<Violation> check_cluster(Id checker, const std::vector<Id>& nodes,
                                       decltype(&Checker::finished) judge);

  const Scenario& scenario_;
  const Exploration& plan_;
  DirectedWorld& world_;
  const NodeGraph& nodes_;
  CheckedRules rules_;
  std::vector<std::string> unchecked_;
  std::set<std::string> witnesses_;
  PremiseSigns signs_;
  std::deque<Entry> entries_;
  std::deque<Checked> failed_;
  Interned keys_, sequences_;
  std::unordered_map<std::uint64_t, const Checked*> known_steps_;
  // A row has the node states, and then the outputs so far, of the cluster or of each node.
  InternedRows rows_;
  std::vector<Id> row_;
  std::vector<Cluster> clusters_;  // by row
  bool can_check_together_ = false;
};

}  // namespace lockstep::sim::explore
