// Counts the simulated signatures and verifications of this thread, so that a step can be charged
// for them. A state machine cannot read the counters, and therefore stays pure.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/quorum/ideal_scheme.hpp"
#include "sim/scenario/scenario.hpp"

namespace lockstep::sim {

struct SignatureCounts {
  std::uint64_t signatures = 0, verifications = 0;
};
inline thread_local SignatureCounts signature_counts;

// The keyring of `self` among the scenario's nodes. It counts if the scenario has processors.
[[nodiscard]] inline quorum::Keyring simulated_keyring(const Scenario& scenario, NodeId self) {
  quorum::Keyring keyring = quorum::ideal_keyring(scenario.seed, self, scenario.nodes);
  if (!scenario.processors) return keyring;
  keyring.scheme.sign = [](const quorum::SecretKey& secret, std::string_view bytes) {
    ++signature_counts.signatures;
    return quorum::ideal_scheme().sign(secret, bytes);
  };
  keyring.scheme.verify = [](const quorum::PublicKey& key, std::string_view bytes,
                             const quorum::Signature& signature) {
    ++signature_counts.verifications;
    return quorum::ideal_scheme().verify(key, bytes, signature);
  };
  return keyring;
}

}  // namespace lockstep::sim
