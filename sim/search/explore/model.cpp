#include "sim/search/explore/model.hpp"

#include <algorithm>

#include "sim/scenario/document.hpp"
#include "sim/scenario/formats.hpp"
#include "sim/scenario/protocol_description.hpp"
#include "sim/search/explore/traitors.hpp"
#include "sim/world/channels.hpp"
#include "sim/world/real_nodes.hpp"

namespace lockstep::sim::explore {
namespace {

void add_initial_messages(Model& model, std::vector<PendingEvent> pending) {
  std::map<std::uint64_t, Id> in_order;
  for (PendingEvent& one : pending) {
    if (one.to >= model.scenario.nodes) continue;  // to a twin that has ended
    in_order[one.message] =
        model.nodes.add(Input{.node = one.to, .from = one.from, .event = std::move(one.event)});
  }
  for (const auto& [number, message] : in_order) {
    model.initial_messages.emplace_back(message, number);
    model.send(model.initial, message);
  }
}

void add_requests(Model& model, const DirectedWorld& world) {
  const auto add = [&](std::uint32_t node, const std::string& event) {
    return model.nodes.add(Input{.kind = Input::Kind::request, .node = node, .event = event});
  };
  for (std::uint32_t number = 1; number <= model.plan.proposals; ++number) {
    const std::string event = world.request(number, {});
    if (event.empty())
      refuse(model.scenario, "explore.proposals",
             "this protocol defines no proposals; list its requests in explore.requests");
    auto& choices = model.proposals.emplace_back();
    for (std::uint32_t n = 0; n < model.scenario.nodes; ++n) choices.push_back(add(n, event));
  }
  std::uint32_t number = Exploration::max_count;
  for (const auto& [node, verb] : model.plan.requests) {
    const std::string event = world.request(++number, verb);
    if (event.empty())
      refuse(model.scenario, "explore.requests",
             in_quotes(verb) + " is more than one request; put it into 'faults' instead");
    model.requests.push_back(add(node.value() - 1, event));
  }
}

void add_forgeries(Model& model) {
  for (const Exploration::Forgery& forgery : model.plan.forged) {
    Input input{.from = forgery.from.value() - 1, .event = forged_event(model.scenario, forgery)};
    for (; input.node < model.scenario.nodes; ++input.node) {
      if (!model.is_cut(input)) model.forged.push_back(model.nodes.add(input));
    }
  }
}

}  // namespace

Model::Model(const Scenario& explored, DirectedWorld& world)
    : scenario(explored),
      plan(plan_of(explored)),
      links(world.steps().channels().links()),
      nodes(explored, world) {
  if (const auto& definition = scenario.format->definition)
    local_delivery = definition->description().local_delivery;
  for (std::uint32_t n = 0; n < scenario.nodes; ++n) initial.nodes.push_back(nodes.add_initial(n));
  add_initial_messages(*this, world.messages());
  add_requests(*this, world);
  add_forgeries(*this);
}

void Model::send(State& state, Id message) const {
  if (is_cut(nodes.input(message))) return;
  auto& messages = state.messages;
  const auto place = std::upper_bound(messages.begin(), messages.end(), message, [&](Id a, Id b) {
    return scenario.network.fifo ? nodes.input(a).link() < nodes.input(b).link() : a < b;
  });
  const bool is_set = repeats(message);
  if (!is_set || place == messages.begin() || place[-1] != message) messages.insert(place, message);
}

}  // namespace lockstep::sim::explore
