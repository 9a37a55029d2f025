// The keys of a Byzantine protocol on real nodes (Scenario::keys). The runner of a scenario has all
// secret keys, because it repeats every step. A node has only its own.
#pragma once

#include "core/quorum/signature.hpp"

namespace lockstep::sim {

struct SigningKeys {
  quorum::Scheme scheme;
  FlatMap<NodeId, quorum::PublicKey> public_keys = {};
  FlatMap<NodeId, quorum::SecretKey> secret_keys = {};

  // Without the secret key of `self`, the keyring cannot make valid signatures.
  [[nodiscard]] quorum::Keyring keyring_of(NodeId self) const {
    const quorum::SecretKey* const secret = secret_keys.find(self);
    return {scheme, self, secret != nullptr ? *secret : quorum::SecretKey(), public_keys};
  }
};

}  // namespace lockstep::sim
