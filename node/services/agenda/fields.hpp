// Fields: a JSON object that a client sent. All of it throws ApiError; a field that is not known is
// refused and never skipped, since a misspelt "room" would book none.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/json.hpp"

namespace lockstep::agenda {

using node::Json;

class Fields {
 public:
  using Known = std::initializer_list<std::string_view>;
  Fields(Json object, Known known);
  [[nodiscard]] static Fields of(std::string_view body, Known known);

  [[nodiscard]] bool has(const char* name) const { return object_.contains(name); }
  [[nodiscard]] std::string text(const char* name) const;  // which must be there
  [[nodiscard]] std::string text(const char* name, const std::string& usual) const;  // null is ""
  [[nodiscard]] bool flag(const char* name, bool usual) const;
  [[nodiscard]] std::optional<std::uint64_t> number(const char* name) const;
  [[nodiscard]] const Json& list(const char* name) const;  // empty where it is not there
  [[nodiscard]] std::vector<std::string> texts(const char* name) const;

 private:
  Json object_;
};

}  // namespace lockstep::agenda
