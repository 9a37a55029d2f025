// HttpClient: requests to one server over a few kept-alive connections, plain or with TLS, answered
// by callback.
//
// Each request is tried once. A kept-alive connection that turns out to be closed is replaced once,
// but a request that was sent on it is sent again only if it is GET or HEAD: the server may have
// done it. At most 8 connections; further calls wait. Used by one thread at a time: that of `io`.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.hpp"
#include "net/asio.hpp"
#include "net/http/tls.hpp"

namespace lockstep::net {

struct HttpCall {
  std::string method = "GET";
  std::string target = "/";  // encoded path and query
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
};

struct HttpResult {
  unsigned status = 0;                                       // 0: no answer, and `error` says why
  std::vector<std::pair<std::string, std::string>> headers;  // names in lower case
  std::string body;
  std::string error;
  bool untrusted = false;  // the error is that TLS did not come about; trying again will not help
  // The call has not taken effect and never will, because the server did not get it. This also
  // holds if only an earlier attempt of a GET or HEAD arrived. After a timeout it is always false.
  bool not_sent = false;

  [[nodiscard]] static HttpResult unsent(std::string error);
  [[nodiscard]] const std::string* header(std::string_view lower_case_name) const;
};

class HttpClient {
 public:
  using Done = std::function<void(HttpResult)>;
  using Piece = std::function<void(std::string_view)>;
  // With `trust` it speaks HTTPS, and throws std::runtime_error that names a file it cannot use.
  HttpClient(asio::io_context& io, std::string host, std::uint16_t port,
             const std::optional<ClientTrust>& trust = {});
  ~HttpClient();  // open calls are never answered
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  // With every call from here on.
  void always_send(std::string name, std::string value);
  // `done` is called once, later than this returns. An answer has at most 64 MiB.
  void call(HttpCall call, Duration timeout, Done done);
  // For a body that may have no end. With status 200 it goes to `piece` as it comes, the first time
  // when the headers are there, and so perhaps with nothing. `done` is called when it has ended,
  // has broken off or was silent for `silence`, and for any other status, with its body. To stop
  // listening, destroy the client; both callbacks may.
  void follow(HttpCall call, Duration silence, Piece piece, Done done);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lockstep::net
