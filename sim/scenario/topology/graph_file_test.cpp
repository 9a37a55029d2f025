#include "sim/scenario/topology/graph_file.hpp"

#include <doctest/doctest.h>

#include <string>

#include "core/base/random.hpp"

namespace lockstep::sim {
namespace {

// Each link once, "0-1 1-2".
std::string links_of(const std::string& text, std::uint32_t nodes = 3) {
  const Graph graph = graph_from(text, nodes);
  std::string links;
  for (std::uint32_t n = 0; n < graph.nodes(); ++n) {
    for (const auto other : graph.neighbours(n)) {
      if (other > n)
        links += (links.empty() ? "" : " ") + std::to_string(n) + "-" + std::to_string(other);
    }
  }
  return links;
}

std::string why_not(const std::string& text, std::uint32_t nodes = 3) {
  try {
    return "taken: " + links_of(text, nodes);
  } catch (const GraphError& error) {
    return error.what();
  }
}

TEST_CASE("the two ends of a link stand apart in any of the usual ways") {
  for (const char* text : {"0 1\n1 2\n", "0\t1\n1\t2", "0,1\r\n1,2\r\n", "0;1\n1;2\n",
                           "0, 1\n1 , 2\n", "0|1\n1|2\n", "0 1\r1 2\r", "  0   1  \n\n\n 1 2",
                           "\"0\",\"1\"\n\"1\",\"2\"\n", "0 -> 1\n1 -- 2\n", "0.0,1.0\n1.0,2.0\n",
                           "0,1,0.5\n1,2,0.25\n", "0 1 {}\n1 2 {'weight': 3}\n", "0,1,\n1,2,\n"}) {
    CAPTURE(text);
    CHECK(links_of(text) == "0-1 1-2");
  }
}

TEST_CASE("comments, headings and counts are no links") {
  CHECK(links_of("# Nodes: 3\n%\n// x\n0 1 # first\n1 2\n") == "0-1 1-2");
  CHECK(links_of("source,target\n0,1\n1,2\n") == "0-1 1-2");
  CHECK(links_of("Source;Target;Type;Id\n0;1;Undirected;7\n1;2;Undirected;8\n") == "0-1 1-2");
  CHECK(links_of("id,to,from\n2,1,0\n0,2,1\n") == "0-1 1-2");
  CHECK(links_of("my graph\n0 1\n1 2\n") == "0-1 1-2");
  CHECK(links_of("a graph\nof mine\nsource,target\n0,1\n1,2\n") == "0-1 1-2");
  CHECK(links_of("sep=;\nsource;target;weight\n0;1;0,5\n;;\n1;2;2\n") == "0-1 1-2");
  CHECK(links_of("3\n0 1\n1 2\n") == "0-1 1-2");
  CHECK(links_of("3 2\n0 1\n1 2\n") == "0-1 1-2");  // three nodes, two links
  CHECK(links_of("3 4\n1 2\n2 3\n1 3\n3 2\n") == "0-1 0-2 1-2");
  CHECK(links_of("4 2\n0 1\n1 2\n", 5) == "0-1 1-2 2-4");  // a link, as nothing says otherwise
}

TEST_CASE("where a first line may be a count or a link, the user is asked") {
  CHECK(why_not("3 2\n1 2\n1 3\n").starts_with("line 1: could be a link or a count"));
  CHECK(links_of("3 2\n1 2\n2 3\n") ==
        "0-1 1-2");  // it is there twice, or not at all: all the same
}

TEST_CASE("nodes are counted from 0, from 1, or by rank, and names in the order they are met") {
  CHECK(links_of("0 1\n1 2\n", 5) == "0-1 1-2");
  CHECK(links_of("1 2\n2 3\n") == "0-1 1-2");
  CHECK(links_of("1 2\n2 3\n", 4) == "1-2 2-3");  // all are below 4
  CHECK(links_of("1 2\n2 4\n", 4) == "0-1 1-3");
  CHECK(links_of("700 -5\n-5 12\n") == "0-1 0-2");
  CHECK(links_of("1e+05 2\n2 3e+05\n") == "0-1 0-2");
  CHECK(links_of("peer_b peer_a\npeer_a peer_c\n") == "0-1 1-2");
  CHECK(links_of("New York,Boston\nBoston,\"Washington, D.C.\"\n") == "0-1 1-2");
  CHECK(links_of("a,b\nc\n") == "0-1");  // c is alone
}

TEST_CASE("as many nodes as the scenario has, or the right number is named") {
  CHECK(why_not("1 2\n2 9\n9 7\n") == "has 4 nodes, but the scenario has 3; write \"nodes\": 4");
  CHECK(why_not("a b\n") == "has 2 nodes, but the scenario has 3; write \"nodes\": 2");
  CHECK(why_not("# nothing\n") == "has no links");
  CHECK(why_not("") == "has no links");
}

TEST_CASE("a line that is not understood is an error with its number") {
  CHECK(why_not("0 1\n\n1 x\n").starts_with("line 3: 'x' is not a whole number"));
  CHECK(why_not("0 1\n1 2.5\n").starts_with("line 2: '2.5' is not a whole number"));
  CHECK(why_not("0 1\nhello\n").starts_with("line 2: 'hello' is not a whole number"));
  CHECK(why_not("a,b\n,c\n") == "line 2: does not name both ends of a link");
  CHECK(why_not("source,x,target\n0,1\n") == "line 2: does not name both ends of a link");
  CHECK(why_not("0 1 2\n1 2\n").starts_with("line 2: has 2 numbers where lines before it have 3"));
  CHECK(why_not("0: 1 2\n1: 2\n") ==
        "line 1: adjacency lists are not supported; write one link per line");
}

TEST_CASE("Matrix Market counts rows from 1") {
  const std::string banner = "%%MatrixMarket matrix coordinate pattern symmetric\n% of somebody\n";
  CHECK(links_of(banner + "3 3 2\n2 1\n3 2\n") == "0-1 1-2");
  CHECK(links_of(banner + "4 4 2\n2 1\n3 2\n", 4) == "0-1 1-2");
  CHECK(why_not(banner + "4 4 2\n2 1\n3 2\n") ==
        "has 4 nodes, but the scenario has 3; write \"nodes\": 4");
  CHECK(why_not(banner + "3 4 2\n2 1\n") ==
        "line 3: a graph's matrix must have as many rows as columns");
  CHECK(why_not(banner + "3 3 2\n2 4\n") == "line 4: rows and columns must be 1 to 3");
  CHECK(why_not(banner + "3 3 2\n2\n").starts_with("line 4: expected a row and a column"));
  CHECK(why_not("%%MatrixMarket matrix array real general\n2 2\n1\n").starts_with("line 1: only"));
}

TEST_CASE("GraphML and GEXF have nodes and edges") {
  const std::string graphml =
      "<?xml version=\"1.0\"?>\n<graphml><key id=\"d\"/><graph edgedefault=\"undirected\">\n"
      "<node id=\"n0\"/><node id=\"n2\"><data key=\"d\">x</data></node><node id=\"a &amp; b\"/>\n"
      "<edge source=\"n0\" target=\"n2\"/>\n";
  CHECK(links_of(graphml + "<edge source='a &amp; b' target='n2'/></graph></graphml>") ==
        "0-1 1-2");
  CHECK(why_not(graphml + "<edge source='n0'/>") == "line 5: this edge has no 'target'");
  CHECK(why_not(graphml + "<edge source='n0").starts_with("line 5: the file ends"));
  CHECK(links_of("<gexf><nodes><node id='0'/></nodes><edges><edge source='0' target='2'/></edges>"
                 "</gexf>") == "0-2");
  CHECK(why_not("<html><p>404</p></html>").starts_with("line 1: a file of <html> is not a graph"));
}

TEST_CASE("Graphviz has chains, subgraphs and attributes") {
  CHECK(links_of("graph G {\n  0 -- 1;\n  1 -- 2;\n}\n") == "0-1 1-2");
  CHECK(
      links_of("/* x */ strict digraph\n{ node [shape=box]; rankdir=LR\n a -> b -> \"c d\" [w=1]\n"
               "subgraph cluster_1 { label=\"l\"; a; b } // y\n}") == "0-1 1-2");
  CHECK(links_of("digraph { a:n -> b:s:w; c [label=\"a -> c\"] }") == "0-1");
  CHECK(why_not("graph {\n a -- { b c } }").starts_with("line 2: a set in braces"));
  CHECK(why_not("graph {\n { b c } -- a }").starts_with("line 2: a set in braces"));
  CHECK(why_not("graph {\n a -- subgraph s { b } }").starts_with("line 2: a set in braces"));
  for (const char* cut : {"graph {\n a -- ; b }", "graph {\n a -- -- b }", "graph {\n a -- }"})
    CHECK(why_not(cut).starts_with("line 2: a link has no second end"));
  CHECK(why_not("graph {\n a -- b\n").find("the file ends before") != std::string::npos);
  CHECK(why_not("graph {\n a -- \"b\n").find("not closed") != std::string::npos);
}

TEST_CASE("other kinds of graphs are refused by their names") {
  CHECK(why_not("{\"nodes\": []}").find("JSON") != std::string::npos);
  CHECK(why_not("Creator \"me\"\ngraph [ node [ id 0 ] ]").find("GML") != std::string::npos);
  CHECK(why_not("*Vertices 3\n*Edges\n1 2\n").find("Pajek") != std::string::npos);
  CHECK(why_not("p edge 3 2\ne 1 2\n").find("DIMACS") != std::string::npos);
}

// Any text is a graph or an error.
TEST_CASE("damaged files neither crash nor hang") {
  const std::string seeds[] = {"0 1\n1 2\n", "source,target\na,\"b c\"\n",
                               "%%MatrixMarket matrix coordinate\n3 3 1\n1 2\n",
                               "<graphml><node id='a'/><edge source='a' target='b'/></graphml>",
                               "digraph g { a -> b [x=\"y\"]; subgraph s { c } }"};
  Random random(1);
  int taken = 0;
  for (int round = 0; round < 20'000; ++round) {
    std::string text = seeds[random.below(std::size(seeds))];
    for (std::uint64_t hits = random.between(1, 4); hits > 0; --hits) {
      const auto at = random.below(text.size());
      if (random.chance({1, 3}))
        text.erase(at, random.below(4));
      else
        text[at] = "\"'<>{}[]-=:;,&#% \n\t\\0a"[random.below(23)];
      if (text.empty()) text = " ";
    }
    taken += why_not(text).starts_with("taken");
  }
  CHECK(taken > 100);
}

}  // namespace
}  // namespace lockstep::sim
