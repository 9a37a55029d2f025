#include "sim/scenario/extends.hpp"

#include <filesystem>

#include "sim/scenario/format_lookup.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/read_files.hpp"

namespace lockstep::sim {
namespace {

constexpr int longest_chain = 16;

void merge_into(Json& json, Marks& marks, const Value& changes) {
  if (!json.is_object() || !changes.json().is_object()) {
    json = changes.json();
    marks = changes.marks();
    return;
  }
  for (const auto& [key, value] : changes.members()) {
    const auto place = static_cast<std::size_t>(std::distance(json.begin(), json.find(key)));
    if (place >= marks.children.size()) marks.children.resize(place + 1);
    merge_into(json[key], marks.children[place], value);
  }
}

void mark_file(Marks& marks, const std::shared_ptr<const std::string>& file) {
  if (!marks.file) marks.file = file;
  for (Marks& child : marks.children) mark_file(child, file);
}

// A name of a file goes on to mean the one that it meant in `base`.
void move_name(std::string_view key, Json& name, const std::string& base, const std::string& heir) {
  namespace fs = std::filesystem;
  if (!name.is_string() || (key == "protocol" && !names_program(name.get<std::string>()))) return;
  const auto meant = found_from(name.get<std::string>(), base);
  if (meant && meant != found_from(name.get<std::string>(), heir))
    name = fs::proximate(*meant, fs::absolute(heir).parent_path()).generic_string();
}

Document inherited(const Document& base, const std::string& heir) {
  Json json = base.json();
  for (const char* key : keys_of_files) {
    if (json.contains(pointer_to(key))) move_name(key, json[pointer_to(key)], base.name(), heir);
    if (!json.contains(pointer_to("sweep") / key)) continue;
    for (Json& name : json["sweep"][key]) move_name(key, name, base.name(), heir);
  }
  Marks marks = base.marks();
  mark_file(marks, std::make_shared<const std::string>(base.name()));
  Document document(heir, std::move(json), std::move(marks));
  // Whole programs go on to find the files beside `base`.
  if (std::filesystem::path(base.name()).parent_path() !=
      std::filesystem::path(heir).parent_path()) {
    const Json moved = with_files_from(document.json(), base.name());
    if (moved != document.json())
      document.set("config.files_from", moved["config"]["files_from"].dump());
  }
  return document;
}

Document extended_chain(Document document, int length) {
  Reader top(document);
  const auto name = top.take("extends");
  if (!name) return document;
  if (length == longest_chain)
    name->fail("the 'extends' chain is circular or longer than 16 files; shorten the chain");
  Document base =
      inherited(extended_chain(Document::load(find_file(*name)), length + 1), document.name());
  if (const auto without = top.take("without")) {
    for (const Value& path : without->items()) {
      if (!base.erase(path.string()))
        path.fail(in_quotes(name->string()) +
                  " has no such key; write a path such as expect.sometimes");
    }
  }
  for (const char* key : {"extends", "without"}) document.erase(key);
  return merged(Value(base), Value(document));
}

}  // namespace

Document extended(Document document) { return extended_chain(std::move(document), 1); }

Document merged(const Value& base, const Value& changes) {
  Json json = base.json();
  Marks marks = base.marks();
  marks.children.resize(json.size());  // an absent object has the marks of its parent
  merge_into(json, marks, changes);
  return {changes.file(), std::move(json), std::move(marks)};
}

}  // namespace lockstep::sim
