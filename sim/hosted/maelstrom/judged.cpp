#include "sim/hosted/maelstrom/judged.hpp"

#include <algorithm>
#include <set>

#include "sim/check/judging/judge.hpp"
#include "sim/check/judging/transactions.hpp"
#include "sim/hosted/maelstrom/workload.hpp"
#include "sim/scenario/promised_models.hpp"

namespace lockstep::sim::maelstrom {
namespace {

using judging::DataType;

std::optional<DataType> data_type_of(const Settings& settings) {
  const std::string& name = settings.workload;
  if (name == "lin-kv" || name == "txn-rw-register") return DataType::registers;
  if (name == "txn-list-append") return DataType::lists;
  if (name == "g-set" || name == "broadcast") return DataType::set;
  if (name == "g-counter" || name == "pn-counter") return DataType::counter;
  return std::nullopt;
}

bool has_transactions(const Settings& settings) { return settings.workload.starts_with("txn-"); }

// As in Maelstrom, workloads without transactions ignore the isolation levels.
std::vector<std::string> chosen_models(const Settings& settings) {
  std::vector<std::string> models = settings.consistency_models;
  if (has_transactions(settings)) return models;
  std::erase_if(models, [](const auto& model) { return rule_of_model(model) == isolation_rule; });
  if (settings.workload == "lin-kv") {
    if (models.empty()) models = {"linearizable"};
  } else if (std::ranges::count(models, "convergence") == 0) {
    models.emplace_back("convergence");
  }
  return models;
}

HistoryOperation register_operation(const Rpc& rpc, std::uint64_t id) {
  HistoryOperation operation = history_operation(rpc, id);
  operation.key = rpc.request["key"].dump();
  operation.found.reset();
  if (rpc.type() == "read") {
    operation.verb = "get";
    if (const Body value = rpc.replied("value"); !value.is_null()) operation.found = value.dump();
  } else if (rpc.type() == "write") {
    operation.verb = "put";
    operation.value = rpc.request["value"].dump();
  } else if (rpc.ok() && !operation.swapped && rpc.replied("code") == error_code::no_such_key) {
    operation.verb = "get";  // this cas claims that the key is absent, as an empty read does
  } else {
    operation.expected = rpc.request["from"].dump();
    operation.value = rpc.request["to"].dump();
  }
  return operation;
}

HistoryOperation collection_operation(const Settings& settings, const Rpc& rpc, std::uint64_t id) {
  const bool is_broadcast = settings.workload == "broadcast";
  const bool is_counter = data_type_of(settings) == DataType::counter;
  HistoryOperation operation = history_operation(rpc, id);
  operation.found.reset();
  operation.value.clear();
  operation.verb = rpc.type() == "read" ? "get" : "add";
  if (operation.is("add")) {
    const char* const element = is_broadcast ? "message" : "element";
    operation.value = rpc.request[is_counter ? "delta" : element].dump();
  } else if (rpc.ok()) {
    const Body found = rpc.replied(is_broadcast ? "messages" : "value");
    // Maelstrom lets a read repeat an element.
    operation.found = (is_counter ? found : Body(std::set(found.begin(), found.end()))).dump();
  }
  return operation;
}

// Only the final reads of a counter are restricted.
void note_final_reads(const Settings& settings, const History& history,
                      judging::JudgedHistory& judged) {
  for (std::size_t i = 0; i < history.size() && judged.type == DataType::counter; ++i) {
    if (history[i].type() == "read" && !history[i].is_final) judged.facts[i].is_unsettled = true;
  }
  Findings findings;
  require_final_reads(history, settings.nodes, findings);
  if (findings.doubts.empty()) return;
  judged.final_read_gap = findings.doubts.front();
  judged.may_have_settled_late = true;
}

}  // namespace

std::vector<std::string> applicable_models(const Settings& settings) {
  const auto type = data_type_of(settings);
  if (!type) return {};
  const bool is_transactional = has_transactions(settings);
  auto models = judging::applicable_models(*type, {is_transactional ? "txn" : "cas"});
  if (*type <= DataType::lists) std::erase(models, "convergence");  // there are no final reads
  return models;
}

std::optional<judging::JudgedHistory> judged_history(const Settings& settings,
                                                     const History& history) {
  const auto type = data_type_of(settings);
  if (!type) return std::nullopt;
  judging::JudgedHistory judged{.type = *type, .models = chosen_models(settings)};
  if (has_transactions(settings)) {
    judged.operations = judging::operations_of(history, true);
    judged.splits_sessions = false;
    return judged;
  }
  for (const Rpc& rpc : history) {
    const std::size_t id = judged.operations.size();
    judged.operations.push_back(*type == DataType::registers
                                    ? register_operation(rpc, id)
                                    : collection_operation(settings, rpc, id));
    judged.operations.back().server = NodeId(rpc.node + 1);
  }
  if (*type != DataType::registers) note_final_reads(settings, history, judged);
  return judged;
}

void check_models(const Settings& settings, const History& history, Findings& findings) {
  std::vector<std::string> models = chosen_models(settings);
  std::erase_if(models, [](const std::string& model) {
    return model == "convergence" || rule_of_model(model) == isolation_rule;
  });
  if (models.empty()) return;
  judging::JudgedHistory judged = judged_history(settings, history).value();
  judged.models = std::move(models);
  for (const judging::ModelVerdict& verdict : judging::judge_promises(judged)) {
    const std::string rule = rule_of_model(verdict.model);
    const std::vector<std::uint32_t>& conflict = verdict.result.conflict;
    if (verdict.is_undecided()) findings.doubts.push_back(rule + ": " + verdict.result.text);
    if (verdict.is_violated()) {
      findings.report(rule, history.at(conflict.empty() ? 0 : conflict.back()).returned,
                      verdict.result.text, verdict.operations);
    }
  }
}

}  // namespace lockstep::sim::maelstrom
