// The distinct states of single nodes, and the steps between them. A search visits millions of
// states of the cluster but only thousands of node states, so each step is computed only once.
#pragma once

#include <atomic>
#include <map>
#include <optional>

#include "sim/hosted/choices.hpp"
#include "sim/search/explore/deadlines.hpp"
#include "sim/search/explore/start.hpp"
#include "sim/search/explore/tables.hpp"

namespace lockstep::sim::explore {

// Something that can happen to one node.
struct Input {
  enum class Kind : std::uint8_t { message, request, timer, sync, crash, wipe, restart };
  Kind kind = Kind::message;
  std::uint32_t node = 0;
  std::uint32_t from = 0;                // message: the sending endpoint
  std::uint32_t writes = 0;              // sync, crash: how many pending writes become durable
  const std::string* only_to = nullptr;  // message: the role that can receive it
  std::string event = {};                // empty for a crash, wipe or restart
  std::string name = {};                 // of the message, request or timer
  std::string text = {};                 // as in a schedule
  std::uint64_t guard = 0;    // with `only_to`: its bit in NodeState::guards_met, if it has one
  std::uint32_t deleted = 0;  // restart: how many of the oldest records are gone

  [[nodiscard]] std::uint64_t link() const { return pair_key(node, from); }
};

struct NodeState {
  struct Timer {
    Id input = 0;
    Instant at;
  };
  struct TimerChoice {
    Id input = 0;
    bool explored = false;  // the bounds let timers of this name fire
    bool allowed = false;   // and this node has firings left
  };

  // Derived from the members below.
  std::vector<TimerChoice> timer_choices;
  std::vector<Id> syncs, crashes;  // inputs, by the number of writes that become durable
  Id wipe = 0, restart = 0;
  std::string role;
  std::uint64_t term = 0, commit = 0;

  std::uint32_t node = 0;
  std::shared_ptr<const FrozenMachine> machine;  // null while the node is down
  Instant clock;                                 // advances only when a timer fires
  std::uint64_t incarnation = 0;
  std::uint32_t wiped = 0;
  bool can_start = true;
  std::map<std::string, Timer> timers;           // by the encoded timer
  std::map<std::string, std::uint32_t> firings;  // by name, for timers with a bound
  std::vector<Id> durable;                       // records
  std::vector<Id> writes;                        // records that are not durable yet
  std::uint64_t synced = 0;                      // records of this incarnation

  std::uint64_t guards_met = 0;  // derived: whether it plays each of the first roles in `only_to`
  // With `ordered_timers`, for the timers that the bounds let fire. `timer_choices` then leaves
  // out the timers that must wait for another one.
  std::shared_ptr<const Deadlines> deadlines;
  std::uint64_t deletable = 0;        // the oldest records, which the machine has released
  std::vector<Id> deleting_restarts;  // derived: the inputs that delete one of them, two and so on
};

struct StepResult {
  Id after = 0;
  bool idle = false;             // the node's state is unchanged, and there are no effects
  std::vector<Id> sent;          // inputs, in order
  std::string outputs;           // the request, replies and notices, which checks may look back at
  std::vector<Id> ended_timers;  // cancelled or set again; for cycles and deadlines only
  friend bool operator==(const StepResult&, const StepResult&) = default;
};

struct Step : StepResult {
  Id id = 0, before = 0, input = 0;
  Instant clock;
  // See ignored_messages.hpp.
  mutable std::atomic<bool> taken = false, dropped = false;
  mutable bool must_keep = false;
  std::unique_ptr<Violation> failure;            // the machine threw an exception
  std::shared_ptr<const FrozenMachine> machine;  // after the step; for a crash, before it
  hosted::Choices choices = {};                  // that the machine made
  const Step* alternative = nullptr;  // the same input with the next combination of choices
};

// Thrown if a repeated step has a different result.
struct NotDeterministic : std::runtime_error {
  using std::runtime_error::runtime_error;
};

[[noreturn]] void throw_two_results(const std::string& step, const char* circumstances);

// Throws ScenarioError if a step, which has had this many outcomes so far, has too many.
void limit_choices(const Scenario& scenario, const std::string& step, const hosted::Choices& latest,
                   std::size_t outcomes);

// Calls the protocol's code, and returns the violation if that code fails.
[[nodiscard]] std::optional<Violation> failure_of(const std::function<void()>& call);

// Any thread may look up a number. All other functions need Model's lock.
class NodeGraph {
 public:
  NodeGraph(const Scenario& scenario, DirectedWorld& world)
      : scenario_(scenario), plan_(plan_of(scenario)), world_(world) {}

  [[nodiscard]] const NodeState& state(Id id) const { return states_[id]; }
  [[nodiscard]] const Input& input(Id id) const { return inputs_[id]; }
  [[nodiscard]] const Step& step(Id id) const { return steps_[id]; }
  [[nodiscard]] Id state_count() const { return states_.size(); }
  [[nodiscard]] Id input_count() const { return inputs_.size(); }
  [[nodiscard]] Id step_count() const { return steps_.size(); }
  // Whether a node is down in any numbered state.
  [[nodiscard]] bool has_down_state() const { return has_down_state_; }

  Id add(Input input);
  Id add(NodeState state);
  Id add_initial(std::uint32_t node);
  // Returns the first of the step's alternatives. With `recompute`, remembered ones are repeated.
  const Step& step(Id state, Id input, bool recompute = false);
  // Null if step() has not computed it yet.
  [[nodiscard]] const Step* known_step(Id state, Id input) const;
  // Computes the step again, and throws NotDeterministic if the result differs.
  void repeat(const Step& first);
  // Takes the known step on `machine` itself, which must equal the machine of the step's state.
  // With null, `machine` begins as a copy of that one.
  // REQUIRES: the step is no crash, and did not fail.
  enum class Difference : std::uint8_t { none, state, effects };  // from the known result
  [[nodiscard]] Difference repeat_in_place(const Step& known,
                                           std::shared_ptr<FrozenMachine>& machine);

  // False for a program that does not even find two copies of one machine equal.
  [[nodiscard]] bool compares_machines() const { return compares_machines_; }
  [[nodiscard]] hosted::RandomUse random_use() const { return random_use_; }

  [[nodiscard]] std::string started_event_of(const NodeState& state, const Input& restart) const;

 private:
  void describe(Input& input) const;
  void add_choices(NodeState& state);
  // Returns the script for the step's next alternative, if it has one.
  std::optional<hosted::Choices> compute_with(const hosted::Choices& script, Step& step);
  void compute(Step& step, std::shared_ptr<FrozenMachine>& machine);
  void prepare(NodeState& state, Id input);
  void perform(const std::vector<EncodedEffect>& effects, NodeState& state, StepResult& step);
  void update_deadlines(NodeState& state, std::optional<Id> fired,
                        const std::vector<EncodedEffect>& effects, const StepResult& step) const;

  const Scenario& scenario_;
  const Exploration& plan_;
  DirectedWorld& world_;
  Numbered<NodeState> states_;
  Numbered<Input> inputs_;
  Numbered<Step> steps_;
  Interned records_, input_keys_;
  // Machines can be compared but not hashed, so the key has only their text.
  std::unordered_map<std::string, std::vector<Id>> similar_states_;
  std::unordered_map<std::uint64_t, Id> known_steps_;
  bool compares_machines_ = true;
  std::atomic<bool> has_down_state_ = false;
  hosted::RandomUse random_use_ = hosted::RandomUse::none;
};

}  // namespace lockstep::sim::explore
