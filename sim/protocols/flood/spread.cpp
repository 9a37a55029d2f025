#include "sim/protocols/flood/spread.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace lockstep::sim {

// Among more peers, the bookkeeping would slow down the sweeps and benchmarks of single floods.
FloodWatchWithSpread::FloodWatchWithSpread(const Scenario& scenario, const FloodPlan& plan)
    : FloodWatch(scenario, plan),
      follows_searches_(scenario.nodes >= 10 && scenario.nodes <= 500 &&
                        plan.setup.orders.size() < 10 &&
                        std::ranges::none_of(plan.setup.orders, &FloodOrder::is_generated)),
      nodes_(scenario.nodes) {}

std::string FloodWatchWithSpread::take_news() {
  return FloodWatch::take_news() + std::exchange(line_, {});
}

void FloodWatchWithSpread::follow(NodeId node, const Event<Alphabet>& event,
                                  const Effects<Alphabet>& effects) {
  line_.clear();
  auto& open = searches_[node];
  if (std::holds_alternative<Started<flood::Record>>(event)) open.clear();
  if (const auto* order = std::get_if<Requested<flood::Request>>(&event)) {
    if (const auto* search = std::get_if<flood::Search>(&order->request))
      open[order->id] = {search->text};
  }
  if (const auto* in = std::get_if<Received<flood::Message>>(&event)) {
    if (const auto* query = std::get_if<flood::Query>(&in->message)) received(node, *query);
  }
  for (const auto& effect : effects) {
    const auto* send = std::get_if<Send<flood::Message>>(&effect);
    const auto* query = send != nullptr ? std::get_if<flood::Query>(&send->message) : nullptr;
    if (query != nullptr && query->hops == 0) {
      // A peer's concurrent searches for one text cannot be told apart, and are not followed.
      const auto has_text = [&](const auto& one) { return one.second.text == query->text; };
      if (std::ranges::count_if(open, has_text) == 1)
        owners_.try_emplace(query->id, node, std::ranges::find_if(open, has_text)->first);
    }
    const auto* answer = std::get_if<Answer<flood::Reply>>(&effect);
    if (answer == nullptr) continue;
    const auto search = open.extract(answer->id);
    if (!search || search.mapped().peers.empty()) continue;
    const Reach& reach = search.mapped();
    line_ += fmt::format("; {} queries have reached {} of {} peers ({} by hop)", reach.queries,
                         reach.peers.size(), nodes_ - 1, fmt::join(reach.new_by_hop, " + "));
  }
}

void FloodWatchWithSpread::received(NodeId node, const flood::Query& query) {
  const auto owner = owners_.find(query.id);
  if (owner == owners_.end()) return;
  const auto [asker, request] = owner->second;
  const auto search = searches_[asker].find(request);
  if (search == searches_[asker].end()) return;
  Reach& reach = search->second;
  ++reach.queries;
  if (node == asker || !reach.peers.insert(node).second) return;
  reach.new_by_hop.resize(std::max(reach.new_by_hop.size(), std::size_t{query.hops} + 1));
  ++reach.new_by_hop[query.hops];
}

}  // namespace lockstep::sim
