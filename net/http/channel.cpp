#include "net/http/channel.hpp"

#include <poll.h>

#include <algorithm>
#include <array>

namespace lockstep::net {
namespace {

// The two kinds of record with which TLS can begin: an alert, and a handshake (RFC 8446, 5.1).
bool begins_tls(char first) { return first == '\x15' || first == '\x16'; }

}  // namespace

HttpChannel::HttpChannel(Socket socket, std::unique_ptr<TlsSession> tls,
                         std::shared_ptr<Turns> handshakes)
    : socket_(std::move(socket)), tls_(std::move(tls)), handshakes_(std::move(handshakes)) {}

void HttpChannel::greet() { decrypt({}); }

bool HttpChannel::greeting() const { return tls_ && tls_->state() == TlsSession::State::greeting; }

std::string_view HttpChannel::arrived() const {
  const auto bytes = arrived_.cdata();
  return {static_cast<const char*>(bytes.data()), bytes.size()};
}

void HttpChannel::read() {
  if (reading_) return;
  reading_ = true;
  // The end of TLS may have come with the text before it, and then the socket has no more to say.
  if (const Read known = tls_ && !ending_ ? tls_outcome() : Read::some; known != Read::some) {
    return asio::post(executor(), [self = shared_from_this(), known] { self->tell(known, 0); });
  }
  if (tls_) records_.resize(read_size_);
  socket_.async_read_some(tls_ ? asio::buffer(records_) : arrived_.prepare(read_size_),
                          [self = shared_from_this()](ErrorCode error, std::size_t count) {
                            self->on_read(error, count);
                          });
}

void HttpChannel::read_later() {
  if (std::exchange(reading_, true)) return;
  asio::post(executor(), [self = shared_from_this()] {
    self->reading_ = false;
    if (self->socket_.is_open()) self->read();
  });
}

void HttpChannel::on_read(ErrorCode error, std::size_t count) {
  if (!socket_.is_open()) return;
  if (error == asio::error::eof) return tell(Read::end, 0);
  if (error) {
    failure_ = error.message();
    return tell(Read::broken, 0);
  }
  filled_ = count == read_size_;
  if (filled_) read_size_ = std::min(2 * read_size_, largest_read);
  if (!greeting() || !handshakes_) return tell(ending_ ? Read::some : take(count), count);
  handshakes_->add([weak = weak_from_this(), count] {
    const auto self = weak.lock();
    if (self && self->socket_.is_open())
      self->tell(self->ending_ ? Read::some : self->take(count), count);
  });
}

HttpChannel::Read HttpChannel::take(std::size_t count) {
  if (!tls_) {
    arrived_.commit(count);
    return Read::some;
  }
  if (!std::exchange(heard_, true) && !begins_tls(records_.front())) {
    tls_.reset();
    return Read::not_tls;
  }
  const std::size_t before = arrived_.size();
  decrypt({records_.data(), count});
  return arrived_.size() > before ? Read::some : tls_outcome();
}

void HttpChannel::decrypt(std::string_view records) {
  std::array<char, TlsSession::largest_record> text;
  while (const std::size_t count = tls_->decrypt(records, text, waiting_)) {
    arrived_.commit(asio::buffer_copy(arrived_.prepare(count), asio::buffer(text, count)));
    if (records.empty()) break;
  }
  send_waiting();
}

HttpChannel::Read HttpChannel::tls_outcome() {
  if (tls_->state() == TlsSession::State::ended) return Read::end;
  if (tls_->state() != TlsSession::State::failed) return Read::some;
  failure_ = tls_->failure();
  return Read::tls_failed;
}

void HttpChannel::tell(Read outcome, std::size_t count) {
  reading_ = false;
  if (!socket_.is_open()) return;
  if (const auto user = user_.lock()) user->on_read(outcome, count);
}

void HttpChannel::rest() {
  if (reading_ || filled_) return;
  read_size_ = smallest_read;
  if (arrived_.capacity() > kept_capacity) arrived_.shrink_to_fit();
  if (records_.capacity() > kept_capacity) std::string().swap(records_);
}

bool HttpChannel::quiet() {
  if (tls_ && tls_outcome() != Read::some) return false;
  std::array<char, 1> byte;
  ErrorCode error;
  socket_.receive(asio::buffer(byte), Socket::message_peek, error);
  return error == asio::error::would_block;
}

void HttpChannel::write(std::string_view text) {
  if (text.empty() || ending_ || !socket_.is_open()) return;
  if (tls_) {
    tls_->encrypt(text, waiting_);
    send_waiting();
  } else if (writing_) {
    waiting_.append(text);
  } else {
    send(text);
  }
}

void HttpChannel::send_waiting() {
  if (writing_ || waiting_.empty()) return;
  send(waiting_);
  waiting_.clear();
  if (waiting_.capacity() > kept_capacity) std::string().swap(waiting_);
}

void HttpChannel::send(std::string_view bytes) {
  ErrorCode met_again;  // by the write that follows, which tells the user
  const std::size_t count = socket_.write_some(asio::buffer(bytes.data(), bytes.size()), met_again);
  taken_ += count;
  if (count == bytes.size()) return;
  leaving_.assign(bytes.substr(count));
  writing_ = true;
  writing_since_ = moved_ = Clock::now();
  write_on();
}

void HttpChannel::write_on() {
  socket_.async_write_some(asio::buffer(leaving_) + left_,
                           [self = shared_from_this()](ErrorCode error, std::size_t count) {
                             self->on_written(error, count);
                           });
}

void HttpChannel::on_written(ErrorCode error, std::size_t count) {
  if (!socket_.is_open()) return;
  taken_ += count;
  left_ += count;
  moved_ = Clock::now();
  if (error) waiting_.clear();
  if (error || left_ == leaving_.size()) {
    std::string().swap(leaving_);
    leaving_.swap(waiting_);
    left_ = 0;
  }
  if (!leaving_.empty()) return write_on();
  writing_ = false;
  if (ending_) shut();
  if (const auto user = user_.lock()) user->on_written(error);
}

void HttpChannel::end() {
  if (std::exchange(ending_, true) || !socket_.is_open()) return;
  if (tls_) tls_->say_goodbye(waiting_);
  send_waiting();
  if (!writing_) shut();
}

void HttpChannel::shut() {
  ErrorCode met_again;  // by the next read, which tells the user
  socket_.shutdown(Socket::shutdown_send, met_again);
}

void HttpChannel::close() {
  ErrorCode ignored;  // a socket is closed whatever close() says
  socket_.close(ignored);
}

bool HttpChannel::has_hung_up() {
  pollfd watched{socket_.native_handle(), POLLRDHUP, 0};
  return !socket_.is_open() || ::poll(&watched, 1, 0) > 0;
}

}  // namespace lockstep::net
