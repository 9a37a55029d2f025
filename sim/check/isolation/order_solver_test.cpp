#include "sim/check/isolation/order_solver.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <numeric>

#include "sim/check/maelstrom/brute_force_for_tests.hpp"

namespace lockstep::sim::maelstrom {

namespace {

// Small histories seldom need backtracking, but these dense problems do. A solution is an order of
// the vertices in which, for each pair of sets of edges, one set points forwards.
struct OrderProblem {
  static constexpr std::size_t vertices = 6;
  std::map<WriteOrder, std::vector<AcyclicGraph::Edge>> edges;
  std::vector<WriteOrder> pairs;

  explicit OrderProblem(Random& random) {
    for (std::size_t key = 3 + random.below(8); key > 0; --key) {
      const WriteOrder pair{0, 1, key};
      pairs.push_back(pair);
      for (const WriteOrder order : {pair, pair, pair.reversed(), pair.reversed()}) {
        const std::size_t from = random.below(vertices);
        edges[order].push_back({from, (from + 1 + random.below(vertices - 1)) % vertices});
      }
    }
  }

  [[nodiscard]] bool has_solution() const {
    std::vector<std::size_t> positions(vertices);
    std::iota(positions.begin(), positions.end(), 0);
    const auto holds = [&](WriteOrder order) {
      const auto& all = edges.at(order);
      return std::all_of(all.begin(), all.end(),
                         [&](auto edge) { return positions[edge.from] < positions[edge.to]; });
    };
    const auto is_met = [&](WriteOrder pair) { return holds(pair) || holds(pair.reversed()); };
    while (!std::all_of(pairs.begin(), pairs.end(), is_met)) {
      if (!std::next_permutation(positions.begin(), positions.end())) return false;
    }
    return true;
  }
};

TEST_CASE("maelstrom: brute force agrees with the solver for the order of writes") {
  const std::uint64_t count = history_count(2000);
  std::uint64_t solved = 0;
  for (std::uint64_t seed = 0; seed < count; ++seed) {
    Random random(seed);
    const OrderProblem problem(random);
    OrderSolver solver({std::vector<std::int64_t>(OrderProblem::vertices), {}},
                       [&](WriteOrder order) { return problem.edges.at(order); });
    while (!solver.contradiction()) {
      const auto unmet = std::find_if(problem.pairs.begin(), problem.pairs.end(), [&](auto pair) {
        return !solver.holds(pair) && !solver.holds(pair.reversed());
      });
      if (unmet == problem.pairs.end()) break;
      solver.guess(*unmet);
    }
    CAPTURE(seed);
    REQUIRE(solver.contradiction().has_value() != problem.has_solution());
    if (!solver.contradiction()) ++solved;
  }
  CHECK(solved >= count / 10);
  CHECK(count - solved >= count / 10);
}

}  // namespace

}  // namespace lockstep::sim::maelstrom
