#include "sim/search/explore/state.hpp"

#include <cstring>

namespace lockstep::sim::explore {
namespace {

char* put_varint(char* out, std::uint32_t value) {
  for (; value >= 0x4000; value >>= 7) *out++ = static_cast<char>(value | 0x80);
  // One byte and two bytes are both common, so a branch would often be mispredicted.
  const std::uint32_t has_second = (value + 0x3F80) >> 14;
  out[0] = static_cast<char>(value | has_second << 7);
  out[1] = static_cast<char>(value >> 7);
  return out + 1 + has_second;
}

char* put_varints(char* out, std::span<const Id> values) {
  for (const Id value : values) out = put_varint(out, value);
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

// The first byte has one bit for each counter that is not zero.
[[gnu::always_inline]] inline char* put_head(char* out, const State& state) {
  char* next = put_varint(out + 1, state.checker);
  std::uint32_t any = 0, present = 0;
#pragma GCC unroll 8
  for (const std::uint32_t count : state.used) any |= count;
  for (std::size_t i = 0; any != 0 && i < state.used.size(); ++i) {
    if (state.used[i] == 0) continue;
    present |= 1u << i;
    next = put_varint(next, state.used[i]);
  }
  *out = static_cast<char>(present);
  return next;
}

// Shows `note` where each node begins, and then where the messages begin.
void take_state(std::string_view bytes, State& state, const auto& note) {
  const char* next = bytes.data();
  std::uint32_t present = take_varint(next);
  state.checker = take_varint(next);
  state.used = {};
  for (std::size_t i = 0; present != 0; ++i, present >>= 1) {
    if ((present & 1) != 0) state.used[i] = take_varint(next);
  }
  for (Id& node : state.nodes) {
    note(next);
    node = take_varint(next);
  }
  note(next);
  state.messages.clear();
  while (next != bytes.data() + bytes.size()) state.messages.push_back(take_varint(next));
}

}  // namespace

void State::pack(std::string& out) const {
  const std::size_t start = out.size();
  out.resize(start + SuccessorPacker::room(*this));
  const char* const end = put_varints(put_varints(put_head(&out[start], *this), nodes), messages);
  out.erase(static_cast<std::size_t>(end - out.data()));
}

void State::unpack(std::string_view bytes) {
  take_state(bytes, *this, [](const char*) {});
}

[[gnu::flatten]] void SuccessorPacker::begin(std::string_view bytes, State& parent) {
  size_ = bytes.size();
  if (bytes_.size() < size_ + block) bytes_.resize(size_ + block);
  std::memcpy(bytes_.data(), bytes.data(), size_);
  starts_.resize(parent.nodes.size() + 1);
  std::uint32_t* start = starts_.data();
  take_state(bytes, parent,
             [&](const char* at) { *start++ = static_cast<std::uint32_t>(at - bytes.data()); });
}

char* SuccessorPacker::copy(std::size_t from, std::size_t to, char* out) const {
  const char* const source = &bytes_[from];
  std::memcpy(out, source, block);
  for (std::size_t i = block; i < to - from; i += block) std::memcpy(out + i, source + i, block);
  return out + (to - from);
}

char* SuccessorPacker::pack(const State& next, Change change, char* out) const {
  const std::size_t first = starts_[0], node = starts_[change.node];
  const std::size_t later = starts_[change.node + 1];
  out = put_varint(copy(first, node, put_head(out, next)), next.nodes[change.node]);
  if (!change.messages) return copy(later, size_, out);
  return put_varints(copy(later, starts_.back(), out), next.messages);
}

}  // namespace lockstep::sim::explore
