#include "sim/hosted/service/history_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/text/to_text.hpp"
#include "sim/base/canonical_json.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/check/operation_label.hpp"
#include "sim/check/operations.hpp"
#include "sim/check/search.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/hosted/service/operations.hpp"

namespace lockstep::hosted {
namespace {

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

// The protocol's model as a sim::Model. The protocol's code computes each transition only once.
class CustomModel {
 public:
  struct Action {
    std::uint32_t request = 0;
    std::optional<std::uint32_t> result;  // none if the outcome is unknown
    bool reads = false;
    friend bool operator==(const Action&, const Action&) = default;
  };

  explicit CustomModel(const Service& service) : service_(service) {}

  Action action_of(const sim::HistoryOperation& operation) {
    Action action{texts_.number(operation.verb + " " + request_for(service_, operation).body),
                  std::nullopt, service_.is_read(operation.verb)};
    if (operation.found) action.result = texts_.number(*operation.found);
    return action;
  }

  std::uint32_t initial() { return texts_.number(service_.initial_state); }
  std::optional<std::uint32_t> apply(std::uint32_t state, const Action& action) {
    const auto [entry, is_new] = transitions_.try_emplace({state, action.request});
    if (is_new) entry->second = compute(state, action);
    if (action.result && action.result != entry->second.result) return std::nullopt;
    return entry->second.state;
  }
  [[nodiscard]] static bool reads_only(const Action& action) { return action.reads; }
  [[nodiscard]] static bool overwrites(const Action&) { return false; }
  [[nodiscard]] std::string describe(std::uint32_t state) const {
    return to_text(Payload{"", texts_.text(state)});
  }
  // What counts against SearchLimit::states.
  [[nodiscard]] std::size_t numbers() const { return cost_; }

 private:
  struct Transition {
    std::uint32_t state = 0, result = 0;
  };

  Transition compute(std::uint32_t before, const Action& action) {
    const Payload request = request_of(texts_.text(action.request));
    std::string state = texts_.text(before);
    try {
      const std::uint32_t result = texts_.number(result_text(service_.apply(state, request)));
      cost_ += 1 + state.size() / 1024;
      if (!action.reads) return {texts_.number(std::move(state)), result};
      if (state == texts_.text(before) || same_json(state, texts_.text(before)))
        return {before, result};
      throw MachineFailed(machine_failure, "changed its state in a read; remove it from 'reads'");
    } catch (const MachineFailed& failed) {
      throw MachineFailed(failed.rule,
                          fmt::format("the model {} ({} in the state {})", failed.what(),
                                      to_text(request), describe(before)),
                          failed.details);
    }
  }
  static bool same_json(const std::string& a, const std::string& b) {
    return canonical_json(JsonTree::parse(a).value()) == canonical_json(JsonTree::parse(b).value());
  }

  const Service& service_;
  TextNumbers texts_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, Transition> transitions_;
  std::size_t cost_ = 0;
};

// The operations that say something about each instance of the model.
std::map<std::string, std::vector<std::uint32_t>> by_instance(
    const Service& service, std::span<const sim::HistoryOperation> history) {
  using Outcome = sim::HistoryOperation::Outcome;
  std::map<std::string, std::vector<std::uint32_t>> parts;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    const sim::HistoryOperation& one = history[i];
    if (one.outcome == Outcome::failed) continue;
    if (one.outcome == Outcome::unknown && service.is_read(one.verb)) continue;
    parts[service.per_key ? JsonTree::parse(one.value)->find("key")->dump() : ""].push_back(i);
  }
  return parts;
}

std::string explain_violation(const sim::HistoryOperation& stuck, const sim::SearchResult& result) {
  return fmt::format(
      "{} {} {} returned {} ({} to {}), which cannot be linearized: the longest valid order "
      "covers {} of the {} responses, and the model's state is then {}",
      sim::operation_label(stuck.id), display_name(stuck.client),
      to_text(Payload{stuck.verb, stuck.value}), stuck.found.value_or(""), to_text(stuck.invoked),
      to_text(stuck.returned), result.placed, result.returned, result.state);
}

}  // namespace

sim::Linearizability check_history(const Service& service,
                                   std::span<const sim::HistoryOperation> history,
                                   const sim::SearchLimit& limit) {
  if (service.kind != Service::Kind::custom) return sim::check_linearizable(history, limit);
  sim::Linearizability found;
  for (const auto& [key, part] : by_instance(service, history)) {
    CustomModel model(service);
    std::vector<sim::Call<CustomModel::Action>> calls;
    for (const std::uint32_t i : part)
      calls.push_back(sim::call_of(history[i], i, model.action_of(history[i])));
    sim::SearchLimit own = limit;
    own.states = 100'000 + 20 * calls.size();  // a transition may cost a call to another process
    const sim::SearchResult result = sim::check_linearizable<CustomModel>(model, calls, own);
    if (result.verdict == sim::Verdict::linearizable) continue;
    found.verdict = result.verdict;
    if (result.verdict == sim::Verdict::violated) {
      found.text = explain_violation(history[result.stuck.value()], result);
      break;
    }
    found.text =
        fmt::format("not decided within {} steps; use fewer clients or operations", result.steps);
  }
  return found;
}

}  // namespace lockstep::hosted
