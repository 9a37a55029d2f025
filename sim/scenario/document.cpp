#include "sim/scenario/document.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>

#include "core/text/one_line.hpp"
#include "core/text/parse_number.hpp"
#include "core/text/saved_text.hpp"
#include "sim/scenario/read_json.hpp"

namespace lockstep::sim {
namespace {

using text::one_line;

std::string error_text(const std::string& file, Position position, const std::string& path,
                       const std::string& message) {
  return one_line(file) + ":" + std::to_string(position.line) + ":" +
         std::to_string(position.column) + ": " + (path.empty() ? "top level" : one_line(path)) +
         ": " + one_line(message);
}

[[noreturn]] void fail_file(const std::string& path, const std::string& message) {
  throw ScenarioError(path, Position{}, "file", message);
}

// Of a value that may turn out to be no JSON.
std::size_t nesting_of(std::string_view value) {
  std::size_t depth = 0, deepest = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const char c = value[i];
    if (c == '"') quoted = !quoted;
    if (quoted && c == '\\') ++i;
    if (quoted) continue;
    if (c == '[' || c == '{') deepest = std::max(deepest, ++depth);
    if ((c == ']' || c == '}') && depth > 0) --depth;
  }
  return deepest;
}

std::string read_at_most(const std::string& path, std::size_t limit) {
  std::error_code error;
  const auto status = std::filesystem::status(path, error);
  if (status.type() == std::filesystem::file_type::not_found)
    fail_file(path, "there is no such file; check the path");
  if (std::filesystem::is_directory(status))
    fail_file(path, "this is a folder; name a scenario file in it");
  errno = 0;
  std::ifstream in(path, std::ios::binary);
  if (!in) {
    fail_file(path, std::string("cannot be opened (") + std::strerror(errno) +
                        "); check its permissions");
  }
  std::string text;
  std::array<char, 65536> block;
  while (text.size() <= limit && in.read(block.data(), block.size()).gcount() > 0)
    text.append(block.data(), static_cast<std::size_t>(in.gcount()));
  if (in.bad()) fail_file(path, "reading it failed; check the disk");
  if (text.size() > limit) {
    fail_file(path, "too large: more than " + std::to_string(limit / (1024 * 1024)) +
                        " MiB; check that this is a scenario file");
  }
  return text;
}

// "a.b[2].c" as a, b, 2, c; nothing when it is malformed.
std::optional<std::vector<std::string>> segments_of(std::string_view path) {
  std::vector<std::string> segments;
  std::string current;
  bool closed = false;  // right after "]": a '.', a '[' or the end must follow
  for (std::size_t i = 0; i < path.size(); ++i) {
    const char c = path[i];
    if (c == '.' || c == '[') {
      if (current.empty() && !closed) return std::nullopt;
      if (!closed) segments.push_back(std::exchange(current, {}));
      closed = false;
      if (c == '.') continue;
      const std::size_t end = path.find(']', i);
      if (end == std::string_view::npos || end == i + 1) return std::nullopt;
      segments.emplace_back(path.substr(i + 1, end - i - 1));
      i = end;
      closed = true;
    } else if (closed) {
      return std::nullopt;
    } else {
      current += c;
    }
  }
  if (!closed) {
    if (current.empty()) return std::nullopt;
    segments.push_back(current);
  }
  return segments;
}

Marks marks_of(const Json& json, Position key, const Marks& near) {
  Marks marks{key, near.value, true, {}, near.file};
  if (json.is_structured()) {
    for (const auto& member : json) marks.children.push_back(marks_of(member, near.value, near));
  }
  return marks;
}

std::string decoded(const std::string& name, std::string_view text) {
  if (text.size() > max_file_bytes)
    fail_file(name, "too large: more than 16 MiB; check that this is a scenario file");
  text::Utf8 read = text::to_utf8(text);
  if (read.flaw.empty()) return std::move(read.text);
  Position where{static_cast<std::uint32_t>(read.line), 1};
  const bool wide = read.flaw.find("UTF-16") != std::string_view::npos;
  if (!wide) where = text::position_after(text.substr(0, text::first_bad_utf8(text)));
  throw ScenarioError(name, where, "", std::string(read.flaw));
}

Json json_or_text(const std::string& value) {
  Json json = Json::parse(value, nullptr, false);
  return json.is_discarded() ? Json(value) : json;
}

}  // namespace

ScenarioError::ScenarioError(const std::string& file, Position where, const std::string& path,
                             const std::string& message)
    : std::runtime_error(error_text(file, where, path, message)), position(where) {}

Document Document::load(const std::string& path) {
  std::string text = read_at_most(path, max_file_bytes);
  text = decoded(path, text);
  return from_utf8(path, text);
}

Document Document::from_text(std::string name, std::string_view text) {
  const std::string utf8 = decoded(name, text);
  return from_utf8(std::move(name), utf8);
}

Document Document::from_utf8(std::string name, std::string_view text) {
  Document document;
  document.name_ = std::move(name);
  read_json(document.name_, text, document.json_, document.marks_);
  return document;
}

void Document::set(const std::string& path, const std::string& value) {
  const auto fail = [&](const Marks& where, const std::string& message) {
    throw ScenarioError(where.file ? *where.file : name_, where.value, path,
                        message + " (set by --set)");
  };
  const auto segments = segments_of(path);
  if (!segments) fail(marks_, "not a path; write it as config.heartbeat or faults[0].at");
  if (text::first_bad_utf8(path + value) != std::string_view::npos) fail(marks_, "not UTF-8");
  if (nesting_of(value) > max_depth)
    fail(marks_, "nested deeper than " + std::to_string(max_depth) + " levels; flatten it");

  Json* json = &json_;
  Marks* marks = &marks_;
  for (const std::string& segment : *segments) {
    if (json->is_null() && marks->overridden) *json = Json::object();
    if (json->is_array()) {
      const std::size_t index = text::parse_number<std::size_t>(segment).value_or(json->size());
      if (index >= json->size()) {
        fail(*marks, in_quotes(segment) + " is not an index of a list of " +
                         std::to_string(json->size()) + "; count from 0");
      }
      json = &(*json)[index];
      marks = &marks->children[index];
    } else if (json->is_object()) {
      const auto it = json->find(segment);
      const auto index = static_cast<std::size_t>(std::distance(json->begin(), it));
      if (it == json->end()) {
        (*json)[segment] = nullptr;
        marks->children.push_back(Marks{marks->value, marks->value, true, {}, marks->file});
      }
      json = &(*json)[segment];
      marks = &marks->children[index];
    } else {
      fail(*marks, "there is nothing below " + in_quotes(json->dump()) + "; shorten the path");
    }
  }
  *json = json_or_text(value);
  *marks = marks_of(*json, marks->key, *marks);
}

bool Document::erase(const std::string& path) {
  const auto segments = segments_of(path).value_or(std::vector<std::string>());
  Json* json = &json_;
  Marks* marks = &marks_;
  for (const std::string& key : segments) {
    const auto it = json->find(key);
    if (it == json->end()) return false;
    const auto its_marks = marks->children.begin() + std::distance(json->begin(), it);
    if (&key == &segments.back()) {
      marks->children.erase(its_marks);
      json->erase(it);
      return true;
    }
    json = &*it;
    marks = &*its_marks;
  }
  return false;
}

std::string in_quotes(std::string_view text) {
  const std::string_view shown = text::beginning_of(text, 60);
  return "'" + one_line(shown) + (shown.size() < text.size() ? "…'" : "'");
}

std::string join_path(const std::string& path, std::string_view key) {
  const auto plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-';
  };
  if (key.empty() || !std::all_of(key.begin(), key.end(), plain)) {
    const std::string text = in_quotes(key);
    return path + "[\"" + text.substr(1, text.size() - 2) + "\"]";
  }
  if (path.empty()) return std::string(key);
  std::string joined(path.size() + 1 + key.size(), '.');
  key.copy(joined.data() + path.copy(joined.data(), path.size()) + 1, key.size());
  return joined;
}

std::string join_path(const std::string& path, std::size_t index) {
  const fmt::format_int digits(index);
  std::string joined(path.size() + digits.size() + 2, '[');
  std::copy_n(digits.data(), digits.size(),
              joined.data() + path.copy(joined.data(), path.size()) + 1);
  joined.back() = ']';
  return joined;
}

}  // namespace lockstep::sim
