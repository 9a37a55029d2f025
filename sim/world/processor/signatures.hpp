// Counts the simulated signatures and verifications of this thread, so that a step can be charged
// for them. A state machine cannot read the counters, and therefore stays pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "core/quorum/ideal_scheme.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct SignatureCounts {
  std::uint64_t signatures = 0, verifications = 0;
};
inline thread_local SignatureCounts signature_counts;

// An ideal signature ends with zeros, which JSON leaves out. A full signature ends with ones.
template <bool IsFull>
[[nodiscard]] quorum::Scheme counting_scheme() {
  static constexpr std::size_t ideal_bytes = 8;
  const auto sign = [](const quorum::SecretKey& secret, std::string_view bytes) {
    ++signature_counts.signatures;
    quorum::Signature signature = quorum::ideal_scheme().sign(secret, bytes);
    if (IsFull) std::fill(signature.bytes.begin() + ideal_bytes, signature.bytes.end(), 0xFF);
    return signature;
  };
  const auto verify = [](const quorum::PublicKey& key, std::string_view bytes,
                         const quorum::Signature& signature) {
    ++signature_counts.verifications;
    quorum::Signature ideal = signature;
    for (std::size_t i = ideal_bytes; IsFull && i < ideal.bytes.size(); ++i) ideal.bytes[i] ^= 0xFF;
    return quorum::ideal_scheme().verify(key, bytes, ideal);
  };
  return {sign, verify};
}

// The keyring of `self` among the scenario's nodes. It counts if the scenario has processors.
[[nodiscard]] inline quorum::Keyring simulated_keyring(const Scenario& scenario, NodeId self) {
  quorum::Keyring keyring = quorum::ideal_keyring(scenario.seed, self, scenario.nodes);
  if (scenario.processors) keyring.scheme = counting_scheme<false>();
  if (scenario.network.full_signatures) keyring.scheme = counting_scheme<true>();
  return keyring;
}

}  // namespace lockstep::sim
