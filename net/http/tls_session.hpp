// TlsSession: TLS of one connection as a filter. It sees no socket: records that arrived go in and
// text comes out, and the other way round, so that HTTPS takes no system call that HTTP does not.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

struct ssl_st;
struct ssl_ctx_st;

namespace lockstep::net {

class TlsSession {
 public:
  enum class State : std::uint8_t {
    greeting,  // the handshake is under way
    open,
    ended,   // the other side says no more, and still listens
    failed,  // failure() says why
  };
  static constexpr std::size_t largest_record = 16 * 1024;

  // `announced`: the name that a client asks for; empty: none.
  TlsSession(ssl_ctx_st& context, bool serves, const std::string& announced);
  TlsSession(const TlsSession&) = delete;
  TlsSession& operator=(const TlsSession&) = delete;
  ~TlsSession();

  // Each of these appends to `wire` what is to be sent.
  //
  // Takes from `records` until it has the text of one, and returns its size; 0: all are taken, or
  // the state says why not. A client begins its handshake by decrypting nothing.
  std::size_t decrypt(std::string_view& records, std::span<char, largest_record> text,
                      std::string& wire);
  // Nothing while it greets, or after a failure.
  void encrypt(std::string_view text, std::string& wire);
  void say_goodbye(std::string& wire);

  [[nodiscard]] State state() const { return state_; }
  [[nodiscard]] const std::string& failure() const { return failure_; }
  [[nodiscard]] bool got_alert() const;  // the other side has sent an alert that ends the session

 private:
  struct Ends;  // how OpenSSL reaches `records_` and `wire_`

  [[nodiscard]] bool may_speak() const { return state_ == State::open || state_ == State::ended; }
  void fail();
  void keep_buffers();

  std::unique_ptr<ssl_st, void (*)(ssl_st*)> ssl_;
  std::string_view records_;  // these two: during a call
  std::string* wire_ = nullptr;
  State state_ = State::greeting;
  std::string failure_;
  std::uint64_t records_read_ = 0;
  bool keeps_buffers_ = false;
};

}  // namespace lockstep::net
