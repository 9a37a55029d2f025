#include "sim/real/keys.hpp"

#include <doctest/doctest.h>

#include "core/base/hash.hpp"
#include "sim/real/ed25519.hpp"
#include "sim/world/byzantine/keys.hpp"

namespace lockstep::real {
namespace {

TEST_CASE("real nodes sign as in test 1 of RFC 8032") {
  const quorum::SecretKey secret{
      Hash::from_hex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60")->bytes};
  const quorum::PublicKey key = ed25519_public(secret);
  CHECK(Hash{key.bytes}.hex() ==
        "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
  const quorum::Signature signature = ed25519_scheme().sign(secret, "");
  Hash half;
  std::copy_n(signature.bytes.begin(), half.bytes.size(), half.bytes.begin());
  CHECK(half.hex() == "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155");
  CHECK(ed25519_scheme().verify(key, "", signature));
  CHECK_FALSE(ed25519_scheme().verify(key, "x", signature));
}

TEST_CASE("a remembered signature is valid only for its key and its bytes") {
  const quorum::SecretKey secret{{1}}, other{{2}};
  const quorum::Scheme scheme = remembering_ed25519_scheme();
  quorum::Signature signature = scheme.sign(secret, "vote");
  CHECK(signature == ed25519_scheme().sign(secret, "vote"));
  CHECK(scheme.verify(ed25519_public(secret), "vote", signature));
  CHECK(scheme.verify(ed25519_public(other), "vote", ed25519_scheme().sign(other, "vote")));
  for (int again = 0; again < 2; ++again) {
    CHECK_FALSE(scheme.verify(ed25519_public(other), "vote", signature));
    CHECK_FALSE(scheme.verify(ed25519_public(secret), "veto", signature));
  }
  signature.bytes[0] ^= 1;
  CHECK_FALSE(scheme.verify(ed25519_public(secret), "vote", signature));
}

TEST_CASE("a real node can sign only in its own name") {
  const NodeId n1(1), n2(2);
  sim::Scenario run, node, other_run;
  run.keys = generate_keys(run);
  node.keys = keys_in({setup_for(run, n1)});
  const quorum::Keyring verifier = byzantine::keyring_of(run, NodeId(3));
  CHECK(verifier.verify(n1, "vote", byzantine::keyring_of(node, n1).sign("vote")));
  CHECK_FALSE(verifier.verify(n2, "vote", byzantine::keyring_of(node, n2).sign("vote")));

  CHECK(keys_in({setup_for(other_run, n2)}) == nullptr);
  other_run.keys = generate_keys(other_run);
  CHECK_THROWS_AS((void)keys_in({setup_for(run, n1), setup_for(other_run, n2)}),
                  std::invalid_argument);
  CHECK_THROWS_AS((void)keys_in({R"({"secret_key": [1, "00"]})"}), std::invalid_argument);
}

}  // namespace
}  // namespace lockstep::real
