#include "net/http/connection.hpp"

#include <algorithm>

#include "net/http/response_text.hpp"
#include "net/http/stream.hpp"
#include "net/http/websocket.hpp"

namespace lockstep::net {
namespace {

// Room for the lines of a chunked body: sizes, extensions, trailers.
constexpr std::size_t chunk_lines = 8 * 1024;
// Answers to pipelined requests leave together, up to this many bytes.
constexpr std::size_t gathered_bytes = 64 * 1024;
constexpr auto linger_time = std::chrono::seconds(2);
constexpr std::size_t linger_bytes = 8 * 1024 * 1024;
// How long pipelined requests are handled before other connections get a turn.
constexpr auto pipeline_slice = std::chrono::microseconds(500);
// A larger body would take too long to copy and encrypt at once.
constexpr std::size_t largest_whole_body = 2 * 1024 * 1024;
// How far a body may fall behind the pace that body_time requires, while others wait for its share.
constexpr auto tolerated_lag = std::chrono::seconds(2);

class StringBody final : public HttpBody {
 public:
  explicit StringBody(std::string bytes) : bytes_(std::move(bytes)) {}
  [[nodiscard]] std::uint64_t size() const override { return bytes_.size(); }
  [[nodiscard]] bool read(std::string& out) override {
    constexpr std::size_t piece = 256 * 1024;
    out.append(bytes_, at_, piece);
    at_ += piece;
    return true;
  }
  [[nodiscard]] bool done() const override { return at_ >= bytes_.size(); }
  [[nodiscard]] std::size_t held_bytes() const override { return bytes_.size(); }

 private:
  std::string bytes_;
  std::size_t at_ = 0;
};

class Reply final : public HttpAnswer::Sink {
 public:
  Reply(std::weak_ptr<Connection> connection, std::uint64_t request,
        std::unique_ptr<Allowance::Share> share)
      : connection_(std::move(connection)), request_(request), share_(std::move(share)) {}
  ~Reply() override {
    if (!sent_) send(refusal_response(500, "the request was dropped without an answer"));
  }
  Reply(const Reply&) = delete;
  Reply& operator=(const Reply&) = delete;

  void send(HttpResponse&& response) override {
    if (sent_) return;
    sent_ = true;
    share_.reset();
    if (const auto connection = connection_.lock())
      connection->answer(request_, std::move(response));
  }
  [[nodiscard]] bool is_abandoned() const override {
    const auto connection = connection_.lock();
    return !connection || connection->has_hung_up();
  }

 private:
  std::weak_ptr<Connection> connection_;
  std::uint64_t request_;
  std::unique_ptr<Allowance::Share> share_;  // the handler has the body even if the client is gone
  bool sent_ = false;
};

HttpResponse busy_response() {
  return {.status = 503,
          .body = R"({"outcome":"failed","reason":"too many large requests are under way, so )"
                  R"(nothing was done; retry, or send fewer at a time"})"
                  "\n",
          .headers = {{"Retry-After", "1"}}};
}

}  // namespace

Connection::Connection(std::shared_ptr<Service> service, std::shared_ptr<HttpChannel> channel,
                       Client client)
    : service_(std::move(service)),
      channel_(std::move(channel)),
      client_(std::move(client)),
      linger_left_(linger_bytes) {}

std::shared_ptr<Connection> Connection::self() {
  return std::static_pointer_cast<Connection>(shared_from_this());
}

void Connection::start() {
  channel_->serve(self());
  if (!turned_away_) service_->look_at_seat(*this);
  if (!channel_->greeting()) return on_greeted();
  state_ = State::greeting;
  deadline_ = Clock::now() + (turned_away_ ? linger_time : to_clock(service_->options.header_time));
  channel_->read();
}

void Connection::turn_away(HttpResponse response) {
  turned_away_ = true;
  append_response(out_, response, {});
  start();
}

void Connection::on_greeted() {
  deadline_ = Clock::now() + to_clock(service_->options.idle_time);
  state_ = turned_away_ ? State::finishing : State::parsing;
  advance();
}

// The one place that moves from request to request. It is a loop, not a recursion, however many
// pipelined requests are answered in place.
void Connection::advance() {
  if (advancing_ || state_ == State::greeting) return;
  const auto kept = shared_from_this();
  advancing_ = true;
  parse_for_a_slice();
  advancing_ = false;
  flush();
  if (state_ == State::closed) return seat.reset();
  if (state_ == State::streaming) return hand_over();
  if (channel_->writing()) return;
  if (state_ == State::pouring) return pour();
  if (state_ == State::parsing) return advance_later();
  if (state_ == State::finishing) linger();
}

void Connection::advance_later() {
  asio::post(channel_->executor(), [self = self()] { self->advance(); });
}

// Reads the clock only if requests are pipelined.
void Connection::parse_for_a_slice() {
  auto end = Clock::time_point::max();
  while (state_ == State::parsing && !channel_->writing()) {
    parse();
    if (channel_->arrived().empty()) continue;
    const auto now = Clock::now();
    if (now >= end) return;
    end = std::min(end, now + pipeline_slice);
  }
}

// A piece, and then it is the others' turn: a client that reads fast must not hold them up.
void Connection::pour() {
  if (rest_->done()) {
    rest_.reset();
    deadline_ = Clock::now() + to_clock(service_->options.idle_time);
    state_ = keep_alive_ ? State::parsing : State::finishing;
  } else if (!rest_->is_ready([self = self()] { self->advance(); })) {
    return;
  } else if (rest_->read(out_)) {
    flush();
    if (channel_->writing()) return;
  } else {
    return close();
  }
  advance_later();
}

void Connection::parse() {
  const bool has_waited = parser_ && parser_->complete();
  if (channel_->arrived().empty() && !has_waited) return await_bytes();
  const bool begins = !parser_;
  if (begins) {
    parser_ = std::make_unique<RequestParser>(service_->options);
    continued_ = false;
  }
  channel_->consume(parser_->put(channel_->arrived()));
  if (parser_->refusal().status != 0) return refuse(parser_->refusal());
  if (parser_->request().body.size() > RequestParser::small_body && !share_ && !take_share())
    return;
  if (parser_->complete()) return deliver();
  if (begins) deadline_ = Clock::now() + to_clock(service_->options.header_time);
  if (parser_->headers_complete() && !continued_) {
    continued_ = true;
    deadline_ = Clock::now() + to_clock(service_->options.body_time);
    if (parser_->wants_continue() && channel_->arrived().empty()) {
      out_.append("HTTP/1.1 100 Continue\r\n\r\n");
    }
  }
  await_bytes();
}

bool Connection::take_share() {
  const auto on_grant = [executor = channel_->executor(), weak = std::weak_ptr(self())] {
    asio::post(executor, [weak] {
      if (const auto connection = weak.lock()) connection->resume();
    });
  };
  share_ =
      std::make_unique<Allowance::Share>(service_->allowance, parser_->largest_body(), on_grant);
  if (share_->is_granted()) {
    use_share();
    return true;
  }
  state_ = State::waiting;
  deadline_ = Clock::now() + to_clock(service_->options.waiting_time);
  return false;
}

void Connection::use_share() {
  if (parser_->states_length()) parser_->request().body.reserve(share_->bytes());
  deadline_ = Clock::now() + to_clock(service_->options.body_time);
}

void Connection::resume() {
  if (state_ != State::waiting) return;
  use_share();
  state_ = State::parsing;
  advance();
}

bool Connection::holds_others_up(Clock::time_point now) const {
  if (state_ != State::reading || !share_ || !service_->allowance->has_queue()) return false;
  const double missing = 1 - static_cast<double>(parser_->request().body.size()) /
                                 static_cast<double>(share_->bytes());
  return deadline_ - now + tolerated_lag < to_clock(service_->options.body_time) * missing;
}

void Connection::deliver() {
  ++service_->counters.requests;
  const bool wants_stream = parser_->wants_stream();
  keep_alive_ = parser_->keep_alive();
  old_ = parser_->old();
  HttpRequest request = std::move(parser_->request());
  parser_.reset();
  head_ = request.method == std::string_view("HEAD");
  request.peer = client_.address;
  request.loopback = client_.loopback;
  request.websocket = wants_stream;
  request.seat = &seat;
  handshake_ = wants_stream ? std::make_unique<HttpResponse>(answer_handshake(request)) : nullptr;
  conditions_ = Preconditions::of_read(request);
  state_ = State::handling;
  const std::weak_ptr<Connection> weak = self();
  service_->handler(std::move(request),
                    HttpAnswer(std::make_shared<Reply>(weak, ++request_, std::move(share_))));
  if (state_ != State::closed) service_->look_at_seat(*this);
}

void Connection::begin_stream(const HttpResponse& response) {
  websocket_ = response.status == 101;
  if (!websocket_) {
    append_response(out_, response, {.head = head_, .endless = true});
  } else if (!handshake_) {
    return finish(refusal_response(400, "this endpoint is a WebSocket; send Upgrade: websocket"));
  } else if (handshake_->status != 101) {
    return finish(*handshake_);
  } else {
    auto& headers = handshake_->headers;
    headers.insert(headers.end(), response.headers.begin(), response.headers.end());
    append_response(out_, *handshake_, {.keep_alive = true});
  }
  opened_ = response.stream;
  state_ = head_ ? State::finishing : State::streaming;
}

void Connection::hand_over() {
  channel_->write(out_);  // behind earlier answers, if they are still leaving
  state_ = State::closed;
  open_stream(service_, *this,
              {channel_, client_.address, websocket_, std::exchange(opened_, nullptr)});
}

void Connection::answer(std::uint64_t request, HttpResponse&& response) {
  if (state_ != State::handling || request != request_) return;
  if (response.rest && !response.rest->prepare()) {
    // Only the connection holds the body, so that close() frees it however long the handler waits.
    const bool is_new = !std::exchange(rest_, std::move(response.rest));
    if (is_new) service_->bound_unsent();
    return asio::post(channel_->executor(),
                      [self = self(), request, later = std::move(response)]() mutable {
                        later.rest = self->rest_;
                        self->answer(request, std::move(later));
                      });
  }
  rest_.reset();
  if (response.status >= 500) ++service_->counters.failed;
  if (response.stream) {
    begin_stream(response);
    return advance();
  }
  if (conditions_) conditions_->apply(response);
  if (response.body.size() > largest_whole_body && !response.rest)
    response.rest = std::make_shared<StringBody>(std::exchange(response.body, {}));
  keep_alive_ = keep_alive_ && !service_->draining;
  append_response(out_, response, {.head = head_, .keep_alive = keep_alive_, .old = old_});
  deadline_ = Clock::now() + to_clock(service_->options.idle_time);
  state_ = keep_alive_ ? State::parsing : State::finishing;
  if (response.rest && !head_) {
    rest_ = response.rest;
    state_ = State::pouring;
    if (rest_->held_bytes() != 0) service_->bound_unsent();
  }
  if (out_.size() >= gathered_bytes) flush();
  advance();
}

void Connection::refuse(const Refusal& refusal) {
  ++(refusal.status == 408 ? service_->counters.timed_out : service_->counters.malformed);
  service_->log.debug(
      "a request was refused",
      {{"client", client_.address}, {"status", refusal.status}, {"reason", refusal.reason}});
  head_ = false;
  finish(refusal_response(refusal.status, refusal.reason));
}

void Connection::finish(const HttpResponse& response) {
  share_.reset();
  append_response(out_, response, {.head = head_, .keep_alive = false, .old = old_});
  state_ = State::finishing;
}

// A socket that closes with unread bytes resets the connection, and the client may lose the answer
// that says why. So the rest is read and dropped, within bounds, until the client closes.
void Connection::linger() {
  state_ = State::lingering;
  deadline_ = Clock::now() + linger_time;
  parser_.reset();
  channel_->end();
  channel_->read();
}

void Connection::await_bytes() {
  flush();
  if (channel_->writing() || state_ != State::parsing) return;
  if (!parser_) {
    channel_->rest();
    if (out_.capacity() > HttpChannel::kept_capacity) std::string().swap(out_);
    if (service_->draining) return close();
  }
  const std::size_t most = service_->options.header_bytes + HttpChannel::largest_read + chunk_lines;
  if (channel_->arrived().size() >= most) {
    return refuse({400, "a line between the chunks of the body is too long"});
  }
  state_ = State::reading;
  parser_ || request_ == 0 ? channel_->read() : channel_->read_later();
}

void Connection::on_read(HttpChannel::Read outcome, std::size_t count) {
  if (outcome == HttpChannel::Read::not_tls) {
    out_.clear();
    refuse({400, "this port speaks TLS; use https:// in place of http://"});
    return advance();
  }
  if (outcome == HttpChannel::Read::tls_failed) {
    ++service_->counters.malformed;
    service_->log.debug("TLS with a client failed",
                        {{"client", client_.address}, {"reason", channel_->failure()}});
    return linger();
  }
  if (outcome != HttpChannel::Read::some) {
    if (state_ != State::finishing) close();  // finishing still writes, and then lingers
    return;
  }
  if (state_ == State::greeting) return channel_->greeting() ? channel_->read() : on_greeted();
  if (state_ == State::reading) {
    state_ = State::parsing;
    return advance();
  }
  linger_left_ -= std::min(count, linger_left_);
  if (state_ != State::lingering) return;
  linger_left_ == 0 ? close() : channel_->read();
}

void Connection::flush() {
  if (channel_->writing() || out_.empty() || state_ == State::closed) return;
  channel_->write(out_);
  out_.clear();
  if (channel_->writing()) std::string().swap(out_);  // a slow client is not to cost twice
  // Smaller ones are left to the next sweep.
  if (channel_->backlog() >= gathered_bytes) service_->bound_unsent();
}

void Connection::on_written(ErrorCode error) { error ? close() : advance(); }

std::optional<Clock::time_point> Connection::idle_since() const {
  if (state_ == State::greeting) return deadline_ - to_clock(service_->options.header_time);
  if (state_ != State::reading || parser_) return std::nullopt;
  return deadline_ - to_clock(service_->options.idle_time);
}

std::size_t Connection::unsent_bytes() const {
  return channel_->backlog() + (rest_ ? rest_->held_bytes() : 0);
}

void Connection::sweep(Clock::time_point now) {
  const bool stuck = channel_->writing() &&
                     now - channel_->writing_since() >= to_clock(service_->options.body_time);
  if (stuck || (state_ == State::greeting && now >= deadline_)) {
    ++service_->counters.timed_out;
    return close();
  }
  if (now < deadline_ && !holds_others_up(now)) return;
  if (state_ == State::lingering) return close();
  if (state_ == State::waiting) {
    ++service_->counters.failed;
    head_ = false;
    finish(busy_response());
    return advance();
  }
  if (state_ != State::reading) return;
  if (!parser_) return close();
  refuse({408, parser_->headers_complete() ? "the body did not come in time"
                                           : "the headers did not come in time"});
  advance();
}

void Connection::drain() {
  const bool under_way = parser_ && parser_->headers_complete();
  if (state_ == State::greeting || (state_ == State::reading && !under_way)) close();
}

void Connection::close() {
  if (state_ == State::closed) return;
  state_ = State::closed;
  channel_->close();
  rest_.reset();
  share_.reset();
  if (!advancing_) seat.reset();  // otherwise a handler may be at it
  service_->remove(*this);
}

}  // namespace lockstep::net
