#include "node/api/routes.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <regex>
#include <set>

namespace lockstep::node {
namespace {

using Names = std::set<std::string>;

std::string found(const char* method, const char* path) {
  const Route* const route = find_route(method, path);
  if (route == nullptr) return "none";
  return std::string(has_method(*route, method) ? "" : "not ") + std::string(route->method) + " " +
         std::string(route->path.text());
}

TEST_CASE("a request finds its call, or what else is at its path") {
  CHECK(found("GET", "/v1/kv/a") == "GET /v1/kv/{key}");
  CHECK(found("HEAD", "/v1/kv/a") == "GET /v1/kv/{key}");
  CHECK(found("PUT", "/v1/kv/a/b") == "PUT /v1/kv/{key}");
  CHECK(found("DELETE", "/v1/kv/") == "DELETE /v1/kv/{key}");
  CHECK(found("POST", "/v1/kv/a") == "not GET /v1/kv/{key}");
  CHECK(found("GET", "/") == "GET /");
  CHECK(found("POST", "/v1/files/index") == "POST /v1/files/index");
  CHECK(found("GET", "/v1/files/index") == "GET /v1/files/{name}");
  CHECK(found("POST", "/v1/files/a/fetch") == "POST /v1/files/{name}/fetch");
  CHECK(found("GET", "/v1/files/a/fetch") == "not POST /v1/files/{name}/fetch");
  CHECK(found("GET", "/v1/files/fetch") == "GET /v1/files/{name}");
  CHECK(found("POST", "/v1/files/a") == "not GET /v1/files/{name}");
  for (const char* path : {"", "/v1/kvs", "/v1/", "/v1/status/", "/v1/election", "/v1/messages/1"})
    CHECK_MESSAGE(found("GET", path) == "none", path);
}

TEST_CASE("what stands for a name in a path") {
  constexpr RoutePath fetch = "/v1/files/{name}/fetch";
  CHECK(fetch.name_in("/v1/files/a b/fetch") == "a b");
  CHECK(fetch.name_in("/v1/files//fetch") == "");
  CHECK(RoutePath("/v1/kv/{key}").name_in("/v1/kv/a/b") == "a/b");
  CHECK(RoutePath("/v1/status").name_in("/v1/status") == "");
}

TEST_CASE("the methods at a path") {
  CHECK(methods_beside(*find_route("PUT", "/v1/kv/a")) == "GET, HEAD, PUT, DELETE");
  CHECK(methods_beside(*find_route("GET", "/v1/messages")) == "GET, HEAD, POST");
  CHECK(methods_beside(*find_route("POST", "/v1/admin/faults")) == "POST, OPTIONS");
}

TEST_CASE("admin calls, and no others, lie below /v1/admin/") {
  for (const Route& route : routes())
    CHECK_MESSAGE((route.caller == Caller::admin) == route.path.text().starts_with("/v1/admin/"),
                  route.path.text());
}

// "GET /v1/guarded/KEY?x=…" and "GET /v1/guarded/{key}" are the same: "GET /v1/guarded/*".
std::string plain(const std::string& route) {
  static const std::regex query("[?].*"), name(R"(/(\{\w+\}|[A-Z]+)(?=/|$))");
  return std::regex_replace(std::regex_replace(route, query, ""), name, "/*");
}

TEST_CASE("the pages have a row for each call, and no other one") {
  Names written, there;
  for (const char* page : {"docs/reference/http_api.md", "docs/reference/keys_api.md",
                           "docs/reference/services_api.md"}) {
    std::ifstream in(page);
    REQUIRE_MESSAGE(in.good(), page);
    static const std::regex row(R"(^\| `((GET|PUT|POST|DELETE) /[^`]*)`)");
    std::smatch match;
    for (std::string line; std::getline(in, line);) {
      if (std::regex_search(line, match, row)) written.insert(plain(match[1]));
    }
  }
  for (const Route& route : routes())
    there.insert(plain(std::string(route.method) + " " + std::string(route.path.text())));
  for (const std::string& route : there)
    CHECK_MESSAGE(written.contains(route), "no page in docs/ has a row that begins with ", route);
  for (const std::string& route : written)
    CHECK_MESSAGE(there.contains(route), "a page in docs/ has a call that is none: ", route);
}

}  // namespace
}  // namespace lockstep::node
