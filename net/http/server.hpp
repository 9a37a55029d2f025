// HttpServer: HTTP/1.1 with keep-alive on Boost.Beast, plain or over TLS.
//
// Promises that answers leave in the order of their requests, pipelined or not, that every
// connection's memory and time are bounded, and that what is no proper request is answered with the
// status that says so (400, 408, 413, 414, 417, 431, 501, 505) and closed, the others unharmed.
// Evaluates If-Match and If-None-Match of a GET or HEAD whose response has an ETag.
//
// Used by one thread at a time: that of `io`.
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
#include "net/log/log.hpp"

namespace lockstep::net {

struct HttpRequest {
  std::string method;                                        // upper case
  std::string target;                                        // as it was sent, encoded
  std::string path;                                          // decoded, without the query
  std::vector<std::pair<std::string, std::string>> query;    // decoded, in order
  std::vector<std::pair<std::string, std::string>> headers;  // names in lower case, in order
  std::string body;
  std::string peer;        // address of the client
  bool loopback = false;   // it is on this machine
  bool websocket = false;  // it asks for one
  // A slot of the connection, to be touched only during the call of the handler. What is put there
  // lives as long as the connection, also when that has become a stream. Null in a hand-made one.
  std::shared_ptr<void>* seat = nullptr;

  // The first of that name, or nullptr.
  [[nodiscard]] const std::string* header(std::string_view lower_case_name) const;
  [[nodiscard]] const std::string* parameter(std::string_view name) const;
};

// The body of an answer that is read as it leaves, piece by piece, so that it may be of any size.
class HttpBody {
 public:
  virtual ~HttpBody() = default;
  [[nodiscard]] virtual std::uint64_t size() const = 0;
  // Appends the next piece, at least a byte. False: it cannot be read, and the connection is
  // closed. REQUIRES: !done().
  [[nodiscard]] virtual bool read(std::string& out) = 0;
  [[nodiscard]] virtual bool done() const = 0;
  // Does a short part of the work that size() needs. Called until it returns true, before all else.
  [[nodiscard]] virtual bool prepare() { return true; }
  // The memory that the body holds, which counts towards HttpOptions::unsent_bytes.
  [[nodiscard]] virtual std::size_t held_bytes() const { return 0; }
  // Whether read() can be called now. If not, the body calls `wake` on the server's thread later.
  [[nodiscard]] virtual bool is_ready(const std::function<void()>& /*wake*/) { return true; }
};

// What goes on after an answer: a WebSocket with text messages, or a body without an end, as that
// of server-sent events. What is sent in one turn of `io` leaves in one system call.
//
// A client that does not read is closed: by a send() onto a backlog that is above `largest_backlog`
// already, so that one message of any size can go, or when a backlog has not moved for `body_time`.
// No callback is called from within a call of this class, and none once the server is destroyed.
class HttpStream {
 public:
  virtual ~HttpStream() = default;
  // One message, in UTF-8, or the next piece of the body. Nothing unless open().
  virtual void send(std::string text) = 0;
  [[nodiscard]] virtual bool open() const = 0;
  // Bytes that the socket has not taken; those of this turn of `io` are among them.
  [[nodiscard]] virtual std::size_t backlog() const = 0;
  // Whenever a backlog has drained.
  virtual void on_room(std::function<void()> call) = 0;
  // What the client of a WebSocket says. More than 16 KiB in a message closes it.
  virtual void on_message(std::function<void(std::string)> call) = 0;
  // Once, whoever closed. All callbacks are dropped then, so they may hold the stream.
  virtual void on_close(std::function<void()> call) = 0;
  // Closes after what waits has left; it is not open() from here on.
  virtual void end() = 0;
  static constexpr std::size_t largest_backlog = 1024 * 1024;
};

struct HttpResponse {
  unsigned status = 200;
  std::string type = "application/json";
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};  // further ones
  std::shared_ptr<HttpBody> rest = {};                            // instead of `body`
  // Makes a stream of the connection. With status 101 that is the WebSocket which the request asked
  // for; otherwise status, type, headers and `body` leave, and the stream sends the rest of the
  // body. Called as soon as the answer is given and the handler has returned; never if the client
  // is gone by then, its handshake is refused, or it asked with HEAD.
  std::function<void(std::shared_ptr<HttpStream>)> stream = {};
};

// Answers one request, once. Copies share. Dropped without a word it answers 500. It may outlive
// the connection, and then does nothing.
class HttpAnswer {
 public:
  class Sink {
   public:
    virtual ~Sink() = default;
    virtual void send(HttpResponse&& response) = 0;
    [[nodiscard]] virtual bool is_abandoned() const { return false; }
  };
  explicit HttpAnswer(std::shared_ptr<Sink> sink) : sink_(std::move(sink)) {}
  void operator()(HttpResponse response) const { sink_->send(std::move(response)); }
  // Whether the client has closed its side of the connection. Costs a system call.
  [[nodiscard]] bool is_abandoned() const { return sink_->is_abandoned(); }

 private:
  std::shared_ptr<Sink> sink_;
};

struct HttpOptions {
  std::string host = "127.0.0.1";
  std::uint16_t port = 0;
  std::size_t header_bytes = 8 * 1024;
  std::size_t body_bytes = 1024 * 1024;
  // A further one replaces the longest idle connection with an empty seat, if that has been idle
  // for a second. Otherwise it is answered 503 and closed.
  std::size_t connections = 4096;
  Duration header_time = seconds(10);  // from the first byte of a request to the end of its headers
  Duration body_time = seconds(30);    // to the end of its body; as long for reading an answer
  Duration idle_time = seconds(120);   // between requests
  // Of all answers that their sockets have not taken. Beyond it those clients are closed that have
  // taken nothing for longest, down to the last but one.
  std::size_t unsent_bytes = std::size_t{256} * 1024 * 1024;
  // HTTPS alone. A handshake has `header_time`; plain HTTP is answered 400, and told to use
  // https://.
  std::optional<ServerCertificate> tls = {};
  // While it says true, a newcomer beyond `connections` closes the oldest connection whose seat is
  // empty, and gets 503 only where there is none.
  std::function<bool()> makes_room = {};
  // For all request bodies above 16 KiB, from their arrival to their answer. The rest of a further
  // one is not read until it fits, and it is answered 503 if that takes `waiting_time`.
  std::size_t in_flight_bytes = SIZE_MAX;
  Duration waiting_time = seconds(5);
};

struct HttpCounters {
  std::uint64_t accepted = 0, refused = 0, open = 0, requests = 0, malformed = 0, timed_out = 0;
  std::uint64_t evicted = 0;  // closed to make room, for a connection or for an answer
  std::uint64_t failed = 0;   // answers with a status of 500 or more
};

class HttpServer {
 public:
  using Handler = std::function<void(HttpRequest&&, HttpAnswer)>;

  // Throws std::runtime_error with a sentence for the operator when it cannot listen there, or
  // cannot use a file of `options.tls`.
  HttpServer(asio::io_context& io, HttpOptions options, Handler handler, Log& log);
  ~HttpServer();  // closes everything at once
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  // For the connections that come from here on; those that stand go on. Throws as the constructor
  // does, and keeps what it had. REQUIRES: it was made with `options.tls`.
  void renew_tls(const ServerCertificate& certificate);
  // No further connections or requests; those under way are answered with Connection: close. `done`
  // is called when the last one is closed.
  void drain(std::function<void()> done);

  [[nodiscard]] HttpCounters counters() const;
  [[nodiscard]] std::uint16_t port() const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace lockstep::net
