#include "sim/protocols/one_leader/rules.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim::one_leader {
namespace {

struct JudgedActions {
  void apply(kv::Operation operation) {
    store.apply(++index, kv::ClientRequest{{}, {}, {}, std::move(operation)});
    rules.applied({}, NodeId(1), index, store);
  }
  void begin(bool guarded, bool in_store) {
    rules.begun({RequestId(1), "bed", {Epoch(1), 1}, guarded}, in_store);
  }
  void end() { rules.done({}, NodeId(1), {RequestId(1), {Epoch(1), 2}}); }
  std::string broken() { return rules.violations().empty() ? "" : rules.violations()[0].rule; }

  kv::Store store{{.deduplicate = false}};
  raft::LogIndex index;
  ActionRules rules;
};

TEST_CASE("an action that was asked for after a later grant must not be done") {
  JudgedActions one;
  one.begin(false, true);
  one.apply(kv::Grant{{"election", {Epoch(2), 1}}, NodeId(2)});
  one.end();
  CHECK(one.broken().empty());
  one.begin(false, true);
  one.end();
  CHECK(one.broken() == "older token accepted");
}

TEST_CASE("an acknowledged value must be in the store, an old one when all is taken over") {
  for (const bool in_store : {true, false}) {
    JudgedActions one;
    one.apply(kv::Put{"k", "v"});
    one.begin(true, in_store);
    one.end();
    one.apply(kv::Put{"k", "v"});
    CHECK(one.broken().empty() == !in_store);
    one.apply(kv::TakeOver{NodeId(1), {}, {NodeId(1)}});
    CHECK(one.broken() == "guarded value lost");
  }
}

TEST_CASE("a follower answers a read from no older state than there was when it came") {
  for (const unsigned applied : {0U, 1U}) {
    JudgedActions one;
    one.apply(kv::Put{"k", "before"});
    one.rules.read({}, NodeId(2), {kv::Ticket(7)}, {});
    one.apply(kv::Put{"k", "meanwhile"});
    one.rules.read({}, NodeId(2), {kv::Ticket(7), true}, raft::LogIndex(applied));
    CHECK(one.broken() == (applied == 0 ? "stale read" : ""));
  }
}

}  // namespace
}  // namespace lockstep::sim::one_leader
