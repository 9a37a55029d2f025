// Graphs as others publish them: links a line (with commas, tabs, semicolons or blanks between the
// two ends), GraphML, GEXF, Graphviz and Matrix Market; all packed by gzip or not. Links have no
// direction here, and what else a file says of them is left out.
//
// Nodes have numbers or names in a file and places 0..nodes-1 in a graph:
//  - numbers that are all below `nodes` are the places themselves;
//  - numbers from 1 to `nodes` are the places plus one;
//  - of other numbers the lowest is place 0, and so on; names have the order in which they are
//  first
//    met. Then there must be as many as places.
#pragma once

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>

#include "sim/scenario/topology/graph.hpp"

namespace lockstep::sim {

// what() is "line 3: …" where a line is to blame.
struct GraphError : std::runtime_error {
  explicit GraphError(const std::string& why) : std::runtime_error(why) {}
  GraphError(std::size_t line, const std::string& why)
      : std::runtime_error("line " + std::to_string(line) + ": " + why) {}
};

// Throws GraphError where the file cannot be read, a line of it is not understood, or its nodes are
// not those of the graph that is asked for.
[[nodiscard]] Graph read_graph(const std::string& path, std::uint32_t nodes);
[[nodiscard]] Graph graph_from(std::string text, std::uint32_t nodes);  // of such a file

}  // namespace lockstep::sim
