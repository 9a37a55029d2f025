#include "sim/real/control.hpp"

#include <unistd.h>

#include <cerrno>
#include <ctime>

#include "core/text/one_line.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace lockstep::real {
namespace {

void append_encoded(const auto& message, std::string& out) {
  std::string bytes;
  wire::encode(message, bytes);
  if (bytes.size() > wire::largest_payload)
    throw BadFrame("an event is larger than 128 MiB; persist less, or release old records");
  wire::append_frame(bytes, out);
}

template <class Message>
std::vector<Message> take_frames(std::string& buffer) {
  std::vector<Message> messages;
  std::string_view rest = buffer;
  for (;;) {
    const auto next = wire::read_frame(rest);
    if (std::holds_alternative<wire::Incomplete>(next)) break;
    const auto* frame = std::get_if<wire::Frame>(&next);
    if (frame == nullptr || !wire::decode_into(frame->payload, messages.emplace_back()))
      throw BadFrame("unexpected data '" + text::one_line(text::beginning_of(rest, 40)) + "'");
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
