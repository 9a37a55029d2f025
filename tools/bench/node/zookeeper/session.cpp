#include "tools/bench/node/zookeeper/session.hpp"

#include <chrono>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::processes::zookeeper {
namespace {

using net::ErrorCode;
using tcp = net::asio::ip::tcp;

constexpr std::int32_t session_timeout_ms = 30'000;
constexpr std::chrono::milliseconds long_wait(100);  // a busy server's answers are faster than that

}  // namespace

Session::Session(net::asio::io_context& io, Done done)
    : socket_(io), timer_(io), done_(std::move(done)) {}

void Session::open(std::uint16_t port) {
  socket_.async_connect(tcp::endpoint(net::asio::ip::address_v4::loopback(), port),
                        [this](ErrorCode error) {
                          if (error) return break_off("cannot connect: " + error.message());
                          ErrorCode ignored;
                          socket_.set_option(tcp::no_delay(true), ignored);
                          send(connect_request(session_timeout_ms), 0);
                        });
}

void Session::create(std::string_view path, std::string_view data) {
  send(create_request(asked_ + 1, path, data), 1);
}

void Session::set(std::string_view path, std::string_view data) {
  send(set_data_request(asked_ + 1, path, data), 1);
}

void Session::sync_and_get(std::string_view path) {
  send(sync_request(asked_ + 1, path) + get_data_request(asked_ + 2, path), 2, Holds::value);
}

void Session::sync_and_list(std::string_view path) {
  send(sync_request(asked_ + 1, path) + get_children_request(asked_ + 2, path), 2, Holds::children);
}

void Session::create_all(Paths paths, std::string_view data) {
  send(create_all_request(asked_ + 1, paths, data), 1, Holds::parts);
}

void Session::get_all(Paths paths) { send(get_all_request(asked_ + 1, paths), 1, Holds::parts); }

void Session::check_and_set(Paths paths, std::int32_t version, std::string_view data) {
  send(check_and_set_request(asked_ + 1, paths, version, data), 1, Holds::parts);
}

void Session::listen(std::string_view path, Hear hear) {
  hear_ = std::move(hear);
  send(add_watch_request(asked_ + 1, path), 1);
}

void Session::close() { send(close_request(asked_ + 1), 1, Holds::farewell); }

void Session::ping() {
  ErrorCode ignored;  // reading tells of it
  net::asio::write(socket_, net::asio::buffer(ping_request()), ignored);
}

// Some ten thousand bytes at most, and nothing else is under way: the socket takes them at once.
void Session::send(const std::string& bytes, std::int32_t requests, Holds holds) {
  check(asked_ == answered_, "a session does one thing after another");
  asked_ += requests;
  holds_ = holds;
  ErrorCode error;
  net::asio::write(socket_, net::asio::buffer(bytes), error);
  if (error && !reading_) {  // otherwise reading tells of it
    net::asio::post(socket_.get_executor(),
                    [this, error] { break_off("cannot write: " + error.message()); });
    return;
  }
  if (opened_ && !watching_) watch();
  read();
}

// Looks now and then, since a timer for each operation would cost more than the operation.
void Session::watch() {
  watching_ = true;
  timer_.expires_after(long_wait);
  timer_.async_wait([this, asked = asked_](ErrorCode) {
    watching_ = false;
    if (asked_ == answered_) return;
    if (asked == asked_) ping();
    watch();
  });
}

void Session::read() {
  if (std::exchange(reading_, true)) return;
  socket_.async_read_some(net::asio::buffer(chunk_), [this](ErrorCode error, std::size_t count) {
    reading_ = false;
    if (error) return break_off("the connection ended: " + error.message());
    on_read(count);
  });
}

void Session::on_read(std::size_t count) {
  const bool awaited = !opened_ || asked_ != answered_;
  unread_.append(chunk_.data(), count);
  std::string_view rest = unread_;
  Front front;
  while ((front = front_of(rest)).state == Front::State::whole) {
    const char* wrong = opened_ ? take_answer(front.body) : take_welcome(front.body);
    if (wrong != nullptr) return break_off(wrong);
    rest.remove_prefix(Front::length_bytes + front.body.size());
  }
  if (front.state == Front::State::refused) return break_off("the frame length is invalid");
  unread_.erase(0, unread_.size() - rest.size());
  if (!opened_ || asked_ != answered_) return read();
  if (holds_ == Holds::farewell) hear_ = nullptr;
  if (hear_) read();
  if (awaited) done_(std::exchange(refused_, false) ? Outcome::refused : Outcome::done);
}

const char* Session::take_welcome(std::string_view body) {
  const auto timeout = session_timeout_of(body);
  if (!timeout) return "the response to the connect request is malformed";
  if (*timeout <= 0) return "the server refuses a session";
  opened_ = true;
  return nullptr;
}

const char* Session::take_answer(std::string_view body) {
  const auto answer = answer_of(body);
  if (answer && answer->xid == ping_xid) return nullptr;
  if (answer && answer->xid == event_xid) return take_event(*answer);
  if (!answer || asked_ == answered_ || answer->xid != answered_ + 1)
    return "received a response that matches no request";
  ++answered_;
  if (answer->error != 0) refuse(answer->error);
  return answer->error == 0 && asked_ == answered_ ? take_contents(*answer) : nullptr;
}

const char* Session::take_contents(const Answer& answer) {
  if (holds_ == Holds::value) {
    const auto data = data_of(answer);
    if (!data) return "received a truncated value";
    got_bytes_ = data->size();
  } else if (holds_ == Holds::children) {
    auto children = children_of(answer);
    if (!children) return "received a truncated list of children";
    children_ = std::move(*children);
  } else if (holds_ == Holds::parts) {
    auto parts = parts_of(answer);
    if (!parts) return "received a truncated multi-operation response";
    parts_ = std::move(*parts);
    for (const Part& part : parts_) {
      if (part.failed) refuse(part.error);
      if (part.error != 0) break;  // those behind it only say that they were not tried
    }
  }
  return nullptr;
}

const char* Session::take_event(const Answer& answer) {
  if (!hear_) return "received an event that matches no watch";
  const auto event = event_of(answer);
  if (!event) return "received a truncated event";
  hear_(*event);
  return nullptr;
}

void Session::refuse(std::int32_t error) {
  refused_ = true;
  reason_ = "error " + std::to_string(error);
}

void Session::break_off(std::string reason) {
  reason_ = std::move(reason);
  answered_ = asked_;  // nothing is waited for any more
  ErrorCode ignored;
  socket_.close(ignored);
  done_(Outcome::broken);
}

}  // namespace lockstep::processes::zookeeper
