#include "sim/program/fuzz/candidate_run.hpp"

#include "sim/program/fuzz/campaign.hpp"
#include "sim/program/fuzz/programs.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/write_json.hpp"
#include "sim/search/fuzz/shrink_edits.hpp"
#include "sim/search/fuzz/shrink_suspects.hpp"
#include "sim/world/subject.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

Json json_of(const RunEnd& end) {
  return {{"kind", static_cast<int>(end.kind)},
          {"rule", end.rule},
          {"text", end.text},
          {"fingerprint", end.fingerprint},
          {"assertion", end.assertion}};
}
RunEnd end_from(const Json& told) {
  return {static_cast<RunEnd::Kind>(told.at("kind").get<int>()), told.at("rule").get<std::string>(),
          told.at("text").get<std::string>(), told.at("fingerprint").get<std::string>(),
          told.at("assertion").get<std::string>()};
}

HistoryOperation operation_from(const Json& told) {
  HistoryOperation o;
  o.client = NodeId(told[0].get<std::uint32_t>());
  o.verb = told[1].get<std::string>();
  o.key = told[2].get<std::string>();
  o.value = told[3].get<std::string>();
  if (!told[4].is_null()) o.expected = told[4].get<std::string>();
  o.invoked = Instant(told[5].get<std::int64_t>());
  o.reason = told[6].get<std::string>();
  o.id = told[7].get<std::uint64_t>();
  o.returned = Instant(told[8].get<std::int64_t>());
  o.outcome = static_cast<HistoryOperation::Outcome>(told[9].get<int>());
  return o;
}

Json answer_for_candidate(const std::string& task) {
  const Scenario scenario = parse_scenario("candidate", std::string_view(task).substr(2));
  const bool is_slow = subject_of(*scenario.format).run_cost == RunCost::high;
  RunOptions options;
  options.tests_shared_state = task[0] == '+';
  options.keep_history = task[1] == '+' || is_slow;
  options.search_steps = is_slow ? program_search_steps : campaign_search_steps;
  const Outcome outcome = execute(scenario, FabricKind::loop, options);
  Json answer{{"digest", outcome.digest}};
  for (const RunEnd& end : ends_of(outcome, scenario.format))
    answer["ends"].push_back(json_of(end));
  for (const Violation& violation : outcome.violations) {
    std::vector<std::uint64_t> suspects;
    if (is_slow) suspects = suspect_operations(outcome.history, violation, options.search_steps);
    answer["violations"].push_back({{"at", violation.at.ns()}, {"suspects", suspects}});
  }
  if (!outcome.violations.empty() && !outcome.composed.empty())
    answer["composed"] = outcome.composed;
  if (!answer.contains("ends") || !options.keep_history) return answer;
  for (const HistoryOperation& o : outcome.history) {
    answer["history"].push_back({o.client.value(), o.verb, o.key, o.value,
                                 o.expected ? Json(*o.expected) : Json(), o.invoked.ns(), o.reason,
                                 o.id, o.returned.ns(), static_cast<int>(o.outcome)});
  }
  return answer;
}

}  // namespace

// Two signs say whether to test for shared state, and whether to keep the history.
std::string candidate_task(const Json& scenario, bool tests_shared_state) {
  return std::string{tests_shared_state ? '+' : '-', makes_load(scenario) ? '+' : '-'} +
         write_json(scenario);
}

std::string run_candidate(const std::string& task) {
  try {
    return json_text(answer_for_candidate(task));
  } catch (const ScenarioError& error) {
    // Many candidates are invalid, and an exception would cost the worker its interpreter.
    return json_text({{"ends", Json::array({json_of(failed_end(error.what()))})}});
  }
}

CandidateRun candidate_run_from(const WorkerAnswer& answer) {
  switch (answer.kind) {
    case WorkerAnswer::Kind::failed: return {{failed_end(answer.text)}};
    case WorkerAnswer::Kind::died: return {{died_end(answer.signal)}};
    case WorkerAnswer::Kind::hung: return {{answer.progressing ? timed_out_end() : hung_end()}};
    case WorkerAnswer::Kind::answered: break;
  }
  Json json = Json::parse(answer.text);
  CandidateRun run;
  if (json.contains("digest")) run.digest = json["digest"].get<std::uint64_t>();
  for (const Json& one : json["history"]) run.history.push_back(operation_from(one));
  for (const Json& one : json["ends"]) run.ends.push_back(end_from(one));
  for (const Json& one : json["violations"]) {
    run.looks.push_back({{},
                         Instant(one.at("at").get<std::int64_t>()),
                         run.ends.at(run.looks.size()).text,
                         one.at("suspects").get<std::vector<std::uint64_t>>(),
                         json.value("composed", "")});
  }
  return run;
}

}  // namespace lockstep::sim
