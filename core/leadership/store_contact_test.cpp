#include "core/leadership/store_contact.hpp"

#include <doctest/doctest.h>

namespace lockstep::leadership {
namespace {

// Member 1 is elected and member 2 leads the store. The timeout is 1.5 s.
struct Contacting {
  explicit Contacting(quorum::Mode mode = quorum::Mode::majority)
      : contact({}, [mode] {
          advanced_bully::Config election = advanced_bully::lan();
          election.mode = mode;
          return election;
        }()) {}

  // Returns the number of questions.
  int pass(int ms, bool is_answered = false) {
    int asked = 0;
    for (const Instant end = now + milliseconds(ms); now < end;) {
      now = now + milliseconds(50);
      if (!contact.look(now, store)) continue;
      ++asked;
      if (is_answered) contact.answered(now);
    }
    return asked;
  }

  StoreContact contact;
  StoreView store{NodeId(1), NodeId(2), raft::LogIndex(7), raft::LogIndex(7), true};
  Instant now;
};

TEST_CASE("only an elected member that does not lead the store asks the store's leader") {
  Contacting one;
  CHECK(one.pass(3000, true) == 10);
  one.store.leader = NodeId(1);
  CHECK(one.pass(3000) == 0);
  one.store.leader = NodeId(2);
  one.store.is_elected = false;
  CHECK(one.pass(3000) == 0);
  CHECK(!one.contact.is_hindered());
}

TEST_CASE("an elected member without answers is hindered until one comes, also out of office") {
  Contacting one;
  SUBCASE("it knows no leader") { one.store.leader = nobody; }
  SUBCASE("the leader does not hear it"){}(void)one.pass(1450);
  CHECK(!one.contact.is_hindered());
  (void)one.pass(50);
  CHECK(one.contact.is_hindered());
  one.store.is_elected = false;
  one.store.leader = NodeId(2);
  CHECK(one.pass(3000) == 10);
  CHECK(one.contact.is_hindered());
  CHECK(one.pass(3000, true) == 1);
  CHECK(!one.contact.is_hindered());
}

TEST_CASE("an election without a quorum keeps its leader where the store has none") {
  Contacting one(quorum::Mode::none);
  one.store.leader = nobody;
  (void)one.pass(5000);
  CHECK(!one.contact.is_hindered());
}

TEST_CASE("a member is hindered while the store's log does not advance on its disk") {
  Contacting one;
  one.store.is_elected = false;
  one.store.last = raft::LogIndex(100);
  for (int writes = 0; writes < 3; ++writes) {
    ++one.store.durable;
    (void)one.pass(1500);
    CHECK(!one.contact.is_hindered());
  }
  (void)one.pass(50);
  CHECK(one.contact.is_hindered());
  ++one.store.durable;
  (void)one.pass(50);
  CHECK(!one.contact.is_hindered());
}

}  // namespace
}  // namespace lockstep::leadership
