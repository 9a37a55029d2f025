#include "core/quorum/committee.hpp"

#include <doctest/doctest.h>

#include <map>

#include "core/base/fields.hpp"
#include "core/quorum/ideal_scheme.hpp"

namespace lockstep::quorum {
namespace {

struct Promise {
  std::map<NodeId, std::optional<std::string>> values;
  NodeId signer = {};
  Signature signature = {};
  LOCKSTEP_FIELDS(Promise, values, signer, signature);
};
struct Pledge : Promise {
  LOCKSTEP_FIELDS(Pledge, values, signer, signature);
};

TEST_CASE("a struct's signature covers its type, its fields and its signer") {
  const Committee first{ideal_keyring(1, NodeId(1), 4), 4},
      other{ideal_keyring(1, NodeId(2), 4), 4};
  const Promise promise = first.sign(Promise{{{NodeId(3), "a"}}});
  CHECK(other.verify(promise));
  CHECK_FALSE(other.verify(Pledge{promise}));
  CHECK_FALSE(other.verify(Promise{{{NodeId(3), "b"}}, promise.signer, promise.signature}));
  for (const NodeId signer : {nobody, NodeId(2), NodeId(5)})
    CHECK_FALSE(other.verify(Promise{promise.values, signer, promise.signature}));
}

TEST_CASE("a committee's honest nodes form a quorum, and two quorums share an honest node") {
  for (std::uint32_t nodes = 1; nodes <= 40; ++nodes) {
    const Committee committee{{}, nodes};
    CHECK(committee.quorum() <= nodes - committee.f());
    CHECK(2 * committee.quorum() - nodes > committee.f());
  }
}

TEST_CASE("leaders follow the schedule, and otherwise take turns") {
  const auto leaders = [](const LeaderSchedule& schedule) {
    std::string digits;
    for (std::uint64_t round = 1; round <= 6; ++round)
      digits += std::to_string(Committee{{}, 4, schedule}.leader(round).value());
    return digits;
  };
  CHECK(leaders({}) == "123412");
  CHECK(leaders({.first_round = 0}) == "234123");
  CHECK(leaders({1, {NodeId(4), nobody, NodeId(4)}, {NodeId(1), NodeId(3)}}) == "424131");
}

}  // namespace
}  // namespace lockstep::quorum
