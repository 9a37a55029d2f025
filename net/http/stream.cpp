#include "net/http/stream.hpp"

#include <chrono>
#include <utility>

#include "net/http/websocket.hpp"

namespace lockstep::net {
namespace {

// For the client to read the last words and close its side.
constexpr auto goodbye_time = std::chrono::seconds(2);
// What is sent in one turn of `io` leaves together, up to this many bytes.
constexpr std::size_t burst_bytes = 64 * 1024;

class Stream final : public Session, public HttpStream, public HttpChannel::User {
 public:
  Stream(std::shared_ptr<Service> service, StreamStart& start)
      : service_(std::move(service)),
        executor_(start.channel->executor()),
        channel_(std::move(start.channel)),
        client_(std::move(start.client)),
        websocket_(start.websocket) {}

  void start(const std::function<void(std::shared_ptr<HttpStream>)>& opened);

  void send(std::string text) override;
  [[nodiscard]] bool open() const override { return state_ == State::open; }
  [[nodiscard]] std::size_t backlog() const override {
    return channel_ ? out_.size() + channel_->backlog() : 0;
  }
  void on_room(std::function<void()> call) override {
    if (open()) on_room_ = std::move(call);
  }
  void on_message(std::function<void(std::string)> call) override {
    if (open()) on_message_ = std::move(call);
  }
  void on_close(std::function<void()> call) override;
  void end() override { leave(Goodbye::done); }

  void sweep(Clock::time_point now) override;
  void drain() override { leave(Goodbye::going_away); }
  void close() override;
  [[nodiscard]] const HttpChannel& channel() const override { return *channel_; }

 private:
  enum class State : std::uint8_t { open, leaving, closed };

  [[nodiscard]] std::shared_ptr<Stream> self() {
    return std::static_pointer_cast<Stream>(shared_from_this());
  }
  void on_read(HttpChannel::Read outcome, std::size_t count) override;
  void on_written(ErrorCode error) override;
  void listen();
  [[nodiscard]] bool hear_frame();
  [[nodiscard]] bool keeps_up();
  void give_up();
  void flush();
  void flush_soon();
  void tell_room();
  void leave(Goodbye why);
  void part_soon();
  void part();

  std::shared_ptr<Service> service_;
  asio::io_context::executor_type executor_;
  std::shared_ptr<HttpChannel> channel_;  // null when closed
  std::string client_;
  bool websocket_;
  FrameReader frames_;
  std::string out_;  // not yet given to the channel
  std::function<void()> on_room_;
  std::function<void(std::string)> on_message_;
  std::function<void()> on_close_;
  // Open: when the client last said something. Leaving: when the last words left.
  Clock::time_point since_ = Clock::now();
  State state_ = State::open;
  bool flushing_ = false;  // a flush is posted
  bool pinged_ = false;    // since the client last said something
};

void Stream::start(const std::function<void(std::shared_ptr<HttpStream>)>& opened) {
  channel_->serve(self());
  opened(self());
  if (service_->draining) drain();
  // Later, since a client's first message may be there already, and `opened` is not to be
  // surprised.
  asio::post(executor_, [self = self()] { self->listen(); });
}

void Stream::on_read(HttpChannel::Read outcome, std::size_t) {
  if (outcome != HttpChannel::Read::some) return close();
  if (open()) since_ = Clock::now();
  pinged_ = false;
  listen();
}

// An endless body is listened to as well: that is how its client's leaving is noticed.
void Stream::listen() {
  while (open() && websocket_ && hear_frame()) {
  }
  if (!channel_) return;
  if (!open() || !websocket_) channel_->consume(channel_->arrived().size());
  channel_->rest();
  channel_->read();
}

bool Stream::hear_frame() {
  using Kind = FrameReader::Heard::Kind;
  FrameReader::Heard heard = frames_.read(channel_->arrived());
  channel_->consume(heard.used);
  if (heard.kind == Kind::goodbye) leave(heard.why);
  if (heard.kind == Kind::ping && keeps_up()) {
    append_frame(out_, Opcode::pong, heard.text);
    flush_soon();
  }
  if (heard.kind == Kind::message && on_message_) {
    const auto call = on_message_;  // which may replace itself
    call(std::move(heard.text));
  }
  return heard.kind != Kind::incomplete;
}

void Stream::send(std::string text) {
  if (!open() || !keeps_up()) return;
  if (websocket_) {
    append_frame(out_, Opcode::text, text);
  } else if (out_.empty()) {
    out_ = std::move(text);
  } else {
    out_ += text;
  }
  flush_soon();
}

bool Stream::keeps_up() {
  if (backlog() > largest_backlog) give_up();
  return open();
}

void Stream::give_up() {
  service_->log.info("a stream was closed: its client does not read",
                     {{"client", client_}, {"waiting_bytes", backlog()}});
  close();
}

void Stream::flush() {
  channel_->write(out_);
  out_.clear();
  if (out_.capacity() > HttpChannel::kept_capacity) std::string().swap(out_);
}

void Stream::flush_soon() {
  if (out_.size() >= burst_bytes) flush();
  if (std::exchange(flushing_, true)) return;
  asio::post(executor_, [self = self()] {
    self->flushing_ = false;
    if (!self->open()) return;
    self->flush();
    self->tell_room();
  });
}

void Stream::on_written(ErrorCode error) {
  if (error) return close();
  if (open()) return tell_room();
  since_ = Clock::now();
}

void Stream::tell_room() {
  if (!on_room_ || backlog() != 0) return;
  const auto call = on_room_;  // which may replace itself
  call();
}

void Stream::leave(Goodbye why) {
  if (!open()) return;
  state_ = State::leaving;
  since_ = Clock::now();
  if (websocket_) append_goodbye(out_, why);
  flush();
  channel_->end();
}

void Stream::sweep(Clock::time_point now) {
  const HttpOptions& options = service_->options;
  if (channel_->writing()) {
    if (now - channel_->moved() < to_clock(options.body_time)) return;
    ++service_->counters.timed_out;
    return give_up();
  }
  if (!open()) {
    if (now - since_ >= goodbye_time) close();
    return;
  }
  // A client that is gone without a word is found by a ping that it does not answer.
  if (!websocket_ || now - since_ < to_clock(options.idle_time) / 2) return;
  if (std::exchange(pinged_, true)) return close();
  since_ = now;
  append_frame(out_, Opcode::ping, {});
  flush_soon();
}

void Stream::close() {
  if (state_ == State::closed) return;
  const auto kept = self();
  state_ = State::closed;
  std::exchange(channel_, nullptr)->close();
  std::string().swap(out_);
  part_soon();
  service_->remove(*this);
}

void Stream::on_close(std::function<void()> call) {
  on_close_ = std::move(call);
  if (state_ == State::closed) part_soon();
}

// Later, since whoever sends may be going through a list that its callback changes.
void Stream::part_soon() {
  if (service_->gone) return part();
  asio::post(executor_, [self = self()] { self->part(); });
}

void Stream::part() {
  const auto call = std::exchange(on_close_, nullptr);
  on_room_ = nullptr;
  on_message_ = nullptr;
  if (call && !service_->gone) call();
  seat.reset();
}

}  // namespace

void open_stream(std::shared_ptr<Service> service, Session& connection, StreamStart start) {
  Service& shared = *service;
  const auto stream = std::make_shared<Stream>(std::move(service), start);
  shared.replace(connection, stream);
  stream->start(start.opened);
}

}  // namespace lockstep::net
