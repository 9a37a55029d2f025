#include "sim/check/isolation/dependency_graph.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace lockstep::sim::maelstrom {

std::size_t DependencyGraph::add_junction() {
  edges_.emplace_back();
  return edges_.size() - 1;
}

void DependencyGraph::add(std::size_t from, std::size_t to, Kind kind) {
  if (from != to) edges_[from].push_back({to, kind});
}

std::optional<DependencyGraph::State> DependencyGraph::follow(State from, Edge edge,
                                                              Search search) {
  if (edge.kind > search.up_to) return std::nullopt;
  if (edge.kind == Kind::onward) return 2 * edge.to + from % 2;
  if (edge.kind == Kind::ww && !search.rw_after_ww) return 2 * edge.to + 1;
  if (edge.kind != Kind::rw || search.adjacent_rw) return 2 * edge.to;
  return from % 2 == 0 ? std::optional(2 * edge.to + 1) : std::nullopt;
}

std::vector<DependencyGraph::State> DependencyGraph::successors(State state, Search search) const {
  std::vector<State> all;
  for (const Edge& edge : edges_[state / 2]) {
    if (const auto next = follow(state, edge, search)) all.push_back(*next);
  }
  return all;
}

// A depth-first search with its own stack, because paths can be as long as the history.
std::optional<DependencyGraph::State> DependencyGraph::state_on_a_cycle(Search search) const {
  std::vector<bool> visited(2 * edges_.size()), on_path(2 * edges_.size());
  std::vector<std::pair<State, std::size_t>> path;  // with the index of the next edge
  for (State root = 0; root < 2 * transactions_; root += 2) {
    if (!visited[root]) path.emplace_back(root, 0);
    while (!path.empty()) {
      const State state = path.back().first;
      const std::size_t index = path.back().second++;
      visited[state] = true;
      on_path[state] = index < edges_[state / 2].size();
      if (!on_path[state]) {
        path.pop_back();
      } else if (const auto next = follow(state, edges_[state / 2][index], search)) {
        if (!visited[*next]) path.emplace_back(*next, 0);
        if (!on_path[*next]) continue;
        while (path.back().first / 2 >= transactions_) path.pop_back();
        return path.back().first;
      }
    }
  }
  return std::nullopt;
}

std::vector<DependencyGraph::Edge> DependencyGraph::find_cycle(Search search) const {
  const auto start = state_on_a_cycle(search);
  if (!start) return {};
  // A breadth-first search in which junctions add nothing to the length.
  std::vector<std::optional<std::pair<State, Kind>>> came_from(2 * edges_.size());
  for (std::deque<State> queue{*start}; !came_from[*start];) {
    const State state = queue.front();
    queue.pop_front();
    for (const Edge& edge : edges_[state / 2]) {
      const auto next = follow(state, edge, search);
      if (!next || came_from[*next]) continue;
      came_from[*next] =
          edge.kind == Kind::onward ? *came_from[state] : std::pair(state, edge.kind);
      if (edge.to < transactions_)
        queue.push_back(*next);
      else
        queue.push_front(*next);
    }
  }
  std::vector<Edge> cycle;
  for (State state = *start; cycle.empty() || state != *start; state = came_from[state]->first)
    cycle.push_back({state / 2, came_from[state]->second});
  std::reverse(cycle.begin(), cycle.end());
  return cycle;
}

}  // namespace lockstep::sim::maelstrom
