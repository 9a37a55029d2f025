#include "sim/hosted/isolation/comparison.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <span>
#include <sstream>

#include "core/text/to_text.hpp"
#include "core/wire/codec.hpp"
#include "sim/hosted/node_folders.hpp"

namespace lockstep::hosted {
namespace {

Comparison not_repeatable() {
  return {.reason = "the same inputs gave other outputs in a new process",
          .remedy =
              "keep the system's clock and randomness, and the state of earlier runs, out of "
              "the machines"};
}

std::string quoted_variables(const std::vector<std::string>& names) {
  constexpr std::size_t most = 8;
  const auto shown = std::span(names).first(std::min(names.size(), most));
  return fmt::format("'{}'{}", fmt::join(shown, "', '"), names.size() > most ? " and others" : "");
}

// The first word of the first line in which two checked states differ.
std::string differing_attribute(const std::string& first, const std::string& second) {
  std::istringstream firsts(first), seconds(second);
  std::string one, other;
  while (std::getline(firsts, one) && std::getline(seconds, other) && one == other) {
  }
  return one.substr(0, one.find(' '));
}

class Comparer {
 public:
  Comparer(ReplayScript recording, const Separable::Replayer& replayer, const Separable& protocol)
      : run_(std::move(recording)), replayer_(replayer), protocol_(protocol) {
    own_.resize(run_.machines.size());
    for (std::size_t i = 0; i < run_.inputs.size(); ++i) {
      const RecordedInput& input = run_.inputs[i];
      (input.kind == RecordedInput::corrupt ? corruptions_ : own_[input.subject]).push_back(i);
    }
    for (const RecordedMachine& machine : run_.machines) {
      Positions& own = own_[machine.number];
      if (run_.inputs[own.back()].kind == RecordedInput::destroy) continue;
      own.push_back(run_.inputs.size());
      run_.inputs.push_back({RecordedInput::destroy, machine.number});
    }
  }

  Comparison compare() {
    if (shares_a_folder())
      return {.reason = "twins use the same folder", .remedy = "run a scenario without twins"};
    NodeFolders folders;
    std::map<std::uint32_t, std::string> states;
    for (const RecordedMachine& machine : run_.machines) {
      const Positions positions = alone(machine);
      if (own_[machine.number].size() == 2) continue;  // it has taken no step
      const ReplayResult result = replay(positions, folders);
      if (result.matched < positions.size())
        return explain_output(machine, positions[result.matched], result);
      for (const auto& [number, state] : result.states) {
        if (!state.empty()) states[number] = state;
      }
    }
    return states.empty() ? Comparison() : compare_states(states);
  }

 private:
  using Positions = std::vector<std::size_t>;  // in the run's inputs, in ascending order

  [[nodiscard]] bool shares_a_folder() const {
    std::map<std::string, std::size_t> used_until;
    for (const RecordedMachine& machine : run_.machines) {
      const Positions& own = own_[machine.number];
      if (machine.folder.empty() || own.size() == 2) continue;
      if (std::exchange(used_until[machine.folder], own[own.size() - 2]) > own[1]) return true;
    }
    return false;
  }

  [[nodiscard]] Positions alone(const RecordedMachine& machine) const {
    const Positions& own = own_[machine.number];
    Positions merged;
    std::merge(own.begin(), own.end(), corruptions_.begin(),
               std::lower_bound(corruptions_.begin(), corruptions_.end(), own.back()),
               std::back_inserter(merged));
    return merged;
  }

  ReplayResult replay(const Positions& positions, NodeFolders& folders, bool with_names = false) {
    ReplayScript script{.machines = {}, .inputs = {}, .wants_variables = with_names};
    for (const std::size_t position : positions) {
      const RecordedInput& input = script.inputs.emplace_back(run_.inputs[position]);
      if (input.kind != RecordedInput::make) continue;
      RecordedMachine& machine = script.machines.emplace_back(run_.machines[input.subject]);
      if (machine.folder.empty()) continue;
      const auto entry = folder_numbers_.try_emplace(machine.folder, machine.number).first;
      machine.folder = folders.folder_of(machine.node, entry->second);
    }
    return replayer_(script);
  }

  ReplayResult replay_together(std::size_t inputs) {
    Positions positions(inputs);
    std::iota(positions.begin(), positions.end(), 0);
    NodeFolders folders;
    return replay(positions, folders, true);
  }

  // The node's earlier machines must fill its folder first.
  ReplayResult replay_again(const RecordedMachine& machine) {
    NodeFolders folders;
    for (const RecordedMachine& earlier : std::span(run_.machines).first(machine.number)) {
      if (!earlier.folder.empty() && earlier.folder == machine.folder)
        (void)replay(alone(earlier), folders);
    }
    return replay(alone(machine), folders);
  }

  [[nodiscard]] std::string name_of(const RecordedMachine& machine) const {
    const auto earlier = std::span(run_.machines).first(machine.number);
    const bool is_first = std::none_of(earlier.begin(), earlier.end(),
                                       [&](const auto& one) { return one.node == machine.node; });
    return display_name(machine.node) + (is_first ? "" : ", after a restart,");
  }

  [[nodiscard]] std::string advice(const ReplayResult& together) const {
    const std::string remedy = "keep state in the machine, and pass it on in messages or records";
    std::vector<std::string> names = protocol_.variable_names();
    if (!together.variables.empty()) {
      // A change behind a pointer or within a cache is invisible.
      std::erase_if(names, [&](const std::string& name) {
        return std::any_of(together.variables.begin(), together.variables.end(),
                           [&](const std::string& changed) { return changed.ends_with(name); });
      });
      return fmt::format("the run changed {}{}, which only simulated nodes share; {}",
                         quoted_variables(together.variables),
                         names.empty() ? "" : ", and perhaps " + quoted_variables(names), remedy);
    }
    return fmt::format("simulated nodes share global variables{}, but real nodes do not; {}",
                       names.empty() ? "" : ", such as " + quoted_variables(names), remedy);
  }

  Comparison explain_output(const RecordedMachine& machine, std::size_t position,
                            const ReplayResult& separate) {
    const RecordedInput& input = run_.inputs[position];
    const bool is_step = input.kind == RecordedInput::step;
    const std::size_t inputs = (is_step ? position : own_[machine.number].back()) + 1;
    const ReplayResult together = replay_together(inputs);
    if (together.matched < inputs) return not_repeatable();
    for (int repetition = 0; repetition < 2; ++repetition) {
      const ReplayResult again = replay_again(machine);
      if (again.matched != separate.matched || again.last_output != separate.last_output)
        return not_repeatable();
    }
    const std::string in_run =
        is_step
            ? fmt::format("at {}, on {}, its output was {}", to_text(input.now),
                          to_text(wire::decode<Event>(input.event).value()), together.last_output)
            : "it did not fail";
    return {.violation = fmt::format(
                "{} behaves differently in a process of its own: {}, but alone and with the same "
                "inputs the result is {}; {}",
                name_of(machine), in_run, separate.last_output, advice(together)),
            .node = machine.node};
  }

  // A check that reads shared state from the machines can hold although no output depends on it.
  Comparison compare_states(const std::map<std::uint32_t, std::string>& separate) {
    const ReplayResult together = replay_together(run_.inputs.size());
    if (together.matched < run_.inputs.size()) return not_repeatable();
    for (const auto& [number, state] : together.states) {
      const auto own = separate.find(number);
      if (own == separate.end() || own->second == state) continue;
      const RecordedMachine& machine = run_.machines[number];
      // A state that is not repeatable, such as an address, shows nothing.
      const ReplayResult again = replay_again(machine);
      if (again.states.empty() || again.states[0].second != own->second) continue;
      if (!protocol_.reports_checked_state()) {
        return {.warning = fmt::format(
                    "{} has the same outputs but another state in a process of its own, so a check "
                    "that reads this state may be wrong; {}",
                    name_of(machine), advice(together))};
      }
      return {.violation = fmt::format(
                  "{} has another value of '{}', which a check reads, in a process of its own; {}",
                  name_of(machine), differing_attribute(state, own->second), advice(together)),
              .node = machine.node};
    }
    return {};
  }

  ReplayScript run_;
  const Separable::Replayer& replayer_;
  const Separable& protocol_;
  std::vector<Positions> own_;  // by machine: `make`, its steps and `destroy`
  Positions corruptions_;
  std::map<std::string, std::uint32_t> folder_numbers_;  // by the folder in the run
};

}  // namespace

Comparison compare_with_separate_machines(ReplayScript recording,
                                          const Separable::Replayer& replayer,
                                          const Separable& protocol) {
  return Comparer(std::move(recording), replayer, protocol).compare();
}

}  // namespace lockstep::hosted
