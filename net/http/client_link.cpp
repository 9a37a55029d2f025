#include "net/http/client_link.hpp"

#include <array>

#include "core/base/check.hpp"
#include "net/address.hpp"

namespace lockstep::net {
namespace {

// A server closes idle connections as well; the client does it first, so that they do not meet.
constexpr auto longest_idle = std::chrono::seconds(30);

}  // namespace

std::string ClientLink::Address::text() const { return address_text(host, port); }

void ClientLink::exchange(std::shared_ptr<const Request> request, HttpClient::Piece piece,
                          Finished finished) {
  check(!finished_ && !closed_, "a link carries one exchange at a time");
  request_ = std::move(request);
  finished_ = std::move(finished);
  piece_ = std::move(piece);
  parser_.emplace(request_->head, piece_ != nullptr);
  asked_ = false;
  heard_ = false;
  used_ = open_;
  used_ ? talk() : connect();
}

bool ClientLink::reusable() {
  if (!open_ || std::chrono::steady_clock::now() - idle_since_ > longest_idle) return false;
  return channel_->quiet();
}

void ClientLink::connect() {
  ErrorCode not_a_number;
  const auto address = asio::ip::make_address(server_.host, not_a_number);
  if (!not_a_number) {
    // Without the resolver's thread.
    return connect_to(
        std::array<asio::ip::tcp::endpoint, 1>{asio::ip::tcp::endpoint(address, server_.port)});
  }
  resolver_.start(
      server_.host, server_.port,
      [self = shared_from_this()](ErrorCode error, const NameLookup::Endpoints& found) {
        if (error) return self->fail("cannot find " + self->server_.host + ": " + error.message());
        self->connect_to(found);
      });
}

template <class Endpoints>
void ClientLink::connect_to(const Endpoints& endpoints) {
  asio::async_connect(
      socket_, endpoints,
      [self = shared_from_this()](ErrorCode error, const asio::ip::tcp::endpoint&) {
        if (self->closed_) return;
        if (!error) self->socket_.set_option(asio::ip::tcp::no_delay(true), error);
        if (!error) self->socket_.non_blocking(true, error);
        if (error) {
          return self->fail("cannot connect to " + self->server_.text() + ": " + error.message());
        }
        self->on_connected();
      });
}

void ClientLink::on_connected() {
  channel_ = std::make_shared<HttpChannel>(std::move(socket_),
                                           server_.tls ? server_.tls->session() : nullptr);
  channel_->serve(weak_from_this());
  if (!server_.tls) return talk();
  channel_->greet();
  channel_->read();
}

// Reads while it writes: a server may refuse a large body before it has all of it.
void ClientLink::talk() {
  open_ = false;
  asked_ = true;
  taken_before_ = channel_->taken();
  channel_->write(request_->bytes);
  channel_->read();
}

// What went wrong, if anything did, the read says as well.
void ClientLink::on_written(ErrorCode error) { cut_ = cut_ || error; }

void ClientLink::on_read(HttpChannel::Read outcome, std::size_t) {
  switch (outcome) {
    case HttpChannel::Read::some:
      if (asked_) return take();
      return channel_->greeting() ? channel_->read() : talk();
    case HttpChannel::Read::not_tls:
      return distrust("the server does not use TLS; use http:// in place of https://");
    case HttpChannel::Read::tls_failed:
      // With TLS 1.3 a server refuses a client's certificate when the request has left already.
      // Any other failure at that time may be a damaged answer.
      if (!asked_ || (!used_ && !heard_ && channel_->got_tls_alert())) {
        return distrust(channel_->failure() +
                        "; check the CA certificate, the host name, and the client certificate if "
                        "the server requires one");
      }
      [[fallthrough]];
    case HttpChannel::Read::broken: return break_off(": " + channel_->failure());
    case HttpChannel::Read::end: return on_end();
  }
}

void ClientLink::on_end() {
  if (!heard_) return break_off("");
  ErrorCode error;
  parser_->put_end(error);
  if (!error && parser_->complete()) return succeed();
  break_off(error ? ": " + error.message() : "");
}

void ClientLink::break_off(const std::string& detail) {
  fail(server_.text() +
       (heard_ ? " broke off its answer" : " closed the connection before it answered") + detail);
}

void ClientLink::take() {
  heard_ = heard_ || !channel_->arrived().empty();
  for (;;) {
    ErrorCode error;
    channel_->consume(parser_->put(channel_->arrived(), error));
    if (error) return fail("what " + server_.text() + " answers is refused: " + error.message());
    if (parser_->flowing()) {
      const auto piece = piece_;  // which may close this link
      piece(std::exchange(parser_->result().body, {}));
      if (closed_) return;
    }
    if (!parser_->complete()) return channel_->read();
    if (!parser_->interim()) return succeed();
    // 100 Continue, say; the answer is still to come.
    parser_.emplace(request_->head, piece_ != nullptr);
  }
}

void ClientLink::succeed() {
  open_ = parser_->keep_alive() && !cut_ && !channel_->writing() && channel_->arrived().empty();
  idle_since_ = std::chrono::steady_clock::now();
  HttpResult result = std::move(parser_->result());
  finish(std::move(result), false);
}

void ClientLink::fail(std::string reason) {
  HttpResult result;
  result.error = std::move(reason);
  result.not_sent = !asked_;
  const bool stale = used_ && !heard_ && (channel_->taken() == taken_before_ || request_->safe);
  finish(std::move(result), stale);
}

void ClientLink::distrust(const std::string& why) {
  HttpResult result = HttpResult::unsent("no TLS with " + server_.text() + ": " + why);
  result.untrusted = true;
  finish(std::move(result), false);
}

void ClientLink::finish(HttpResult result, bool stale) {
  request_.reset();
  piece_ = nullptr;
  const auto finished = std::exchange(finished_, nullptr);
  if (!open_) close();
  if (finished) finished(std::move(result), stale);
}

void ClientLink::close() {
  closed_ = true;
  open_ = false;
  finished_ = nullptr;
  piece_ = nullptr;
  if (channel_) channel_->close();
  ErrorCode ignored;  // a socket is closed whatever close() says
  socket_.close(ignored);
  resolver_.cancel();
}

}  // namespace lockstep::net
