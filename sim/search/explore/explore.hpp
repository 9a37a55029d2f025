// Bounded exhaustive search: tries every order of steps that a scenario's key `explore` allows.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "sim/search/explore/transitions.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim::explore {

struct Counts {
  std::uint64_t states = 0;       // distinct ones
  std::uint64_t transitions = 0;  // including those to known states
  std::uint64_t expanded = 0;     // states whose moves have been tried
  std::uint64_t ends = 0;         // states that were checked as the end of a run
  std::uint32_t depth = 0;        // of the deepest expanded state, in transitions
};

struct Options {
  unsigned threads = 1;
  bool depth_first = false;  // on one thread; paths are then not the shortest
  bool recompute = false;    // see Transitions::Mode
  bool keep_going = false;   // look for violations of other rules after the first one
  // Called often, by one thread at a time. Returns why the search must stop, or an empty string.
  std::function<std::string(const Counts&)> poll = {};
  bool batches_checks = true;  // a Python protocol judges many clusters in one round trip
};

// A path to a violation or to a goal.
struct Finding {
  std::string name;  // of the rule or the goal
  std::string text;  // of the violation
  std::vector<std::string> schedule;
};

// What the search for livelocks has seen, apart from violations.
struct CycleCoverage {
  std::uint64_t states = 0;        // that lie on a fair cycle
  std::set<std::string> cut_by;    // the keys of the bounds that may hide a cycle
  std::set<std::string> unsteady;  // conditions that keep turning true and false on a fair cycle
};

struct Report {
  enum class Verdict : std::uint8_t { complete, violation, stopped, undecided };
  [[nodiscard]] Verdict verdict() const {
    if (!violations.empty()) return Verdict::violation;
    if (!stopped.empty()) return Verdict::stopped;
    return undecided.empty() ? Verdict::complete : Verdict::undecided;
  }

  std::string stopped;              // the reason, if the search did not finish
  std::vector<Finding> violations;  // one for each rule, the shortest first; each was replayed
  std::vector<Finding> goals;
  std::set<std::string> witnesses;
  std::vector<std::string> unreached;  // what the scenario requires, but the search did not see

  Counts counts;
  Cuts cuts;
  std::uint64_t node_states = 0, machine_steps = 0, checker_states = 0;
  std::set<std::string> timers;  // the names of all that were set
  CheckedRules rules;
  std::vector<std::string> unchecked;

  std::string undecided = {};             // the reason, if the search finished but judged nothing
  std::vector<std::string> caveats = {};  // what the verdict `complete` does not cover
  hosted::RandomUse random_use = hosted::RandomUse::none;
  bool decided = false;  // some node of a Byzantine protocol reported a decision
  CheckList checks = {};
  CycleCoverage cycles = {};
  PremiseSigns signs = {};  // besides `witnesses`
};

// Throws ScenarioError and NotDeterministic.
[[nodiscard]] Report explore(const Scenario& scenario, const Options& options = {});

}  // namespace lockstep::sim::explore
