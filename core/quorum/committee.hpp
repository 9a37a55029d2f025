// What a replica of a Byzantine protocol knows in advance: its keys, the number of replicas and
// the leader of each round.
#pragma once

#include <array>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/visit.hpp"
#include "core/quorum/signature.hpp"
#include "core/wire/writer.hpp"

namespace lockstep::quorum {

// A struct that carries its own signature. Both members must be among its described fields.
template <class T>
concept Signed = Described<T> && std::same_as<decltype(T::signer), NodeId> &&
    std::same_as<decltype(T::signature), Signature>;

// Like the wire format, but for any ordered container.
template <class T>
void write_signed(wire::Writer& writer, const T& value) {
  if constexpr (Described<T>) {
    T::fields(value, [&](std::string_view, const auto& field) { write_signed(writer, field); });
  } else if constexpr (Variant<T>) {
    writer.varint(value.index());
    visit_inline([&](const auto& held) { write_signed(writer, held); }, value);
  } else if constexpr (requires { value.has_value(); }) {
    writer.put(value.has_value());
    if (value) write_signed(writer, *value);
  } else if constexpr (requires { value.second; }) {
    write_signed(writer, value.first);
    write_signed(writer, value.second);
  } else if constexpr (requires {
                         requires std::integral<std::decay_t<decltype(*value.data())>>;
                       }) {
    writer.put(value);
  } else if constexpr (requires { value.begin(); }) {
    writer.varint(value.size());
    for (const auto& item : value) write_signed(writer, item);
  } else {
    writer.put(value);
  }
}

// Returns use(bytes) for the bytes that the value's signature covers. Few values need the heap.
// The type's name comes first, so that a signed "prepare" is not also a valid "commit".
template <Signed T>
[[nodiscard]] auto with_signed_bytes(const T& value, const auto& use) {
  static constexpr auto heading = [] {
    constexpr std::string_view name = T::name;
    std::array<std::uint8_t, name.size() + 1> line{};
    for (std::size_t i = 0; i < name.size(); ++i) line[i] = static_cast<std::uint8_t>(name[i]);
    line.back() = '\n';
    return line;
  }();
  std::string overflow;
  wire::Writer writer(overflow);
  writer.put(heading);
  T::fields(value, [&](std::string_view key, const auto& field) {
    if (key != "signature") write_signed(writer, field);
  });
  return use(writer.take());
}

template <Signed T>
[[nodiscard]] std::string signed_bytes(const T& value) {
  return quorum::with_signed_bytes(value,
                                   [](std::string_view bytes) { return std::string(bytes); });
}

struct LeaderSchedule {
  std::uint64_t first_round = 1;
  std::vector<NodeId> listed = {};  // from first_round on; `nobody` selects the default
  std::vector<NodeId> later = {};   // take turns after the listed rounds; empty: the default
  friend bool operator==(const LeaderSchedule&, const LeaderSchedule&) = default;
};

struct Committee {
  Keyring keys;
  std::uint32_t nodes = 1;
  LeaderSchedule leaders = {};

  [[nodiscard]] NodeId self() const { return keys.self; }
  // The largest f with nodes >= 3f + 1.
  [[nodiscard]] std::uint32_t f() const { return (nodes - 1) / 3; }
  // Any two sets of this size have an honest node in common. It is 2f + 1 if nodes = 3f + 1.
  [[nodiscard]] std::uint32_t quorum() const { return (nodes + f()) / 2 + 1; }

  // By default, node 1 leads the first round and all nodes take turns.
  [[nodiscard]] NodeId leader(std::uint64_t round) const {
    const auto& [first_round, listed, later] = leaders;
    const std::uint64_t index = round < first_round ? 0 : round - first_round;
    if (index < listed.size() && listed[index] != nobody) return listed[index];
    if (index >= listed.size() && !later.empty())
      return later[(index - listed.size()) % later.size()];
    return NodeId(static_cast<std::uint32_t>(index % nodes) + 1);
  }

  template <Signed T>
  [[nodiscard]] T sign(T value) const {
    value.signer = self();
    value.signature = quorum::with_signed_bytes(
        value, [this](std::string_view bytes) { return keys.sign(bytes); });
    return value;
  }
  // Does not verify the signed structs within the value.
  template <Signed T>
  [[nodiscard]] bool verify(const T& value) const {
    return quorum::with_signed_bytes(value, [&](std::string_view bytes) {
      return keys.verify(value.signer, bytes, value.signature);
    });
  }

  friend bool operator==(const Committee&, const Committee&) = default;
};

}  // namespace lockstep::quorum
