// What a protocol tells its picture, which the report and the debugger draw. A protocol that has a
// picture.js defines P::picture_facts(Facts&, const PicturedStep<Machine>&). The simulator calls it
// after each traced step of a node, and the trace keeps the facts that changed.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/machine.hpp"
#include "sim/world/trace/step.hpp"

namespace lockstep::sim {

// The facts that the simulator reads itself. All others are only for the protocol's script.
inline constexpr std::string_view picture_fact = "picture";  // the folder of the script
inline constexpr std::string_view leads_fact = "leads";      // "ID TERM" for each group it leads
inline constexpr std::string_view group_names_fact = "group_names";  // "ID NAME" for each group

template <class Machine>
struct PicturedStep {
  const Machine& machine;  // after the step
  const Event<typename Machine::Alphabet>& event;
  const Effects<typename Machine::Alphabet>& effects;
  Instant now, clock;  // the time of the run, and the node's own time
};

// The facts of one node. They outlast its restarts.
class Facts {
 public:
  using Values = std::vector<std::string>;

  // The fact holds until it is set again. Returns whether the values have changed.
  bool set(std::string_view name, Values values);
  // The fact is about this step alone.
  void add_event(std::string_view name, Values values);
  [[nodiscard]] std::vector<TracedFact> take_changes() { return std::exchange(changes_, {}); }

 private:
  std::map<std::string, Values, std::less<>> current_;
  std::vector<TracedFact> changes_;
};

template <class... Numbers>
[[nodiscard]] Facts::Values fact_numbers(Numbers... numbers) {
  return {std::to_string(numbers)...};
}

// Null if the step has not changed that fact.
[[nodiscard]] const TracedFact* find_fact(const TracedStep& step, std::string_view name);
// Whether the timeline needs the step for the leaders of groups.
[[nodiscard]] bool changes_groups(const TracedStep& step);
// Gives `next` those lasting facts of an earlier step of its node that it does not replace.
void inherit_facts(const TracedStep& earlier, TracedStep& next);

}  // namespace lockstep::sim
