#include "sim/hosted/author/typed.hpp"

#include <doctest/doctest.h>

#include "core/base/fields.hpp"
#include "core/quorum/ideal_scheme.hpp"
#include "sim/world/byzantine/coalition.hpp"

namespace lockstep::byzantine {
namespace {

using sim::Treason;
using Deed = Treason::Kind;

struct SignedVote {
  std::uint64_t block = 0;
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(SignedVote, block, signer, signature);
};
struct SignedProof {
  std::vector<SignedVote> votes;
  Hash hash = {};
  NodeId signer = {};
  quorum::Signature signature = {};
  LOCKSTEP_FIELDS(SignedProof, votes, hash, signer, signature);
};
using SignedMessage = std::variant<SignedVote, SignedProof>;

quorum::Committee replica(std::uint32_t n) { return {quorum::ideal_keyring(1, NodeId(n), 7), 7}; }
SignedVote vote_of(std::uint32_t n, std::uint64_t block = 10) {
  return replica(n).sign(SignedVote{block});
}

Treason deed(Deed kind, const std::string& field = "", std::int64_t amount = 0) {
  Treason treason;
  treason.kind = kind;
  treason.field = field;
  treason.amount = amount;
  return treason;
}

// n1 and n2 are faulty, and n1 sends.
struct TwoTraitors {
  TwoTraitors() {
    declaration.messages = formats_of<SignedMessage>();
    declaration.resign = declaration.resign_reply = resigner<SignedMessage>([](auto&, auto&) {});
    coalition.join(replica(1).keys);
    coalition.join(replica(2).keys);
  }
  std::vector<Outgoing> send(const SignedMessage& message, const Treason& treason,
                             std::uint32_t to = 3) {
    const Payload payload = author::payload_of(message);
    return coalition.alter({{NodeId(1)}, NodeId(to), payload.type}, payload, {&treason});
  }
  template <class T>
  T arrives(const T& message, const Treason& treason, std::uint32_t to = 3) {
    return author::value_of<T>(send(message, treason, to).back().message);
  }

  Declaration declaration;
  Coalition coalition{declaration, 1};
};

TEST_CASE_FIXTURE(TwoTraitors, "a changed vote verifies under the traitor's key and no other") {
  Treason lie = deed(Deed::lie, "block", 1);
  const SignedVote changed = arrives(vote_of(1), lie);
  CHECK(changed.block == 11);
  for (NodeId node(1); node <= NodeId(7); ++node)
    CHECK(replica(3).keys.verify(node, quorum::signed_bytes(changed), changed.signature) ==
          (node == NodeId(1)));
  lie.sign = false;
  CHECK_FALSE(replica(3).verify(arrives(vote_of(1), lie)));
}

TEST_CASE_FIXTURE(TwoTraitors, "a traitor can sign for a fellow traitor, but for no honest node") {
  for (std::uint32_t n = 2; n <= 7; ++n) {
    Treason forge = deed(Deed::forge);
    forge.sender = NodeId(n);
    for (const Treason& treason : {forge, deed(Deed::lie, "signer", n - 1)}) {
      const SignedVote vote = arrives(vote_of(1), treason);
      CHECK(vote.signer == NodeId(n));
      CHECK(replica(3).verify(vote) == (n == 2));
    }
  }
  CHECK(send(vote_of(1), deed(Deed::collude)).size() == 2);
  CHECK(arrives(vote_of(1), deed(Deed::collude)) == vote_of(2));
}

TEST_CASE_FIXTURE(TwoTraitors, "a copy with a forged signer leaves on the traitor's link") {
  Treason forge = deed(Deed::forge, "signer");
  forge.sender = NodeId(4);
  const auto sent = send(vote_of(1), forge);
  REQUIRE(sent.size() == 2);
  CHECK(sent[0].kind == Outgoing::Kind::untouched);
  CHECK(sent[1].sender == NodeId(1));
  CHECK(arrives(vote_of(1), forge).signer == NodeId(4));
  CHECK_FALSE(replica(3).verify(arrives(vote_of(1), forge)));
  CHECK(send(vote_of(5), forge).size() == 1);
}

TEST_CASE_FIXTURE(TwoTraitors, "in a changed certificate only the traitors' votes stay valid") {
  const SignedProof proof = replica(1).sign(SignedProof{{vote_of(1), vote_of(2), vote_of(4)}});
  const SignedProof changed = arrives(proof, deed(Deed::lie, "votes.block", 1));
  CHECK(replica(3).verify(changed));
  CHECK(changed.votes[1] == vote_of(2, 11));
  CHECK_FALSE(replica(3).verify(changed.votes[2]));

  Treason shorten = deed(Deed::lie, "votes");
  shorten.keep = 1;
  CHECK(arrives(proof, shorten) == replica(1).sign(SignedProof{{vote_of(1)}}));
  CHECK(arrives(proof, deed(Deed::lie, "hash", -1)).hash != proof.hash);
}

TEST_CASE_FIXTURE(TwoTraitors, "a lie about one item leaves the other votes valid") {
  const SignedProof proof = replica(1).sign(SignedProof{{vote_of(1), vote_of(4), vote_of(2)}});
  for (const char* field : {"votes.block", "votes"}) {
    Treason lie = deed(Deed::lie, field, 1);
    lie.item = 0;
    CHECK(arrives(proof, lie).votes == std::vector{vote_of(1, 11), vote_of(4), vote_of(2)});
    lie.item = -1;
    CHECK(arrives(proof, lie).votes == std::vector{vote_of(1), vote_of(4), vote_of(2, 11)});
    for (const int absent : {3, -4}) {
      lie.item = absent;
      CHECK(send(proof, lie).front().kind == Outgoing::Kind::untouched);
    }
  }
}

TEST_CASE_FIXTURE(TwoTraitors, "each camp gets its own value") {
  Treason split = deed(Deed::equivocate, "block", 5);
  split.camps = {{NodeId(3)}, {NodeId(4), NodeId(5)}};
  CHECK(send(vote_of(1), split, 3).front().kind == Outgoing::Kind::untouched);
  CHECK(arrives(vote_of(1), split, 5) == vote_of(1, 15));
  split.values = {"1", "2"};
  CHECK(arrives(vote_of(1), split, 3) == vote_of(1, 1));
  CHECK(arrives(vote_of(1), split, 6) == vote_of(1));
}

TEST_CASE_FIXTURE(TwoTraitors, "traitors reuse the values that they heard, the latest first") {
  Treason reuse = deed(Deed::lie, "block");
  reuse.heard = 1;
  coalition.prepare(reuse);
  CHECK(arrives(vote_of(1), reuse) == vote_of(1));
  coalition.hear_message(author::payload_of(SignedProof{{vote_of(4, 7), vote_of(5, UINT64_MAX)}}));
  CHECK(arrives(vote_of(1), reuse) == vote_of(1, UINT64_MAX));
  reuse.heard = 2;
  CHECK(arrives(vote_of(1), reuse) == vote_of(1, 7));
}

TEST_CASE_FIXTURE(TwoTraitors, "a reply changes only if the behaviour selects it") {
  Treason lie = deed(Deed::lie, "block", 1);
  CHECK(arrives(vote_of(1), lie, client_base + 1) == vote_of(1));
  lie.to = {NodeId(client_base + 1)};
  CHECK(arrives(vote_of(1), lie, client_base + 1) == vote_of(1, 11));
}

TEST_CASE_FIXTURE(TwoTraitors, "a message that becomes another type is signed as that type") {
  Treason lie = deed(Deed::lie);
  lie.as = "signed_proof";
  CHECK(send(vote_of(1), lie).front().message ==
        author::payload_of(replica(1).sign(SignedProof{})));
}

TEST_CASE_FIXTURE(TwoTraitors, "a value of the wrong type is reported, and changes nothing") {
  Treason lie = deed(Deed::lie, "block");
  lie.values = {R"("text")"};
  CHECK(arrives(vote_of(1), lie) == vote_of(1));
  CHECK(coalition.misfits().contains("signed_vote.block"));
  CHECK(coalition.done().empty());
}

TEST_CASE("adding to an enum selects another of its names") {
  JsonTree body = body_of({"vote", R"({"order":"attack","note":"a","round":3,"signer":1})"});
  add_amount(body, -1, {{R"("attack")", R"("wait")", R"("retreat")"}});
  CHECK(body.dump() == R"({"order":"retreat","note":"a-1","round":2,"signer":1})");
}

}  // namespace
}  // namespace lockstep::byzantine
