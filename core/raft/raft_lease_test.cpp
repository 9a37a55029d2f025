// Reads by lease: when a leader asks nobody, and what its voters refuse meanwhile.
#include "core/raft/server_for_tests.hpp"

using namespace lockstep;
using namespace lockstep::raft;

namespace {

constexpr Duration promised_silence = milliseconds(150);

Server with_leases() {
  Config config = plain();
  config.leases = true;
  config.sticky = false;
  Configuration first;
  first.voters = {{n1, f1}, {n2, f2}, {n3, f3}};
  return Server(config, first);
}

// Leads term 2, and has sent round 1 at 200 ms.
Server lease_holder() {
  Server server = with_leases();
  server.ring(server.election);
  server.all_persisted();
  server.receive(n2, MemberAnswer{f2, VoteGranted{Term(2)}});
  server.all_persisted();
  server.receive(n2, MemberAnswer{f2, accepted(2, 2)});
  server.ring(server.heartbeat);
  REQUIRE(server.now == Instant() + milliseconds(200));
  return server;
}

bool reads_at_once(Server server, std::int64_t at_ms) {
  server.now = Instant() + milliseconds(at_ms);
  return server.request(1, Read{}) == Out{answer(1, ReadReady{LogIndex(2)})};
}

bool votes_at(Server server, std::int64_t at_ms, const Message& request) {
  server.now = Instant() + milliseconds(at_ms);
  server.receive(n3, request);
  return server.raft.vote() == n3;
}

}  // namespace

TEST_CASE("a lease runs from the send time, for what was promised less the margin") {
  Server server = lease_holder();
  CHECK_FALSE(reads_at_once(server, 200));
  server.now = server.now + milliseconds(40);
  std::int64_t end = 335;
  Duration silence = promised_silence;
  SUBCASE("as long as its own") {}
  SUBCASE("shorter") { silence = milliseconds(100), end = 290; }
  SUBCASE("longer") { silence = seconds(1000); }
  server.receive(n2, MemberAnswer{f2, accepted(2, 2, 1), silence});
  CHECK(reads_at_once(server, end - 1));
  CHECK_FALSE(reads_at_once(server, end));
}

TEST_CASE("no lease comes of an answer without a promise, of another folder or to another round") {
  for (const MemberAnswer& said :
       {MemberAnswer{f2, accepted(2, 2, 1)}, MemberAnswer{f4, accepted(2, 2, 1), promised_silence},
        MemberAnswer{f2, accepted(2, 2, 0), promised_silence},
        MemberAnswer{f2, accepted(2, 2, 9), promised_silence}}) {
    Server server = lease_holder();
    server.receive(n2, said);
    CHECK_FALSE(reads_at_once(server, 201));
  }
}

TEST_CASE("who sent TimeoutNow has no lease for the rest of its term") {
  Server server = lease_holder();
  server.request(2, TransferLeadership{n2});
  for (std::uint64_t round = 1; round <= 6; ++round) {
    server.receive(n2, MemberAnswer{f2, accepted(2, 2, round), promised_silence});
    server.ring(server.heartbeat);
  }
  REQUIRE(server.raft.role() == RoleName::leader);
  REQUIRE(server.raft.successor() == nobody);
  CHECK_FALSE(reads_at_once(server, 501));
}

TEST_CASE("a voter is silent after its start and after its leader's word, but to a successor") {
  Server server = with_leases();
  const VoteRequest forced{Term(9), LogIndex(1), Term(1), true};
  CHECK_FALSE(votes_at(server, 149, forced));
  CHECK(votes_at(server, 150, forced));
  server.now = Instant() + milliseconds(100);
  server.receive(n2, append(2, 1, 1));
  check_effects(server.all_persisted(),
                {send(n2, MemberAnswer{f1, accepted(2, 1), promised_silence})});
  check_effects(server.request(1, Campaign{}), {answer(1, NotLeader{n2})});
  server.receive(n3, VoteRefused{Term(5)});  // a newer term takes no promise back
  CHECK_FALSE(votes_at(server, 249, forced));
  CHECK(votes_at(server, 250, forced));
  CHECK(votes_at(server, 101, SuccessorVoteRequest{forced}));
}
