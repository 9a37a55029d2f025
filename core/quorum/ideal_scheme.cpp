#include "core/quorum/ideal_scheme.hpp"

#include <array>
#include <bit>
#include <cstddef>
#include <cstring>

#include "core/base/digest.hpp"
#include "core/base/random.hpp"

namespace lockstep::quorum {
namespace {

// Any constant does: it only keeps public and secret keys from being equal.
constexpr std::uint8_t veil = 0xA5;

void put_word(std::uint64_t word, std::uint8_t* to) {
  for (std::size_t i = 0; i < 8; ++i) to[i] = static_cast<std::uint8_t>(word >> (8 * i));
}

// The key is `key` with each byte XORed with `mask`. It is folded as Digest::bytes() would fold it.
Signature keyed_mix(const std::array<std::uint8_t, 32>& key, std::uint8_t mask,
                    std::string_view bytes) {
  Digest digest;
  digest.word(key.size());
  for (const std::uint64_t word : std::bit_cast<std::array<std::uint64_t, 4>>(key))
    digest.word(word ^ (mask * std::uint64_t{0x0101010101010101}));
  digest.bytes(bytes);
  Signature signature;
  put_word(digest.value(), signature.bytes.data());
  return signature;
}

Signature sign(const SecretKey& secret, std::string_view bytes) {
  return keyed_mix(secret.bytes, 0, bytes);
}

bool verify(const PublicKey& key, std::string_view bytes, const Signature& signature) {
  const Signature expected = keyed_mix(key.bytes, veil, bytes);
  return std::memcmp(expected.bytes.data(), signature.bytes.data(), expected.bytes.size()) == 0;
}

}  // namespace

Scheme ideal_scheme() { return {.sign = sign, .verify = verify}; }

SecretKey ideal_secret(std::uint64_t seed, NodeId node) {
  SecretKey secret;
  const std::uint64_t own = mix_seed(seed, node.value());
  for (std::size_t i = 0; i < secret.bytes.size(); i += 8)
    put_word(mix_seed(own, i), &secret.bytes[i]);
  return secret;
}

PublicKey ideal_public(const SecretKey& secret) {
  PublicKey key;
  for (std::size_t i = 0; i < key.bytes.size(); ++i)
    key.bytes[i] = static_cast<std::uint8_t>(secret.bytes[i] ^ veil);
  return key;
}

Keyring ideal_keyring(std::uint64_t seed, NodeId self, std::uint32_t count) {
  Keyring keyring{
      .scheme = ideal_scheme(), .self = self, .secret = ideal_secret(seed, self), .keys = {}};
  for (NodeId node(1); node <= NodeId(count); ++node)
    keyring.keys.insert(node, ideal_public(ideal_secret(seed, node)));
  return keyring;
}

}  // namespace lockstep::quorum
