#include "sim/program/bundle/repeat.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>

#include "sim/base/file_extension.hpp"
#include "sim/base/process/programs.hpp"
#include "sim/program/bundle/archive.hpp"
#include "sim/program/bundle/contents.hpp"
#include "sim/program/common/exit_codes.hpp"
#include "sim/program/common/version.hpp"
#include "sim/program/replay/replay_journals.hpp"
#include "sim/program/results/crate.hpp"
#include "sim/program/results/tables/compared_run.hpp"
#include "sim/program/results/tables/kept_scenario.hpp"
#include "sim/program/run/execute.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/world/registry.hpp"
#include "sim/world/trace/json_text.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

struct Repeated {
  std::optional<bool> same;  // nothing: it was not repeated
  std::string text;
};

bool tests_unmodified_program(const Scenario& scenario) {
  const auto does = [](const Scenario& one) {
    return one.protocol == "maelstrom" || one.protocol == "programs";
  };
  if (does(scenario)) return true;
  if (scenario.sweep.axes.empty()) return false;
  for (const Overrides& point : sweep_points(scenario.sweep)) {
    if (does(scenario_at(scenario, point))) return true;
  }
  return false;
}

// Why these results are not repeated here; "" where they are.
std::string obstacle_to(const fs::path& folder, const Json& manifest) {
  try {
    (void)fabric_of("manifest.json", text_in(manifest, "/fabric"));
    const Scenario scenario = kept_scenario(folder, manifest);
    require_own_inputs(folder, scenario);
    // A journal has a scenario of its own, which may name a program too.
    if (tests_unmodified_program(scenario) ||
        !journals_named(std::vector<std::string>{folder.string()}).empty())
      return "a replay could execute a program that this result names; if you trust the sender, "
             "replay this folder directly";
    for (const NamedFile& file : files_named_by(scenario)) {
      if (file.key == "network.platform" &&
          (has_extension(file.path, ".so") || has_extension(file.path, ".dylib")))
        return "its platform file is a program that SimGrid would execute; if you trust the "
               "sender, replay this folder directly";
    }
  } catch (const ScenarioError& error) {
    return error.what();
  } catch (const BrokenRun& error) {
    return error.what();
  }
  return "";
}

// Of what replay --json says of a run or a sweep.
Repeated judged(const Json& told) {
  if (!told.is_object() || told.value("compared", Json()) != told.value("runs", Json()))
    return {std::nullopt, "the replay failed; see stderr for the reason"};
  const auto digests = [](const Json& run) {
    return fmt::format("digest {}, recorded {}", text_in(run, "/digest"),
                       text_in(run, "/recorded"));
  };
  const bool sweep = told.contains("runs");
  if (told.at("same") == false) {
    if (!sweep) return {false, digests(told)};
    const Json& runs = told.at("different");
    return {false,
            fmt::format("{} of {} runs, first run {}: {}", runs.size(), told.at("runs").dump(),
                        runs.at(0).at("run").dump(), digests(runs.at(0)))};
  }
  if (const std::vector<std::string> names = told.at("other_figures"); !names.empty())
    return {false,
            fmt::format("the same steps, but different values of {}", fmt::join(names, ", "))};
  return {true, sweep ? told.at("runs").dump() + " runs" : "digest " + text_in(told, "/digest")};
}

// In a process of its own, since SimGrid serves one run.
Repeated repeat_results(const fs::path& folder, const Json& manifest, unsigned processes) {
  if (const auto why = obstacle_to(folder, manifest); !why.empty()) return {std::nullopt, why};
  return judged(Json::parse(
      output_of_self({"replay", "--json", "--jobs", std::to_string(processes), "--", folder}),
      nullptr, false));
}

// What the two builds have to do with it; "" where nothing.
std::string remark_on_builds(const Repeated& repeated, const Json& manifest) {
  const std::string theirs = build_in(manifest), commit = text_in(manifest, "/commit");
  const std::string ours = build_in({{"lockstep", version_text()}, {"commit", commit_text()}});
  if (theirs == ours && repeated.same != false) return "";
  const std::string builds =
      theirs == ours ? "made by this version, " + ours
                     : fmt::format("made by another version, {}; this is {}", theirs, ours);
  if (repeated.same == true || text_in(manifest, "/fabric") == "processes") return builds;
  if (commit.ends_with("-dirty") || commit == "unknown")
    return builds + ". That build does not match any commit; ask the sender for its sources";
  if (theirs != ours)
    return fmt::format("{}. Check out {} and replay this folder with it", builds, commit);
  return builds +
         ". Either the results were edited or a run is not deterministic; check with lockstep run "
         "--twice";
}

fs::path unpacked(const fs::path& bundle, const std::optional<std::string>& out) {
  if (fs::is_directory(bundle)) return bundle;
  fs::path folder = out ? fs::path(*out) : "results/bundles" / bundle.stem().stem();
  if (!folder.has_filename()) folder = folder.parent_path();
  unpack_archive(bundle, folder);
  return folder;
}

}  // namespace

int repeat_bundle(const fs::path& bundle, const std::optional<std::string>& out, unsigned processes,
                  bool json) {
  const auto say = [json](const std::string& line) {
    if (!json) fmt::print("{}\n", line);
    std::fflush(stdout);
  };
  forbid_programs(
      "the protocol is a program that a replay would execute; if you trust the sender, replay "
      "this folder directly");
  const fs::path root = unpacked(bundle, out);
  const BundleContents contents = checked_contents(root);
  say(fmt::format("{}: all {} files match their checksums", root.string(), contents.files));
  for (const std::string& name : contents.added)
    say(name + ": was added after bundling, and is not checked");
  Json results = Json::array();
  std::size_t same = 0, different = 0, left = 0;
  for (const std::string& place : contents.results) {
    const Json manifest = manifest_of_run(root / place);
    const Repeated one = repeat_results(root / place, manifest, processes);
    ++(!one.same ? left : *one.same ? same : different);
    say(fmt::format("{}: {}: {}", place,
                    !one.same   ? "NOT REPEATED"
                    : *one.same ? "same"
                                : "DIFFERENT",
                    one.text));
    if (const auto remark = remark_on_builds(one, manifest); !remark.empty()) say("  " + remark);
    results.push_back({{"result", place},
                       {"same", one.same ? Json(*one.same) : Json()},
                       {"text", one.text},
                       {"made_by", build_in(manifest)}});
  }
  say(fmt::format("same: {}  different: {}  not repeated: {}", same, different, left));
  if (json)
    fmt::print("{}\n", json_text({{"same", same == results.size()},
                                  {"folder", root.string()},
                                  {"added", contents.added},
                                  {"results", results}}));
  return different > 0 ? exit_not_deterministic : left > 0 ? exit_undecided : exit_pass;
}

}  // namespace lockstep::sim
