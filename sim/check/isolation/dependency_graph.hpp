// The dependencies between transactions, and the search for cycles of certain kinds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace lockstep::sim::maelstrom {

class DependencyGraph {
 public:
  // The later transaction overwrites a write, reads a write, overwrites a value that was read,
  // comes from the same client, or starts after the reply. `onward` edges leave junctions.
  enum class Kind : std::uint8_t { onward, ww, wr, rw, session, real_time };
  struct Edge {
    std::size_t to = 0;
    Kind kind = Kind::onward;
  };
  struct Search {
    Kind up_to = Kind::ww;    // later kinds are ignored
    bool adjacent_rw = true;  // whether one rw edge may follow another
    bool rw_after_ww = true;  // whether an rw edge may follow a ww edge
  };

  explicit DependencyGraph(std::size_t transactions) : edges_(transactions) {}

  // A vertex that is no transaction. It connects N transactions with M others by N + M edges.
  [[nodiscard]] std::size_t add_junction();
  // Ignores an edge from a vertex to itself.
  void add(std::size_t from, std::size_t to, Kind kind);

  // The edges of a short cycle, without junctions; empty if there is none. Takes linear time.
  [[nodiscard]] std::vector<Edge> find_cycle(Search search) const;

  // A vertex and whether an rw edge must not come next, as 2 * vertex + flag. The cycles of a
  // search are the cycles among the states.
  using State = std::size_t;
  [[nodiscard]] std::size_t states() const { return 2 * edges_.size(); }
  [[nodiscard]] std::vector<State> successors(State state, Search search) const;

 private:
  [[nodiscard]] static std::optional<State> follow(State from, Edge edge, Search search);
  [[nodiscard]] std::optional<State> state_on_a_cycle(Search search) const;

  std::vector<std::vector<Edge>> edges_;
  std::size_t transactions_ = edges_.size();
};

}  // namespace lockstep::sim::maelstrom
