#include "sim/check/consistency/consistency.hpp"

#include <algorithm>
#include <map>

#include "core/base/check.hpp"
#include "sim/check/consistency/convergence.hpp"
#include "sim/check/consistency/order_search.hpp"
#include "sim/check/consistency/visibility.hpp"
#include "sim/check/isolation/isolation.hpp"
#include "sim/check/operations.hpp"
#include "sim/check/registers.hpp"

namespace lockstep::sim::consistency {

namespace {

Guarantees guarantees_of(std::string_view model) {
  const bool causal = model == "causal" || model == "sequential", pram = causal || model == "pram";
  return {pram || model == "read-your-writes", pram || model == "monotonic-reads",
          pram || model == "monotonic-writes", causal || model == "writes-follow-reads"};
}

bool has_verb(Operations history, std::string_view verb) {
  return std::ranges::any_of(history, [&](const HistoryOperation& one) { return one.is(verb); });
}

// Each step writes its own number.
maelstrom::History as_transactions(const Accesses& accesses, const Sources& sources) {
  using maelstrom::Body;
  const bool lists = accesses.has_elements();
  maelstrom::History transactions;
  for (const Sources::Step& step : sources.steps) {
    Body parts = Body::array();
    for (const Index read : step.reads) {
      const std::vector<Index>& writers = sources.reads[read].writers;
      parts.push_back(Body::array({"r", sources.reads[read].access->key, nullptr}));
      if (!writers.empty()) parts.back()[2] = lists ? Body(writers) : Body(writers.front());
    }
    for (const Index key : step.written_keys)
      parts.push_back(Body::array({lists ? "append" : "w", key, transactions.size()}));
    const HistoryOperation& operation = accesses.history[step.place];
    const Body body = Body::object({{"txn", parts}});
    transactions.push_back({step.session, 0, body, body.dump(), operation.outcome,
                            operation.invoked, operation.returned});
  }
  return transactions;
}

// If each read has one possible writer, sequential consistency is serializability with sessions.
Result check_serial_order(const Accesses& accesses, const Sources& sources, std::uint64_t steps) {
  maelstrom::IsolationOptions options{accesses.has_elements(), "strong-session-serializable",
                                      steps + 1000 * sources.steps.size()};
  options.zero_is_absent = false;
  const auto findings = maelstrom::check_isolation(as_transactions(accesses, sources), options);
  if (findings.violations.empty())
    return findings.notes.empty() ? Result() : out_of_steps("the search for an order");
  std::vector<Index> conflict;
  for (const std::size_t step : findings.involved) conflict.push_back(sources.steps[step].place);
  for (const std::size_t step : findings.involved) {
    for (const Index read : sources.steps[step].reads) {
      const std::vector<Index>& writers = sources.reads[read].writers;
      if (!accesses.has_elements() && !writers.empty() && conflict.size() < most_named)
        conflict.push_back(sources.steps[writers.front()].place);
    }
  }
  return violated("no order of all operations keeps each client's order and explains the results",
                  conflict);
}

template <class Model>
Result search_with(Model& model, const std::vector<typename Model::Action>& actions,
                   Operations history, Specification specification, std::uint64_t steps) {
  specification.initial = model.initial();
  specification.apply = [&](Index state, Index place) {
    const auto next = model.apply(state, actions[place]);
    return next ? std::vector{*next} : std::vector<Index>();
  };
  specification.reads_only = [&](Index place) { return model.reads_only(actions[place]); };
  specification.exhausted = [&] { return model.numbers() > SearchLimit().states; };
  return search_order(history, specification, steps, false);
}

Result search_register_order(const Accesses& accesses, std::uint64_t steps) {
  const Operations history = accesses.history;
  if (!has_verb(history, "txn")) {
    Cell cell;
    std::vector<Cell::Action> actions;
    for (const HistoryOperation& one : history) actions.push_back(cell_action(one, cell));
    const auto key = [&](Index place) { return history[place].key; };
    return search_with(cell, actions, history, {.apply = {}, .reads_only = {}, .object = key},
                       steps);
  }
  if (has_verb(history, "cas") || has_verb(history, "append"))
    return undecided("transactions are mixed with cas or append", "use only reads and writes");
  Registers registers;
  std::vector<Registers::Action> actions(history.size());
  const auto part = [&](bool writes, Index key, Index value) {
    return Registers::Part{writes, registers.which(accesses.keys[key]),
                           value == 0 ? 0 : registers.value(accesses.values[value])};
  };
  for (Index place = 0; place < history.size(); ++place) {
    for (const Access& access : accesses.of[place])
      actions[place].parts.push_back(part(!access.reads(), access.key, access.value));
    if (history[place].client != nobody) continue;
    const auto key = static_cast<Index>(std::ranges::find(accesses.keys, history[place].key) -
                                        accesses.keys.begin());
    actions[place].parts.push_back(part(true, key, accesses.initial.at(key)));
  }
  return search_with(registers, actions, history, {}, steps);
}

Result check_sessions(const Accesses& accesses, const Options& options) {
  const Operations history = accesses.history;
  const bool sequential = options.model == "sequential";
  if (options.type == DataType::counter || has_verb(history, "remove") ||
      (sequential && options.type > DataType::lists))
    throw HistoryRefused(options.model + " is not defined for this data type", "use convergence");
  const Sessions sessions(history, client_operations(history));
  Sources sources(accesses, sessions, sequential || options.model == "causal");
  if (sources.violation) return *sources.violation;
  const auto is_clear = [&](const Sources::Read& read) {
    return !read.ambiguous && sources.steps[read.step].acknowledged;
  };
  const bool is_plain =
      sources.gap.verdict == Result::Verdict::valid && std::ranges::all_of(sources.reads, is_clear);
  // Linearizability implies every model, and it is much easier to prove if values repeat.
  if ((!is_plain || sessions.overlap) && sessions.timed && options.type == DataType::registers &&
      !has_verb(history, "txn") &&
      check_linearizable(history, SearchLimit().with(options.steps / 10)).verdict ==
          Verdict::linearizable)
    return {};
  const Result found = check_visibility(accesses, sources, guarantees_of(options.model),
                                        sequential ? options.steps / 10 : options.steps);
  if (!sequential || found.verdict == Result::Verdict::violated)
    return unless_overlapping(sessions, found);
  if (is_plain)
    return unless_overlapping(sessions, check_serial_order(accesses, sources, options.steps));
  return accesses.has_elements() ? found : search_register_order(accesses, options.steps);
}

}  // namespace

const std::vector<std::string>& model_names() {
  static const std::vector<std::string> names{
      "sequential",          "causal",          "pram",
      "read-your-writes",    "monotonic-reads", "monotonic-writes",
      "writes-follow-reads", "convergence"};
  return names;
}

Result check_model(Operations history, const Options& options) {
  check(std::ranges::count(model_names(), options.model) == 1, "the consistency model is known");
  const Accesses accesses(history, options.type);
  return with_text(history, options,
                   options.model == "convergence" ? check_convergence(accesses, options)
                                                  : check_sessions(accesses, options));
}

Result check_sequential(Operations history, const Specification& specification,
                        const Options& options) {
  return with_text(history, options, search_order(history, specification, options.steps, true));
}

}  // namespace lockstep::sim::consistency
