#include "sim/scenario/key_catalog.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/scenario/key.hpp"
#include "sim/scenario/parser_tables.hpp"

namespace lockstep::sim {
namespace key {

constinit thread_local Recording* recording = nullptr;

// Collects the keys that this thread reads while the object exists.
struct Recording {
  const std::string file;
  std::vector<DeclaredKey> keys;
  std::vector<std::string> withdrawn;
  std::map<std::string, std::string> free_names;  // "servers.n1" is "servers.NODE"

  explicit Recording(std::string name) : file(std::move(name)) { recording = this; }
  ~Recording() { recording = nullptr; }
  Recording(const Recording&) = delete;
  Recording& operator=(const Recording&) = delete;
  Recording(Recording&&) = delete;
  Recording& operator=(Recording&&) = delete;
};

namespace {

// Without indexes, and with placeholders for the names that users choose.
std::string general_path(const Reader& reader) {
  std::string path = reader.value().path();
  for (std::size_t at = path.find('['); at != std::string::npos; at = path.find('[', at + 1))
    path.erase(at + 1, path.find(']', at) - at - 1);
  for (const auto& [written, general] : recording->free_names) {
    if (path == written || path.starts_with(written + "."))
      path.replace(0, written.size(), general);
  }
  return path;
}

}  // namespace

void record_free_name(const Reader& reader, const char* placeholder) {
  const std::string path = general_path(reader);
  recording->free_names.try_emplace(path, path.substr(0, path.rfind('.') + 1) + placeholder);
}

void record(const Reader& reader, std::string_view name, const Form& form, const Json& usual,
            const About& about) {
  // Protocols read parts again as documents of their own, in which the paths are shorter.
  if (&reader.value().file() != &recording->file) return;
  std::string path = general_path(reader);
  path.append(path.empty() ? "" : ".").append(name);
  if (std::ranges::count(recording->keys, path, &DeclaredKey::path) > 0) return;

  const auto text = [](const char* given) { return std::string(given != nullptr ? given : ""); };
  DeclaredKey declared{.path = std::move(path),
                       .type = std::string(form.type),
                       .is_structured = form.is_structured,
                       .most_in_words = text(form.most_in_words),
                       .words = {form.words.begin(), form.words.end()},
                       .usual_in_words = text(about.usual),
                       .description = about.description,
                       .example = text(about.example),
                       .lockstepd_ignores = about.lockstepd_ignores,
                       .generic_nodes_ignore = about.generic_nodes_ignore};
  declared.words.insert(declared.words.end(), form.names.begin(), form.names.end());
  if (about.usual == nullptr) declared.usual = usual;
  if (form.type == "integer") declared.least = form.least;
  if (form.type == "integer" && form.most_in_words == nullptr) declared.most = form.most;
  recording->keys.push_back(std::move(declared));
}

void record_structured(const Reader& reader, std::string_view name, const char* type,
                       const About& about) {
  record(reader, name, {.type = type, .is_structured = true}, Json(), about);
}

void withdraw(const Reader& reader, std::string_view name) {
  if (recording != nullptr) recording->withdrawn.push_back(join_path(general_path(reader), name));
}

}  // namespace key

namespace {

Json::json_pointer pointer_to_key(std::string path) {
  std::ranges::replace(path, '.', '/');
  return Json::json_pointer("/" + path);
}

}  // namespace

std::vector<DeclaredKey> declared_keys(const ParserTables& tables, const std::string& protocol,
                                       const std::vector<Json>& samples) {
  const Json smallest{{"format", 1}, {"title", ""}, {"protocol", protocol}, {"nodes", 4}};
  key::Recording found("the catalog of keys");
  const auto read_with = [&](const Json& changes) {
    Json scenario = smallest;
    scenario.update(changes);
    (void)read_generated(tables, found.file, scenario);
  };
  for (const Json& sample : samples) {
    read_with(sample);
    if (!sample.empty()) continue;
    // The list grows in this loop.
    for (std::size_t i = 0; i < found.keys.size(); ++i) {
      if (found.keys[i].example.empty()) continue;
      Json example;
      example[pointer_to_key(found.keys[i].path)] = Json::parse(found.keys[i].example);
      read_with(example);
    }
  }
  std::erase_if(found.keys, [&](const DeclaredKey& declared) {
    return std::ranges::count(found.withdrawn, declared.path) > 0;
  });
  return found.keys;
}

std::vector<DeclaredKey> keys_ignored_by_nodes(const ParserTables& tables,
                                               const Scenario& scenario) {
  if (scenario.resolved.empty()) return {};  // a program has built it without keys
  const Json written = Json::parse(scenario.resolved);
  key::Recording found(scenario.file);
  (void)read_generated(tables, found.file, written);
  std::erase_if(found.keys, [&](const DeclaredKey& declared) {
    if (!declared.lockstepd_ignores) return true;
    const Json::json_pointer place = pointer_to_key(declared.path);
    return !written.contains(place) || written[place] == declared.usual;
  });
  return found.keys;
}

}  // namespace lockstep::sim
