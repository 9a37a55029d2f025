// If-Match and If-None-Match (RFC 9110, section 13).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "net/http/server.hpp"

namespace lockstep::net {

// Whether a header is * or lists this ETag, with or without its quotes. If-Match compares strongly,
// so that W/"1" matches nothing. If-None-Match compares weakly, so that W/"1" matches "1".
[[nodiscard]] bool matches_strongly(std::string_view header, std::string_view etag);
[[nodiscard]] bool matches_weakly(std::string_view header, std::string_view etag);

// The conditions of a read. Those of a write must be checked where the write is applied.
struct Preconditions {
  std::optional<std::string> match, none_match;

  // Null unless the request is a GET or HEAD with one of the headers.
  [[nodiscard]] static std::unique_ptr<Preconditions> of_read(const HttpRequest& request);
  // Turns a successful response that has an ETag into 412 or 304 if a condition is false.
  void apply(HttpResponse& response) const;
};

}  // namespace lockstep::net
