#include "sim/check/isolation/acyclic_graph.hpp"

#include <set>
#include <utility>

#include "core/base/check.hpp"

namespace lockstep::sim::maelstrom {

AcyclicGraph::AcyclicGraph(const std::vector<std::int64_t>& priorities,
                           const std::vector<Edge>& edges)
    : edges_(priorities.size()), positions_(priorities.size()), visits_(priorities.size()) {
  std::vector<std::size_t> incoming(priorities.size());
  for (const Edge& edge : edges) {
    edges_[edge.from].push_back(edge);
    ++incoming[edge.to];
  }
  std::set<std::pair<std::int64_t, std::size_t>> ready;
  for (std::size_t vertex = 0; vertex < incoming.size(); ++vertex) {
    if (incoming[vertex] == 0) ready.emplace(priorities[vertex], vertex);
  }
  while (!ready.empty()) {
    const std::size_t vertex = ready.begin()->second;
    ready.erase(ready.begin());
    positions_[vertex] = order_.size();
    order_.push_back(vertex);
    for (const Edge& edge : edges_[vertex]) {
      if (--incoming[edge.to] == 0) ready.emplace(priorities[edge.to], edge.to);
    }
  }
  check(order_.size() == priorities.size(), "the first edges have no cycle");
}

std::vector<AcyclicGraph::Edge> AcyclicGraph::try_add(Edge edge) {
  check(edge.from != edge.to, "an edge connects two vertices");
  if (positions_[edge.from] > positions_[edge.to]) {
    if (finds_path(edge.to, edge.from)) {
      std::vector<Edge> path{visits_[edge.from].by};
      while (path.back().from != edge.to) path.push_back(visits_[path.back().from].by);
      return path;
    }
    move_visited_to_end(positions_[edge.to], positions_[edge.from]);
  }
  edges_[edge.from].push_back(edge);
  return {};
}

// A breadth-first search in rounds. Each round allows one more labelled edge.
bool AcyclicGraph::finds_path(std::size_t from, std::size_t to) {
  ++search_;
  for (std::vector<Edge> round{{from, from}}, next; !round.empty();
       round = std::exchange(next, {})) {
    for (std::size_t index = 0; index < round.size(); ++index) {
      const std::size_t vertex = round[index].to;
      if (visited(vertex)) continue;
      visits_[vertex] = {search_, round[index]};
      if (vertex == to) return true;
      steps_ += edges_[vertex].size();
      for (const Edge& edge : edges_[vertex]) {
        if (positions_[edge.to] <= positions_[to]) (edge.label == 0 ? round : next).push_back(edge);
      }
    }
  }
  return false;
}

void AcyclicGraph::move_visited_to_end(std::size_t first, std::size_t last) {
  std::vector<std::size_t> moved;
  std::size_t free = first;
  const auto place = [&](std::size_t vertex) {
    positions_[vertex] = free;
    order_[free++] = vertex;
  };
  for (std::size_t index = first; index <= last; ++index) {
    if (visited(order_[index]))
      moved.push_back(order_[index]);
    else
      place(order_[index]);
  }
  for (const std::size_t vertex : moved) place(vertex);
  steps_ += 1 + (last - first) / 8;  // moving a vertex is much cheaper than following an edge
}

}  // namespace lockstep::sim::maelstrom
