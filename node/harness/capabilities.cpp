#include "node/harness/capabilities.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "node/config/keys.hpp"
#include "node/harness/faults.hpp"
#include "node/harness/protocols/protocol.hpp"
#include "sim/scenario/document.hpp"

namespace lockstep::processes {
namespace {

constexpr std::uint32_t most_nodes = 15;
constexpr std::uint64_t fast_enough = 1'000'000'000;  // bits a second

struct Refusal {
  const sim::Scenario& scenario;
  [[noreturn]] void operator()(const std::string& path, const std::string& why) const {
    throw sim::ScenarioError(scenario.file, {}, path, "real processes cannot do this: " + why);
  }
};

void look_at_network(const sim::Network& network, const Refusal& refuse) {
  using Shape = sim::Latency::Shape;
  if (!network.platform.empty())
    refuse("network.platform",
           "all nodes run on this machine, so a platform file does not apply; leave it out");
  if (network.latency.shape == Shape::exponential)
    refuse("network.latency",
           "links between real nodes have a fixed delay; use a constant, uniform or lognormal "
           "latency");
  if (network.bandwidth && *network.bandwidth < fast_enough)
    refuse("network.bandwidth",
           "the loopback interface cannot be limited to less than 1 Gbps; leave it out");
  if (!network.reorder.never())
    refuse("network.reorder",
           "nodes communicate over TCP, which does not reorder messages; leave it out");
  if (network.duplicate_by > Duration(0))
    refuse("network.duplicate_by",
           "a duplicate is always sent right after the original; leave it out");
}

void look_at_faults(const sim::Scenario& scenario, const Refusal& refuse) {
  for (std::size_t i = 0; i < scenario.faults.size(); ++i) {
    const sim::FaultAction& action = scenario.faults[i].action;
    if (scenario.faults[i].when == sim::Fault::When::event)
      refuse(fmt::format("faults[{}]", i),
             "a fault cannot be triggered by a step inside a real node; give it a time with 'at'");
    if (const std::string why = real_fault(action).why_not; !why.empty())
      refuse(fmt::format("faults[{}].{}", i, sim::key_of(action)), why + "; leave it out");
  }
}

void look_at_config(const Protocol& protocol, const Refusal& refuse) {
  for (const auto& [key, text] : protocol.settings()) {
    const node::Key* known = node::find_key(key);
    if (known == nullptr)
      refuse(protocol.path_of(key), fmt::format("lockstepd has no key {}; leave it out", key));
    node::Config config;
    node::Errors errors;
    node::Value value;
    value.text = text;
    value.path = key;
    known->set(config, value, errors);
    if (errors.count() > 0) refuse(protocol.path_of(key), errors.text());
  }
}

void look_at_claims(const sim::Expect& expect, const Protocol& protocol, const Refusal& refuse) {
  static const Names of_the_world{"", "recovery"};
  if (!of_the_world.contains(expect.violates) && !protocol.rules().contains(expect.violates))
    refuse("expect.violates",
           "'" + expect.violates +
               "' cannot be observed from outside a node; run the scenario in the simulator");
  const sim::RunClaims& claims = expect.claims;
  if ((!claims.states.empty() && !protocol.fields()) || !claims.messages.empty() ||
      (!claims.answers.empty() && !protocol.judges_answers()) || !claims.unseen.empty() ||
      claims.recovers_each_within)
    refuse("expect",
           "states, never, messages, answers and recovers_each_within are checked only in the "
           "simulator; leave them out");
  if (expect.steady)
    refuse("expect.steady", "leader stability is checked only in the simulator; leave it out");
}

}  // namespace

void require_possible(const sim::Scenario& scenario) {
  const Refusal refuse{scenario};
  const auto protocol = protocol_of(scenario);
  if (!protocol) {
    std::string names = fmt::format("{}", fmt::join(protocol_names(), ", "));
    names.replace(names.rfind(", "), 2, " and ");
    refuse("protocol", "lockstepd supports only " + names + "; run it in the simulator");
  }
  if (scenario.nodes > most_nodes)
    refuse("nodes", fmt::format("{} nodes are too many for one machine; use at most {}",
                                scenario.nodes, most_nodes));
  if (scenario.disk.lies)
    refuse("disk.lies",
           "nodes use this machine's disk, and killing a process loses no written data");
  if (scenario.spare_majority)
    refuse("budget", "the fault budget is enforced only in the simulator; leave it out");
  if (!scenario.servers.empty())
    refuse("servers", "all nodes start with the same configuration; leave it out");
  if (scenario.ties != sim::Ties::planned)
    refuse("ties", "the operating system decides the order of simultaneous steps; leave it out");
  look_at_network(scenario.network, refuse);
  look_at_faults(scenario, refuse);
  look_at_config(*protocol, refuse);
  for (const auto& [path, why] : protocol->obstacles()) refuse(path, why + "; leave it out");
  look_at_claims(scenario.expect, *protocol, refuse);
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
  if (scenario.network.regions)
    list.emplace_back(
        "network.regions: all nodes run on this machine and delay messages to emulate the regions");
  if (!scenario.expect.claims.states.empty())
    list.emplace_back("expect.states: checked against the status that nodes report every 50 ms");
  if (scenario.network.fifo)
    list.emplace_back(
        "network.ordering: preserved between nodes, but not between clients and nodes");
  if (scenario.network.bandwidth) list.emplace_back("network.bandwidth: not limited");
  if (scenario.disk.bandwidth)
    list.emplace_back("disk.bandwidth: ignored; nodes use this machine's disk");
  if (std::max(scenario.disk.latency.low, scenario.disk.latency.high) > Duration(0))
    list.emplace_back(
        "disk.latency: ignored; nodes use this machine's disk, and a crash loses no written data");
  for (const sim::Fault& fault : scenario.faults) {
    const std::string other = real_fault(fault.action).difference;
    if (!other.empty() && std::find(list.begin(), list.end(), other) == list.end())
      list.push_back(other);
  }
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
