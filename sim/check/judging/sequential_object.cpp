#include "sim/check/judging/sequential_object.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/consistency/accesses.hpp"
#include "sim/check/operations.hpp"
#include "sim/check/search.hpp"

namespace lockstep::sim::judging {
namespace {

bool only_reads(const SequentialObject& object, const HistoryOperation& operation) {
  return std::ranges::count(object.writes, operation.verb) == 0;
}

// A transition may cost a call to another process.
std::size_t most_states(std::size_t operations) { return 100'000 + 20 * operations; }

// Gives equal texts equal numbers, from 0.
class TextNumbers {
 public:
  std::uint32_t number(std::string text) {
    const auto [entry, is_new] =
        numbers_.try_emplace(std::move(text), static_cast<std::uint32_t>(texts_.size()));
    if (is_new) texts_.push_back(&entry->first);
    return entry->second;
  }
  [[nodiscard]] const std::string& text(std::uint32_t number) const { return *texts_[number]; }

 private:
  std::map<std::string, std::uint32_t> numbers_;
  std::vector<const std::string*> texts_;
};

// The object as a sim::Model, which computes each transition only once.
// If an operation may have several effects, a state of the search is the set of all possible ones.
class ObjectModel {
 public:
  struct Action {
    std::uint32_t request = 0;
    std::optional<std::uint32_t> result;  // none if the outcome is unknown
    bool reads = false;
    friend bool operator==(const Action&, const Action&) = default;
  };

  explicit ObjectModel(const SequentialObject& object) : object_(object) {}

  // The operation must outlive the model.
  Action action_of(const HistoryOperation& operation) {
    Action action{texts_.number(operation.verb + " " + operation.value), std::nullopt,
                  only_reads(object_, operation)};
    requests_.try_emplace(action.request, &operation);
    if (!consistency::is_acknowledged(operation)) return action;
    if (auto result = object_.result(operation)) action.result = texts_.number(*std::move(result));
    return action;
  }

  std::uint32_t initial() { return texts_.number(object_.initial); }
  std::optional<std::uint32_t> apply(std::uint32_t state, const Action& action) {
    next_.clear();
    if (const auto set = sets_.find(state); set != sets_.end()) {
      for (const std::uint32_t member : set->second) add_successors(member, action, next_);
    } else {
      add_successors(state, action, next_);
    }
    std::ranges::sort(next_);
    next_.erase(std::unique(next_.begin(), next_.end()), next_.end());
    if (next_.size() < 2) return next_.empty() ? std::nullopt : std::optional(next_.front());
    const std::uint32_t set = texts_.number(fmt::format("set {}", fmt::join(next_, " ")));
    if (sets_.try_emplace(set, next_).second) cost_ += 1 + next_.size() / 16;
    return set;
  }
  // Appends the single states to which the action can lead with its result.
  void add_successors(std::uint32_t state, const Action& action, std::vector<std::uint32_t>& next) {
    const auto [entry, is_new] = transitions_.try_emplace({state, action.request});
    if (is_new) entry->second = compute_all(state, action);
    for (const Transition& transition : entry->second) {
      if (!action.result || action.result == transition.result) next.push_back(transition.state);
    }
  }
  // A read narrows a set of states, so the search must no longer place reads as early as possible.
  // Returns false if that makes no difference.
  bool let_reads_narrow() { return reads_narrow_ = !sets_.empty(); }
  [[nodiscard]] bool reads_only(const Action& action) const {
    return action.reads && !reads_narrow_;
  }
  [[nodiscard]] static bool overwrites(const Action&) { return false; }
  [[nodiscard]] std::string describe(std::uint32_t state) const {
    const auto set = sets_.find(state);
    if (set == sets_.end()) return object_.describe(texts_.text(state));
    return fmt::format("one of {}, such as {}", set->second.size(), describe(set->second.front()));
  }
  // What counts against SearchLimit::states.
  [[nodiscard]] std::size_t numbers() const { return cost_; }

 private:
  struct Transition {
    std::uint32_t state = 0, result = 0;
  };

  std::vector<Transition> compute_all(std::uint32_t before, const Action& action) {
    std::vector<Transition> all;
    for (auto& [state, result] :
         object_.apply(texts_.text(before), *requests_.at(action.request))) {
      cost_ += 1 + state.size() / 1024;
      all.push_back({texts_.number(std::move(state)), texts_.number(std::move(result))});
    }
    return all;
  }

  const SequentialObject& object_;
  std::map<std::uint32_t, const HistoryOperation*> requests_;
  TextNumbers texts_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::vector<Transition>> transitions_;
  std::map<std::uint32_t, std::vector<std::uint32_t>> sets_;  // those of two or more states
  std::vector<std::uint32_t> next_;
  bool reads_narrow_ = false;
  std::size_t cost_ = 0;
};

// The operations that say something about each instance of the object.
std::map<std::string, std::vector<std::uint32_t>> by_instance(const SequentialObject& object,
                                                              consistency::Operations history) {
  std::map<std::string, std::vector<std::uint32_t>> parts;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    const HistoryOperation& one = history[i];
    if (consistency::has_failed(one)) continue;
    if (!consistency::is_acknowledged(one) && only_reads(object, one)) continue;
    parts[object.instance(one)].push_back(i);
  }
  return parts;
}

}  // namespace

Result check_linearizable_object(const SequentialObject& object, consistency::Operations history,
                                 const consistency::Options& options) {
  Result found;
  for (const auto& [key, part] : by_instance(object, history)) {
    ObjectModel model(object);
    std::vector<Call<ObjectModel::Action>> calls;
    for (const std::uint32_t i : part)
      calls.push_back(call_of(history[i], i, model.action_of(history[i])));
    const SearchLimit limit{options.steps, {}, most_states(calls.size())};
    SearchResult result = check_linearizable<ObjectModel>(model, calls, limit);
    if (result.verdict == Verdict::violated && model.let_reads_narrow())
      result = check_linearizable<ObjectModel>(model, calls, limit);
    if (result.verdict == Verdict::linearizable) continue;
    if (result.verdict == Verdict::violated) {
      const auto stuck = static_cast<std::uint32_t>(result.stuck.value());
      const std::string text = fmt::format(
          "{}, which cannot be linearized: the longest valid order covers {} of the {} responses, "
          "and the model's state is then {}",
          options.describe(history[stuck]), result.placed, result.returned, result.state);
      return {Result::Verdict::violated, text, text, {stuck}};
    }
    found = order_search_gave_up(
        fmt::format("not decided within {} steps; use fewer clients or operations", result.steps));
  }
  return found;
}

Result check_sequential_object(const SequentialObject& object, consistency::Operations history,
                               const consistency::Options& options) {
  ObjectModel model(object);
  std::vector<ObjectModel::Action> actions;
  for (const HistoryOperation& one : history) actions.push_back(model.action_of(one));
  const auto apply = [&](std::uint32_t state, std::uint32_t i) {
    std::vector<std::uint32_t> next;
    model.add_successors(state, actions[i], next);
    return next;
  };
  return consistency::check_sequential(
      history,
      {model.initial(), apply, [&](std::uint32_t i) { return actions[i].reads; },
       [&](std::uint32_t i) { return object.instance(history[i]); },
       [&] { return model.numbers() > most_states(history.size()); }},
      options);
}

// An operation that changes the state may also show it, as a queue's pop does.
AccessLister accesses_for(const SequentialObject& object) {
  return [&object](const HistoryOperation& one, std::vector<KeyAccess>& accesses) {
    const auto result = consistency::is_acknowledged(one) ? object.result(one) : std::nullopt;
    const auto differs = [&](const auto& transition) { return transition.result != result; };
    const bool shows_write =
        result && std::ranges::any_of(object.apply(object.initial, one), differs);
    const bool reads = only_reads(object, one);
    if (reads || shows_write || !object.has_reads)
      accesses.push_back({object.instance(one), false, shows_write});
    if (!reads) accesses.push_back({object.instance(one), true});
  };
}

bool is_stateless(const SequentialObject& object, consistency::Operations history) {
  std::set<std::string> tried;
  for (const HistoryOperation& one : history) {
    if (only_reads(object, one) || !consistency::is_acknowledged(one)) continue;
    for (const SequentialObject::Transition& transition : object.apply(object.initial, one)) {
      if (transition.state != object.initial) return false;
    }
    tried.insert(one.verb);
  }
  return tried.size() == object.writes.size();
}

}  // namespace lockstep::sim::judging
