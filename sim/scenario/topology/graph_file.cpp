#include "sim/scenario/topology/graph_file.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>
#include <string_view>
#include <utility>

#include "sim/scenario/packed_text.hpp"
#include "sim/scenario/topology/file_links.hpp"

namespace lockstep::sim {
namespace {

// The beginning of what is no comment in any of these kinds of files, in small letters.
std::string beginning_of(std::string_view text) {
  const auto pass = [&](std::string_view end) {
    const std::size_t found = text.find(end);
    text.remove_prefix(found == std::string_view::npos ? text.size() : found + end.size());
  };
  for (;;) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    if (text.starts_with("/*")) {
      pass("*/");
    } else if (text.starts_with('#') || text.starts_with("//") ||
               (text.starts_with('%') && !text.starts_with("%%"))) {
      pass("\n");
    } else {
      break;
    }
  }
  std::string small(text.substr(0, 200));
  for (char& c : small) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return small;
}

// "strict digraph name {": a brace after three words at most.
bool is_graphviz(const std::string& beginning) {
  std::istringstream words(beginning.substr(0, beginning.find('{')));
  std::string first, word;
  words >> first;
  int more = 0;
  while (words >> word) ++more;
  return beginning.find('{') != std::string::npos && more <= 2 &&
         (first == "graph" || first == "digraph" || first == "strict");
}

void refuse_others(const std::string& beginning) {
  constexpr std::array<std::pair<const char*, const char*>, 9> others{{{"{", "JSON"},
                                                                       {"[", "JSON"},
                                                                       {"graph [", "GML"},
                                                                       {"graph[", "GML"},
                                                                       {"creator \"", "GML"},
                                                                       {"*vertices", "Pajek"},
                                                                       {"*network", "Pajek"},
                                                                       {"p edge ", "DIMACS"},
                                                                       {"p sp ", "DIMACS"}}};
  for (const auto& [begin, name] : others) {
    if (beginning.starts_with(begin))
      throw GraphError(std::string("is a graph in ") + name +
                       ", which is not supported; save it as GraphML or with one link per line");
  }
}

}  // namespace

Graph graph_from(std::string text, std::uint32_t nodes) {
  FileLinks links;
  const std::string beginning = beginning_of(text);
  refuse_others(beginning);
  if (beginning.starts_with("%%matrixmarket")) {
    read_matrix_market(text, links);
  } else if (beginning.starts_with('<')) {
    read_graph_markup(text, links);
  } else if (is_graphviz(beginning)) {
    read_graphviz(text, links);
  } else {
    read_link_lines(text, nodes, links);
  }
  return links.graph(nodes);
}

Graph read_graph(const std::string& path, std::uint32_t nodes) {
  std::string text;
  try {
    text = unpacked_text(path);
  } catch (const std::runtime_error& error) {
    throw GraphError(error.what());
  }
  return graph_from(std::move(text), nodes);
}

}  // namespace lockstep::sim
