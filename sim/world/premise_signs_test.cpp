#include "sim/world/premise_signs.hpp"

#include <doctest/doctest.h>

#include <cmath>

#include "sim/check/history.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/world/check_list.hpp"

namespace lockstep::sim {
namespace {

ProtocolFormat format_with_premises() {
  using enum RuleKind;
  ProtocolFormat format;
  add_rules(format, {{"one leader", safety, "s", {"leader", {"leaders"}, true, "elect one"}},
                     {"no sale twice", safety, "s", {"sale", {"sell"}, false, "sell"}},
                     {"moves end", liveness, "s", {"move", {"moved"}}, RuleTiming::quiet},
                     {"without signs", safety, "s", {}},
                     general_rule("recovery")});
  return format;
}

std::string listed_with(const PremiseSigns& signs) {
  const ProtocolFormat format = format_with_premises();
  CheckList checks;
  for (const std::string& rule : format.rules) checks.judged(rule);
  require_premises(format, signs, checks);
  return checks.text();
}

TEST_CASE("the names of the rules follow from the table") {
  ProtocolFormat format = format_with_premises();
  add_rules(format, {{"one leader", RuleKind::safety, "another sentence", {}}});
  CHECK(format.rules == std::vector<std::string>{"one leader", "no sale twice", "moves end",
                                                 "without signs", "recovery"});
  CHECK(format.liveness_rules == std::vector<std::string>{"moves end"});
  CHECK(find_rule(format, "one leader")->sentence == "s");
  CHECK(find_rule(format, "agreement") == nullptr);  // the protocol is not Byzantine
}

TEST_CASE("a rule counts as checked only if its premise occurred") {
  PremiseSigns signs;
  signs.add_metrics({{"leaders", 0}, {"moved", std::nan("")}});
  CHECK(listed_with(signs) ==
        "checked: recovery\n"
        "warning: there was no leader, so 'one leader' was not checked; elect one\n");

  signs.add_metrics({{"leaders", 1}});
  HistoryOperation sale;
  sale.verb = "sell";
  sale.outcome = HistoryOperation::Outcome::failed;
  signs.add_operations({sale});
  CHECK(listed_with(signs) ==
        "checked: one leader, recovery\n"
        "warning: there was no sale, so 'no sale twice' was not checked; sell\n");

  sale.outcome = HistoryOperation::Outcome::ok;
  signs.add_operations({sale});
  signs.add("moved");
  CHECK(listed_with(signs) == "checked: moves end, no sale twice, one leader, recovery\n");
}

}  // namespace
}  // namespace lockstep::sim
