#include "sim/hosted/service/own_model.hpp"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/base/digest.hpp"
#include "core/text/to_text.hpp"
#include "sim/base/canonical_json.hpp"
#include "sim/base/json_tree.hpp"
#include "sim/hosted/choices.hpp"
#include "sim/hosted/failure_text.hpp"
#include "sim/hosted/machine.hpp"
#include "sim/hosted/service/operations.hpp"

namespace lockstep::hosted {
namespace {

using Transition = sim::judging::SequentialObject::Transition;

std::string model_state_text(const std::string& state) { return to_text(Payload{"", state}); }

bool same_json(const std::string& a, const std::string& b) {
  return a == b ||
         canonical_json(JsonTree::parse(a).value()) == canonical_json(JsonTree::parse(b).value());
}

class ModelCaller {
 public:
  explicit ModelCaller(const Service& service) : service_(service) {}

  std::vector<Transition> apply(const std::string& state, const sim::HistoryOperation& operation) {
    const Payload request = request_for(service_, operation);
    try {
      std::vector<Transition> all = all_transitions(state, request);
      require_same_results(state, request, all);
      return all;
    } catch (const MachineFailed& failed) {
      throw specific_failure_of("the model", failed,
                                to_text(request) + " in the state " + model_state_text(state));
    }
  }

 private:
  [[nodiscard]] std::vector<Transition> all_transitions(const std::string& state,
                                                        const Payload& request) const {
    std::vector<Transition> all;
    for (std::optional<Choices> script = Choices(); script;) {
      const ChoiceScope scope(script);
      all.push_back(transition(state, request));
      script = scope.next();
      if (all.size() > 10'000 || scope.random_use() == RandomUse::drawn)
        throw MachineFailed(machine_failure, "allows over 10000 results; allow fewer");
    }
    return all;
  }

  [[nodiscard]] Transition transition(const std::string& before, const Payload& request) const {
    std::string state = before;
    std::string result = result_text(service_.apply(state, request));
    if (!service_.is_read(request.type)) return {std::move(state), std::move(result)};
    if (same_json(state, before)) return {before, std::move(result)};
    throw MachineFailed(machine_failure, "changed its state in a read; remove it from 'reads'");
  }

  void require_same_results(const std::string& state, const Payload& request,
                            const std::vector<Transition>& transitions) {
    std::set<std::string_view> results;
    for (const Transition& one : transitions) results.insert(one.result);
    Digest question, answer;
    for (const std::string* text : {&state, &request.type, &request.body}) question.bytes(*text);
    for (const std::string_view result : results) answer.bytes(result);
    if (answers_.try_emplace(question.value(), answer.value()).first->second == answer.value())
      return;
    throw MachineFailed(machine_failure,
                        "gave two different answers in the same state; keep all its state in its "
                        "fields, not in a class attribute or a static or global variable");
  }

  const Service& service_;
  std::map<std::uint64_t, std::uint64_t> answers_;  // digests
};

}  // namespace

sim::judging::SequentialObject own_model_of(const Service& service) {
  sim::judging::SequentialObject model{
      service.initial_state,
      {},
      std::bind_front(&ModelCaller::apply, std::make_shared<ModelCaller>(service))};
  for (const PayloadType& type : service.operations) {
    if (!service.is_read(type.name)) model.writes.push_back(type.name);
  }
  model.instance = [&service](const sim::HistoryOperation& one) {
    return service.per_key ? JsonTree::parse(one.value)->find("key")->dump() : "";
  };
  model.describe = model_state_text;
  model.has_reads = !service.reads.empty();
  return model;
}

// The second pass asks the same questions as the first, but a hidden state has moved on.
void require_repeatable(const sim::judging::SequentialObject& model,
                        std::span<const sim::HistoryOperation> history) {
  for (int pass = 0; pass < 2; ++pass) {
    std::map<std::string, std::string> states;
    for (const sim::HistoryOperation& one : history) {
      if (one.outcome == sim::HistoryOperation::Outcome::failed) continue;
      std::string& state = states.try_emplace(model.instance(one), model.initial).first->second;
      state = model.apply(state, one).front().state;
    }
  }
}

}  // namespace lockstep::hosted
