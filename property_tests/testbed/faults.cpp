// A run has the faults that the user asked for, and no others.
#include <fstream>

#include "property_tests/support/property.hpp"
#include "property_tests/testbed/project.hpp"

namespace lockstep::properties::testbed {
namespace {

// Requests, the keys of a fault's timing, and the actions that only end a fault are always allowed.
void demand_allowed_kind(const Case& one, const std::string& kind) {
  static const std::set<std::string> never_drawn{"wipe",      "flip", "misdirect",     "flip_last",
                                                 "lose_tail", "kill", "slow_processor"};
  // Only a protocol's own declaration can forbid restarts, whereas fuzz.faults cannot.
  if (kind == "restart" && one.of_subject("declares") != true) return;
  // Without a crash, a restart is the first start of a node that begins down.
  if (kind == "restart" && !one.allows("crash")) return;
  // The kind slow_disk includes a stall that ends, which demand_allowed_scenario() checks.
  if (kind == "stall_disk" && one.allows("slow_disk")) return;
  const Json& entry = member(table("options").at("drawn"), "faults." + kind);
  const bool is_fault = lists(member(entry, "injects"), kind) || never_drawn.contains(kind);
  if (is_fault && !one.allows(kind)) throw Broken("the fault " + kind + " is not allowed");
}

std::vector<Json> traced_faults(const Project& project, const Answer& run) {
  std::ifstream trace(project.folder() / run.summary.at("path").get<std::string>() /
                      "trace.ndjson");
  DEMAND(trace.is_open());
  std::vector<Json> faults;
  for (std::string line; std::getline(trace, line);) {
    if (line.starts_with(R"({"type":"fault")")) faults.push_back(Json::parse(line));
  }
  return faults;
}

void demand_allowed_scenario(const Project& project, const std::string& file) {
  const Case& one = project.accepted();
  const Json scenario = read_json(project.folder() / file);
  Project::transcript += "\n  read " + file;
  for (const Json& fault : member(scenario, "faults")) {
    for (const auto& entry : fault.items()) demand_allowed_kind(one, entry.key());
    DEMAND(!fault.contains("stall_disk") || fault.contains("for") || one.allows("stall_disk"));
  }
  for (const auto& [key, value] : member(scenario, "network").items()) {
    if (value != "0/1") demand_allowed_kind(one, key == "loss" ? "lose" : key);
  }
  if (scenario.contains("twins")) demand_allowed_kind(one, "twins");
  if (!member(member(scenario, "adversary"), "traitors").empty())
    demand_allowed_kind(one, "traitor");
  for (const Json& round : member(scenario, "rounds")) {
    if (round.contains("changes")) demand_allowed_kind(one, "traitor");
  }
  if (one.never_fail.empty()) return;
  // Only the run knows which node a target such as "any" hits.
  const Answer run = call_in(project.folder(), {"run", file, "--fabric=loop"});
  for (const Json& fault : traced_faults(project, run)) {
    if (fault.at("kind") != "crash" && fault.at("kind") != "pause") continue;
    for (const Json& node : member(fault, "nodes"))
      DEMAND(!lists(one.never_fail, node.get<std::string>()));
  }
}

TEST_CASE("allowed: no generated or shrunk scenario has a fault that the subject did not allow") {
  const auto draw = [](Choices& choices) {
    Case drawn = draw_case(choices, [](const Case& one) { return one.subcommand() == "fuzz"; });
    const Json& certain = pick_from(choices, drawn.of_subject("tolerates"));
    for (const Json& kind : drawn.of_subject("tolerates")) {
      if (kind == certain || choices.chance(1, 4)) drawn.allowed.push_back(kind);
    }
    if (lists(drawn.allowed, "restart") && !lists(drawn.allowed, "crash"))
      drawn.allowed.push_back("crash");
    if (drawn.of_subject("scenario").at("nodes") > 1 && choices.chance(1, 3))
      drawn.never_fail.push_back("n1");
    draw_options(choices, drawn);
    drawn.options.erase("faults.slow_processor");  // no subject can declare it
    return drawn;
  };
  for_all_cases(1, draw, [](const Case& one) {
    Project project(one);
    const Answer campaign = project.perform();
    for (const Json& struck : campaign.summary.at("coverage").at("struck"))
      demand_allowed_kind(one, struck.at("kind").get<std::string>());
    for (const Json& finding : campaign.findings()) {
      const auto file = finding.at("file").get<std::string>();
      demand_allowed_scenario(project, file);
      const Answer shrunk = call_in(project.folder(), {"shrink", file, "--seconds=1"});
      demand_allowed_scenario(project, shrunk.summary.at("file").get<std::string>());
    }
  });
}

// `extra` lists the faults, of which the last has no effect.
TEST_CASE("idle: a fault that had no effect is reported") {
  const auto draw = [](Choices& choices) {
    Case drawn = draw_case(
        choices, [](const Case& one) { return one.command == "run" && one.flaw == "none"; });
    drawn.extra = pick_from(choices, table("options").at("idle_faults"));
    draw_options(choices, drawn);
    drawn.options.erase("until.recovered_for");  // the run could end before the fault
    drawn.options.erase("budget");               // it could skip the earlier fault
    return drawn;
  };
  for_all_cases(2, draw, [](Case one) {
    one.fixed["faults"] = one.extra;
    Project project(one);
    const Answer run = project.perform();
    // The timeline shows a skipped fault.
    for (const Json& fault : traced_faults(project, run)) {
      if (fault.at("kind") == "skipped") return;
    }
    const std::string last = "faults[" + std::to_string(one.extra.size() - 1) + "]";
    DEMAND(run.summary.at("reasons").dump().find(last) != std::string::npos);
  });
}

}  // namespace
}  // namespace lockstep::properties::testbed
