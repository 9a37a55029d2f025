#include "sim/world/byzantine/decisions.hpp"

#include <doctest/doctest.h>

namespace lockstep::byzantine {
namespace {

// n1 is faulty. n2 has proposed the values 7 and 8 for any slot.
struct ThreeDeciders {
  ThreeDeciders() {
    for (NodeId node(1); node <= NodeId(3); ++node) decisions.started(node);
    decisions.corrupted(NodeId(1));
    decisions.proposed(NodeId(2), {"proposed", R"({"value":7})"});
    decisions.proposed(NodeId(2), {"proposed", R"({"value":8})"});
  }
  // Returns the violated rules.
  std::string decide(std::uint32_t node, const char* body) {
    std::string rules;
    for (const auto& violation : decisions.decided(Instant(5), NodeId(node), {"decided", body}))
      rules += violation.rule;
    return rules;
  }
  std::string missing(Progress kind, Instant calm = {}) {
    declaration.progress = kind;
    return decisions.missing({NodeId(2), NodeId(3)}, calm);
  }

  Declaration declaration;
  Decisions decisions{declaration};
};

TEST_CASE_FIXTURE(ThreeDeciders, "honest nodes must agree on each slot") {
  CHECK(decide(1, R"({"slot":1,"value":9})") == "");
  CHECK(decide(2, R"({"slot":1,"value":7})") == "");
  CHECK(decide(3, R"({"slot":2,"value":8})") == "");
  CHECK(decide(3, R"({"slot":1,"value":8})") == "agreement");
  CHECK(decide(3, R"({"slot":3})") == "internal check");
}

TEST_CASE_FIXTURE(ThreeDeciders, "a node may repeat a decision only after a restart") {
  CHECK(decide(2, R"({"value":7})") == "");
  decisions.started(NodeId(2));
  CHECK(decide(2, R"({"value":7})") == "");
  CHECK(decide(2, R"({"value":7})") == "integrity");
  decisions.started(NodeId(2));
  CHECK(decide(2, R"({"value":8})") == "agreement");
}

TEST_CASE_FIXTURE(ThreeDeciders, "a decided value must come from its proposer or from a traitor") {
  CHECK(decide(2, R"({"slot":1,"value":9})") == "validity");
  decisions.message_altered();
  CHECK(decide(2, R"({"slot":2,"value":9})") == "");
  CHECK(decide(2, R"({"slot":3,"value":9,"proposer":1})") == "");
  CHECK(decide(2, R"({"slot":4,"value":7,"proposer":2})") == "");
  CHECK(decide(2, R"({"slot":5,"value":7,"proposer":3})") == "validity");
  declaration.traitors_propose = false;
  CHECK(decide(2, R"({"slot":6,"value":9})") == "validity");
}

TEST_CASE_FIXTURE(ThreeDeciders, "every decision of a slot is checked against the proposals") {
  decisions.proposed(NodeId(3), {"proposed", R"({"slot":1,"value":9})"});
  CHECK(decide(2, R"({"slot":1,"value":9,"proposer":3})") == "");
  CHECK(decide(3, R"({"slot":1,"value":9,"proposer":2})") == "validity");
  CHECK(decide(4, R"({"slot":1,"value":7,"proposer":3})") == "agreementvalidity");
  CHECK(decide(2, R"({"slot":2,"value":9})") == "validity");
  CHECK(decide(3, R"({"slot":2,"value":9})") == "validity");
}

TEST_CASE_FIXTURE(ThreeDeciders, "the spelling of a value does not matter") {
  decisions.message_altered();
  std::uint32_t node = 2;
  for (const char* body :
       {R"({"value":{"a":[1,null],"b":"x}"}})", R"({"value":{"b":"x}","a":[1,null]}})",
        R"({"value":{"a":[1.0,null],"b":"x}"}})", R"({"value":{"a":[1, null],"b":"x}"}})",
        R"({"value":{"a":[1,null],"b":"\u0078}"}})",
        R"({"other":{"value":3},"value":{"a":[1,null],"b":"x}"}})"})
    CHECK(decide(node++, body) == "");
  CHECK(decide(node, R"({"value":{"a":[null,1],"b":"x}"}})") == "agreement");
}

TEST_CASE_FIXTURE(ThreeDeciders, "each kind of progress names what is missing") {
  decide(2, R"({"slot":1,"value":7})");
  CHECK(missing(Progress::once) == "n3 has decided nothing");
  CHECK(missing(Progress::broadcast) == "n2 decided 7 in slot 1, but n3 has not");
  decide(3, R"({"slot":1,"value":7})");
  CHECK(missing(Progress::once, Instant(6)) == "");
  CHECK(missing(Progress::continuous) == "");
  CHECK(missing(Progress::continuous, Instant(6)) == "n2 has decided nothing since 5 ns");
  CHECK(missing(Progress::broadcast) == "n2 proposed 8, but no honest node has decided it");
}

}  // namespace
}  // namespace lockstep::byzantine
