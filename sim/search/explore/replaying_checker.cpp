#include "sim/search/explore/replaying_checker.hpp"

#include "sim/scenario/formats.hpp"

namespace lockstep::sim::explore {
namespace {

class ReplayingChecker final : public Checker {
 public:
  explicit ReplayingChecker(const Scenario& scenario) : scenario_(scenario) {}

  CheckedRules rules() const override {
    CheckedRules rules{.partly = scenario_.format->rules};
    // The simulator checks these itself.
    for (const char* rule :
         {"internal check", "recovery", "linearizability", "steady leader", "follower left behind"})
      std::erase(rules.partly, rule);
    if (plan_of(scenario_).check_end) return rules;
    for (const std::string& rule : scenario_.format->liveness_rules) std::erase(rules.partly, rule);
    return rules;
  }
  std::unique_ptr<Checker> copy() const override {
    return std::make_unique<ReplayingChecker>(*this);
  }
  std::string history() const override { return {}; }

  void stepped(Instant now, NodeId node, const FrozenMachine& machine) override {
    replay(now, [&](Checker& checker) { checker.stepped(now, node, machine); });
    path_.push_back({&machine, node, false});
  }
  void crashed(Instant now, NodeId node, const FrozenMachine& machine) override {
    replay(now, [&](Checker& checker) { checker.crashed(now, node, machine); });
    path_.push_back({&machine, node, true});
  }
  void finished(Instant now, const std::vector<const FrozenMachine*>& machines,
                const std::vector<EndpointSet>& groups) override {
    replay(now, [&](Checker& checker) { checker.finished(now, machines, groups); });
  }
  void judge_liveness(Instant now, const std::vector<const FrozenMachine*>& machines,
                      const std::vector<EndpointSet>& groups) override {
    replay(now, [&](Checker& checker) { checker.judge_liveness(now, machines, groups); });
  }

  std::vector<Violation>& violations() override { return violations_; }
  void add_witnesses(std::set<std::string>& seen) const override {
    seen.insert(witnesses_.begin(), witnesses_.end());
  }
  void add_signs(PremiseSigns& signs) const override { signs += signs_; }

 private:
  struct Shown {
    const FrozenMachine* machine;
    NodeId node;
    bool crashed;
  };

  void replay(Instant now, const std::function<void(Checker&)>& last) {
    visit_start(scenario_, [&](DirectedWorld& world) {
      const auto checker = world.checker();
      for (const auto& [machine, node, crashed] : path_)
        crashed ? checker->crashed(now, node, *machine) : checker->stepped(now, node, *machine);
      last(*checker);
      violations_ = checker->violations();
      checker->add_witnesses(witnesses_);
      checker->add_signs(signs_);
    });
  }

  const Scenario& scenario_;
  std::vector<Shown> path_;
  std::vector<Violation> violations_;
  std::set<std::string> witnesses_;
  PremiseSigns signs_;
};

}  // namespace

std::unique_ptr<Checker> make_replaying_checker(const Scenario& scenario) {
  return std::make_unique<ReplayingChecker>(scenario);
}

}  // namespace lockstep::sim::explore
