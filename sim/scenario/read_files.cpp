#include "sim/scenario/read_files.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/digest.hpp"
#include "sim/base/file_extension.hpp"
#include "sim/scenario/format_lookup.hpp"
#include "sim/scenario/markup.hpp"
#include "sim/scenario/moved_files.hpp"
#include "sim/scenario/packed_text.hpp"
#include "sim/scenario/parse.hpp"
#include "sim/scenario/parser_tables.hpp"
#include "sim/scenario/program_files.hpp"

namespace lockstep::sim {
namespace {

namespace fs = std::filesystem;

// Where `cmake --install` has put them, seen from lib/lockstep/lockstep.
fs::path installed_scenarios() {
  std::error_code none;
  return fs::read_symlink("/proc/self/exe", none).parent_path() / "../../share/lockstep/scenarios";
}

bool stays_below(const fs::path& name) {
  return name.is_relative() && !name.empty() &&
         std::find(name.begin(), name.end(), "..") == name.end();
}

std::optional<std::string> content_of(const fs::path& path) {
  std::error_code error;
  std::ifstream file(path, std::ios::binary);
  if (!fs::is_regular_file(path, error) || !file) return std::nullopt;
  std::ostringstream content;
  content << file.rdbuf();
  return std::move(content).str();
}

void keep(std::vector<ReadFile>& files, ReadFile file) {
  const auto same = [&](const ReadFile& other) { return other.name == file.name; };
  if (std::none_of(files.begin(), files.end(), same)) files.push_back(std::move(file));
}

// SimGrid looks beside the platform and then from the working folder.
std::optional<fs::path> companion(const std::string& written, const fs::path& platform) {
  for (const fs::path& place : {platform.parent_path() / written, fs::path(written)}) {
    std::error_code error;
    if (fs::is_regular_file(place, error)) return place;
  }
  return std::nullopt;
}

bool names_a_file(std::string_view tag, std::string_view attribute) {
  return attribute.ends_with("_file") ||
         (attribute == "file" && (tag == "trace" || tag == "include"));
}

// The file at a dotted key; nothing where there is none.
std::optional<std::string> name_at(const Json& scenario, const std::string& key) {
  const Json::json_pointer at = pointer_to(key);
  if (!scenario.contains(at)) return std::nullopt;
  if (key.ends_with("topology.path") && scenario[at.parent_pointer()].value("shape", "") != "file")
    return std::nullopt;
  if (key == "protocol" && !names_program(scenario[at].get<std::string>())) return std::nullopt;
  return scenario[at].get<std::string>();
}

// With its companions below its own folder: where the platform names one elsewhere, its copy says
// where that went.
void keep_platform(std::vector<ReadFile>& files, std::string name, const std::string& text,
                   const fs::path& path) {
  std::vector<ReadFile> companions;
  std::string kept =
      with_renamed_companions(text, path, [&](const std::string& written, const auto& found) {
        std::string copy = name_of_copy(written);
        if (auto content = content_of(found)) {
          companions.push_back(
              {(fs::path(name).parent_path() / copy).generic_string(), std::move(*content)});
        }
        return copy;
      });
  keep(files, {std::move(name), std::move(kept)});
  for (ReadFile& file : companions) keep(files, std::move(file));
}

// With the files that it imports, at the same relative paths.
void keep_program(const ParserTables& tables, std::vector<ReadFile>& files, const std::string& name,
                  std::string content, const fs::path& path) {
  keep(files, {name, std::move(content), !has_extension(name, ".py")});
  for (const std::string& import : tables.format_of_program(path).imports) {
    auto imported = content_of(path.parent_path() / import);
    if (!imported)
      throw ScenarioError(path, {}, "imports", import + " cannot be read; check its permissions");
    keep(files, {(fs::path(name).parent_path() / import).generic_string(), std::move(*imported)});
  }
}

}  // namespace

// The name of a copy follows from the name that the scenario gives, so that it is found by that.
std::string name_of_copy(const std::string& written) {
  const fs::path name = fs::path(written).lexically_normal();
  if (stays_below(name)) return name.generic_string();
  Digest digest;
  digest.bytes(written);
  return fmt::format("{:016x}-{}", digest.value(), name.filename().string());
}

Json::json_pointer pointer_to(std::string dotted) {
  std::replace(dotted.begin(), dotted.end(), '.', '/');
  return Json::json_pointer("/" + dotted);
}

std::string with_renamed_companions(const std::string& text, const std::string& platform,
                                    const RenameCompanion& rename) {
  std::string renamed;
  std::size_t done = 0;
  Markup markup(text);
  while (const auto tag = markup.next()) {
    for (const auto& [attribute, value] : tag->attributes) {
      if (!names_a_file(tag->name, attribute)) continue;
      const std::string written(value);
      const auto found = companion(written, platform);
      if (!found) continue;  // SimGrid says so, where it needs it
      const auto at = static_cast<std::size_t>(value.data() - text.data());
      renamed.append(text, done, at - done).append(rename(written, *found));
      done = at + value.size();
    }
  }
  return renamed.append(text, done);
}

std::optional<std::string> found_from(const std::string& wanted, const std::string& file) {
  const fs::path folder = fs::path(file).parent_path();
  std::string found;
  const auto is_at = [&found](const fs::path& place) {
    std::error_code error;
    found = place.lexically_normal();
    return fs::is_regular_file(found, error);
  };
  if (is_at(folder / name_of_copy(wanted)) || is_at(folder / wanted) ||
      is_at(folder / ".." / wanted) || is_at(fs::path("scenarios") / wanted) || is_at(wanted) ||
      is_at(folder / "../.." / wanted) || is_at(installed_scenarios() / wanted))
    return found;
  const std::vector<fs::path> nearer = with_fewer_steps_up(wanted);
  for (const fs::path& path : nearer) {
    if (is_at(folder / path)) return found;
  }
  if (!nearer.empty() && is_at(nearer.front())) return found;
  return std::nullopt;
}

std::string find_file(const Value& name) {
  const std::string wanted = name.string();
  if (wanted.empty()) name.fail("is empty; name a file");
  if (const auto found = found_from(wanted, name.file())) return *found;
  name.fail("no file " + in_quotes(wanted) +
            " next to the scenario, in its parent folder, in scenarios/ or in the current "
            "directory; check the name");
}

std::vector<NamedFile> files_named_by(const ParserTables& tables, const Scenario& scenario) {
  std::vector<NamedFile> files;
  const auto note = [&](const NamedFile& file) {
    if (std::find(files.begin(), files.end(), file) == files.end()) files.push_back(file);
  };
  const auto add = [&](const Scenario& point) {
    const Json json = Json::parse(point.resolved);
    for (const char* key : keys_of_files) {
      const auto written = name_at(json, key);
      if (!written) continue;
      const auto found = found_from(*written, scenario.file);
      if (!found) {
        throw ScenarioError(scenario.file, {}, key,
                            "the file " + in_quotes(*written) + " is not there any more");
      }
      note({key, *written, *found});
    }
    if (point.format == nullptr || !runs_programs(*point.format)) return;
    for (const NamedFile& file : programs_table.files(point)) note(file);
  };
  add(scenario);
  if (scenario.sweep.axes.empty()) return files;
  for (const Overrides& point : sweep_points(scenario.sweep))
    add(scenario_at(tables, scenario, point));
  return files;
}

std::vector<ReadFile> files_read_by(const ParserTables& tables, const Scenario& scenario) {
  std::vector<ReadFile> files;
  for (const NamedFile& named : files_named_by(tables, scenario)) {
    auto content = content_of(named.path);
    if (!content) {
      throw ScenarioError(scenario.file, {}, named.key,
                          named.path + " cannot be read any more; check its permissions");
    }
    std::string name = name_of_copy(named.written);
    if (named.key == "network.platform") {
      try {
        content = unpacked_text(named.path);  // what it names can then be read
      } catch (const std::runtime_error&) {   // it is a program
      }
      keep_platform(files, std::move(name), *content, named.path);
    } else if (named.key == "protocol") {
      keep_program(tables, files, name, std::move(*content), named.path);
    } else {
      const bool may_run = named.key == "config.files" && access(named.path.c_str(), X_OK) == 0;
      keep(files, {std::move(name), std::move(*content), may_run});
    }
  }
  return files;
}

}  // namespace lockstep::sim
