#include "sim/protocols/store/check/judge.hpp"

#include <iterator>
#include <string_view>

#include "sim/protocols/store/check/access.hpp"
#include "sim/protocols/store/check/changes.hpp"
#include "sim/protocols/store/check/leases.hpp"
#include "sim/protocols/store/check/list_append.hpp"
#include "sim/protocols/store/check/reads.hpp"
#include "sim/protocols/store/check/serial_order.hpp"
#include "sim/protocols/store/jobs/job.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::sim::store {
namespace {

// A step of this search copies a map, and costs about as much as so many on one register.
constexpr std::uint64_t step_weight = 10;

// The keys among which it stays and which do not expire; empty: it is of another kind.
std::string_view island_of(const Call& call) {
  std::string_view key;
  if (const auto* range = call.asks<kv::Range>()) key = range->span.key;
  if (const auto* wish = call.asks<kv::Transaction>()) key = wish->then.front().key;
  for (const std::string_view one : {folder::registers, folder::watched}) {
    if (key.starts_with(one)) return one;
  }
  for (const std::string_view many : {folder::sets, folder::lists}) {
    if (key.starts_with(many)) return key.substr(0, key.find('/', many.size()) + 1);
  }
  return {};
}

void judge_transactions(const Journal& journal, std::uint64_t steps, Findings& findings) {
  std::map<std::string_view, std::vector<const Call*>> islands;
  std::vector<const Call*> on_lists;
  for (const Call& call : journal.calls()) {
    const std::string_view island = island_of(call);
    if (!island.empty()) islands[island].push_back(&call);
    if (island.starts_with(folder::lists)) on_lists.push_back(&call);
    if (call.asks<kv::Transaction>() == nullptr) continue;
    if (call.got<kv::Refused>() != nullptr) findings.witnesses.insert("transaction_refused");
    if (const auto* told = call.got<kv::Committed>(); told != nullptr && !told->succeeded)
      findings.witnesses.insert("condition_failed");
  }
  check_list_appends(on_lists, findings);
  for (const auto& [island, calls] : islands) search_serial_order(calls, steps, findings);
}

std::vector<HistoryOperation> on_registers(const std::vector<HistoryOperation>& history) {
  std::vector<HistoryOperation> some;
  std::copy_if(history.begin(), history.end(), std::back_inserter(some), [](const auto& one) {
    return one.verb == "get" || one.verb == "put" || one.verb == "delete" || one.verb == "cas";
  });
  return some;
}

}  // namespace

Findings judge_calls(const Scenario& scenario, const Journal& journal,
                     const std::vector<HistoryOperation>& history, const Ending& ending,
                     Outcome& outcome) {
  Findings findings;
  check_access(journal, findings);
  check_leases(
      journal,
      {!has_fault<ClockFault>(scenario), ending.calm_since, scenario.expect.recovers_within},
      findings);
  if (has_fault<ClockFault>(scenario)) {
    for (const char* rule : {"lease ends early", "lease never ends"})
      outcome.checks.skipped(rule, "a clock fault changes the length of leases", "leave it out");
  }
  judge_transactions(journal, ending.search_steps / step_weight, findings);
  check_revisions(journal, findings);
  const Ledger ledger(journal);
  check_changes(journal, ledger, findings);
  check_reads(journal, ledger, findings);
  judge_history(scenario.expect, on_registers(history), ending.now, findings.violations, outcome,
                ending.search_steps);
  if (!findings.undecided.empty()) {
    outcome.verdict = RunVerdict::undecided;
    outcome.checks.skipped("strict serializability", "the search for an order reached its limit",
                           "use fewer clients or more keys");
    outcome.reasons.push_back("strict serializability: " + findings.undecided);
  }
  if (findings.searched > 0) findings.witnesses.insert("order_searched");
  if (findings.dependencies > 0) findings.witnesses.insert("dependencies_found");
  if (findings.changes_told > 0) findings.witnesses.insert("changes_told");
  outcome.signs += findings.signs;
  return findings;
}

void add_call_figures(const Journal& journal, const Findings& findings,
                      std::vector<std::pair<std::string, double>>& figures) {
  figures.emplace_back("calls", static_cast<double>(journal.calls().size()));
  figures.emplace_back("calls_searched", static_cast<double>(findings.searched));
  figures.emplace_back("dependencies", static_cast<double>(findings.dependencies));
  figures.emplace_back("changes_told", static_cast<double>(findings.changes_told));
}

}  // namespace lockstep::sim::store
