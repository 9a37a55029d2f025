// The metrics and deadlines of every built-in protocol tell the truth about outages.
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <set>

#include "property_tests/support/property.hpp"
#include "property_tests/testbed/naive_metrics.hpp"
#include "property_tests/testbed/project.hpp"

namespace lockstep::properties::testbed {
namespace {

constexpr int outage_nodes = 4;
constexpr int outage_run_ms = 9000;

const Json& outage_protocols() { return table("outages").at("protocols"); }
const Json& outage_metrics(const char* list) { return table("outages").at("metrics").at(list); }
std::string in_ms(std::int64_t ms) { return std::to_string(ms) + " ms"; }

Json draw_scenario_of(Choices& choices, const std::string& protocol, bool has_clients) {
  const Json& entry = outage_protocols().at(protocol);
  Json scenario{{"format", 1},
                {"title", "An outage"},
                {"protocol", protocol},
                {"nodes", outage_nodes},
                {"seed", choices.between(1, 1000)},
                {"duration", in_ms(outage_run_ms)},
                {"network", {{"latency", "uniform 1..5 ms"}}}};
  scenario.update(entry.value("scenario", Json::object()));
  if (!has_clients || !entry.value("clients", false)) return scenario;
  scenario["workload"] = {{"clients", choices.between(1, 3)}};
  if (choices.chance(1, 2)) {
    scenario["workload"]["rate"] = std::to_string(choices.between(5, 30)) + " /s";
  } else {
    scenario["workload"]["think"] = in_ms(choices.between(50, 300));
  }
  return scenario;
}

// A fault that no cluster of the protocol serves through.
Json draw_total_outage(Choices& choices, const std::string& protocol) {
  std::vector<Json> faults{{{"crash", "all"}}, {{"pause", "all"}}};
  if (outage_protocols().at(protocol).at("quorum") != "none") {
    faults.push_back({{"crash", {"n1", "n2"}}});
    faults.push_back({{"pause", {"n3", "n4"}}});
    faults.push_back({{"partition", Json::parse(R"([["n1", "n4"], ["n2", "n3"]])")}});
  }
  Json fault = choices.pick(faults);
  fault["at"] = in_ms(choices.between(2000, 5000));
  return fault;
}

Answer run_scenario(const Project& project, const Json& scenario, const std::string& flag) {
  std::ofstream(project.folder() / "outage.json") << scenario.dump(2) << "\n";
  Project::transcript += "\n  outage.json: " + scenario.dump();
  Answer answer = call_in(project.folder(), {"run", "outage.json", "--fabric=loop", flag});
  DEMAND(!answer.is_refusal());
  return answer;
}

bool is_lower_bound(const Answer& answer, const std::string& metric) {
  return lists(member(answer.summary, "lower_bounds"), metric);
}

void demand_of_metric(bool holds, const std::string& metric, const Json& found, const Json& other) {
  if (!holds) throw Broken(metric + " is " + found.dump() + ", against " + other.dump());
}

// Checks cases of all protocols, with and without clients.
void for_all_protocols(const std::function<Json(Choices&, const std::string&, bool)>& draw,
                       const std::function<void(const Project&, const Json&)>& property) {
  std::vector<std::string> names;
  for (const auto& protocol : outage_protocols().items()) names.push_back(protocol.key());
  std::set<std::string> checked;
  const auto draw_one = [&](Choices& choices) {
    Case one = Case::from({{"subject", "raft"}});
    const std::string protocol = choices.pick(names);
    one.extra = draw(choices, protocol, choices.chance(1, 2));
    return one;
  };
  for_all_cases(5 * static_cast<int>(names.size()), draw_one, [&](const Case& one) {
    property(Project(one), one.extra);
    checked.insert(one.extra.at("protocol").get<std::string>());
  });
  if (std::getenv("LOCKSTEP_CASE") == nullptr && std::getenv("RC_PARAMS") == nullptr)
    CHECK(checked.size() == names.size());
}

TEST_CASE("outages: every protocol and every metric of time is covered or left out for a reason") {
  const Json schema = read_json("scenarios/scenario.schema.json");
  const Project project(Case::from({{"subject", "raft"}}));
  Json known = outage_metrics("lower_is_better");
  for (const Json& name : outage_metrics("higher_is_better")) known.push_back(name);
  for (const Json& names : outage_metrics("left_out"))
    known.insert(known.end(), names.begin(), names.end());
  for (const Json& protocol : schema.at("properties").at("protocol").at("anyOf").at(0).at("enum")) {
    const auto name = protocol.get<std::string>();
    REQUIRE_MESSAGE(outage_protocols().contains(name), name, " is new; add it to outages.json");
    Choices first({});
    Json scenario = draw_scenario_of(first, name, true);
    scenario["duration"] = "10 ms";
    (void)run_scenario(project, scenario, "--out=" + name);
    const Json manifest =
        read_json(project.folder() / name / (name + "-outage/latest/manifest.json"));
    for (const auto& [metric, spec] : manifest.at("figures").items()) {
      if (!lists({"duration", "instant", "share"}, spec.at("kind").get<std::string>())) continue;
      CHECK_MESSAGE(lists(known, metric), metric, " is new; add it to outages.json");
    }
  }
}

TEST_CASE("permanent: a permanent outage improves no metric and passes no deadline") {
  const auto draw = [](Choices& choices, const std::string& protocol, bool has_clients) {
    Json scenario = draw_scenario_of(choices, protocol, has_clients);
    scenario["faults"].push_back(draw_total_outage(choices, protocol));
    scenario["faults"][0]["for"] = in_ms(choices.between(100, 2000));
    const char* const key = choices.pick({"recovers_within", "recovers_each_within"});
    scenario["expect"][key] = in_ms(choices.between(500, 8000));
    return scenario;
  };
  for_all_protocols(draw, [](const Project& project, Json scenario) {
    const Json repaired = run_scenario(project, scenario, "--no-write").summary.at("figures");
    scenario["faults"][0].erase("for");
    const Answer permanent = run_scenario(project, scenario, "--no-write");
    DEMAND(permanent.code != 0);
    DEMAND(permanent.summary.at("figures").at("recovery_ms").is_null());
    Json limits = Json::object();
    for (const auto& [metric, value] : permanent.summary.at("figures").items()) {
      const Json& before = repaired.at(metric);
      if (value.is_null()) continue;
      if (lists(outage_metrics("higher_is_better"), metric))
        demand_of_metric(value <= before && value < 0.7, metric, value, before);
      if (!lists(outage_metrics("lower_is_better"), metric)) continue;
      demand_of_metric(before.is_null() || value >= before || is_lower_bound(permanent, metric),
                       metric, value, before);
      limits[metric] = "< 1000 s";
    }
    // Each of these has an interval that is still open, so none satisfies even a generous limit.
    if (limits.empty()) return;
    scenario["expect"] = {{"figures", limits}};
    DEMAND(run_scenario(project, scenario, "--no-write").findings().size() == limits.size());
  });
}

TEST_CASE("naive: availability and the durations equal a naive computation from the trace") {
  const auto draw = [](Choices& choices, const std::string& protocol, bool has_clients) {
    Json scenario = draw_scenario_of(choices, protocol, has_clients);
    Json first{{"at", in_ms(choices.between(500, 900))}, {"for", in_ms(choices.between(20, 1000))}};
    const std::string node = "n" + std::to_string(choices.pick({4, 1, 2, 3}));
    if (const std::string kind = choices.pick({"crash", "pause", "partition"}); kind == "partition")
      first[kind] = Json::array({Json::array({node}), Json::array({"rest"})});
    else
      first[kind] = node;
    Json second = draw_total_outage(choices, protocol);
    if (choices.chance(1, 2)) second["for"] = in_ms(choices.between(20, 1000));
    scenario["faults"] = {first, second};
    return scenario;
  };
  for_all_protocols(draw, [](const Project& project, const Json& scenario) {
    const Answer answer = run_scenario(project, scenario, "--out=runs");
    const auto protocol = scenario.at("protocol").get<std::string>();
    const auto run = project.folder() / "runs" / (protocol + "-outage/latest");
    DEMAND(read_json(run / "manifest.json").at("trace_complete") == true);
    const NaiveMetrics naive =
        naive_metrics(run, outage_protocols().at(protocol), outage_nodes, outage_run_ms);
    const Json& figures = answer.summary.at("figures");
    for (const auto& [metric, expected] : naive.exact) {
      if (!figures.contains(metric)) continue;  // the protocol has no leader
      const Json& found = figures.at(metric);
      const bool is_equal = expected.value && found.is_number()
                                ? std::abs(found.get<double>() - *expected.value) < 1e-5
                                : !expected.value && found.is_null();
      demand_of_metric(is_equal, metric, found, expected.value ? Json(*expected.value) : Json());
      DEMAND(is_lower_bound(answer, metric) == expected.is_lower_bound);
    }
    // The trace does not show when a lease begins or ends.
    if (const Json& vacancy = member(figures, "longest_vacancy_ms"); !vacancy.is_null()) {
      demand_of_metric(vacancy >= naive.longest_leaderless_ms - 1e-5, "longest_vacancy_ms", vacancy,
                       naive.longest_leaderless_ms);
    }
  });
}

}  // namespace
}  // namespace lockstep::properties::testbed
