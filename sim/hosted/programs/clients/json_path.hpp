// The part of JSONPath (RFC 9535) that templates use: names, indexes, slices and wildcards.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/document.hpp"

namespace lockstep::sim::programs {

class JsonPath {
 public:
  // Nothing for filters, unions and other unsupported forms.
  [[nodiscard]] static std::optional<JsonPath> parse(std::string_view text);
  // A slice or a wildcard gives a list. Nothing if any part is missing.
  [[nodiscard]] std::optional<Json> find_in(const Json& json, std::size_t depth = 0) const;

 private:
  struct Selector {
    enum class Kind : std::uint8_t { member, wildcard, slice } kind = Kind::member;
    std::string name = {};  // also of an index
    std::optional<std::int64_t> start = {}, end = {}, step = {};
    bool descends = false;  // after "..": the first match at any depth
  };
  [[nodiscard]] static std::optional<Selector> selector_of(std::string_view text);
  [[nodiscard]] static std::vector<const Json*> slice_of(const Json& list, const Selector& slice);
  [[nodiscard]] std::optional<Json> find_member(const Json& json, std::size_t depth) const;

  std::vector<Selector> selectors_;
};

}  // namespace lockstep::sim::programs
