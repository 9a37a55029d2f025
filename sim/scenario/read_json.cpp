#include "sim/scenario/read_json.hpp"

#include <optional>
#include <vector>

#include "core/text/json_reader.hpp"
#include "core/text/parse_number.hpp"

namespace lockstep::sim {
namespace {

using Part = text::JsonPart;
using Flaw = text::JsonFlaw;

// "'x'", "the end of the file", or what it is that only looks right.
std::string named(std::string_view character) {
  if (character.empty()) return "the end of the file";
  const text::LookAlike* const known = text::look_alike(character);
  if (known == nullptr) return in_quotes(character);
  return std::string(known->name) + " (" + std::string(known->code) + ")" +
         std::string(known->remedy);
}

std::string words_for(const Flaw& flaw) {
  switch (flaw.kind) {
    case Flaw::Kind::unexpected: break;  // depends on what is around it
    case Flaw::Kind::extra_comma:
      return "a comma before " + in_quotes(flaw.found) + " is not allowed in JSON; remove it";
    case Flaw::Kind::unknown_word:
      return in_quotes(flaw.found) + " is not a JSON value; put text in double quotes";
    case Flaw::Kind::open_comment: return "the comment is not closed; end it with */";
    case Flaw::Kind::open_text: return "the string is not closed; end it with \"";
    case Flaw::Kind::control_character:
      return "a control character in a string; write it as \\u00XX";
    case Flaw::Kind::bad_escape: return "'\\' must be followed by one of \" \\ / b f n r t u";
    case Flaw::Kind::bad_hex_digit:
      return "\\u needs four hexadecimal digits, found " + named(flaw.found);
    case Flaw::Kind::half_pair: return "half a surrogate pair; write the character itself";
    case Flaw::Kind::not_utf8: return "is not UTF-8; save the file as UTF-8";
    case Flaw::Kind::no_digit: return "expected a digit, found " + named(flaw.found);
    case Flaw::Kind::leading_zero: return "a number does not start with 0; remove the zero";
    case Flaw::Kind::glued_number:
      return "a number with a unit must be a string; put it in double quotes";
    case Flaw::Kind::too_deep:
      return "nested deeper than " + std::to_string(max_depth) + " levels; flatten it";
    case Flaw::Kind::too_many_values:
      return "more than " + std::to_string(max_values) + " values; split the scenario";
  }
  return "";
}

class TreeBuilder {
 public:
  TreeBuilder(const std::string& file, std::string_view text, Json& json, Marks& marks)
      : file_(file),
        reader_(text, {.depth = max_depth, .values = max_values}),
        root_{&json, &marks} {}

  void build() {
    while (reader_.next()) take();
    if (reader_.flaw()) fail(*reader_.flaw());
  }

 private:
  struct Node {
    Json* json;
    Marks* marks;
  };

  void take() {
    if (reader_.part() == Part::end) return open_.pop_back();
    if (reader_.part() == Part::key) return add_key();
    if (root_.json->is_null() && reader_.part() != Part::object) fail_root(reader_.place());
    const Node node = add_value(value());
    // Only the innermost one grows, so pointers to those around it stay good.
    if (node.json->is_structured()) open_.push_back(node);
  }

  Json value() const {
    switch (reader_.part()) {
      case Part::object: return Json::object();
      case Part::list: return Json::array();
      case Part::text: return std::string(reader_.text());
      case Part::truth: return reader_.text() == "true";
      case Part::number: return number();
      default: return nullptr;
    }
  }

  Json number() const {
    const std::string_view digits = reader_.text();
    if (const auto whole = text::parse_number<std::uint64_t>(digits)) return *whole;
    if (const auto whole = text::parse_number<std::int64_t>(digits)) return *whole;
    if (const auto any = text::parse_number<double>(digits)) return *any;
    fail(reader_.place(), path(true), "the number is too large or too small");
  }

  void add_key() {
    const Node object = open_.back();
    std::string key(reader_.text());
    if (reader_.repeated())
      fail(reader_.place(), path(false), "the key " + in_quotes(key) + " appears twice; keep one");
    if (object.json->size() == max_keys) {
      fail(reader_.place(), path(false),
           "more than " + std::to_string(max_keys) + " keys in one object; split it");
    }
    auto& members = object.json->get_ref<Json::object_t&>();
    if (members.empty()) {  // an object that grows copies all its values
      const std::size_t usual_keys = open_.size() == 1 ? 24 : 6;
      members.reserve(usual_keys);
      object.marks->children.reserve(usual_keys);
    }
    // Json's own ways to add one look for the key among all that are there.
    members.emplace_back(std::move(key), nullptr);
    object.marks->children.emplace_back().key = reader_.place();
  }

  Node add_value(Json&& value) {
    Node node = root_;
    if (!open_.empty()) {
      const Node around = open_.back();
      if (around.json->is_array()) {
        around.json->get_ref<Json::array_t&>().emplace_back();
        around.marks->children.emplace_back().key = reader_.place();
      }
      node = {&around.json->back(), &around.marks->children.back()};
    } else {
      node.marks->key = reader_.place();
    }
    *node.json = std::move(value);
    node.marks->value = reader_.place();
    return node;
  }

  static const std::string& last_key(const Json& object) {
    return object.get_ref<const Json::object_t&>().back().first;
  }

  // Of the innermost object or list, or of its member that is being read.
  [[nodiscard]] std::string path(bool of_member) const {
    std::string path;
    for (std::size_t i = 0; i < open_.size(); ++i) {
      const bool innermost = i + 1 == open_.size();
      if (innermost && !of_member) break;
      const Json& json = *open_[i].json;
      path = json.is_object() ? join_path(path, last_key(json))
                              : join_path(path, json.size() - (innermost ? 0 : 1));
    }
    return path;
  }

  [[noreturn]] void fail(text::Position at, const std::string& path,
                         const std::string& message) const {
    throw ScenarioError(file_, at, path, message);
  }
  [[noreturn]] void fail_root(text::Position at) const {
    fail(at, "", "a scenario is one JSON object; start it with '{'");
  }

  [[noreturn]] void fail(const Flaw& flaw) const {
    if (root_.json->is_null() && flaw.kind != Flaw::Kind::open_comment) {
      if (!flaw.found.empty()) fail_root(flaw.part);
      fail(flaw.at, "", "the file is empty; a scenario is one JSON object { … }");
    }
    const bool in_member = flaw.expected == Flaw::Expected::value &&
                           flaw.kind != Flaw::Kind::open_comment &&
                           flaw.kind != Flaw::Kind::extra_comma;
    fail(flaw.at, path(in_member),
         flaw.kind == Flaw::Kind::unexpected ? words_for_unexpected(flaw) : words_for(flaw));
  }

  [[nodiscard]] std::string words_for_unexpected(const Flaw& flaw) const {
    std::string wanted = "a value";
    switch (flaw.expected) {
      case Flaw::Expected::nothing:
        return "unexpected text after the end of the scenario; remove it";
      case Flaw::Expected::value: break;
      case Flaw::Expected::key: wanted = "a key in double quotes"; break;
      case Flaw::Expected::colon:
        wanted = "':' after the key " + in_quotes(last_key(*open_.back().json));
        break;
      case Flaw::Expected::comma:
        wanted = open_.back().json->is_object() ? "',' or '}'" : "',' or ']'";
        break;
    }
    return "expected " + wanted + ", found " + named(flaw.found);
  }

  const std::string& file_;
  text::JsonReader reader_;
  Node root_;
  std::vector<Node> open_;
};

}  // namespace

void read_json(const std::string& file, std::string_view text, Json& json, Marks& marks) {
  TreeBuilder(file, text, json, marks).build();
}

}  // namespace lockstep::sim
