#include "sim/scenario/write_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace lockstep::sim {
namespace {

class JsonTextWriter {
 public:
  explicit JsonTextWriter(int indent) : indent_(indent) {}

  void write(const Json& json, int depth) {
    switch (json.type()) {
      case Json::value_t::object: return object(json.get_ref<const Json::object_t&>(), depth);
      case Json::value_t::array: return list(json.get_ref<const Json::array_t&>(), depth);
      case Json::value_t::string: return string(json.get_ref<const std::string&>());
      case Json::value_t::number_unsigned: return number(json.get<std::uint64_t>());
      case Json::value_t::number_integer: return number(json.get<std::int64_t>());
      case Json::value_t::boolean: text += json.get<bool>() ? "true" : "false"; return;
      default: text += json.dump();
    }
  }

  std::string text;

 private:
  void object(const Json::object_t& members, int depth) {
    char before = '{';
    for (const auto& [key, member] : members) {
      text += std::exchange(before, ',');
      new_line(depth + 1);
      string(key);
      text += ':';
      if (indent_ >= 0) text += ' ';
      write(member, depth + 1);
    }
    if (members.empty()) text += before;
    if (!members.empty()) new_line(depth);
    text += '}';
  }

  void list(const Json::array_t& items, int depth) {
    char before = '[';
    for (const Json& item : items) {
      text += std::exchange(before, ',');
      new_line(depth + 1);
      write(item, depth + 1);
    }
    if (items.empty()) text += before;
    if (!items.empty()) new_line(depth);
    text += ']';
  }

  void string(const std::string& value) {
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
    if (std::all_of(value.begin(), value.end(), is_plain)) {
      text += '"';
      text += value;
      text += '"';
    } else {
      text += Json(value).dump();
    }
  }

  void number(auto value) {
    const fmt::format_int digits(value);
    text.append(digits.data(), digits.size());
  }

  void new_line(int depth) {
    if (indent_ < 0) return;
    text += '\n';
    text.append(static_cast<std::size_t>(depth * indent_), ' ');
  }

  int indent_;
};

}  // namespace

std::string write_json(const Json& json, int indent) {
  JsonTextWriter writer(indent);
  writer.write(json, 0);
  return std::move(writer.text);
}

}  // namespace lockstep::sim
