// Tokens in the Authorization header (RFC 6750), for lockstepd and the generic node.
#pragma once

#include <openssl/crypto.h>
#include <strings.h>

#include <string>
#include <string_view>

#include "net/http/response_text.hpp"

namespace lockstep::node {

// Empty if the header has another scheme.
[[nodiscard]] inline std::string_view bearer_secret(const std::string& authorization) {
  constexpr std::string_view scheme = "Bearer ";
  if (strncasecmp(authorization.c_str(), scheme.data(), scheme.size()) != 0) return {};
  return std::string_view(authorization).substr(scheme.size());
}

// The time of the comparison does not depend on where the secrets differ.
[[nodiscard]] inline bool same_secret(std::string_view given, const std::string& known) {
  return !known.empty() && given.size() == known.size() &&
         CRYPTO_memcmp(given.data(), known.data(), known.size()) == 0;
}

[[nodiscard]] inline net::HttpResponse unauthorized_response(std::string_view reason) {
  net::HttpResponse response = net::refusal_response(401, reason);
  response.headers.emplace_back("WWW-Authenticate", "Bearer");
  return response;
}

}  // namespace lockstep::node
