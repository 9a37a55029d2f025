#include "sim/program/lin/transactions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/check/isolation/isolation.hpp"
#include "sim/check/isolation/isolation_models.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/lin/not_judged.hpp"

namespace lockstep::sim {

namespace {

bool includes_real_time(std::string_view name) {
  const auto models = maelstrom::all_models();
  return std::any_of(models.begin(), models.end(), [&](const maelstrom::IsolationModel& model) {
    return model.name == name && model.recency == maelstrom::Recency::real_time;
  });
}

maelstrom::Findings isolation_findings(const ElleHistory& history,
                                       const TransactionCheckOptions& options) {
  const maelstrom::History& all = history.transactions;
  const auto origin = [&](const maelstrom::Rpc& rpc) {
    return history.origins.at(static_cast<std::size_t>(&rpc - all.data()));
  };
  maelstrom::Findings findings;
  if (std::none_of(all.begin(), all.end(), [](const maelstrom::Rpc& rpc) { return rpc.ok(); }))
    findings.doubts.emplace_back("no transaction succeeded");
  for (const std::string& model : options.models) {
    const auto found = maelstrom::check_isolation(
        all, {history.lists, model, options.steps, origin, !options.strict});
    for (const Violation& violation : found.violations)
      findings.report(violation.rule, violation.at, violation.text);
    findings.doubts.insert(findings.doubts.end(), found.notes.begin(), found.notes.end());
    if (findings.warnings.empty()) findings.warnings = found.warnings;
    if (history.has_invocations || !includes_real_time(model)) continue;
    findings.doubts.push_back(
        model + " needs :invoke events; add them, or choose weaker --consistency-models");
  }
  if (options.strict && history.omitted.may_hide_violation())
    findings.doubts.emplace_back(strict_doubt);
  return findings;
}

}  // namespace

int check_transactions(const ElleHistory& history, TransactionCheckOptions options) {
  using nlohmann::ordered_json;
  if (options.models.empty()) options.models = {"strict-serializable"};
  const maelstrom::Findings findings = isolation_findings(history, options);
  const bool violated = !findings.violations.empty(), undecided = !findings.doubts.empty();
  const char* const verdict = violated ? "violated" : undecided ? "undecided" : "valid";
  const char* const model = history.lists ? "list-append" : "rw-register";

  std::vector<std::string> rules, lines;
  for (const Violation& violation : findings.violations) {
    rules.push_back(violation.rule);
    lines.push_back(violation.rule + ": " + violation.text);
  }
  if (lines.empty()) lines = findings.doubts;
  if (lines.empty()) {
    lines.push_back(fmt::format("{} {} transactions satisfy {}", history.transactions.size(), model,
                                fmt::join(options.models, ", ")));
  }
  if (options.json) {
    const ordered_json out{{"file", options.file},
                           {"format", options.format},
                           {"model", model},
                           {"consistency_models", options.models},
                           {"verdict", verdict},
                           {"operations", history.transactions.size()},
                           {"rules", rules},
                           {"text", fmt::format("{}", fmt::join(lines, "; "))},
                           {"not_judged", not_judged_json(history.omitted)},
                           {"warnings", findings.warnings}};
    fmt::print("{}\n", out.dump(-1, ' ', false, ordered_json::error_handler_t::replace));
  } else {
    fmt::print("{}: {}: {}\n", options.file, verdict, fmt::join(lines, "\n  "));
    print_not_judged(history.omitted);
    for (const std::string& warning : findings.warnings) fmt::print("  warning: {}\n", warning);
  }
  return violated ? exit_violated : undecided ? exit_undecided : exit_pass;
}

}  // namespace lockstep::sim
