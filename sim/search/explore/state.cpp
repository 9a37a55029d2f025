#include "sim/search/explore/state.hpp"

namespace lockstep::sim::explore {
namespace {

constexpr std::size_t max_varint_bytes = 5;

char* put_varint(char* out, std::uint32_t value) {
  for (; value >= 0x80; value >>= 7) *out++ = static_cast<char>(value | 0x80);
  *out++ = static_cast<char>(value);
  return out;
}

std::uint32_t take_varint(const char*& in) {
  std::uint32_t value = 0;
  for (int shift = 0;; shift += 7) {
    const auto byte = static_cast<std::uint8_t>(*in++);
    value |= (byte & 0x7Fu) << shift;
    if (byte < 0x80) return value;
  }
}

}  // namespace

// The first byte has one bit for each counter that is not zero.
void State::pack(std::string& out) const {
  const std::size_t start = out.size();
  out.resize(start + max_varint_bytes * (2 + used.size() + nodes.size() + messages.size()));
  char* next = put_varint(&out[start + 1], checker);
  unsigned present = 0;
  for (std::size_t i = 0; i < used.size(); ++i) {
    if (used[i] == 0) continue;
    present |= 1u << i;
    next = put_varint(next, used[i]);
  }
  out[start] = static_cast<char>(present);
  for (const Id node : nodes) next = put_varint(next, node);
  for (const Id message : messages) next = put_varint(next, message);
  out.erase(static_cast<std::size_t>(next - out.data()));
}

void State::unpack(std::string_view bytes) {
  const char* next = bytes.data();
  const std::uint32_t present = take_varint(next);
  checker = take_varint(next);
  for (std::size_t i = 0; i < used.size(); ++i)
    used[i] = (present >> i & 1) != 0 ? take_varint(next) : 0;
  for (Id& node : nodes) node = take_varint(next);
  messages.clear();
  while (next != bytes.data() + bytes.size()) messages.push_back(take_varint(next));
}

}  // namespace lockstep::sim::explore
