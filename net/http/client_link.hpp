// ClientLink: one connection of an HttpClient, which carries one exchange after another.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "net/driver/name_lookup.hpp"
#include "net/http/channel.hpp"
#include "net/http/response_parser.hpp"
#include "net/http/tls_context.hpp"

namespace lockstep::net {

class ClientLink final : public HttpChannel::User, public std::enable_shared_from_this<ClientLink> {
 public:
  struct Address {
    std::string host;
    std::uint16_t port = 0;
    std::optional<TlsContext> tls = {};
    [[nodiscard]] std::string text() const;  // "host:port", an IPv6 address in brackets
  };
  struct Request {
    std::string bytes;
    bool head = false;
    bool safe = false;  // asking twice changes nothing
  };
  // `stale`: the connection had been closed, and the request may be sent again on another.
  using Finished = std::function<void(HttpResult result, bool stale)>;

  ClientLink(asio::io_context& io, Address server)
      : server_(std::move(server)), resolver_(io), socket_(io.get_executor()) {}

  // REQUIRES: no other exchange is under way, and the link is new or reusable(). `finished` is
  // called later, unless the link is closed first. `piece`: see HttpClient::follow; may be empty.
  void exchange(std::shared_ptr<const Request> request, HttpClient::Piece piece, Finished finished);
  // The server kept the connection open after the latest exchange, and has not closed it since.
  [[nodiscard]] bool reusable();
  void close();

 private:
  void connect();
  template <class Endpoints>
  void connect_to(const Endpoints& endpoints);
  void on_connected();
  void talk();
  void on_read(HttpChannel::Read outcome, std::size_t count) override;
  void on_written(ErrorCode error) override;
  void on_end();
  void take();
  void succeed();
  void fail(std::string reason);
  void break_off(const std::string& detail);
  void distrust(const std::string& why);
  void finish(HttpResult result, bool stale);

  Address server_;
  NameLookup resolver_;
  Socket socket_;                         // until it is connected
  std::shared_ptr<HttpChannel> channel_;  // from then on
  std::shared_ptr<const Request> request_;
  HttpClient::Piece piece_;
  Finished finished_;
  std::optional<ResponseParser> parser_;
  std::chrono::steady_clock::time_point idle_since_;
  std::uint64_t taken_before_ = 0;  // what the socket had taken before this request
  bool asked_ = false;              // the request was given to the channel
  bool cut_ = false;                // not all of it could be written
  bool used_ = false;               // has carried an exchange before this one
  bool heard_ = false;              // anything of the answer
  bool open_ = false;               // may carry another exchange
  bool closed_ = false;
};

}  // namespace lockstep::net
