#include "sim/real/control.hpp"

#include <unistd.h>

#include <cerrno>
#include <ctime>

#include "core/text/one_line.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace lockstep::real {
namespace {

// A frame of the largest size is continued by the next one.
void append_encoded(const auto& message, std::string& out) {
  std::string bytes;
  wire::encode(message, bytes);
  for (std::size_t at = 0; at <= bytes.size(); at += wire::largest_payload)
    wire::append_frame(std::string_view(bytes).substr(at, wire::largest_payload), out);
}

// Reads only the lengths, so that the first frames of a long message are not verified repeatedly.
bool has_whole_message(std::string_view bytes) {
  constexpr std::size_t continued = wire::frame_overhead + wire::largest_payload;
  for (;; bytes.remove_prefix(continued)) {
    const auto head = wire::read_frame(bytes.substr(0, wire::frame_overhead));
    const auto* frame = std::get_if<wire::Incomplete>(&head);
    if (frame == nullptr) return true;
    if (frame->needed > bytes.size()) return false;
    if (frame->needed < continued) return true;
  }
}

template <class Message>
std::vector<Message> take_frames(std::string& buffer) {
  std::vector<Message> messages;
  std::string_view rest = buffer;
  std::string payload;
  while (has_whole_message(rest)) {
    const auto next = wire::read_frame(rest);
    const auto* frame = std::get_if<wire::Frame>(&next);
    if (frame != nullptr) payload += frame->payload;
    const bool is_last = frame != nullptr && frame->payload.size() < wire::largest_payload;
    if (frame == nullptr || (is_last && !wire::decode_into(payload, messages.emplace_back())))
      throw BadFrame("unexpected data '" + text::one_line(text::beginning_of(rest, 40)) + "'");
    if (is_last) payload.clear();
    rest.remove_prefix(frame->size);
  }
  buffer.erase(0, buffer.size() - rest.size());
  return messages;
}

}  // namespace

Instant host_clock() {
  timespec time{};
  clock_gettime(CLOCK_BOOTTIME, &time);
  return Instant() + seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

void append_frame(const Command& command, std::string& out) { append_encoded(command, out); }
void append_frame(const Report& report, std::string& out) { append_encoded(report, out); }
std::vector<Command> take_commands(std::string& buffer) { return take_frames<Command>(buffer); }
std::vector<Report> take_reports(std::string& buffer) { return take_frames<Report>(buffer); }

bool read_some(int descriptor, std::string& buffer) {
  char bytes[1 << 18];
  const ssize_t count = read(descriptor, bytes, sizeof bytes);
  if (count > 0) buffer.append(bytes, static_cast<std::size_t>(count));
  return count > 0 || (count < 0 && errno == EINTR);
}

}  // namespace lockstep::real
