// The JSON form of a message, for code that does not know the C++ types of a protocol.
#pragma once

#include <string>
#include <string_view>

#include "core/text/line.hpp"

namespace lockstep::hosted {

// A message, request, reply, record or notice.
struct Payload {
  std::string type;         // "candidate"
  std::string body = "{}";  // the fields, as a JSON object without spaces: {"id":5}
  static constexpr std::string_view name = "payload";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("type", self.type);
    visit("body", self.body);
  }
  friend bool operator==(const Payload&, const Payload&) = default;
};

// Found by argument-dependent lookup. Traces show a payload as `candidate{id=5}`.
void say(text::Line& line, const Payload& payload);
inline std::string_view traced_name(const Payload& payload) { return payload.type; }

// The request that a `Tell` fault of a hosted protocol holds in its verb: `broadcast {"value":42}`.
[[nodiscard]] Payload request_of(std::string_view verb);

}  // namespace lockstep::hosted
