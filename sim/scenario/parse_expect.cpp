#include <algorithm>

#include "sim/scenario/claims/parse.hpp"
#include "sim/scenario/ignored_rules.hpp"
#include "sim/scenario/parse_parts.hpp"
#include "sim/scenario/program_files.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/scenario/rounds.hpp"

namespace lockstep::sim {
namespace {

void read_ignored(const Value& list, const ProtocolFormat& format, Expect& expect) {
  for (const Value& item : list.items()) {
    const std::string rule = item.string();
    if (const std::string why = why_not_ignorable(format, rule); !why.empty()) item.fail(why);
    if (rule == expect.violates)
      item.fail("'violates' expects a violation of this rule; remove one of the two");
    if (rule == "linearizability") expect.linearizable = false;
  }
}

}  // namespace

Expect read_expect(Reader reader, const Scenario& scenario, const ParseContext& context) {
  Expect expect;
  const auto& rules = context.format.rules;
  // The operations of a service may also be requests in `faults`.
  const bool has_history = context.clients > 0 || hosted::service_of(context.format) != nullptr;
  if (const auto linearizable = reader.take("linearizable")) {
    expect.linearizable = linearizable->boolean();
    if (!context.format.has_clients) {
      linearizable->fail_at_key("the protocol " + context.format.name +
                                " has no clients, so there is no history; leave the key out");
    }
    if (std::find(rules.begin(), rules.end(), "linearizability") == rules.end()) {
      linearizable->fail_at_key("the protocol " + context.format.name +
                                " has no registers to read; leave the key out");
    }
    if (*expect.linearizable && !has_history)
      linearizable->fail_at_key(
          "there are no clients, so there is no history to check; set workload.clients");
  }
  if (const auto within = reader.take("recovers_within"))
    expect.recovers_within = within->positive_duration();
  if (const auto steady = reader.take("steady")) {
    expect.steady = steady->boolean();
    if (std::find(rules.begin(), rules.end(), "steady leader") == rules.end())
      steady->fail_at_key("the protocol " + context.format.name +
                          " has no such invariant; leave the key out");
    if (expect.steady && !expect.recovers_within)
      steady->fail("'steady' is checked only after the recovery deadline; add 'recovers_within'");
  }
  if (const auto strict = reader.take("strict")) expect.strict = strict->boolean();
  if (const auto sometimes = reader.take("sometimes")) {
    for (const Value& item : sometimes->items())
      expect.sometimes.push_back(context.format.witnesses[item.choice(context.format.witnesses)]);
  }
  if (const auto violates = reader.take("violates")) {
    expect.violates = context.format.rules[violates->choice(context.format.rules)];
    if (expect.violates == "linearizability" && expect.linearizable == false)
      violates->fail(
          "a linearizability violation is expected, but 'linearizable' turns that check off; "
          "remove one of the two");
    if (expect.violates == "linearizability" && !has_history)
      violates->fail("there are no clients, so there is no history to check; set workload.clients");
    // The final reads of whole programs check recovery without a bound.
    if (expect.violates == "recovery" && !expect.recovers_within && !runs_programs(context.format))
      violates->fail("recovery is checked only with 'recovers_within'; add it");
    const bool checks_progress = scenario.byzantine && scenario.byzantine->calm.progress_within;
    if (expect.violates == "progress" && context.format.byzantine && !checks_progress &&
        !expect.recovers_within)
      violates->fail("progress is checked only with 'calm.progress_within'; add it");
    const bool quiet =
        expect.violates == "steady leader" || expect.violates == "follower left behind";
    if (quiet && !expect.steady)
      violates->fail("this invariant is checked only with 'steady'; add it");
  }
  if (const auto allowed = reader.take("may_violate")) {
    for (const Value& item : allowed->items())
      expect.may_violate.push_back(rules[item.choice(rules)]);
  }
  if (const auto ignored = reader.take("ignore")) read_ignored(*ignored, context.format, expect);
  expect.claims = read_run_claims(reader, scenario, context);
  (void)reader.take("sweep");  // read when the points are known
  reader.finish();
  return expect;
}

}  // namespace lockstep::sim
