#include "node/api/conditions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "core/text/suggest.hpp"
#include "node/config/value.hpp"

namespace lockstep::node {
namespace {

constexpr std::array<std::string_view, 4> condition_headers{"if-match", "if-none-match",
                                                            "if-unmodified-since", "fencing-token"};
// In lower case and without punctuation. A single typing error in the first ones counts too.
constexpr std::array<std::string_view, 3> own_conditions{"prev", "absent", "expected"};
constexpr std::array<std::string_view, 13> foreign_conditions{
    "if",       "ifmatch",   "ifnonematch", "ifabsent",  "ifexists",       "etag",        "cas",
    "previous", "prevvalue", "prevexist",   "previndex", "expectedbase64", "fencingtoken"};

bool only_reads(const net::HttpRequest& request) {
  return request.method == "GET" || request.method == "HEAD";
}

bool is_listed_in(std::string_view names, std::string_view name) {
  while (!names.empty()) {
    const std::size_t end = std::min(names.find(' '), names.size());
    if (names.substr(0, end) == name) return true;
    names.remove_prefix(std::min(end + 1, names.size()));
  }
  return false;
}

}  // namespace

bool is_condition_name(std::string_view name) {
  std::string letters;
  for (const char c : name) {
    if (c != '-' && c != '_')
      letters += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  // Every write comes here, so the count spares most names the slower comparison.
  const auto is_meant = [&letters](std::string_view own) {
    const auto is_other = [own](char c) { return own.find(c) == std::string_view::npos; };
    return std::ranges::count_if(letters, is_other) <= 1 && text::edit_distance(letters, own) <= 1;
  };
  return std::ranges::count(foreign_conditions, letters) > 0 ||
         std::ranges::any_of(own_conditions, is_meant);
}

std::string unchecked_header(const net::HttpRequest& request, std::string_view honoured) {
  if (only_reads(request)) return {};
  for (const auto& [name, value] : request.headers) {
    if (std::ranges::count(condition_headers, name) > 0 && !is_listed_in(honoured, name))
      return name;
  }
  return {};
}

std::string refusal_of_conditions(const net::HttpRequest& request, std::string_view honoured) {
  if (only_reads(request)) return {};
  std::size_t given = 0;
  for (const auto& [name, value] : request.query) {
    if (!is_condition_name(name)) continue;
    // A header's name is no parameter.
    if (!is_listed_in(honoured, name) || std::ranges::count(condition_headers, name) > 0)
      return fmt::format(
          "the parameter {} looks like a condition, which this endpoint does not check, so nothing "
          "was done; correct or omit it, or use a transaction",
          in_quotes(name));
    ++given;
  }
  if (given > 1 || (given == 1 && request.parameter("append") != nullptr))
    return "a write takes only one of prev, absent and append, so nothing was done; use If-Match, "
           "or a transaction";
  if (const std::string name = unchecked_header(request, honoured); !name.empty())
    return fmt::format(
        "this endpoint does not check the header {}, so nothing was done; omit the header", name);
  for (const auto& [name, value] : request.headers) {
    if (std::ranges::count(condition_headers, name) > 0 && value != *request.header(name))
      return fmt::format("the header {} has two values, so nothing was done; send one", name);
  }
  return {};
}

}  // namespace lockstep::node
