#include "sim/scenario/topology/reading.hpp"

#include <filesystem>
#include <utility>

#include "sim/scenario/key.hpp"
#include "sim/scenario/read_files.hpp"
#include "sim/scenario/topology/graph_file.hpp"

namespace lockstep::sim {
namespace {

// Of the file that was read last: a scenario is read more than once, and a sweep reads one a point.
Graph graph_of_file(const std::string& path, std::uint32_t nodes) {
  struct Kept {
    std::string path;
    std::uintmax_t size = 0;
    std::filesystem::file_time_type changed;
    std::uint32_t nodes = 0;
    bool operator==(const Kept&) const = default;
  };
  static thread_local std::pair<Kept, Graph> kept;
  std::error_code error;
  const Kept wanted{path, std::filesystem::file_size(path, error),
                    std::filesystem::last_write_time(path, error), nodes};
  if (!(kept.first == wanted)) {
    kept.second = read_graph(path, nodes);
    kept.first = wanted;
  }
  return kept.second;
}

}  // namespace

Topology read_topology(Reader topology, std::uint32_t nodes) {
  Topology read;
  if (const auto shape = key::take(topology, "shape", "name",
                                   {"`complete`, `ring`, `grid`, `tree`, `random_regular`, "
                                    "`erdos_renyi`, `barabasi_albert`, `watts_strogatz` or `file`. "
                                    "Random shapes are generated from the seed.",
                                    "complete graph"}))
    read.shape = static_cast<Topology::Shape>(shape->choice(shape_names()));
  key::read(topology, "degree", key::Integer{0, 1'000'000}, read.degree,
            "The children per node in a `tree`, the links per node in `random_regular`, the links "
            "of each new node in `barabasi_albert`, and the nearest neighbours on the ring in "
            "`watts_strogatz`.");
  key::read(
      topology, "chance", key::ratio, read.chance,
      "The probability of each link in `erdos_renyi`, and of rewiring a link in `watts_strogatz`.");
  if (const auto path =
          key::take(topology, "path", "path",
                    "The [graph file](reference/scenarios.md#graph-files) of the shape `file`.")) {
    read.path = path->string();
    if (read.shape == Topology::Shape::file) {
      read.path = find_file(*path);
      try {
        (void)graph_of_file(read.path, nodes);
      } catch (const GraphError& error) {
        path->fail(read.path + ": " + error.what());
      }
    }
  }
  topology.finish();
  if (const std::string why = refusal(read, nodes); !why.empty()) topology.fail(why);
  return read;
}

Graph graph_of(const Topology& topology, std::uint32_t nodes, std::uint64_t seed) {
  return topology.shape == Topology::Shape::file ? graph_of_file(topology.path, nodes)
                                                 : make_graph(topology, nodes, seed);
}

}  // namespace lockstep::sim
