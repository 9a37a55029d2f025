// A graph that refuses edges which would close a cycle, and keeps its vertices in topological
// order. A new edge costs time only if it points backwards in that order (Marchetti-Spaccamela,
// Nanni and Rohnert, 1996).
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace lockstep::sim::maelstrom {

class AcyclicGraph {
 public:
  struct Edge {
    std::size_t from = 0, to = 0;
    std::size_t label = 0;  // 0 for an edge that is never removed
    friend bool operator==(const Edge&, const Edge&) = default;
  };

  // Vertices with a lower priority come first, as far as the edges allow.
  // REQUIRES: the edges have no cycle.
  AcyclicGraph(const std::vector<std::int64_t>& priorities, const std::vector<Edge>& edges);

  // Returns no edges if the edge was added. Otherwise returns a path from `to` to `from`, in
  // reverse, with as few labelled edges as possible. REQUIRES: from != to.
  [[nodiscard]] std::vector<Edge> try_add(Edge edge);
  void remove(Edge edge) { std::erase(edges_[edge.from], edge); }

  [[nodiscard]] std::size_t position(std::size_t vertex) const { return positions_[vertex]; }
  [[nodiscard]] std::uint64_t steps() const { return steps_; }  // the work done by try_add()

 private:
  struct Visit {
    std::uint64_t search = 0;
    Edge by;
  };
  bool finds_path(std::size_t from, std::size_t to);
  void move_visited_to_end(std::size_t first, std::size_t last);
  [[nodiscard]] bool visited(std::size_t vertex) const { return visits_[vertex].search == search_; }

  std::vector<std::vector<Edge>> edges_;
  std::vector<std::size_t> order_, positions_;  // order_[positions_[vertex]] == vertex
  std::vector<Visit> visits_;
  std::uint64_t search_ = 0, steps_ = 0;
};

}  // namespace lockstep::sim::maelstrom
