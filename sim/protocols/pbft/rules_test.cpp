#include "sim/protocols/pbft/rules.hpp"

#include <doctest/doctest.h>

#include "core/pbft/cluster_for_tests.hpp"

namespace lockstep::sim {
inline namespace built_in {
namespace {

TEST_CASE("pbft: each invariant fails on the step that violates it") {
  using pbft::Sequence, pbft::View;
  pbft::Request request = pbft::testing::append(1, "a");
  const Hash digest = pbft::digest_of(request), other;
  PbftRules rules(pbft::testing::member(1));
  rules.corrupted(NodeId(1));
  for (const pbft::Message& vote : {pbft::Message(pbft::Prepare{View(0), Sequence(1), digest}),
                                    pbft::Message(pbft::Commit{View(0), Sequence(1), digest})}) {
    for (const NodeId node : {NodeId(2), NodeId(3)}) {
      rules.begin_step({}, node);
      rules.sent(vote);
    }
  }
  rules.decided({Sequence(1), request});
  rules.has_state(Sequence(1), digest);
  REQUIRE(rules.violations.empty());

  const auto violated_by = [&](const pbft::Message& message) {
    PbftRules copy = rules;
    copy.sent(message);
    return copy.violations.at(0).rule;
  };
  CHECK(violated_by(pbft::Prepare{View(0), Sequence(1), other}) == "one vote");
  CHECK(violated_by(pbft::Commit{View(0), Sequence(2), digest}) == "quorum");
  CHECK(violated_by(pbft::Prepare{View(1), Sequence(1), other}) == "prepared request kept");
  CHECK(violated_by(pbft::ViewChange{View(1), {}, {}}) == "prepared request kept");
  CHECK(violated_by(pbft::Checkpoint{Sequence(1), other}) == "equal state");
  pbft::NewView empty{View(1), {}, {}};
  const pbft::PreparedCertificate prepared{pbft::testing::proposal(0, 1, request), {}};
  for (const std::uint32_t n : {1u, 2u, 3u}) {
    empty.view_changes.push_back(
        pbft::testing::member(n).sign(pbft::ViewChange{View(1), {}, {prepared}}));
    PbftRules copy = rules;
    copy.entered(empty);
    CHECK(copy.violations.at(0).rule == (n < 3 ? "quorum" : "prepared request kept"));
  }
  const pbft::Request genuine = request;
  ++request.timestamp;
  PbftRules batched = rules;
  batched.decided({Sequence(2), pbft::batch_of({genuine, genuine})});
  CHECK(batched.violations.size() == 1);  // it lacks only the quorum
  batched.decided({Sequence(3), pbft::batch_of({genuine, request})});
  CHECK(batched.violations.at(1).rule == "validity");
  rules.decided({Sequence(2), request});
  CHECK(rules.violations.at(0).rule == "validity");
  CHECK(rules.violations.at(1).rule == "quorum");
}

}  // namespace
}  // namespace built_in
}  // namespace lockstep::sim
