#include "sim/program/lin/transactions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>

#include "sim/check/isolation/isolation.hpp"
#include "sim/check/isolation/isolation_models.hpp"
#include "sim/check/judging/judge.hpp"
#include "sim/check/judging/transactions.hpp"
#include "sim/check/operations.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/lin/not_judged.hpp"
#include "sim/program/results/results.hpp"
#include "sim/report/history/order_page.hpp"
#include "sim/scenario/promised_models.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim {

namespace {

bool includes_real_time(std::string_view name) {
  const auto models = maelstrom::all_models();
  return std::any_of(models.begin(), models.end(), [&](const maelstrom::IsolationModel& model) {
    return model.name == name && model.recency == maelstrom::Recency::real_time;
  });
}

bool is_weak_model(const std::string& name) {
  return std::ranges::count(consistency::model_names(), name) > 0;
}

// A read of an unwritten 0 finds an empty register, unless the check is strict.
ObjectHistory as_objects(const ElleHistory& history, bool strict) {
  using consistency::DataType;
  ObjectHistory objects{{.type = history.lists ? DataType::lists : DataType::registers,
                         .operations = judging::operations_of(history.transactions, !strict),
                         .splits_sessions = false},
                        history.lists ? "list-append" : "rw-register",
                        history.omitted};
  for (HistoryOperation& operation : objects.operations)
    operation.client = history.clients[history.transactions[operation.id++].client];
  return objects;
}

// Collects the results of several models.
class ModelVerdicts {
 public:
  ModelVerdicts(const ObjectHistory& history, const TransactionCheckOptions& options)
      : history_(history), options_(options) {}

  void check_isolation(const ElleHistory& history, const std::string& model) {
    const maelstrom::History& all = history.transactions;
    const auto origin = [&](const maelstrom::Rpc& rpc) {
      return history.origins.at(static_cast<std::size_t>(&rpc - all.data()));
    };
    const auto found = maelstrom::check_isolation(
        all, {history.lists, model, options_.steps, origin, !options_.strict});
    if (findings_.violations.empty())
      conflict_.assign(found.involved.begin(), found.involved.end());
    for (const Violation& violation : found.violations)
      findings_.report(violation.rule, violation.at, violation.text);
    findings_.doubts.insert(findings_.doubts.end(), found.notes.begin(), found.notes.end());
    if (findings_.warnings.empty()) findings_.warnings = found.warnings;
    if (!history.has_invocations && includes_real_time(model))
      doubt(model + " needs :invoke events; add them, or choose weaker --consistency-models");
    if (options_.strict) note_gap(model, judging::gap_of(history_, model));
  }

  // `origins` say where the operations are in the file, if that is known.
  void check_model(const std::string& model, const std::vector<std::string>& origins) {
    const auto in_words = [&](std::size_t place) {
      return named(history_.operations[place]) +
             (origins.empty() ? "" : " (" + origins[place] + ")");
    };
    const judging::ModelVerdict verdict =
        judging::judge_model(history_, model, {options_.steps, in_words});
    const consistency::Result& result = verdict.result;
    note_gap(model, verdict.gap);
    if (result.verdict == consistency::Result::Verdict::undecided)
      doubt(model + ": " + result.text + (result.is_out_of_steps ? "; raise --steps" : ""));
    if (result.verdict != consistency::Result::Verdict::violated) return;
    if (findings_.violations.empty()) conflict_ = result.conflict;
    findings_.report(model, Instant(), result.text);
  }

  void doubt(std::string reason) { findings_.doubts.push_back(std::move(reason)); }

  // `noun` is what the history consists of. Returns the exit code.
  int print(const std::string& noun, std::size_t count) {
    using enum consistency::Result::Verdict;
    if (options_.strict && history_.omitted.may_hide_violation()) doubt(strict_doubt);
    const auto verdict = !findings_.violations.empty() ? violated
                         : findings_.doubts.empty()    ? valid
                                                       : undecided;
    const char* const word = verdict == violated ? "violated"
                             : verdict == valid  ? "valid"
                                                 : "undecided";
    std::vector<std::string> lines;
    for (const Violation& violation : findings_.violations)
      lines.push_back(violation.rule + ": " + violation.text);
    if (lines.empty()) lines = findings_.doubts;
    if (lines.empty()) {
      lines.push_back(fmt::format("{} {} {}s satisfy {}", count, history_.model, noun,
                                  fmt::join(options_.models, ", ")));
    }
    const std::string text = fmt::format("{}", fmt::join(lines, "; "));
    if (!options_.html.empty()) write_page({verdict, text, text, conflict_});
    if (options_.json) {
      print_json(word, count, text);
    } else {
      fmt::print("{}: {}: {}\n", options_.file, word, fmt::join(lines, "\n  "));
      print_not_judged(history_.omitted);
      for (const std::string& warning : findings_.warnings) fmt::print("  warning: {}\n", warning);
    }
    return verdict == violated ? exit_violated : verdict == valid ? exit_pass : exit_undecided;
  }

 private:
  void note_gap(const std::string& model, const std::optional<judging::EvidenceGap>& gap) {
    if (!gap || !findings_.doubts.empty()) return;
    const std::string text = not_checked_text({model}, gap->reason(), gap->remedy());
    (options_.strict ? findings_.doubts : findings_.warnings).push_back(text);
  }

  void write_page(const consistency::Result& result) const {
    OrderPage page{options_.file, ModelName::kv, options_.format == "lockstep"};
    for (const Omission& omission : history_.omitted.list())
      page.not_judged.push_back(omission.text);
    std::vector<HistoryOperation> drawn = history_.operations;
    // Without invocations, all times are 0, and the bars would hide each other.
    if (!page.timed && !drawn.empty() && drawn.back().invoked == Instant()) {
      for (HistoryOperation& one : drawn)
        one.invoked = one.returned = Instant(static_cast<std::int64_t>(one.id));
    }
    write_history_page(options_.html, render_conflict(page, drawn, result));
  }

  void print_json(const char* verdict, std::size_t count, const std::string& text) const {
    using nlohmann::ordered_json;
    std::vector<std::string> rules;
    for (const Violation& violation : findings_.violations) rules.push_back(violation.rule);
    std::vector<std::uint64_t> ids;
    for (const std::uint32_t place : conflict_)
      ids.push_back(history_.operations.empty() ? place + 1 : history_.operations[place].id);
    const ordered_json out{{"file", options_.file},
                           {"format", options_.format},
                           {"model", history_.model},
                           {"consistency_models", options_.models},
                           {"verdict", verdict},
                           {"operations", count},
                           {"rules", rules},
                           {"text", text},
                           {"not_judged", not_judged_json(history_.omitted)},
                           {"warnings", findings_.warnings},
                           {"conflict", ids}};
    fmt::print("{}\n", out.dump(-1, ' ', false, ordered_json::error_handler_t::replace));
  }

  const ObjectHistory& history_;
  const TransactionCheckOptions& options_;
  maelstrom::Findings findings_;
  std::vector<std::uint32_t> conflict_;  // of the first violation
};

}  // namespace

void write_history_page(const std::string& path, const std::string& html) {
  std::ofstream out(path, std::ios::binary);
  if (!(out << html).flush())
    throw OutputError(path + ": cannot be written; name another place with --html");
}

int check_transactions(const ElleHistory& history, TransactionCheckOptions options) {
  if (options.models.empty()) options.models = {"strict-serializable"};
  std::ranges::replace(options.models, std::string("linearizable"), "strict-serializable");
  const ObjectHistory objects =
      options.strict || !options.html.empty() || std::ranges::any_of(options.models, is_weak_model)
          ? as_objects(history, options.strict)
          : ObjectHistory{{}, history.lists ? "list-append" : "rw-register", history.omitted};
  ModelVerdicts verdicts(objects, options);
  if (std::ranges::none_of(history.transactions, &maelstrom::Rpc::ok))
    verdicts.doubt("no transaction succeeded");
  for (const std::string& model : options.models) {
    if (is_weak_model(model))
      verdicts.check_model(model, history.origins);
    else
      verdicts.check_isolation(history, model);
  }
  return verdicts.print("transaction", history.transactions.size());
}

int check_objects(const ObjectHistory& history, const TransactionCheckOptions& options) {
  ModelVerdicts verdicts(history, options);
  const auto has_result = [](const HistoryOperation& operation) {
    return operation.client != nobody && operation.outcome == HistoryOperation::Outcome::ok;
  };
  if (std::ranges::none_of(history.operations, has_result))
    verdicts.doubt("no operation succeeded");
  for (const std::string& model : options.models) {
    if (rule_of_model(model) == isolation_rule && options.format != "lockstep") {
      throw HistoryRefused(
          "--consistency-models needs --model list-append or --model rw-register for " + model);
    }
    verdicts.check_model(model, {});
  }
  const auto is_of_client = [](const HistoryOperation& one) { return one.client != nobody; };
  return verdicts.print("operation", static_cast<std::size_t>(
                                         std::ranges::count_if(history.operations, is_of_client)));
}

}  // namespace lockstep::sim
