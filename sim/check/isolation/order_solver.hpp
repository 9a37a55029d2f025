// Chooses the order of pairs of writes so that a graph stays free of cycles.
//
// Each order of a pair adds edges. When neither order fits, the solver reverses the latest guess
// that the two cycles depend on, and keeps all unrelated guesses (Ginsberg's dynamic backtracking,
// 1993). Independent parts of a long history therefore do not multiply each other's cost.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/check/isolation/acyclic_graph.hpp"

namespace lockstep::sim::maelstrom {

// The transaction `first` writes the key before the transaction `second` does.
struct WriteOrder {
  std::size_t first = 0, second = 0, key = 0;
  [[nodiscard]] WriteOrder reversed() const { return {second, first, key}; }
  friend auto operator<=>(const WriteOrder&, const WriteOrder&) = default;
};

class OrderSolver {
 public:
  using EdgesOf = std::function<std::vector<AcyclicGraph::Edge>(WriteOrder)>;
  using Vertices = std::set<std::size_t>;

  OrderSolver(AcyclicGraph graph, EdgesOf edges_of)
      : graph_(std::move(graph)), edges_of_(std::move(edges_of)) {}

  // Whether the graph's current order agrees with all edges of this order.
  [[nodiscard]] bool holds(WriteOrder order) const;

  // Each of these two calls may undo earlier calls. A caller that repeats them for all unmet
  // constraints reaches either a solution or a contradiction.
  // Chooses this order, or else the reverse. REQUIRES: neither of the two is chosen.
  void guess(WriteOrder order);
  // Reverses one of the orders. `cause` is a vertex to mention in a contradiction.
  void forbid(const std::vector<WriteOrder>& orders, std::size_t cause);

  // Once there is proof that no solution exists: some of the vertices in that proof.
  [[nodiscard]] const std::optional<Vertices>& contradiction() const { return contradiction_; }
  [[nodiscard]] const AcyclicGraph& graph() const { return graph_; }
  [[nodiscard]] std::uint64_t steps() const { return steps_ + graph_.steps(); }

 private:
  using Label = std::size_t;  // names a choice and its edges; later choices have higher labels
  struct Reason {
    std::set<Label> guesses;
    Vertices vertices;
  };
  struct Choice {
    WriteOrder order;
    Reason reason;                       // a guess is its own reason
    std::vector<Label> dependents = {};  // choices whose reason has this guess; some may be undone
  };

  // Returns why the order does not fit, if it does not.
  std::optional<Reason> choose(WriteOrder order, const Reason& reason);
  void backtrack(std::optional<Reason> conflict);
  void undo(Label label);
  void merge(Reason& into, const Reason& other);

  AcyclicGraph graph_;
  EdgesOf edges_of_;
  std::map<Label, Choice> choices_;
  std::map<WriteOrder, Label> labels_;
  Label next_label_ = 1;
  std::optional<Vertices> contradiction_;
  std::uint64_t steps_ = 0;
};

}  // namespace lockstep::sim::maelstrom
