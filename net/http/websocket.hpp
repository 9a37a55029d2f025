// The server's side of the WebSocket protocol (RFC 6455) as text in and text out: the answer to the
// handshake, and frames. No extensions.
//
// Not Beast's, which makes a system call for each message, where a burst of them leaves here in
// one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "net/http/server.hpp"

namespace lockstep::net {

// Status 101 with the headers that open it, or the refusal that says what the request lacks.
[[nodiscard]] HttpResponse answer_handshake(const HttpRequest& request);

enum class Opcode : std::uint8_t { more = 0, text = 1, binary = 2, close = 8, ping = 9, pong = 10 };

// Why it is closed (7.4.1).
enum class Goodbye : std::uint16_t {
  done = 1000,
  going_away = 1001,
  bad_frame = 1002,
  not_utf8 = 1007,
  too_large = 1009,
};

void append_frame(std::string& out, Opcode opcode, std::string_view payload);
void append_goodbye(std::string& out, Goodbye why);

// A client's frames to what it says. It holds no more than one message.
class FrameReader {
 public:
  static constexpr std::size_t largest_message = 16 * 1024;

  struct Heard {
    enum class Kind : std::uint8_t {
      incomplete,  // the bytes are no whole frame
      nothing,     // a pong, or a part of a message
      message,
      ping,
      goodbye,  // the client closes, or broke a rule; nothing more is to be read
    };
    Kind kind = Kind::incomplete;
    std::size_t used = 0;         // bytes
    std::string text = {};        // of a message or a ping
    Goodbye why = Goodbye::done;  // what to answer a goodbye with
  };

  // The first frame of `bytes`.
  [[nodiscard]] Heard read(std::string_view bytes);

 private:
  [[nodiscard]] bool expects(Opcode opcode, bool last) const;
  [[nodiscard]] Heard gather(Opcode opcode, bool last, Heard frame);

  std::string message_;
  Opcode begun_ = Opcode::more;  // what kind of message `message_` begins; more: none
};

}  // namespace lockstep::net
