#include "sim/hosted/child/signatures.hpp"

#include <doctest/doctest.h>
#include <fmt/core.h>

#include "core/quorum/ideal_scheme.hpp"

namespace lockstep::child {
namespace {

quorum::Keyring test_keys(std::uint32_t node) { return quorum::ideal_keyring(1, NodeId(node), 4); }

hosted::JsonTree signed_vote(std::uint32_t node) {
  auto vote =
      hosted::JsonTree::parse(fmt::format(R"({{"value":5,"signer":{},"signature":""}})", node))
          .value();
  vote.items.back().scalar = signature_of(test_keys(node), "vote", vote);
  return vote;
}

TEST_CASE("a program's signature covers the type and every member") {
  CHECK(has_valid_signature(test_keys(3), "vote", signed_vote(1)));
  CHECK_FALSE(has_valid_signature(test_keys(3), "veto", signed_vote(1)));
  for (std::size_t member = 0; member < 3; ++member) {
    auto changed = signed_vote(1);
    changed.items[member].scalar = "2";
    CHECK_FALSE(has_valid_signature(test_keys(3), "vote", changed));
  }
}

TEST_CASE("a traitor signs its own changed vote in a certificate, but not an honest node's") {
  auto own = signed_vote(1), honest = signed_vote(2);
  own.items[0].scalar = honest.items[0].scalar = "6";
  hosted::Payload message{"certificate",
                          fmt::format(R"({{"votes":[{},{}]}})", own.dump(), honest.dump())};
  byzantine::CorruptedKeys corrupted;
  corrupted.add(test_keys(1));
  REQUIRE(sign_again(message, corrupted));
  const auto body = hosted::JsonTree::parse(message.body).value();
  CHECK(has_valid_signature(test_keys(3), "vote", body.items[0].items[0]));
  CHECK_FALSE(has_valid_signature(test_keys(3), "vote", body.items[0].items[1]));
}

}  // namespace
}  // namespace lockstep::child
