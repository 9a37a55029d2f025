// The HTTP calls of a node. All of them are rows of one table (calls.cpp): what is not there is
// answered 404, and what is there has a handler. Who may ask, the methods in `Allow`, GET /v1,
// the description for OpenAPI and the tables of calls in docs/ come from it or are checked against
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>

#include "core/kv/token.hpp"
#include "net/http/server.hpp"
#include "node/auth/caller.hpp"

namespace lockstep::node {

class Api;
class ElectionService;
class MessagesService;
class FilesService;

// What is asked, and where the answer goes.
struct Exchange {
  net::HttpRequest& request;
  std::string name;  // what stands for {…} in the path, decoded
  const net::HttpAnswer& answer;
  kv::TokenId by = kv::anybody;
  bool is_admin = false;
  bool is_current = false;  // this member has applied all that was acknowledged before it came
};

// "/v1/status", or with one part that stands for any text: "/v1/kv/{key}",
// "/v1/files/{name}/fetch".
class RoutePath {
 public:
  constexpr RoutePath(const char* text)  // not explicit: rows are shorter
      : text_(text), open_(text_.find('{')), close_(text_.find('}')) {}
  [[nodiscard]] constexpr std::string_view text() const { return text_; }
  [[nodiscard]] constexpr bool has_name() const { return open_ != std::string_view::npos; }
  [[nodiscard]] constexpr bool fits(std::string_view path) const {
    if (!has_name()) return path == text_;
    return path.size() >= before().size() + after().size() && path.starts_with(before()) &&
           path.ends_with(after());
  }
  // REQUIRES: fits(path)
  [[nodiscard]] constexpr std::string_view name_in(std::string_view path) const {
    if (!has_name()) return {};
    return path.substr(open_, path.size() - before().size() - after().size());
  }

 private:
  [[nodiscard]] constexpr std::string_view before() const { return text_.substr(0, open_); }
  [[nodiscard]] constexpr std::string_view after() const { return text_.substr(close_ + 1); }

  std::string_view text_;
  std::size_t open_, close_;
};

struct Route {
  // Of the node itself, or of a machine beside the store, which this node may not run.
  using Handler =
      std::variant<void (*)(Api&, Exchange&), void (*)(ElectionService&, Exchange&),
                   void (*)(MessagesService&, Exchange&), void (*)(FilesService&, Exchange&)>;

  std::string_view method;  // GET changes nothing and answers HEAD as well
  RoutePath path;
  Caller caller;
  std::size_t body_bytes;  // the largest body it takes; any_body: as limits.body_bytes says
  std::string_view text;   // what it does, for people
  Handler handler;
  std::string_view parameters = {};  // of its query, with a space between two
  std::string_view conditions = {};  // that a write honours; others are refused (conditions.hpp)
};
inline constexpr std::size_t no_body = 0, any_body = SIZE_MAX;
inline constexpr const char* events_stream = "/v1/events/stream";  // a WebSocket

[[nodiscard]] std::span<const Route> routes();
// That call, or one of another method at the same path, or nullptr.
[[nodiscard]] const Route* find_route(std::string_view method, std::string_view path);
[[nodiscard]] bool has_method(const Route& route, std::string_view method);
// "GET, HEAD, PUT, DELETE": what can be done where `call` is.
[[nodiscard]] std::string methods_beside(const Route& route);
// OpenAPI 3.0, as JSON.
[[nodiscard]] std::string openapi_text(std::size_t largest_body);

}  // namespace lockstep::node
