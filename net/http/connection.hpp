// Connection: one client of the server, its requests handled one after another.
//
// What a client pipelines is parsed when the answer before it is on its way, so answers cannot
// change places, and no more is held than one request, one answer and one buffer.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "net/http/channel.hpp"
#include "net/http/preconditions.hpp"
#include "net/http/request_parser.hpp"
#include "net/http/service.hpp"

namespace lockstep::net {

class Connection final : public Session, public HttpChannel::User {
 public:
  Connection(std::shared_ptr<Service> service, std::shared_ptr<HttpChannel> channel, Client client);

  void start();
  // Instead of start().
  void turn_away(HttpResponse response);
  // Of the request with that number; nothing if it is not the one that waits.
  void answer(std::uint64_t request, HttpResponse&& response);
  [[nodiscard]] bool has_hung_up() { return channel_->has_hung_up(); }

  void sweep(Clock::time_point now) override;
  void drain() override;
  void close() override;
  [[nodiscard]] const HttpChannel& channel() const override { return *channel_; }
  [[nodiscard]] std::optional<Clock::time_point> idle_since() const override;
  [[nodiscard]] std::size_t unsent_bytes() const override;

 private:
  enum class State : std::uint8_t {
    greeting,   // the handshake of TLS is under way
    parsing,    // what is in the buffer
    reading,    // the buffer holds no whole request
    waiting,    // a large body is not read until the allowance has room for it
    handling,   // a request waits for its answer
    pouring,    // an answer leaves piece by piece
    streaming,  // the head of a stream is written, and the stream is about to take over
    finishing,  // no further requests; what is to be sent is on its way
    lingering,  // all is sent; the client is given time to read it before the socket closes
    closed,
  };

  [[nodiscard]] std::shared_ptr<Connection> self();
  void advance();
  void advance_later();
  void parse_for_a_slice();
  void parse();
  // False: the request has to wait.
  [[nodiscard]] bool take_share();
  void use_share();
  void resume();
  [[nodiscard]] bool holds_others_up(Clock::time_point now) const;
  void deliver();
  void begin_stream(const HttpResponse& response);
  void hand_over();
  void refuse(const Refusal& refusal);
  void pour();
  void finish(const HttpResponse& response);
  void linger();

  void await_bytes();
  void on_read(HttpChannel::Read outcome, std::size_t count) override;
  void on_greeted();
  void flush();
  void on_written(ErrorCode error) override;

  std::shared_ptr<Service> service_;
  std::shared_ptr<HttpChannel> channel_;
  Client client_;
  std::unique_ptr<RequestParser> parser_;      // from the first byte of a request to its last
  std::unique_ptr<Allowance::Share> share_;    // of a large request, until it is delivered
  std::string out_;                            // not yet given to the socket
  std::shared_ptr<HttpBody> rest_;             // while it is prepared, and while pouring
  std::unique_ptr<Preconditions> conditions_;  // of the latest request, if it has any
  std::unique_ptr<HttpResponse> handshake_;    // what answers the latest request's, if it has one
  std::function<void(std::shared_ptr<HttpStream>)> opened_;  // while streaming
  Clock::time_point deadline_;  // of the state: greeting, parsing, reading, waiting or lingering
  std::size_t linger_left_;
  std::uint64_t request_ = 0;  // number of the latest
  State state_ = State::parsing;
  bool advancing_ = false;    // advance() is on the stack
  bool continued_ = false;    // the headers of this request were seen
  bool turned_away_ = false;  // `out_` holds its only answer
  bool websocket_ = false;    // the stream is one
  bool keep_alive_ = true;    // these three: of the latest request
  bool head_ = false;
  bool old_ = false;
};

}  // namespace lockstep::net
