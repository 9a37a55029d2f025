#include "sim/program/explore/summary.hpp"

#include <fmt/core.h>

#include "core/text/one_line.hpp"
#include "core/text/to_text.hpp"
#include "sim/program/common/own_command.hpp"
#include "sim/program/results/results.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/search/explore/cycles.hpp"
#include "sim/search/fuzz/anchor.hpp"
#include "sim/search/fuzz/pretty.hpp"
#include "sim/world/rule_descriptions.hpp"

namespace lockstep::sim {
namespace {

constexpr const char* fairness =
    "a message that stays in flight or is sent again and again arrives, a pending timer fires "
    "unless it is cancelled or set again, and every request is made; choices need not be fair";

std::string bound_text(std::uint32_t bound) {
  return bound == Exploration::unlimited ? "unlimited" : std::to_string(bound);
}

std::string comma_list(const Json& names) {
  std::string list;
  for (const Json& name : names) list += (list.empty() ? "" : ", ") + name.get<std::string>();
  return text::one_line(list);
}

Json search_bounds(const Scenario& scenario, const explore::Report& report) {
  using explore::Cuts;
  const Exploration& plan = explore::plan_of(scenario);
  Json bounds = Json::object(), timers = Json::array(), guards = Json::array();
  const auto add = [&](const char* key, const std::string& value, std::uint64_t cuts = 0) {
    if (!value.empty()) bounds[key] = {{"value", value}, {"cuts", cuts}};
  };
  const auto& cuts = report.cuts.counts;
  for (const std::string& name : report.timers)
    timers.push_back(name + " " + bound_text(plan.firings_of(name)));
  for (const auto& [type, role] : plan.only_to) guards.push_back(type + " to " + role);
  add("from", fmt::format("{}{}, with {} nodes and seed {}",
                          plan.runs_first ? to_text(plan.from) : "the start",
                          plan.schedule ? " and the schedule" : "", scenario.nodes, scenario.seed));
  add("ordering", scenario.network.fifo ? "FIFO on each link" : "any");
  add("clocks", plan.frozen_clocks ? "frozen" : "each advances only when its node's timers fire");
  add("timers", comma_list(timers), cuts[Cuts::timers]);
  add("timer_order", plan.ordered_timers ? "by deadline at each node" : "");
  add("timers_wait", plan.timers_wait ? "true" : "", cuts[Cuts::timers_wait]);
  add("requests", std::to_string(plan.requests.size()));
  add("proposals", plan.proposals > 0 ? bound_text(plan.proposals) : "");
  add("losses", bound_text(plan.losses), cuts[Cuts::losses]);
  add("duplicates", bound_text(plan.duplicates), cuts[Cuts::duplicates]);
  add("crashes", bound_text(plan.crashes), cuts[Cuts::crashes]);
  add("restarts", bound_text(plan.restarts), cuts[Cuts::restarts]);
  if (scenario.format->has_records || plan.wipes > 0) {
    add("wipes", bound_text(plan.wipes), cuts[Cuts::wipes]);
    add("syncs", plan.immediate_syncs ? "immediate" : "any");
  }
  add("traitors", plan.forged.empty() ? "" : fmt::format("{} messages", plan.forged.size()));
  add("only_to", comma_list(guards), cuts[Cuts::only_to]);
  const auto add_maximum = [&](const char* key, std::uint32_t value, Cuts::Bound bound) {
    if (value != Exploration::unlimited) add(key, bound_text(value), cuts[bound]);
  };
  add_maximum("max_term", plan.max_term, Cuts::max_term);
  add_maximum("max_in_flight", plan.max_in_flight, Cuts::max_in_flight);
  add_maximum("max_depth", plan.max_depth, Cuts::max_depth);
  add("history", plan.forgets_outputs ? "none" : plan.ordered_history ? "" : "per_node");
  return bounds;
}

// The scenario's own expectations describe a whole run, so they are left out.
std::string scheduled_scenario(const Scenario& scenario, const explore::Finding& finding,
                               const std::string& kind, const std::string& file) {
  const Json written = Json::parse(scenario.resolved);
  Json json = put_down(anchored(written, scenario.file), written, file);
  for (const char* key : {"expect", "sweep", "why", "source", "values"}) json.erase(key);
  json["title"] = fmt::format("A path to the {} '{}'", kind, finding.name);
  if (!scenario.expect.may_violate.empty())
    json["expect"]["may_violate"] = scenario.expect.may_violate;
  for (const std::string& rule : ignored_rules(scenario)) json["expect"]["ignore"].push_back(rule);
  json["schedule"] = finding.schedule;
  return pretty(json);
}

void write_search_findings(const Scenario& scenario, const explore::Report& report,
                           const std::string& out, Json& summary) {
  summary["violations"] = Json::array();
  summary["goals"] = Json::array();
  if (report.violations.empty() && report.goals.empty()) return;
  RunFolder folder(std::filesystem::path(out) / "explore", scenario);
  const auto write = [&](const std::string& kind, const std::vector<explore::Finding>& findings) {
    Json& list = summary[kind + "s"];
    for (const explore::Finding& finding : findings) {
      const std::string file = fmt::format("{}-{}.json", kind, list.size() + 1);
      folder.write(file, scheduled_scenario(scenario, finding, kind, folder.partial() / file));
      list.push_back({{"name", finding.name},
                      {"text", finding.text},
                      {"schedule", finding.schedule},
                      {"file", file}});
    }
  };
  write("violation", report.violations);
  write("goal", report.goals);
  const std::filesystem::path path = folder.complete();
  for (const char* key : {"violations", "goals"}) {
    for (Json& one : summary[key]) one["file"] = (path / one["file"].get<std::string>()).string();
  }
}

void print_search_findings(const Json& summary) {
  const auto shown = [](const Json& value) { return text::one_line(value.get<std::string>()); };
  for (const Json& goal : summary["goals"])
    fmt::print("reached {} in {} steps: {}\n", shown(goal["name"]), goal["schedule"].size(),
               shown(goal["file"]));
  for (const Json& violation : summary["violations"]) {
    fmt::print("\n{}: {}\n", shown(violation["name"]), shown(violation["text"]));
    int number = 0;
    const char* indent = "";
    for (const Json& step : violation["schedule"]) {
      if (step == explore::cycle_repeats) indent = "";
      fmt::print("{:4} {}{}\n", ++number, indent, shown(step));
      if (step == explore::cycle_begins) indent = "  ";
    }
    fmt::print("repeat it with: {} run {}\n\n", own_command(),
               command_argument(violation["file"].get<std::string>()));
  }
}

void print_search_verdict(const Json& summary) {
  const bool complete = summary["verdict"] == "complete";
  if (summary["stopped"] != "")
    fmt::print("stopped: {}\n", text::one_line(summary["stopped"].get<std::string>()));
  std::string verdict = summary["verdict"].get<std::string>();
  if (complete) verdict += " within these bounds";
  if (complete && !summary["checked_in_part"].empty())
    verdict += ", with some rules checked in part";
  auto remarks = summary["caveats"].get<std::vector<std::string>>();
  if (summary["undecided"] != "") remarks.push_back(summary["undecided"].get<std::string>());
  if ((complete || !remarks.empty()) && !summary["unreached"].empty())
    remarks.insert(remarks.begin(), "the search never reached " + comma_list(summary["unreached"]));
  const char* separator = complete ? ", but " : ", because ";
  for (const std::string& remark : remarks) verdict += std::exchange(separator, ", and ") + remark;
  verdict += ignored_suffix(summary["ignored"].get<std::vector<std::string>>());
  fmt::print("verdict: {}\n", text::one_line(verdict));
}

}  // namespace

Json summarise_search(const Scenario& scenario, const explore::Report& report,
                      const std::string& out) {
  constexpr const char* verdicts[] = {"complete", "violation", "stopped", "undecided"};
  constexpr const char* random_uses[] = {"none", "possible", "drawn"};
  const auto on_cycles = explore::liveness_rules(scenario, report.rules);
  Json summary{{"title", scenario.title},
               {"verdict", verdicts[static_cast<int>(report.verdict())]},
               {"stopped", report.stopped},
               {"undecided", report.undecided},
               {"caveats", report.caveats},
               {"random_numbers", random_uses[static_cast<int>(report.random_use)]},
               {"states", report.counts.states},
               {"transitions", report.counts.transitions},
               {"generated", report.counts.transitions + 1},
               {"depth", report.counts.depth},
               {"end_states", report.counts.ends},
               {"node_states", report.node_states},
               {"machine_steps", report.machine_steps},
               {"checker_states", report.checker_states},
               {"bounds", search_bounds(scenario, report)},
               {"checked", report.rules.always},
               {"checked_at_end", report.rules.at_end},
               {"checked_on_cycles", on_cycles},
               {"cycle_states", report.cycles.states},
               {"fairness", on_cycles.empty() ? "" : fairness},
               {"checked_in_part", report.rules.partly},
               {"not_checked", report.unchecked},
               {"checks", described_checks(report.checks, {scenario.format})},
               {"check_warnings", report.checks.warnings()},
               {"ignored", ignored_rules(scenario)},
               {"witnesses", std::vector(report.witnesses.begin(), report.witnesses.end())},
               {"unreached", report.unreached}};
  write_search_findings(scenario, report, out, summary);
  return summary;
}

void print_search(const Json& summary) {
  const auto count = [&](const char* key) { return summary[key].get<std::uint64_t>(); };
  const auto list = [&](const std::string& label, const char* key) {
    if (!summary[key].empty()) fmt::print("{}: {}\n", label, comma_list(summary[key]));
  };
  fmt::print("{}\nbounds:\n", text::one_line(summary["title"].get<std::string>()));
  for (const auto& bound : summary["bounds"].items()) {
    const auto cuts = bound.value()["cuts"].get<std::uint64_t>();
    fmt::print("  {:14} {}{}\n", bound.key(), bound.value()["value"].get<std::string>(),
               cuts == 0 ? "" : fmt::format(" (cut {} moves)", cuts));
  }
  fmt::print("  The scenario's later faults and clients take no part.\n");
  list("checked after every step", "checked");
  list(fmt::format("checked in {} end states", count("end_states")), "checked_at_end");
  list(fmt::format("checked in {} states on fair cycles", count("cycle_states")),
       "checked_on_cycles");
  if (summary["fairness"] != "") fmt::print("fairness: {}\n", fairness);
  list("checked in part, so a violation may be missed", "checked_in_part");
  for (const Json& line : summary["check_warnings"]) fmt::print("{}\n", line.get<std::string>());
  list("coverage conditions met", "witnesses");
  fmt::print("{} distinct states, {} generated, depth {}, in {:.2f} s\n", count("states"),
             count("generated"), count("depth"), summary["seconds"].get<double>());
  fmt::print("{} node states, {} machine steps, {} checker states\n", count("node_states"),
             count("machine_steps"), count("checker_states"));
  print_search_findings(summary);
  print_search_verdict(summary);
}

}  // namespace lockstep::sim
