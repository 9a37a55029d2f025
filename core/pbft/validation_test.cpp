#include <doctest/doctest.h>

#include "core/pbft/cluster_for_tests.hpp"

namespace lockstep::pbft {
inline namespace built_in {
namespace testing {
namespace {

bool valid(const auto& message) { return Validator(member(4), Config()).valid(message); }

PreparedCertificate prepared(const PrePrepare& proposed,
                             const std::vector<std::uint32_t>& voters = {3, 4}) {
  PreparedCertificate certificate{proposed, {}};
  for (const std::uint32_t n : voters)
    certificate.prepares.push_back(
        member(n).sign(Prepare{proposed.view, proposed.sequence, proposed.digest}));
  return certificate;
}

TEST_CASE("pbft: a pre-prepare needs the primary's and the client's signature, and their digest") {
  PrePrepare message = proposal(0, 1, append(1, "a"));
  CHECK(valid(message));
  CHECK_FALSE(valid(member(2).sign(message)));
  message.request = append(2, "b");
  CHECK_FALSE(valid(member(1).sign(message)));
  ++message.request->timestamp;
  CHECK_FALSE(valid(proposal(0, 1, *message.request)));
  CHECK_FALSE(valid(proposal(0, 1, member(1).sign(*message.request))));
}

TEST_CASE("pbft: a prepared certificate needs matching votes of 2f different backups") {
  const PrePrepare proposed = proposal(0, 1, append(1, "a"));
  CHECK(valid(prepared(proposed)));
  CHECK_FALSE(valid(prepared(proposed, {3})));
  CHECK_FALSE(valid(prepared(proposed, {3, 3})));
  CHECK_FALSE(valid(prepared(proposed, {1, 3})));
  CHECK_FALSE(valid(prepared(proposed, {3, client})));
  CHECK_FALSE(
      valid(PreparedCertificate{proposal(0, 2, append(1, "a")), prepared(proposed).prepares}));
}

TEST_CASE("pbft: a new view must repeat the request of the highest view, and fill the gaps") {
  NewView message{View(2), {}, {}};
  for (const std::uint32_t n : {1u, 2u, 3u}) {
    const PrePrepare old = n == 2 ? proposal(1, 2, append(2, "b")) : proposal(0, 2, append(1, "a"));
    message.view_changes.push_back(member(n).sign(ViewChange{View(2), {}, {prepared(old)}}));
  }
  message.pre_prepares = {
      member(3).sign(PrePrepare{View(2), Sequence(1), digest_of(std::nullopt), {}}),
      proposal(2, 2, append(2, "b"))};
  CHECK(valid(member(3).sign(message)));

  SUBCASE("an older request") { message.pre_prepares[1] = proposal(2, 2, append(1, "a")); }
  SUBCASE("a missing request") { message.pre_prepares.pop_back(); }
  SUBCASE("no quorum") { message.view_changes.pop_back(); }
  SUBCASE("an altered view change") { message.view_changes[0].prepared.clear(); }
  CHECK_FALSE(valid(member(3).sign(message)));
}

TEST_CASE("pbft: a transferred state needs a quorum for its digest") {
  const Snapshot snapshot{{{"k", "a"}}, {}};
  State state{{Sequence(32), digest_of(snapshot), {}}, snapshot};
  for (const std::uint32_t n : {1u, 2u, 3u}) {
    CHECK_FALSE(valid(state));
    state.checkpoint.votes.push_back(member(n).sign(Checkpoint{Sequence(32), digest_of(snapshot)}));
  }
  CHECK(valid(state));
  state.snapshot.values[0].value = "b";
  CHECK_FALSE(valid(state));
}

}  // namespace
}  // namespace testing
}  // namespace built_in
}  // namespace lockstep::pbft
