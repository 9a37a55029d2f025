#include "net/http/websocket.hpp"

#include <openssl/evp.h>
#include <openssl/sha.h>

#include <array>
#include <boost/beast/websocket/detail/utf8_checker.hpp>

#include "net/http/response_text.hpp"

namespace lockstep::net {
namespace {

using Heard = FrameReader::Heard;

// The first two bytes of a frame (5.2).
constexpr unsigned last_bit = 0x80;
constexpr unsigned extension_bits = 0x70;
constexpr unsigned opcode_bits = 0x0f;
constexpr unsigned masked_bit = 0x80;
constexpr unsigned length_bits = 0x7f;
constexpr unsigned two_bytes_follow = 126;
constexpr unsigned eight_bytes_follow = 127;

constexpr std::size_t mask_bytes = 4;
constexpr std::size_t key_letters = 24;  // 16 bytes in base64

void append_big_endian(std::string& out, std::uint64_t number, unsigned bytes) {
  while (bytes-- > 0) out.push_back(static_cast<char>(number >> (8 * bytes)));
}

std::uint64_t big_endian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

// 4.2.2, step 5.
std::string accepted_key(const std::string& key) {
  const std::string salted = key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(salted.data()), salted.size(), digest.data());
  std::array<unsigned char, 2 * SHA_DIGEST_LENGTH> letters{};
  const int count = EVP_EncodeBlock(letters.data(), digest.data(), SHA_DIGEST_LENGTH);
  return {letters.begin(), letters.begin() + count};
}

Heard broke(Goodbye why) { return {.kind = Heard::Kind::goodbye, .why = why}; }

bool is_control(Opcode opcode) { return opcode >= Opcode::close; }

}  // namespace

HttpResponse answer_handshake(const HttpRequest& request) {
  const std::string* const version = request.header("sec-websocket-version");
  if (version == nullptr || *version != "13") {
    HttpResponse refusal = refusal_response(426, "ask for a WebSocket of version 13");
    refusal.headers = {{"Sec-WebSocket-Version", "13"}};
    return refusal;
  }
  const std::string* const key = request.header("sec-websocket-key");
  if (key == nullptr || key->size() != key_letters) {
    return refusal_response(400, "send a Sec-WebSocket-Key of 16 bytes in base64");
  }
  return {.status = 101,
          .headers = {{"Upgrade", "websocket"},
                      {"Connection", "Upgrade"},
                      {"Sec-WebSocket-Accept", accepted_key(*key)}}};
}

void append_frame(std::string& out, Opcode opcode, std::string_view payload) {
  out.push_back(static_cast<char>(last_bit | static_cast<unsigned>(opcode)));
  if (payload.size() < two_bytes_follow) {
    append_big_endian(out, payload.size(), 1);
  } else if (payload.size() <= UINT16_MAX) {
    append_big_endian(out, two_bytes_follow, 1);
    append_big_endian(out, payload.size(), 2);
  } else {
    append_big_endian(out, eight_bytes_follow, 1);
    append_big_endian(out, payload.size(), 8);
  }
  out.append(payload);
}

void append_goodbye(std::string& out, Goodbye why) {
  std::string code;
  append_big_endian(code, static_cast<std::uint16_t>(why), 2);
  append_frame(out, Opcode::close, code);
}

Heard FrameReader::read(std::string_view bytes) {
  if (bytes.size() < 2) return {};
  const unsigned first = static_cast<unsigned char>(bytes[0]);
  const unsigned second = static_cast<unsigned char>(bytes[1]);
  const auto opcode = static_cast<Opcode>(first & opcode_bits);
  const bool last = (first & last_bit) != 0;
  const unsigned length = second & length_bits;
  if ((first & extension_bits) != 0 || (second & masked_bit) == 0 || !expects(opcode, last) ||
      (is_control(opcode) && length >= two_bytes_follow)) {
    return broke(Goodbye::bad_frame);
  }
  const std::size_t wide = length == eight_bytes_follow ? 8 : length == two_bytes_follow ? 2 : 0;
  const std::size_t head = 2 + wide + mask_bytes;
  if (bytes.size() < head) return {};
  const std::uint64_t size = wide == 0 ? length : big_endian(bytes.substr(2, wide));
  if (!is_control(opcode) && size > largest_message - message_.size()) {
    return broke(Goodbye::too_large);
  }
  if (bytes.size() < head + size) return {};

  Heard frame{Heard::Kind::nothing, head + size, std::string(bytes.substr(head, size))};
  const std::string_view mask = bytes.substr(head - mask_bytes, mask_bytes);
  for (std::size_t i = 0; i < size; ++i) frame.text[i] ^= mask[i % mask_bytes];
  if (!is_control(opcode)) return gather(opcode, last, std::move(frame));
  if (opcode == Opcode::ping) frame.kind = Heard::Kind::ping;
  if (opcode == Opcode::close) frame.kind = Heard::Kind::goodbye;
  return frame;
}

// Control frames are whole, and may stand between the parts of a message (5.4).
bool FrameReader::expects(Opcode opcode, bool last) const {
  if (is_control(opcode)) return last && opcode <= Opcode::pong;
  if (begun_ != Opcode::more) return opcode == Opcode::more;
  return opcode == Opcode::text || opcode == Opcode::binary;
}

Heard FrameReader::gather(Opcode opcode, bool last, Heard frame) {
  if (opcode != Opcode::more) begun_ = opcode;
  message_ += std::exchange(frame.text, {});
  if (!last) return frame;
  frame.kind = Heard::Kind::message;
  frame.text.swap(message_);
  const bool text = std::exchange(begun_, Opcode::more) == Opcode::text;
  if (text && !boost::beast::websocket::detail::check_utf8(frame.text.data(), frame.text.size())) {
    return broke(Goodbye::not_utf8);
  }
  return frame;
}

}  // namespace lockstep::net
