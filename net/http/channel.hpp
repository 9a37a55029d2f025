// HttpChannel: a connected socket, plain or with TLS, with what has arrived on it and what waits to
// leave. Server, streams and client all speak through it, and none of them knows of records.
//
// Its user is called from `io` alone, never from within a call of its own, and not after close().
// It sets no limits and no deadlines: those are the user's.
#pragma once

#include <boost/beast/core/flat_buffer.hpp>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "net/asio.hpp"
#include "net/http/tls_session.hpp"
#include "net/http/turns.hpp"

namespace lockstep::net {

// A concrete executor: the type-erased one costs an indirection and a copy at every step.
using Socket = asio::basic_stream_socket<asio::ip::tcp, asio::io_context::executor_type>;
using Clock = std::chrono::steady_clock;

class HttpChannel : public std::enable_shared_from_this<HttpChannel> {
 public:
  enum class Read : std::uint8_t {
    some,        // arrived() may have grown; not by a handshake, or by half a record
    end,         // the other side says no more
    broken,      // failure() says why
    tls_failed,  // likewise; the alert that tells the other side is on its way
    not_tls,     // the other side speaks something else; the channel is a plain one from here on
  };

  class User {
   public:
    virtual ~User() = default;
    // `count`: bytes that the socket gave.
    virtual void on_read(Read outcome, std::size_t count) = 0;
    // writing() has ended: all has left or, with an error, never will.
    virtual void on_written(ErrorCode error) = 0;
  };

  static constexpr std::size_t largest_read = 32 * 1024;
  // Of a buffer that is empty; an idle connection holds no more.
  static constexpr std::size_t kept_capacity = 8 * 1024;

  // `tls`: null for none. `handshakes`: where the steps of its handshake wait; null: nowhere.
  // REQUIRES: the socket does not block.
  HttpChannel(Socket socket, std::unique_ptr<TlsSession> tls,
              std::shared_ptr<Turns> handshakes = nullptr);

  void serve(std::weak_ptr<User> user) { user_ = std::move(user); }
  // A client's first word of TLS. The handshake goes on with each read().
  void greet();
  [[nodiscard]] bool greeting() const;

  // Once; nothing if a read is under way. Until it ends, arrived() is not to be consumed.
  void read();
  // The same, after what else is ready to run. Right behind an answer a read finds nothing, and
  // costs a system call; behind the other answers of a burst the next request is often there.
  void read_later();
  [[nodiscard]] std::string_view arrived() const;
  void consume(std::size_t count) { arrived_.consume(count); }
  // Nothing more is expected soon: the buffers of a busy time are given back.
  void rest();
  // Nothing has come since the latest read, not the end either.
  [[nodiscard]] bool quiet();

  // What the socket does not take at once is kept, and writing() holds. REQUIRES: !greeting().
  void write(std::string_view text);
  [[nodiscard]] bool writing() const { return writing_; }
  [[nodiscard]] std::size_t backlog() const { return leaving_.size() - left_ + waiting_.size(); }
  [[nodiscard]] std::uint64_t taken() const { return taken_; }  // by the socket, ever
  // While writing(): since when, and when the socket last took something.
  [[nodiscard]] Clock::time_point writing_since() const { return writing_since_; }
  [[nodiscard]] Clock::time_point moved() const { return moved_; }

  // Closes this side after what waits has left. What is read from here on is dropped.
  void end();
  void close();

  [[nodiscard]] const std::string& failure() const { return failure_; }
  // After Read::tls_failed: whether the other side ended TLS, as opposed to this one.
  [[nodiscard]] bool got_tls_alert() const { return tls_ && tls_->got_alert(); }
  // Whether the peer has closed its side, even if bytes before the end are still unread.
  [[nodiscard]] bool has_hung_up();
  [[nodiscard]] asio::io_context::executor_type executor() { return socket_.get_executor(); }

 private:
  static constexpr std::size_t smallest_read = 1024;

  void on_read(ErrorCode error, std::size_t count);
  [[nodiscard]] Read take(std::size_t count);
  void decrypt(std::string_view records);
  [[nodiscard]] Read tls_outcome();
  void tell(Read outcome, std::size_t count);

  void send(std::string_view bytes);
  void send_waiting();
  void write_on();
  void on_written(ErrorCode error, std::size_t count);
  void shut();

  Socket socket_;
  std::unique_ptr<TlsSession> tls_;
  std::shared_ptr<Turns> handshakes_;
  std::weak_ptr<User> user_;
  boost::beast::flat_buffer arrived_;
  std::string records_;  // what a read with TLS fills
  std::string leaving_;  // the socket is taking it
  std::string waiting_;  // behind that; empty unless writing_
  std::string failure_;
  std::size_t left_ = 0;  // of leaving_
  std::size_t read_size_ = smallest_read;
  std::uint64_t taken_ = 0;
  Clock::time_point writing_since_;
  Clock::time_point moved_;
  bool reading_ = false;
  bool filled_ = false;  // the latest read got all it asked for
  bool heard_ = false;   // anything, ever
  bool writing_ = false;
  bool ending_ = false;
};

}  // namespace lockstep::net
