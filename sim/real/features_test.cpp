#include "sim/real/features.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <set>
#include <string>

#include "sim/real/limits.hpp"
#include "sim/scenario/fault_spec.hpp"
#include "sim/scenario/parse.hpp"

namespace lockstep::real {
namespace {

std::string manual_cell(const Support& support) {
  if (support.level == Support::Level::full) return "Yes";
  return fmt::format("{}: {}", support.level == Support::Level::refused ? "No" : "Differs",
                     support.text);
}

std::string manual_rows() {
  std::string rows;
  for (const Feature& row : features()) {
    const std::string keys = fmt::format("`{}{}`", row.setting, fmt::join(row.faults, "`, `"));
    rows += fmt::format("| {} | {} | {} |\n", row.label.empty() ? keys : std::string(row.label),
                        manual_cell(row.generic), manual_cell(row.lockstepd));
  }
  return rows;
}

sim::Scenario raft_scenario_with(const std::string& members) {
  return sim::parse_scenario("s.json",
                             R"({"format":1,"title":"t","protocol":"raft",)" + members + "}");
}

std::string refusal_by(Backend backend, const std::string& members, std::size_t hosts = 1) {
  const sim::Scenario scenario = raft_scenario_with(members);
  try {
    require_possible(scenario, hosts, backend);
  } catch (const sim::ScenarioError& error) {
    return error.what();
  }
  return "";
}

TEST_CASE("real nodes: the manual shows the table of features") {
  const std::string path = "docs/reference/real_nodes.md";
  const std::string header = "| Feature | Generic node | `lockstepd` |\n|---|---|---|\n";
  std::ifstream in(path);
  std::string page{std::istreambuf_iterator<char>(in), {}};
  REQUIRE(page.find(header) != std::string::npos);
  const std::size_t begin = page.find(header) + header.size();
  const auto length = [&] { return page.find("\n\n", begin - 1) + 1 - begin; };
  if (std::getenv("LOCKSTEP_REWRITE") != nullptr)
    std::ofstream(path) << page.replace(begin, length(), manual_rows());
  CHECK_MESSAGE(page.substr(begin, length()) == manual_rows(), "LOCKSTEP_REWRITE=1 updates ", path);
}

TEST_CASE("real nodes: every kind of fault has exactly one unconditional row") {
  std::multiset<std::string_view> listed, kinds{"tell"};
  for (const sim::FaultSpec* spec : sim::fault_specs()) kinds.insert(std::string_view(spec->key));
  for (const Feature& row : features()) {
    for (const std::string_view key : row.faults) CHECK(kinds.contains(key));
    if (row.applies == nullptr) listed.insert(row.faults.begin(), row.faults.end());
  }
  CHECK(listed == kinds);
}

TEST_CASE("real nodes: a refusal by generic nodes has no reason to suggest lockstepd") {
  for (const Feature& row : features()) {
    if (row.generic.level == Support::Level::refused)
      CHECK(row.lockstepd.level == Support::Level::refused);
  }
}

TEST_CASE("real nodes: lockstepd suggests generic nodes only for what they accept") {
  for (const std::string members :
       {R"("nodes":16)", R"("budget":"majority")", R"("faults":[{"at":"1 s","wipe":"n1"}])",
        R"("faults":[{"at":"1 s","clock":{"who":"n1","jump":"1 s"}}])"}) {
    CAPTURE(members);
    CHECK(refusal_by(Backend::lockstepd, members).ends_with("generic nodes support this"));
    CHECK(refusal_by(Backend::generic, members) == "");
  }
  CHECK(refusal_by(Backend::lockstepd, R"("ties":"reversed")")
            .ends_with("accept this, but the operating system orders simultaneous steps"));
  for (const std::string members :
       {R"("nodes":33)", R"("disk":{"lies":true})", R"("schedule":[])",
        R"("faults":[{"at":"1 s","flip":"n1"}])", R"("faults":[{"at":"1 s","recover":"n1"}])",
        R"("network":{"checksum":false},"faults":[{"at":"1 s","corrupt":"1/2"}])"}) {
    CAPTURE(members);
    for (const Backend backend : {Backend::generic, Backend::lockstepd}) {
      const std::string text = refusal_by(backend, members);
      CHECK(text.find("real processes cannot do this") != std::string::npos);
      CHECK(text.find("--node") == std::string::npos);
    }
  }
}

TEST_CASE("real nodes: more hosts take more nodes") {
  CHECK(refusal_by(Backend::generic, R"("nodes":64)", 2) == "");
  CHECK(refusal_by(Backend::generic, R"("nodes":65)", 2) != "");
  CHECK(refusal_by(Backend::generic, R"("nodes":257)", 100) != "");
}

TEST_CASE("real nodes: a difference is reported once") {
  std::vector<std::string> lines;
  add_differences(raft_scenario_with(R"("faults":[{"at":"1 s","crash":{"who":"n1","torn":true}},
                                                  {"at":"2 s","crash":{"who":"n2","torn":true}}])"),
                  Backend::generic, lines);
  CHECK(lines == std::vector<std::string>{"crash: torn writes are not injected"});
}

TEST_CASE("real nodes: a key that only the simulator uses is reported") {
  std::vector<std::string> lines;
  add_differences(raft_scenario_with(R"("network":{"headers":true,"full_signatures":false},
                                        "config":{"lease_margin_percent":20})"),
                  Backend::generic, lines);
  CHECK(lines ==
        std::vector<std::string>{"network.headers: ignored; only the simulator uses this setting"});
}

}  // namespace
}  // namespace lockstep::real
