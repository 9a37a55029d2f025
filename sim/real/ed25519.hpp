// Ed25519 for runs on real nodes and their replays. Unlike node/crypto, this loads OpenSSL on first
// use, so that simulations start without it and protocol projects build without it.
//
// The functions throw std::runtime_error if OpenSSL 3 is missing or has no Ed25519.
#pragma once

#include "core/quorum/signature.hpp"

namespace lockstep::real {

[[nodiscard]] quorum::Scheme ed25519_scheme();
// The same, but it does not verify a signature again that this thread has recently made or
// accepted. The runner repeats the steps of all nodes, and would otherwise fall behind them.
[[nodiscard]] quorum::Scheme remembering_ed25519_scheme();
[[nodiscard]] quorum::PublicKey ed25519_public(const quorum::SecretKey& secret);

}  // namespace lockstep::real
