// Signs a C++ protocol's message again after a traitor has changed it.
#pragma once

#include "core/base/visit.hpp"
#include "core/quorum/committee.hpp"
#include "sim/hosted/author/adapter.hpp"
#include "sim/world/byzantine/declaration.hpp"

namespace lockstep::byzantine {

// Signs every struct whose signer is faulty, innermost first. Other signatures stay as they are.
template <class T>
void sign_corrupted(T& value, const CorruptedKeys& keys) {
  if constexpr (Variant<T>) {
    visit_inline([&](auto& held) { byzantine::sign_corrupted(held, keys); }, value);
  } else if constexpr (author::is_a<T, std::optional>) {
    if (value) byzantine::sign_corrupted(*value, keys);
  } else if constexpr (author::is_a<T, std::pair>) {
    byzantine::sign_corrupted(value.second, keys);
  } else if constexpr (std::is_const_v<T>) {
    return;  // the key of a container
  } else if constexpr (author::Container<T>) {
    for (auto&& item : value) byzantine::sign_corrupted(item, keys);
  } else if constexpr (Described<T>) {
    T::fields(value,
              [&](std::string_view, auto& field) { byzantine::sign_corrupted(field, keys); });
    if constexpr (quorum::Signed<T>) {
      if (const quorum::Keyring* own = keys.of(value.signer))
        value.signature = own->sign(quorum::signed_bytes(value));
    }
  }
}

// `repair(message, keys)` updates whatever else depends on the changed fields.
template <class Message>
[[nodiscard]] Resign resigner(auto repair) {
  return [repair](Payload& payload, const CorruptedKeys& keys) {
    try {
      auto message = author::value_of<Message>(payload);
      repair(message, keys);
      byzantine::sign_corrupted(message, keys);
      payload = author::payload_of(message);
      return true;
    } catch (const author::Mismatch&) {
      return false;
    }
  };
}

}  // namespace lockstep::byzantine
