// Who may make a call: the role column of the table of calls (node/api/routes.cpp).
#pragma once

#include <cstdint>
#include <string_view>

namespace lockstep::node {

// In an open cluster anybody is each of them but the last.
enum class Caller : std::uint8_t {
  monitor,    // anybody, by any name: it tells no key, value, message or address
  scraper,    // likewise by any name, with the role `metrics`
  page,       // anybody: it is the same on every member of this version
  client,     // any token, as far as this member knows
  observer,   // the role `metrics`, as far as this member knows
  session,    // any token
  keys,       // the roles `read` and `write`, which the store judges
  guarded,    // those, judged by the handler
  messages,   // the role of that name
  files,      // likewise
  inspector,  // the role `admin`
  admin       // that, or the admin.token
};

// Whose pages and names are let in (node/auth/origin_policy.hpp): "monitor", "client" or "admin".
[[nodiscard]] constexpr std::string_view name_of(Caller caller) {
  if (caller == Caller::monitor || caller == Caller::scraper) return "monitor";
  return caller == Caller::admin ? "admin" : "client";
}

// What a closed cluster asks for.
[[nodiscard]] constexpr std::string_view role_of(Caller caller) {
  switch (caller) {
    case Caller::monitor:
    case Caller::page: return "none";
    case Caller::client:
    case Caller::session: return "any";
    case Caller::scraper:
    case Caller::observer: return "metrics";
    case Caller::keys:
    case Caller::guarded: return "keys";
    case Caller::messages: return "messages";
    case Caller::files: return "files";
    case Caller::inspector:
    case Caller::admin: return "admin";
  }
  return "admin";
}

}  // namespace lockstep::node
