// Tables of text as people and spreadsheets save them: separated by commas, semicolons or tabs, in
// UTF-8 or UTF-16, with line ends in quotes, blank lines, remarks and titles above the header, and
// units below it. What is not certain is refused with its line.
#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/stats/table_layout.hpp"

namespace lockstep::sim {

// what() begins with the line, where there is one.
struct TableRefused : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Table {
 public:
  using Texts = std::vector<std::string>;

  // Throws TableRefused.
  explicit Table(std::string_view bytes);

  [[nodiscard]] const Texts& header() const { return header_; }  // empty: the table is
  [[nodiscard]] std::size_t size() const { return rows_.size(); }
  // As many as the header has, without blanks around them. Throws TableRefused.
  [[nodiscard]] Texts fields(std::size_t row) const;
  [[nodiscard]] std::size_t line(std::size_t row) const { return rows_[row].line; }  // from 1
  // Whoever separates fields by semicolons does so because a comma is the decimal mark.
  [[nodiscard]] bool decimal_comma() const { return separator_ == ';'; }

  // Removes rows such as "Total", which must not count as measurements.
  void skip_summaries();
  // What the user should know about skipped rows; each note begins with its line.
  [[nodiscard]] const Texts& notes() const { return notes_; }

 private:
  struct Row {
    std::size_t from, length, line;
  };
  void find_rows();
  [[nodiscard]] std::string take_separators();
  void find_header(std::string_view separators);
  [[nodiscard]] std::vector<table_layout::Row> top(char separator) const;
  void note_skipped(const Row& row, const std::string& what);
  [[nodiscard]] std::string_view text_of(const Row& row) const {
    return std::string_view(text_).substr(row.from, row.length);
  }

  std::string text_;
  char separator_ = ',';
  std::vector<Row> rows_;  // without the header
  Texts header_, notes_;
};

}  // namespace lockstep::sim
