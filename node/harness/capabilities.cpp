#include "node/harness/capabilities.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.hpp"
#include "node/config/keys.hpp"
#include "sim/real/limits.hpp"

namespace lockstep::processes {
namespace {

[[noreturn]] void refuse(const sim::Scenario& scenario, const std::string& path,
                         const std::string& reason) {
  real::refuse_key(scenario, path, reason, real::Backend::lockstepd);
}

void check_config(const sim::Scenario& scenario, const Protocol& protocol) {
  for (const auto& [key, text] : protocol.settings()) {
    const node::Key* known = node::find_key(key);
    if (known == nullptr)
      refuse(scenario, protocol.path_of(key),
             fmt::format("lockstepd has no key {}; leave it out", key));
    node::Config config;
    node::Errors errors;
    node::Value value;
    value.text = text;
    value.path = key;
    known->set(config, value, errors);
    if (errors.count() > 0) refuse(scenario, protocol.path_of(key), errors.text());
  }
}

void check_assertions(const sim::Scenario& scenario, const Protocol& protocol) {
  const std::string& rule = scenario.expect.violates;
  if (!rule.empty() && rule != "recovery" && !protocol.rules().contains(rule))
    refuse(
        scenario, "expect.violates",
        "'" + rule + "' cannot be observed from outside a node; run the scenario in the simulator");
  const sim::RunClaims& claims = scenario.expect.claims;
  if ((!claims.states.empty() && !protocol.fields()) || !claims.messages.empty() ||
      (!claims.answers.empty() && !protocol.judges_answers()) || !claims.unseen.empty() ||
      claims.recovers_each_within)
    refuse(scenario, "expect",
           "states, never, messages, answers and recovers_each_within cannot be checked from "
           "outside a node; leave them out");
}

}  // namespace

void require_possible(const sim::Scenario& scenario) {
  const auto protocol = protocol_of(scenario);
  check(protocol != nullptr, "lockstepd has the scenario's protocol");
  real::require_possible(scenario, 1, real::Backend::lockstepd);
  check_config(scenario, *protocol);
  for (const auto& [path, why] : protocol->obstacles())
    refuse(scenario, path, why + "; leave it out");
  check_assertions(scenario, *protocol);
}

std::vector<std::string> differences(const sim::Scenario& scenario) {
  using Shape = sim::Latency::Shape;
  std::vector<std::string> list;
  const sim::Latency& latency = scenario.network.latency;
  if (latency.shape == Shape::lognormal ||
      (latency.shape == Shape::uniform && latency.low != latency.high))
    list.push_back(
        fmt::format("network.latency: {} between nodes (fixed); between clients and nodes, chosen "
                    "randomly for each message",
                    to_text(delay_between_nodes(latency))));
  real::add_differences(scenario, real::Backend::lockstepd, list);
  if (!scenario.expect.claims.states.empty())
    list.emplace_back("expect.states: checked against the status that nodes report every 50 ms");
  const auto own = protocol_of(scenario)->differences();
  list.insert(list.end(), own.begin(), own.end());
  return list;
}

sim::RunClaims real_claims(sim::RunClaims claims, const Protocol& protocol,
                           const std::vector<sim::HistoryOperation>& history) {
  const Names unmeasured = protocol.unmeasured();
  std::erase_if(claims.figures, [&](const auto& one) { return unmeasured.contains(one.first); });
  for (sim::AnswerClaim& claim : claims.answers) {
    const auto asked = std::find_if(history.begin(), history.end(), [&](const auto& one) {
      return one.client == claim.client && one.invoked >= claim.at;
    });
    if (asked != history.end()) claim.at = asked->invoked;
  }
  return claims;
}

Duration delay_between_nodes(const sim::Latency& latency) {
  return latency.shape == sim::Latency::Shape::uniform ? (latency.low + latency.high) / 2
                                                       : latency.low;
}

}  // namespace lockstep::processes
