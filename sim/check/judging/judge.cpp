#include "sim/check/judging/judge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "sim/check/consistency/convergence.hpp"
#include "sim/check/isolation/isolation_models.hpp"
#include "sim/check/judging/send_times.hpp"
#include "sim/check/judging/sequential_object.hpp"
#include "sim/check/judging/transactions.hpp"
#include "sim/check/operations.hpp"
#include "sim/scenario/promised_models.hpp"

namespace lockstep::sim::judging {
namespace {

using consistency::Operations;
using OperationList = std::vector<HistoryOperation>;

const maelstrom::IsolationModel* isolation_level(std::string_view name) {
  const auto levels = maelstrom::all_models();
  const auto level = std::ranges::find(levels, name, &maelstrom::IsolationModel::name);
  return level == levels.end() ? nullptr : &*level;
}

Obligations obligations_of(const std::string& model) {
  const maelstrom::IsolationModel* const level = isolation_level(model);
  const auto recency = level == nullptr ? maelstrom::Recency::none : level->recency;
  const bool causal =
      model == "sequential" || model == "causal" || recency == maelstrom::Recency::session;
  const bool pram = causal || model == "pram";
  return {.acknowledged = model == "linearizable" || recency == maelstrom::Recency::real_time,
          .own_writes = pram || model == "read-your-writes",
          .earlier_reads = pram || model == "monotonic-reads",
          .writers_writes = pram || model == "monotonic-writes",
          .writers_reads = causal || model == "writes-follow-reads"};
}

// Makes each `client` a session. The order of a session is then a part of the order in real time,
// so a history that violates a model with sessions cannot be linearizable.
OperationList in_sessions(const JudgedHistory& history) {
  OperationList operations = history.operations;
  for (const auto& [place, facts] : history.facts) {
    if (facts.session != nobody) operations[place].client = facts.session;
  }
  if (!history.splits_sessions) return operations;
  NodeId unused(client_base);
  for (const HistoryOperation& one : operations) unused = std::max(unused, one.client);
  std::map<NodeId, const HistoryOperation*> previous;
  for (const std::size_t place : in_start_order(operations)) {
    HistoryOperation& one = operations[place];
    const HistoryOperation*& before = previous[one.client];
    if (before != nullptr && !precedes(*before, one)) {
      one.client = ++unused;
    } else if (consistency::is_acknowledged(one)) {
      before = &one;
    }
  }
  return operations;
}

// The operations keep their positions.
OperationList as_seen_by(const std::string& model, const JudgedHistory& history) {
  OperationList operations = in_sessions(history);
  if (model != "convergence") return operations;
  for (const auto& [place, facts] : history.facts) {
    if (facts.may_be_lost) operations[place].outcome = HistoryOperation::Outcome::unknown;
    if (facts.is_unsettled) operations[place].outcome = HistoryOperation::Outcome::failed;
  }
  return operations;
}

Result check_unseen_adds(const JudgedHistory& history, Operations operations) {
  const consistency::Accesses accesses(operations, history.type);
  for (const auto& key : consistency::key_histories(accesses, history.settled)) {
    for (const consistency::KeyUse& add : key.writes) {
      const auto facts = history.facts.find(add.place);
      if (facts == history.facts.end() || !facts->second.is_unseen ||
          !consistency::is_acknowledged(*add.operation))
        continue;
      for (const consistency::KeyUse& read : key.final_reads) {
        if (std::ranges::count(read.access->elements, add.access->value) > 0) continue;
        return consistency::violated(
            fmt::format("the element {} is lost, although no remove can have seen this add",
                        add.operation->value),
            {add.place, read.place});
      }
    }
  }
  return {};
}

Result check_final_reads(const JudgedHistory& history, Operations operations,
                         const consistency::Options& options) {
  Result found = consistency::check_model(operations, options);
  if (found.verdict == Result::Verdict::valid && history.type == DataType::observed_remove_set)
    found = consistency::with_text(operations, options, check_unseen_adds(history, operations));
  if (history.final_read_gap.empty() ||
      (found.verdict == Result::Verdict::violated && !history.may_have_settled_late))
    return found;
  return {Result::Verdict::undecided,
          history.final_read_gap,
          history.final_read_gap,
          {},
          history.final_read_remedy};
}

bool is_object(const JudgedHistory& history, const SequentialObject* own_model) {
  return own_model != nullptr || history.type > DataType::lists;
}

Result check_any_model(const JudgedHistory& history, Operations operations,
                       consistency::Options options, const SequentialObject* own_model) {
  const bool is_linearizable = options.model == "linearizable";
  if (options.model == "convergence") return check_final_reads(history, operations, options);
  if ((is_linearizable || options.model == "sequential") && is_object(history, own_model)) {
    const SequentialObject object = own_model ? *own_model : collection(history.type, operations);
    return is_linearizable ? check_linearizable_object(object, operations, options)
                           : check_sequential_object(object, operations, options);
  }
  if (is_linearizable) options.model = "strict-serializable";
  if (isolation_level(options.model) != nullptr) return check_isolation_level(operations, options);
  if (std::ranges::count(consistency::model_names(), options.model) == 0)
    throw HistoryRefused("there is no model '" + options.model + "'", "choose another one");
  return consistency::check_model(operations, options);
}

std::optional<EvidenceGap> gap_in(const JudgedHistory& history, Operations operations,
                                  const std::string& model, const SequentialObject* own_model) {
  const AccessLister lister = own_model ? accesses_for(*own_model) : accesses_for(history.type);
  const auto may_be_lost = [](const auto& entry) { return entry.second.may_be_lost; };
  auto gap = find_gap(operations, obligations_of(model), lister);
  if (gap && model == "convergence" && std::ranges::none_of(history.facts, may_be_lost))
    gap = find_gap(history.operations, {}, lister);  // an unsettled read may show a write too
  if (!gap || gap->kind < EvidenceGap::Kind::no_write) return gap;
  if (history.is_read_only || (own_model != nullptr && is_stateless(*own_model, operations)))
    return std::nullopt;
  // The writes did succeed, but the reads need not show them.
  if (model == "convergence" && std::ranges::any_of(history.facts, may_be_lost))
    gap = {EvidenceGap::Kind::no_obligation};
  return gap;
}

bool has_only_single_registers(const JudgedHistory& history) {
  return history.type == DataType::registers && !history.has_own_model &&
         std::ranges::all_of(history.operations, [](const HistoryOperation& one) {
           return one.is("get") || one.is("put") || one.is("cas") || one.is("append") ||
                  one.is("delete");
         });
}

}  // namespace

std::vector<std::string> applicable_models(DataType type, const std::vector<std::string>& verbs) {
  const auto has = [&](const char* verb) { return std::ranges::count(verbs, verb) > 0; };
  const bool only_orders = has("append") || (type > DataType::lists && has("delete"));
  const bool has_writers = type != DataType::counter && !has("remove");
  std::vector<std::string> models;
  if (has("txn")) models.emplace_back("strict-serializable");
  for (const hosted::ConsistencyModel& model : object_models()) {
    if (model.is_linearizable() || model.name == "sequential" ||
        (!only_orders && (model.is_convergence() || has_writers)))
      models.push_back(model.name);
  }
  if (type > DataType::lists || has("cas") || has("delete") || has("append")) return models;
  for (const maelstrom::IsolationModel& level : maelstrom::all_models()) {
    if (level.checked_as.empty() && level.name != models.front()) models.emplace_back(level.name);
  }
  return models;
}

std::string why_not_applicable(const std::string& model,
                               const std::vector<std::string>& applicable) {
  if (std::ranges::count(applicable, model) > 0) return {};
  std::vector<std::string> shown = applicable;
  if (std::erase_if(shown, isolation_level) > 0)
    shown.emplace_back("the isolation levels, such as serializable or snapshot-isolation");
  return fmt::format("these operations cannot be checked for '{}'; choose one of {}", model,
                     fmt::join(shown, ", "));
}

ModelVerdict judge_model(const JudgedHistory& history, const std::string& model,
                         const JudgeOptions& options) {
  if (history.has_own_model && options.own_model == nullptr)
    throw HistoryRefused("only the protocol's own model can check this history", "replay the run");
  if (model == "linearizable" && has_only_single_registers(history)) {
    ModelVerdict verdict = judge_linearizable_registers(history.operations, options.steps);
    if (verdict.gap && history.is_read_only) verdict.gap = gap_of(history, model);
    return verdict;
  }
  const OperationList operations = as_seen_by(model, history);
  const auto in_words = [&](const HistoryOperation& one) {
    const auto place = static_cast<std::size_t>(&one - operations.data());
    if (options.describe) return options.describe(place);
    const HistoryOperation& original = history.operations[place];
    return consistency::is_acknowledged(original) ? describe(original) : named(original);
  };
  ModelVerdict verdict{
      model, check_any_model(history, operations,
                             {model, history.type, options.steps, history.settled, in_words},
                             options.own_model)};
  if (verdict.result.verdict == Result::Verdict::valid)
    verdict.gap = gap_in(history, operations, model, options.own_model);
  if (!verdict.is_violated()) return verdict;
  for (const std::uint32_t place : verdict.result.conflict) {
    verdict.operations.emplace_back(named_operation(history.operations.at(place))).is_rejected =
        model == "linearizable" && is_object(history, options.own_model);
  }
  return verdict;
}

std::vector<ModelVerdict> judge_promises(const JudgedHistory& history,
                                         const JudgeOptions& options) {
  std::vector<ModelVerdict> verdicts;
  for (const std::string& model : history.models) {
    try {
      verdicts.push_back(judge_model(history, model, options));
    } catch (const HistoryRefused& refused) {
      verdicts.push_back(
          {model,
           {Result::Verdict::undecided, refused.what(), refused.what(), {}, refused.remedy}});
    }
  }
  return verdicts;
}

std::optional<EvidenceGap> gap_of(const JudgedHistory& history, const std::string& model) {
  return gap_in(history, as_seen_by(model, history), model, nullptr);
}

}  // namespace lockstep::sim::judging
