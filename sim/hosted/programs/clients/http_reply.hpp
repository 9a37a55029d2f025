// Parses a reply of HTTP/1.0 or HTTP/1.1 (RFC 9112). Lines may also end without a carriage return.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace lockstep::sim::programs {

struct HttpReply {
  enum class State : std::uint8_t { incomplete, complete, malformed };
  State state = State::incomplete;
  int status = 0;
  std::map<std::string, std::string> headers = {};  // by their names in lower case
  std::string body = {};
  bool keeps_connection = false;  // another request may follow
};

// `bytes` are all that has arrived since the request. `is_closed`: the server has sent its FIN.
[[nodiscard]] HttpReply parse_http_reply(std::string_view bytes, bool is_closed);

[[nodiscard]] std::string in_lower_case(std::string_view text);

}  // namespace lockstep::sim::programs
