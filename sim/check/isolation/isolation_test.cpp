#include "sim/check/isolation/isolation.hpp"

#include <doctest/doctest.h>

namespace lockstep::sim::maelstrom {

namespace {

Rpc committed_txn(const Body& operations, std::uint32_t client, Instant invoked, Instant returned) {
  const Body body{{"type", "txn"}, {"txn", operations}};
  return {client, 0, body, body.dump(), Rpc::Result::ok, invoked, returned};
}

std::string violated_rule(const History& history, bool lists, const std::string& model) {
  Findings findings;
  check_isolation(history, lists, model, findings);
  return findings.violations.empty() ? "" : findings.violations.front().rule;
}

TEST_CASE("maelstrom: each anomaly is forbidden from its own consistency model on") {
  const std::vector<std::string> models{"read-uncommitted",      "read-committed",
                                        "monotonic-atomic-view", "read-atomic",
                                        "snapshot-isolation",    "serializable"};
  struct Anomaly {
    const char* rule;
    std::size_t first_model;
    std::string transactions;  // all concurrent
  };
  const Anomaly anomalies[] = {
      {"unwritten value", 0, R"([[["r",0,1]]])"},
      {"internal consistency", 0, R"([[["r",0,1],["w",0,1]]])"},
      {"internal consistency", 0, R"([[["w",0,1],["r",0,2],["w",0,3]], [["w",0,2]]])"},
      {"duplicate value", 0, R"([[["append",0,1]], [["r",0,[1,1]]]])"},
      {"write cycle", 0, R"([[["w",0,1],["r",1,1],["w",1,2]], [["w",1,1],["r",0,1],["w",0,2]]])"},
      {"write cycle", 0, R"([[["append",0,1],["append",0,2]], [["r",0,[2,1]]]])"},
      {"intermediate read", 1, R"([[["w",0,1],["w",0,2]], [["r",0,1]]])"},
      {"read cycle", 1, R"([[["w",0,1],["r",1,1]], [["w",1,1],["r",0,1]]])"},
      {"fractured read", 2, R"([[["w",0,1],["w",1,1]], [["r",0,1],["r",1,null]]])"},
      {"fractured read", 3, R"([[["w",0,1],["w",1,1]], [["r",1,null],["r",0,1]]])"},
      {"internal consistency", 3, R"([[["w",0,1]], [["w",0,2]], [["r",0,1],["r",0,2]]])"},
      {"fractured read", 3,  // half of each of two transactions
       R"([[["w",0,1],["w",1,1]], [["w",0,2],["w",1,2]], [["r",0,1],["r",1,2]]])"},
      {"fractured read", 2,  // two versions behind
       R"([[["append",0,1]], [["append",0,2],["append",1,1]], [["r",1,[1]],["r",0,[]]],
           [["r",0,[1,2]]]])"},
      {"anti-dependency cycle", 4,  // concurrent appends to a key that nobody reads
       R"([[["r",0,[]],["append",1,1],["append",2,1]],
           [["r",1,[]],["append",0,1],["append",2,2]]])"},
      {"lost update", 4, R"([[["r",0,null],["w",0,1]], [["r",0,null],["w",0,2]]])"},
      {"anti-dependency cycle", 4,  // a long fork
       R"([[["w",0,1]], [["w",1,1]], [["r",0,1],["r",1,null]], [["r",1,1],["r",0,null]]])"},
      {"anti-dependency cycle", 5,  // write skew, with both ways to read a missing key
       R"([[["r",0,null],["w",1,1]], [["r",1,0],["w",0,1]]])"}};
  for (const Anomaly& anomaly : anomalies) {
    CAPTURE(anomaly.transactions);
    History history;
    for (const Body& txn : Body::parse(anomaly.transactions))
      history.push_back(committed_txn(txn, 0, Instant(0), Instant(1)));
    const bool lists = anomaly.transactions.find("append") != std::string::npos;
    CHECK(violated_rule(history, lists, models[anomaly.first_model]) == anomaly.rule);
    for (std::size_t model = 0; model < models.size(); ++model)
      CHECK(violated_rule(history, lists, models[model]).empty() == (model < anomaly.first_model));
  }
}

TEST_CASE("maelstrom: a stale read of a register violates only the models that include its order") {
  for (const std::uint32_t reader : {0U, 1U}) {
    const History history{
        committed_txn(Body::parse(R"([["w",0,1]])"), 0, Instant(0), Instant(1)),
        committed_txn(Body::parse(R"([["w",0,2]])"), 0, Instant(2), Instant(3)),
        committed_txn(Body::parse(R"([["r",0,1]])"), reader, Instant(4), Instant(5))};
    CHECK(violated_rule(history, false, "serializable").empty());
    CHECK(violated_rule(history, false, "strong-session-serializable") ==
          (reader == 1 ? "" : "session cycle"));
    CHECK(!violated_rule(history, false, "strict-serializable").empty());
  }
}

TEST_CASE("maelstrom: a read of a later write violates only the models that include its order") {
  for (const std::uint32_t writer : {0U, 1U}) {
    const History history{
        committed_txn(Body::parse(R"([["r",0,7]])"), 0, Instant(0), Instant(1)),
        committed_txn(Body::parse(R"([["w",0,7]])"), writer, Instant(2), Instant(3))};
    for (const char* model : {"read-committed", "snapshot-isolation", "serializable"}) {
      const Findings findings = check_isolation(history, {false, model});
      CHECK(findings.violations.empty());
      CHECK(findings.warnings.size() == 1);
    }
    CHECK(violated_rule(history, false, "strong-session-serializable").empty() == (writer == 1));
    CHECK(violated_rule(history, false, "strong-read-committed") == "unwritten value");
  }
}

TEST_CASE("maelstrom: one visible write shows that a transaction committed") {
  for (const std::string first_list : {"[]", "[1]"}) {
    History history{
        committed_txn(Body::parse(R"([["append",0,1],["append",1,1]])"), 0, Instant(0), Instant(1)),
        committed_txn(Body::parse(R"([["r",0,)" + first_list + R"(],["r",1,[]]])"), 1, Instant(2),
                      Instant(3))};
    history[0].result = Rpc::Result::unknown;
    CHECK(violated_rule(history, true, "strict-serializable").empty() == (first_list == "[]"));
  }
}

TEST_CASE("maelstrom: an incomplete isolation check says so") {
  const History history{committed_txn(Body::parse(R"([["w",0,1]])"), 0, Instant(0), Instant(1))};
  CHECK(check_isolation(history, {false, "PL-3"}).notes.empty());
  CHECK(check_isolation(history, {false, "PL-3", 0}).notes.size() == 1);
  CHECK(check_isolation(history, {false, "PL-3U"}).notes.size() == 1);
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
