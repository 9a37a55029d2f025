#include "sim/program/report/outline.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "sim/base/file_extension.hpp"
#include "sim/program/results/tables/compared_run.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;
using OutlineJson = nlohmann::ordered_json;

class OutlineReader {
 public:
  explicit OutlineReader(fs::path file) : file_(std::move(file)) {}

  [[nodiscard]] Outline read(const OutlineJson& json) const {
    require_keys(json, "the file", {"sections", "title", "abstract", "introduction"});
    Outline outline{text(json, "title"), text(json, "abstract"), text(json, "introduction")};
    if (!json.contains("sections") || !json["sections"].is_array() || json["sections"].empty())
      fail("sections", "expected a list of at least one section");
    for (const OutlineJson& section : json["sections"]) outline.parts.push_back(part(section));
    return outline;
  }

 private:
  [[noreturn]] void fail(std::string_view key, std::string_view what) const {
    throw BrokenRun(fmt::format("{}: {}: {}; a .json file must be the outline of a paper",
                                file_.string(), key, what));
  }

  void require_keys(const OutlineJson& json, const char* name,
                    const std::vector<std::string>& known) const {
    if (!json.is_object()) fail(name, "expected a JSON object");
    for (const auto& item : json.items()) {
      if (std::ranges::count(known, item.key()) == 0)
        fail(item.key(), fmt::format("unknown key; known here: {}", fmt::join(known, ", ")));
    }
  }

  [[nodiscard]] std::string text(const OutlineJson& json, const char* key) const {
    if (!json.contains(key)) return "";
    if (!json[key].is_string()) fail(key, "expected a string");
    return json[key].get<std::string>();
  }

  [[nodiscard]] Outline::Part part(const OutlineJson& json) const {
    require_keys(json, "sections", {"title", "text", "figures"});
    Outline::Part made{text(json, "title"), text(json, "text")};
    if (!json.contains("figures") || !json["figures"].is_object())
      fail("figures", R"(expected plots with their results, as in {"a.svg": ["sweeps/a"]})");
    for (const auto& [name, results] : json["figures"].items()) {
      if (!has_extension(name, ".svg")) fail(name, "expected the name of an .svg file");
      if (!results.is_array() || !std::all_of(results.begin(), results.end(),
                                              [](const auto& one) { return one.is_string(); }))
        fail(name, "expected a list of result folders");
      made.figures.push_back({file_.parent_path() / name, {}});
      for (const OutlineJson& result : results)
        made.figures.back().results.push_back(file_.parent_path() / result.get<std::string>());
    }
    return made;
  }

  fs::path file_;
};

std::vector<fs::path> sorted_entries_of_study(const fs::path& folder) {
  if (!fs::is_directory(folder)) return {};
  std::vector<fs::path> entries{fs::directory_iterator(folder), fs::directory_iterator()};
  std::ranges::sort(entries);
  return entries;
}

}  // namespace

Outline read_outline(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in || fs::is_directory(file))
    throw NoRun(fmt::format("{}: cannot be read; name a result folder, a plot or an outline",
                            file.string()));
  return OutlineReader(file).read(OutlineJson::parse(in, nullptr, false, true));
}

bool is_study_result(const fs::path& folder) {
  return fs::is_symlink(folder / "scenarios") &&
         (fs::is_directory(folder / "sweeps") || fs::is_directory(folder / "runs"));
}

Outline outline_of_study(const fs::path& folder) {
  Outline::Part part;
  for (const fs::path& file : sorted_entries_of_study(folder)) {
    if (has_extension(file.string(), ".svg")) part.figures.push_back({file, {}});
  }
  for (const fs::path& sweep : sorted_entries_of_study(folder / "sweeps")) {
    if (fs::exists(sweep / "runs.csv")) part.results.push_back(sweep);
  }
  // A run with a trace repeats a run of the sweep that has its name.
  for (const fs::path& run : sorted_entries_of_study(folder / "runs")) {
    if (fs::exists(run / "latest") && !fs::exists(folder / "sweeps" / run.filename()))
      part.results.push_back(run / "latest");
  }
  return {"", "", "", {part}};
}

}  // namespace lockstep::sim
