#include "sim/maelstrom/isolation.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>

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
    CHECK(violated_rule(history, false, "strong-session-serializable").empty() == (reader == 1));
    CHECK(!violated_rule(history, false, "strict-serializable").empty());
  }
}

// Returns the transaction with the results of its reads.
Body execute_txn(Body txn, Body& state) {
  for (Body& operation : txn) {
    Body& value = state[operation[1].dump()];
    if (operation[0] == "r") operation[2] = value;
    if (operation[0] == "w") value = operation[2];
    if (operation[0] == "append") value.push_back(operation[2]);
  }
  return txn;
}

bool has_strict_serial_order(const History& history) {
  std::vector<std::size_t> order(history.size());
  std::iota(order.begin(), order.end(), 0);
  do {
    Body state;
    Instant time;
    const auto fits = [&](std::size_t index) {
      const Rpc& rpc = history[index];
      time = std::max(time, rpc.invoked);
      return time <= rpc.returned && execute_txn(rpc.request["txn"], state) == rpc.request["txn"];
    };
    if (std::all_of(order.begin(), order.end(), fits)) return true;
  } while (std::next_permutation(order.begin(), order.end()));
  return false;
}

TEST_CASE("maelstrom: the isolation check agrees with a search of all serial orders") {
  Random random(1);
  int rejected = 0;
  for (int round = 0; round < 1000; ++round) {
    const bool lists = round % 2 == 0;
    Settings settings;
    settings.workload = lists ? "txn-list-append" : "txn-rw-register";
    settings.key_count = 2;
    const auto workload = make_workload(settings);
    History history;
    std::vector<Body> states{Body()};
    for (std::uint32_t client = 0; client < 4; ++client) {
      states.push_back(random.below(2) == 0 ? random.pick(states) : states.back());
      const Body txn = execute_txn(workload->generate(random)["txn"], states.back());
      history.push_back(
          committed_txn(txn, client, Instant(client), Instant(client + random.between(0, 3))));
    }
    CAPTURE(round);
    const bool accepted = violated_rule(history, lists, "strict-serializable").empty();
    if (lists || !accepted) CHECK(accepted == has_strict_serial_order(history));
    rejected += accepted ? 0 : 1;
  }
  CHECK(rejected > 100);
  CHECK(rejected < 900);
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
