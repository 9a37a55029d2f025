// What a file says of a graph, before its ids are places: who is there, and who is linked. Each
// reader of a kind of file fills one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/topology/graph_file.hpp"

namespace lockstep::sim {

class FileLinks {
 public:
  // "7", "7.0" or "1e+05", as spreadsheets and statistics packages write whole numbers.
  [[nodiscard]] static std::optional<std::int64_t> number_in(std::string_view text);

  // The first id decides whether they are numbers or names; numbers may be names as well, but a
  // name among numbers is refused.
  void node(std::string_view id, std::size_t line);
  void link(std::string_view from, std::string_view to, std::size_t line);
  void link(std::int64_t from, std::int64_t to) {
    kind_ = Kind::numbers;
    links_.emplace_back(from, to);
  }

  // The file says how many there are, and numbers them from 0.
  void expect_nodes(std::size_t count) { expected_ = count; }

  [[nodiscard]] bool has_numbers() const { return kind_ == Kind::numbers; }
  [[nodiscard]] bool has_names() const { return kind_ == Kind::names; }
  [[nodiscard]] std::vector<std::pair<std::int64_t, std::int64_t>>& links() { return links_; }
  [[nodiscard]] Graph graph(std::uint32_t nodes) const;

 private:
  enum class Kind : std::uint8_t { unknown, numbers, names };
  [[nodiscard]] std::int64_t id_of(std::string_view text, std::size_t line);

  Kind kind_ = Kind::unknown;
  std::optional<std::size_t> expected_;
  std::vector<std::pair<std::int64_t, std::int64_t>> links_;  // a node alone is linked with itself
  std::map<std::string, std::int64_t, std::less<>> names_;    // in the order they were met
};

// Each adds what the text says. Throws GraphError.
void read_link_lines(std::string_view text, std::uint32_t nodes, FileLinks& links);
void read_matrix_market(std::string_view text, FileLinks& links);
void read_graph_markup(std::string_view text, FileLinks& links);
void read_graphviz(std::string_view text, FileLinks& links);

}  // namespace lockstep::sim
