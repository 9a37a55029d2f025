// Whatever a run warns of, every command that includes this run warns of.
#include <algorithm>
#include <cctype>
#include <fstream>
#include <regex>
#include <sstream>

#include "property_tests/support/property.hpp"
#include "property_tests/testbed/project.hpp"
#include "sim/base/process/programs.hpp"

namespace lockstep::properties::testbed {
namespace {

using Words = std::vector<std::string>;

std::string printed_by(const Project& project, const Words& words) {
  Words line{"sh", "-c", R"(cd "$0" && exec "$@")", project.folder(), program_path()};
  line.insert(line.end(), words.begin(), words.end());
  const Finished done = run_tool(line);
  Project::transcript += "\n  lockstep";
  for (const std::string& word : words) Project::transcript += " " + shell_word(word);
  DEMAND(done.end.signal == 0 && done.end.code <= 2);
  return done.out;
}

std::string text_of_file(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

// Numbers vary between runs, and XML escapes some punctuation.
std::string letters_of(const std::string& text) {
  static const std::regex entity("&#?\\w+;");
  std::string letters = std::regex_replace(text, entity, "");
  std::erase_if(letters, [](unsigned char c) { return std::isalpha(c) == 0; });
  return letters;
}

// `summary` and `printed` are from a command that includes the run.
void demand_remarks_of(const Json& run, const std::string& command, const Json& summary,
                       const std::string& printed) {
  const std::string letters = letters_of(printed);
  const auto demand_printed = [&](const std::string& text) {
    if (letters.find(letters_of(text)) == std::string::npos)
      throw Broken(command + " does not print: " + text);
  };
  if (!run.contains("remarks")) {  // a release, which LOCKSTEP_PROGRAM may name
    for (const Json& reason : run.at("reasons")) {
      const auto line = reason.get<std::string>();
      const bool is_remark = line.starts_with("warning: ") || line.starts_with("note: ");
      if (is_remark && !lists(run.at("check_warnings"), line))
        demand_printed(line.substr(line.find(' ')));
    }
  }
  for (const Json& remark : member(run, "remarks")) {
    const Json& sums = member(summary, "remarks");
    const auto sum = std::find_if(sums.begin(), sums.end(), [&](const Json& one) {
      return one.at("kind") == remark.at("kind") && one.at("subject") == remark.at("subject");
    });
    if (sum == sums.end()) throw Broken(command + " does not list " + remark.dump());
    demand_printed(sum->at("text").get<std::string>());
  }
  // A check that the run could not judge is a warning too.
  for (const Json& check : run.at("checks")) {
    if (check.at("judged") == true || check.at("waived") == true) continue;
    if (letters.find("notchecked") == std::string::npos)
      throw Broken(command + " does not say that a run did not check " + check.at("name").dump());
  }
}

// The scenario of the project has no sweep yet.
void demand_remarks_in_suites_and_sweeps(const Project& project) {
  const std::filesystem::path folder = project.folder();
  const Json run = call_in(folder, {"run", "scenario.json", "--fabric=loop", "--no-write"}).summary;
  DEMAND(run.is_object());

  const Json suite = Json::parse(printed_by(project, {"run", "scenario.json", "--fabric=loop",
                                                      "--no-write", "--junit=run.xml", "--json"}));
  demand_remarks_of(run, "the JUnit report of a suite", suite, text_of_file(folder / "run.xml"));

  const auto sweep = [&](const std::string& flag) {
    return printed_by(project,
                      {"sweep", "scenario.json", "--set=sweep.repeat=2", "--jobs=1", flag});
  };
  const std::string whole = sweep("--shards=2");
  const std::filesystem::path home =
      *std::filesystem::directory_iterator(folder / "results/sweeps");
  demand_remarks_of(run, "sweep", read_json(home / "latest/manifest.json"), whole);

  const std::string shard = sweep("--shard=1/2");
  (void)sweep("--shard=2/2");
  const std::string merged = printed_by(
      project, {"merge", "--out=merged", home / "runs.1-of-2.csv", home / "runs.2-of-2.csv"});
  const auto file = [](const std::filesystem::path& path) {
    return exists(path) ? read_json(path) : Json();
  };
  demand_remarks_of(run, "a shard", file(home / "runs.1-of-2.remarks.json"), shard);
  demand_remarks_of(run, "merge", file(folder / "merged/runs.remarks.json"), merged);
}

void demand_remarks_in_campaign(const Project& project, const std::string& subject,
                                const std::string& seeds) {
  const std::filesystem::path folder = project.folder();
  const auto fuzz = [&](Words flags) {
    flags.insert(flags.begin(), {"fuzz", subject, "--seeds=" + seeds});
    return printed_by(project, flags);
  };
  std::ofstream(folder / "generated.json") << fuzz({"--print=" + seeds.substr(0, seeds.find('.'))});
  const Json run =
      call_in(folder, {"run", "generated.json", "--fabric=loop", "--no-write"}).summary;
  DEMAND(run.is_object());
  const Json campaign = Json::parse(fuzz({"--no-write", "--junit=fuzz.xml", "--json"}));
  demand_remarks_of(run, "the JUnit report of a campaign", campaign,
                    text_of_file(folder / "fuzz.xml"));
}

// `extra` lists faults, of which the last has no effect.
TEST_CASE("remarks: suites and sweeps warn of whatever one of their runs warns of") {
  const auto draw = [](Choices& choices) {
    Case drawn = draw_case(choices, [](const Case& one) { return one.command == "sweep"; });
    drawn.command = "run";
    drawn.in_file = true;
    drawn.extra = pick_from(choices, table("options").at("idle_faults"));
    draw_options(choices, drawn);
    return drawn;
  };
  for_all_cases(2, draw, [](Case one) {
    one.fixed["faults"] = one.extra;
    Project project(one);
    (void)project.perform();
    Json scenario = scenario_of(project.accepted());
    scenario["faults"] = one.extra;
    scenario.erase("sweep");
    std::ofstream(project.folder() / "scenario.json") << scenario.dump(2);
    demand_remarks_in_suites_and_sweeps(project);
  });
}

TEST_CASE("remarks: a campaign warns of whatever one of its runs warns of") {
  const auto draw = [](Choices& choices) {
    Case drawn = draw_case(choices, [](const Case& one) { return one.command == "fuzz bare"; });
    const std::int64_t first = choices.between(1, 1000);
    drawn.seeds = std::to_string(first) + ".." + std::to_string(first + 2);
    return drawn;
  };
  for_all_cases(2, draw, [](const Case& one) {
    const auto protocol = one.of_subject("scenario").at("protocol").get<std::string>();
    demand_remarks_in_campaign(Project(one), protocol, one.seeds);
  });
}

TEST_CASE("remarks: no command drops the remarks of a built-in protocol") {
  const Json schema = read_json("scenarios/scenario.schema.json");
  const Json& idle_faults = table("options").at("idle_faults");
  const std::string help = run_tool({program_path(), "fuzz", "--help"}).out;
  std::size_t tried = 0, fuzzed = 0;
  for (const Json& name : schema.at("properties").at("protocol").at("anyOf").at(0).at("enum")) {
    CAPTURE(name.dump());
    Project::transcript.clear();
    const Project project(Case::from({{"subject", "raft"}}));
    std::ofstream(project.folder() / "scenario.json")
        << Json{{"format", 1},          {"title", "A fault without effect"},
                {"protocol", name},     {"nodes", 4},
                {"duration", "400 ms"}, {"faults", idle_faults.at(tried++ % idle_faults.size())}};
    CHECK_NOTHROW(demand_remarks_in_suites_and_sweeps(project));
    // The help lists the protocols that have a generator.
    if (!std::regex_search(help, std::regex("\\b" + name.get<std::string>() + "\\b"))) continue;
    ++fuzzed;
    CHECK_NOTHROW(demand_remarks_in_campaign(project, name.get<std::string>(), "1..2"));
  }
  CHECK(fuzzed >= 10);
}

}  // namespace
}  // namespace lockstep::properties::testbed
