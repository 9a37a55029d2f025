// A small JSON tree for payloads. Unlike nlohmann's, it keeps numbers as text, so that an integer
// of any size passes from one machine to another unchanged.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/text/json_reader.hpp"

namespace lockstep::hosted {

struct JsonTree {
  using Kind = text::JsonPart;
  static constexpr std::size_t max_depth = 200;

  Kind kind = Kind::null;
  std::string key;              // if this is a member of an object
  std::string scalar;           // the value of a string, or a number or literal as written
  std::vector<JsonTree> items;  // of an object or a list

  // Nothing if the text is not JSON, or is nested deeper than max_depth.
  [[nodiscard]] static std::optional<JsonTree> parse(std::string_view json);

  [[nodiscard]] const JsonTree* find(std::string_view name) const;
  [[nodiscard]] std::optional<std::int64_t> integer() const;
  [[nodiscard]] std::string dump() const;  // without spaces
};

[[nodiscard]] std::string json_string(std::string_view value);

}  // namespace lockstep::hosted
