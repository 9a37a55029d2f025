#include "sim/check/isolation/order_solver.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::sim::maelstrom {

namespace {

constexpr std::uint64_t steps_per_choice = 50;  // relative to following one edge

void mention_vertex(OrderSolver::Vertices& vertices, std::size_t vertex) {
  constexpr std::size_t most_vertices = 24;
  if (vertices.size() < most_vertices) vertices.insert(vertex);
}

}  // namespace

bool OrderSolver::holds(WriteOrder order) const {
  const auto edges = edges_of_(order);
  return std::all_of(edges.begin(), edges.end(), [&](const AcyclicGraph::Edge& edge) {
    return graph_.position(edge.from) < graph_.position(edge.to);
  });
}

void OrderSolver::guess(WriteOrder order) {
  check(!labels_.contains(order) && !labels_.contains(order.reversed()), "the pair is unordered");
  const Label label = next_label_;
  auto conflict = choose(order, {{label}, {}});
  if (!conflict) return;
  conflict->guesses.erase(label);
  backtrack(choose(order.reversed(), *conflict));
}

void OrderSolver::forbid(const std::vector<WriteOrder>& orders, std::size_t cause) {
  const auto is_reversed = [&](WriteOrder order) { return labels_.contains(order.reversed()); };
  if (std::any_of(orders.begin(), orders.end(), is_reversed)) return;
  for (const WriteOrder& order : orders) {
    if (!labels_.contains(order)) guess(order.reversed());
    if (contradiction_ || is_reversed(order)) return;
  }
  Reason conflict{{}, {cause}};
  for (const WriteOrder& order : orders) {
    if (!labels_.contains(order)) return;  // backtracking has undone it
    merge(conflict, choices_.at(labels_.at(order)).reason);
  }
  backtrack(std::move(conflict));
}

std::optional<OrderSolver::Reason> OrderSolver::choose(WriteOrder order, const Reason& reason) {
  steps_ += steps_per_choice + reason.guesses.size();
  const Label label = labels_[order] = next_label_++;
  choices_[label] = {order, reason};
  for (const AcyclicGraph::Edge& edge : edges_of_(order)) {
    const auto path = graph_.try_add({edge.from, edge.to, label});
    if (path.empty()) continue;
    Reason conflict{{}, {edge.from, edge.to}};
    merge(conflict, reason);
    for (const AcyclicGraph::Edge& step : path) {
      mention_vertex(conflict.vertices, step.to);
      if (step.label != 0) merge(conflict, choices_.at(step.label).reason);
    }
    undo(label);
    return conflict;
  }
  for (const Label guessed : reason.guesses) choices_.at(guessed).dependents.push_back(label);
  return std::nullopt;
}

void OrderSolver::backtrack(std::optional<Reason> conflict) {
  while (conflict && !conflict->guesses.empty()) {
    const Label latest = *conflict->guesses.rbegin();
    conflict->guesses.erase(latest);
    const Choice wrong = choices_.at(latest);
    for (const Label dependent : wrong.dependents) undo(dependent);
    conflict = choose(wrong.order.reversed(), *conflict);
  }
  if (conflict) contradiction_ = conflict->vertices;
}

void OrderSolver::undo(Label label) {
  const auto choice = choices_.find(label);
  if (choice == choices_.end()) return;
  for (const AcyclicGraph::Edge& edge : edges_of_(choice->second.order))
    graph_.remove({edge.from, edge.to, label});
  labels_.erase(choice->second.order);
  choices_.erase(choice);
}

void OrderSolver::merge(Reason& into, const Reason& other) {
  steps_ += other.guesses.size() + other.vertices.size();
  into.guesses.insert(other.guesses.begin(), other.guesses.end());
  for (const std::size_t vertex : other.vertices) mention_vertex(into.vertices, vertex);
}

}  // namespace lockstep::sim::maelstrom
