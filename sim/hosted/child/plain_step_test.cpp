#include "sim/hosted/child/plain_step.hpp"

#include <doctest/doctest.h>

#include <string>

#include "sim/base/json_tree.hpp"

namespace lockstep::child {
namespace {

const std::string plain_answer =
    R"({"effects":[{"effect":"send","to":3,"type":"a","body":{"b":[-10,null,{"c":"}"}]}},)"
    R"({"effect":"set_timer","timer":"t","at":70},{"effect":"cancel_timer","timer":"u"},)"
    R"({"effect":"persist","type":"p","body":{}},{"effect":"notify","type":"n","body":{}},)"
    R"({"effect":"answer","id":"9","type":"r","body":{"ok":true}}],"role":"leader","term":4,)"
    R"("commit":5,"released":2,"state":"x=1","unsettled":{"rule":"live","text":"not yet"}})";

TEST_CASE("a plain step yields its effects and status") {
  using hosted::Payload;
  hosted::Effects effects;
  CHECK_FALSE(read_plain_step(plain_answer, 2, 2, effects));  // too few nodes
  CHECK_FALSE(read_plain_step(plain_answer, 3, 1, effects));  // too few records
  const auto step = read_plain_step(plain_answer, 3, 2, effects);
  REQUIRE(step);
  const hosted::Effects expected{Send<Payload>{NodeId(3), {"a", R"({"b":[-10,null,{"c":"}"}]})"}},
                                 SetTimer<hosted::Timer>{{"t"}, TimerEpoch(), Instant(70)},
                                 CancelTimer<hosted::Timer>{{"u"}},
                                 Persist<Payload>{{Payload{"p"}}},
                                 Notify<Payload>{{"n"}},
                                 Answer<Payload>{RequestId(9), {"r", R"({"ok":true})"}}};
  CHECK((effects == expected));
  CHECK((step->role == "leader" && step->state == "x=1"));
  CHECK((step->term == 4 && step->commit == 5 && step->released == 2u));
  CHECK(
      (step->has_liveness && step->unsettled_rule == "live" && step->unsettled_text == "not yet"));
}

TEST_CASE("a plain step is JSON that the general reader would spell the same") {
  for (std::size_t at = 0; at <= plain_answer.size(); ++at) {
    for (const char* text :
         {"", " ", "0", "-", ".", ",", ":", "\"", "\\n", "\t", "\xff", "[", "]", "{", "}"}) {
      for (const std::size_t removed : {0u, 1u, 1000u}) {
        const std::string line = std::string(plain_answer).replace(at, removed, text);
        hosted::Effects effects(1);
        if (read_plain_step(line, 3, 2, effects)) {
          REQUIRE(hosted::JsonTree::parse(line).value_or(hosted::JsonTree()).dump() == line);
        } else {
          REQUIRE(effects.size() == 1);
        }
      }
    }
  }
}

}  // namespace
}  // namespace lockstep::child
