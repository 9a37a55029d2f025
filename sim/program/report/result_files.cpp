#include "sim/program/report/result_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "sim/base/stats/table.hpp"
#include "sim/program/results/tables/compared_run.hpp"

namespace lockstep::sim {

namespace fs = std::filesystem;

std::string part_of_result(const fs::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::ostringstream text;
  if (!in || fs::is_directory(file) || (in.peek() != EOF && !(text << in.rdbuf())))
    throw NoRun(fmt::format("{}: cannot be read; name a folder that lockstep run or sweep wrote",
                            file.string()));
  return text.str();
}

nlohmann::ordered_json json_of_result(const fs::path& file) {
  nlohmann::ordered_json value =
      nlohmann::ordered_json::parse(part_of_result(file), nullptr, false);
  if (!value.is_object())
    throw BrokenRun(fmt::format("{}: not a JSON object; run the scenario again", file.string()));
  return value;
}

TextTable cells_of_result(const fs::path& file) {
  try {
    const Table table(part_of_result(file));
    TextTable rows{table.header()};
    for (std::size_t row = 0; row < table.size(); ++row) rows.push_back(table.fields(row));
    return rows;
  } catch (const TableRefused& refused) {
    throw BrokenRun(fmt::format("{}: {}; make it again", file.string(), refused.what()));
  }
}

std::string member_text(const nlohmann::ordered_json& object, const char* name) {
  const auto found = object.find(name);
  if (found == object.end() || found->is_null()) return "";
  return found->is_string() ? found->get<std::string>() : found->dump();
}

std::string protocols_of_sweep(const Grouped& runs, const nlohmann::ordered_json& manifest) {
  std::set<std::string> names;
  const auto axis = std::find(runs.by.begin(), runs.by.end(), "protocol");
  if (axis == runs.by.end()) {
    names.insert(member_text(manifest, "protocol"));
  } else {
    for (const Group& group : runs.groups)
      names.insert(group.key[static_cast<std::size_t>(axis - runs.by.begin())]);
  }
  const nlohmann::ordered_json scenario =
      manifest.value("effective_scenario", nlohmann::ordered_json::object());
  for (const nlohmann::ordered_json& cases :
       scenario.value("sweep", nlohmann::ordered_json::object())) {
    for (const nlohmann::ordered_json& one : cases) {
      if (cases.is_object() && one.contains("protocol")) names.insert(member_text(one, "protocol"));
    }
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace lockstep::sim
