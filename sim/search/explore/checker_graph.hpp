// The distinct states of a protocol's checker. The checker's state is part of the state of the
// search, so two paths merge only if no invariant can tell them apart.
#pragma once

#include <deque>
#include <set>

#include "sim/search/explore/node_graph.hpp"

namespace lockstep::sim::explore {

struct Checked {
  Id after = 0;  // meaningless if there are violations
  std::vector<Violation> violations;
};

// The checker's state at the start has the number 0. All functions need Model's lock.
class CheckerGraph {
 public:
  CheckerGraph(const Scenario& scenario, DirectedWorld& world, const NodeGraph& nodes,
               const std::vector<Id>& initial_nodes);

  const Checked& check_step(Id checker, const Step& step);
  [[nodiscard]] std::vector<Violation> check_end(Id checker, const std::vector<Id>& nodes);
  // Whether an idle step would leave the checker as it is.
  [[nodiscard]] bool ignores(Id checker, const Step& step) const;

  [[nodiscard]] const CheckedRules& rules() const { return rules_; }
  [[nodiscard]] const std::vector<std::string>& unchecked() const { return unchecked_; }
  [[nodiscard]] const std::set<std::string>& witnesses() const { return witnesses_; }
  [[nodiscard]] Id size() const { return keys_.size(); }

 private:
  struct Entry {
    std::unique_ptr<Checker> checker;
    // Both are empty for a checker that sees only the latest step.
    std::vector<Id> nodes;
    std::vector<Id> outputs;  // the sequence of outputs so far, of the cluster or of each node
    Checked passed = {};
  };

  void classify_rules(const Scenario& scenario);
  const Checked& compute(const Entry& before, const Step& step);
  std::vector<Violation> show(Checker& checker, const Step& step) const;
  std::vector<Violation> violations_in(Checker& checker, const std::function<void()>& call) const;
  const Checked& add(Entry entry);

  const Scenario& scenario_;
  const Exploration& plan_;
  DirectedWorld& world_;
  const NodeGraph& nodes_;
  CheckedRules rules_;
  std::vector<std::string> unchecked_;
  std::set<std::string> witnesses_;
  std::deque<Entry> entries_;
  std::deque<Checked> failed_;
  Interned keys_, sequences_;
  std::unordered_map<std::uint64_t, const Checked*> known_steps_;
  std::unordered_map<std::string, const Checked*> known_clusters_;
};

}  // namespace lockstep::sim::explore
