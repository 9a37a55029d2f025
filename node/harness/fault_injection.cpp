#include "node/harness/fault_injection.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "node/harness/capabilities.hpp"

namespace lockstep::processes {
namespace {

std::string ratio_text(Ratio ratio) {
  return fmt::format("{}/{}", ratio.numerator, ratio.denominator);
}

// Calls `tell` with what is wanted and was not told so, and with {} for what was told and is not
// wanted any more.
template <class Key, class Value, class Tell>
void tell_changes(const std::map<Key, Value>& wanted, const std::map<Key, Value>& told,
                  const Tell& tell) {
  for (const auto& [key, value] : told) {
    if (!wanted.contains(key)) tell(key, Value{});
  }
  for (const auto& [key, value] : wanted) {
    const auto known = told.find(key);
    if (known == told.end() || known->second != value) tell(key, value);
  }
}

sim::Layout layout_without_base_latency(sim::Scenario scenario) {
  scenario.network.latency = {sim::Latency::Shape::constant, Duration(), Duration(), 0};
  return sim::Layout(scenario);
}

}  // namespace

FaultInjection::FaultInjection(const sim::Scenario& scenario)
    : usual_{.cut = false,
             .delay = delay_between_nodes(scenario.network.latency),
             .drop = scenario.network.loss,
             .duplicate = scenario.network.duplicate},
      layout_(layout_without_base_latency(scenario)),
      wanted_(scenario.nodes),
      told_(scenario.nodes) {
  set_links(sim::Links({scenario.nodes, 0}), false);
}

// {"peer":2,"direction":"out","cut":true,…}: one direction of one peer, absent keys mean none.
std::string FaultInjection::body_of(const Key& key, const Link& link) {
  const auto [peer, outgoing] = key;
  nlohmann::ordered_json body{{"peer", peer + 1}, {"direction", outgoing ? "out" : "in"}};
  if (link.cut) body["cut"] = true;
  const std::int64_t ns = link.delay.ns();
  if (ns % 1'000'000 == 0) {
    if (ns > 0) body["delay_ms"] = ns / 1'000'000;
  } else {
    body["delay_ms"] = link.delay.milliseconds();
  }
  if (!link.drop.never()) body["drop"] = ratio_text(link.drop);
  if (!link.duplicate.never()) body["duplicate"] = ratio_text(link.duplicate);
  return body.dump();
}

void FaultInjection::set_links(const sim::Links& links, bool calm) {
  if (calm) usual_.drop = usual_.duplicate = Ratio{};
  for (Node& node : wanted_) node.links.clear();
  const auto nodes = static_cast<std::uint32_t>(wanted_.size());
  for (std::uint32_t from = 0; from < nodes; ++from) {
    for (std::uint32_t to = 0; to < nodes; ++to) {
      if (from == to) continue;
      Link out = usual_;
      out.cut = links.is_cut(from, to);
      out.delay = usual_.delay + layout_.one_way(layout_.region(from), layout_.region(to)) +
                  links.extra(from, to);
      if (out != Link{}) wanted_[from].links[{to, true}] = out;
      if (out.cut) wanted_[to].links[{from, false}].cut = true;
    }
  }
}

void FaultInjection::set(std::uint32_t node, const std::string& key, double value) {
  if (value == 0) {
    wanted_[node].values.erase(key);
  } else {
    wanted_[node].values[key] = value;
  }
}

std::vector<std::string> FaultInjection::take_untold(std::uint32_t node) {
  std::vector<std::string> bodies;
  const Node &wanted = wanted_[node], &told = told_[node];
  tell_changes(wanted.links, told.links,
               [&](const Key& key, const Link& link) { bodies.push_back(body_of(key, link)); });
  tell_changes(wanted.values, told.values, [&](const std::string& key, double value) {
    bodies.push_back(fmt::format(R"({{"{}":{}}})", key, value));
  });
  told_[node] = wanted;
  return bodies;
}

void FaultInjection::forget(std::uint32_t node) { told_[node] = {}; }

}  // namespace lockstep::processes
