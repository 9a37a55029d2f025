#include "sim/scenario/round_trip_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "sim/scenario/table_headings.hpp"
#include "sim/scenario/table_text.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

bool means_no_value(const std::string& cell) {
  if (!cell.empty() && is_digit(cell.front())) return false;
  static const std::set<std::string> markers{"", "na", "nan", "null", "none", "x", "–", "—"};
  std::string letters;
  for (const std::string& word : heading_words(cell)) letters += word;
  return markers.contains(letters);
}

// "141", "141.1 ms" or "141,1", but not "1a" or "10.0.0.1".
bool looks_like_time(const std::string& cell) {
  const std::size_t end = std::min(cell.find_first_not_of("0123456789.,/"), cell.size());
  return end > 0 && (cell.find('/') != std::string::npos || std::ranges::count(cell, '.') < 2) &&
         (end == cell.size() || unit_in_heading(cell.substr(end)) != 0);
}

class RoundTripTable {
 public:
  RoundTripTable(std::string path, std::string_view content)
      : path_(std::move(path)), rows_(split_table(content)) {
    const auto is_title = [](const TableRow& row) {
      return std::ranges::count(row.cells, "") + 1 >= std::ssize(row.cells);
    };
    auto top = rows_.begin();
    for (; rows_.end() - top > 2 && is_title(*top); ++top) {
      for (const std::string& cell : top->cells) heading_ += cell + " ";
    }
    rows_.erase(rows_.begin(), top);
    while (rows_.size() > 2 && is_title(rows_.back())) rows_.pop_back();
    if (rows_.empty() || rows_.front().cells.size() < 2) refuse_form();
    has_semicolons_ = content.find(';') != std::string_view::npos;
    first_ = SIZE_MAX;
    for (const TableRow& row : rows_) {
      const auto filled = std::ranges::find_if_not(row.cells, &std::string::empty);
      first_ = std::min(first_, static_cast<std::size_t>(filled - row.cells.begin()));
    }
    is_matrix_ = read_matrix_without_row_names();
    if (!is_matrix_) {
      is_matrix_ = looks_like_matrix();
      is_matrix_ ? read_matrix() : read_pairs();
    }
    if (names_.empty()) refuse_form();
    if (names_another_quantity(heading_)) {
      throw ScenarioError(
          path_, {}, "table",
          in_quotes(heading_) +
              " is not a round trip; use a table of round trips, or write rtt in that heading");
    }
  }

  Regions regions(const std::vector<Value>& wanted, const std::optional<Value>& unit) {
    unit_ = unit_in_heading(heading_);
    if (unit) unit_ = std::pow(1000, unit->choice({"ns", "us", "ms", "s"}));
    std::set<std::size_t> used;
    for (const Value& name : wanted) used.insert(name.choice(names_));
    for (std::size_t i = 0; wanted.empty() && i < names_.size(); ++i) used.insert(i);
    if (used.size() > most_regions) {
      throw ScenarioError(
          path_, {}, "table",
          fmt::format("more than {} regions; choose some with network.placement", most_regions));
    }
    is_triangular_ = std::ranges::none_of(cells_, [&](const auto& entry) {
      const auto [from, to] = entry.first;
      return from < to && is_measured(from, to) && is_measured(to, from);
    });
    std::string terms;
    for (const std::string& word : heading_words(heading_)) terms += word;
    const bool is_one_way = terms.find("oneway") != std::string::npos;
    Regions regions;
    for (const std::size_t from : used) {
      regions.names.push_back(names_[from]);
      std::vector<Duration>& row = regions.one_way.emplace_back();
      for (const std::size_t to : used)
        row.emplace_back(std::llround(between(from, to) / (is_one_way ? 1 : 2)));
    }
    if (assumes_unit_ || averages_ || is_one_way || skips_zeros_ || has_other_columns_) {
      regions.note = (column_.empty() ? "" : "the column " + in_quotes(column_) + " of ") +
                     std::filesystem::path(path_).filename().string() + " was read as " +
                     (averages_ ? "means of repeated " : "") +
                     (is_one_way ? "one-way delays" : "round trips");
    }
    if (skips_zeros_) regions.note += " (without the zeros, which count as failed measurements)";
    if (assumes_unit_)
      regions.note += " in ms, because it names no unit; set network.regions_unit to confirm that";
    if (!rival_.empty())
      regions.note += "; if you meant " + in_quotes(rival_) + ", put that column first";
    return regions;
  }

 private:
  struct Cell {
    const TableRow* row;
    std::size_t column;
    [[nodiscard]] std::string text() const { return row->cell(column); }
  };

  [[noreturn]] void refuse(const Cell& cell, const std::string& message) const {
    Position position;
    position.line = static_cast<decltype(position.line)>(cell.row->line);
    throw ScenarioError(path_, position, "cell " + cell_name(cell.row->line, cell.column), message);
  }

  [[noreturn]] void refuse_form() const {
    throw ScenarioError(path_, {}, "network.regions",
                        "expected a file of regions: a matrix of round trips with the regions' "
                        "names in its first row and column, a table with the columns from, to and "
                        "rtt, or a JSON object");
  }

  std::size_t region_in(const Cell& cell) {
    if (cell.text().empty()) refuse(cell, "is empty; write the name of a region");
    const auto [entry, is_new] = numbers_.try_emplace(cell.text(), names_.size());
    if (is_new) names_.push_back(cell.text());
    return entry->second;
  }

  [[nodiscard]] std::optional<std::size_t> column_named(HeadingWords terms,
                                                        std::size_t taken) const {
    const std::vector<std::string>& head = rows_.front().cells;
    for (const std::string_view word : terms) {
      for (std::size_t column = first_; column < head.size(); ++column) {
        if (column != taken && heading_has(head[column], {word})) return column;
      }
    }
    return std::nullopt;
  }
  [[nodiscard]] std::optional<std::size_t> source_column() const {
    return column_named(
        {"from", "source", "src", "origin", "sender", "origen", "origem", "origine", "quelle"},
        SIZE_MAX);
  }
  [[nodiscard]] std::optional<std::size_t> destination_column(std::size_t source) const {
    return column_named({"to", "destination", "dst", "dest", "target", "receiver", "destino",
                         "destinazione", "ziel"},
                        source);
  }

  // The first row. A name that differs from that of a row only in case or punctuation is replaced.
  [[nodiscard]] std::vector<std::string> head_spelled_like_rows() const {
    std::map<std::vector<std::string>, std::set<std::string>> spellings;
    for (std::size_t i = 1; i < rows_.size(); ++i)
      spellings[heading_words(rows_[i].cell(first_))].insert(rows_[i].cell(first_));
    std::vector<std::string> head = rows_.front().cells;
    const std::set<std::string> written(head.begin(), head.end());
    for (std::string& cell : head) {
      const auto& names = spellings[heading_words(cell)];
      if (!cell.empty() && names.size() == 1 && !written.contains(*names.begin()))
        cell = *names.begin();
    }
    return head;
  }

  // A square of numbers whose diagonal has the smallest of each row, with or without a heading.
  bool read_matrix_without_row_names() {
    const std::size_t count = rows_.front().cells.size() - first_;
    if (rows_.size() != count && rows_.size() != count + 1) return false;
    const std::size_t top = rows_.size() - count;
    const auto number = [&](std::size_t row, std::size_t column) {
      return std::strtod(rows_[top + row].cell(first_ + column).c_str(), nullptr);
    };
    for (std::size_t from = 0; from < count; ++from) {
      const TableRow& row = rows_[top + from];
      if (row.cells.size() > first_ + count || !looks_like_time(row.cell(first_))) return false;
      for (std::size_t to = 0; to < count; ++to) {
        if (number(from, to) != 0 && number(from, to) < number(from, from)) return false;
      }
    }
    if (top == 1 && heading_has(rows_.front().cell(first_), {"from", "source", "src"}))
      return false;
    if (top == 1 && source_column() && destination_column(*source_column())) return false;
    for (std::size_t from = 0; from < count; ++from) {
      names_.push_back(top == 1 ? rows_.front().cell(first_ + from) : fmt::format("r{}", from + 1));
      for (std::size_t to = 0; to < count; ++to)
        cells_[{from, to}].push_back({&rows_[top + from], first_ + to});
    }
    return true;
  }

  // Rows are named like columns. In a list of pairs, only a first row without a heading is so.
  [[nodiscard]] bool looks_like_matrix() const {
    const std::vector<std::string> head = head_spelled_like_rows();
    if (head.size() == first_ + 3 && looks_like_time(head.back()) &&
        looks_like_time(head[first_]) == looks_like_time(head[first_ + 1]))
      return false;
    std::set<std::string> labels;
    for (std::size_t i = 1; i < rows_.size(); ++i) labels.insert(rows_[i].cell(first_));
    const auto is_label = [&](const std::string& cell) {
      return !cell.empty() && labels.contains(cell);
    };
    return 2 * std::ranges::count_if(head, is_label) >=
           std::min(std::ssize(labels), std::ssize(head) - static_cast<std::ptrdiff_t>(first_) - 1);
  }

  void read_matrix() {
    rows_.front().cells = head_spelled_like_rows();
    const TableRow& head = rows_.front();
    // R and aligned text leave out the corner.
    const auto is_corner = [&](const TableRow& row) {
      return row.cell(first_) == head.cell(first_);
    };
    const std::size_t shift = std::any_of(rows_.begin() + 1, rows_.end(), is_corner) ? 1 : 0;
    if (shift == 0) heading_ += head.cell(first_);
    // An upper triangle may have no column for its first region.
    if (rows_.size() > 1 && std::ranges::count(head.cells, rows_[1].cell(first_)) == 0)
      region_in({&rows_[1], first_});
    std::vector<std::size_t> columns;
    std::set<std::size_t> seen;
    for (std::size_t column = first_ + 1 - shift; column < head.cells.size(); ++column) {
      columns.push_back(region_in({&head, column}));
      if (!seen.insert(columns.back()).second)
        refuse({&head, column}, in_quotes(head.cells[column]) + " has two columns; keep one");
    }
    seen.clear();
    for (std::size_t i = 1; i < rows_.size(); ++i) {
      const TableRow& row = rows_[i];
      const std::size_t from = region_in({&row, first_});
      if (!seen.insert(from).second)
        refuse({&row, first_}, in_quotes(names_[from]) + " has two rows; keep one");
      require_width(row, first_ + 1 + columns.size());
      // Cells beyond the end of a row serve only to name a hole, so their number is limited.
      for (std::size_t k = 0; k < std::min(columns.size(), row.cells.size() + most_regions); ++k)
        cells_[{from, columns[k]}].push_back({&row, first_ + 1 + k});
    }
  }

  void require_width(const TableRow& row, std::size_t width) const {
    if (row.cells.size() > width) {
      refuse({&row, width},
             "has no heading; remove it, or use semicolons between numbers with decimal commas");
    }
  }

  // The cells of a column below the first row.
  template <class Test>
  [[nodiscard]] std::ptrdiff_t count_cells(std::size_t column, const Test& test) const {
    return std::count_if(rows_.begin() + 1, rows_.end(),
                         [&](const TableRow& row) { return test(row.cell(column)); });
  }

  [[nodiscard]] bool holds_times(std::size_t column) const {
    const auto is_word = [](const std::string& cell) {
      return !looks_like_time(cell) && !means_no_value(cell);
    };
    return count_cells(column, looks_like_time) > count_cells(column, is_word);
  }

  // In a list of pairs, a region that is the destination of one row is the source of another.
  [[nodiscard]] bool share_names(std::size_t from, std::size_t to) const {
    std::set<std::string> sources;
    for (std::size_t i = 1; i < rows_.size(); ++i) {
      if (rows_[i].cell(from) != rows_[i].cell(to)) sources.insert(rows_[i].cell(from));
    }
    return count_cells(to, [&](const std::string& cell) { return sources.contains(cell); }) > 0;
  }

  // The columns of the sources and the destinations. Headings decide, and otherwise the cells do.
  [[nodiscard]] std::pair<std::size_t, std::size_t> region_columns(bool has_heading) const {
    const auto from = has_heading ? source_column() : std::nullopt;
    const auto to = has_heading ? destination_column(from.value_or(SIZE_MAX)) : std::nullopt;
    std::pair best(from.value_or(first_), to.value_or(first_ + 1));
    if ((from && to) || (best.first != best.second && share_names(best.first, best.second)))
      return best;
    constexpr std::size_t most_columns = 16;
    std::vector<std::pair<std::size_t, bool>> filled;  // columns, and whether they hold words
    for (std::size_t i = first_; i < std::min(rows_.front().cells.size(), first_ + most_columns);
         ++i) {
      if (count_cells(i, [](const std::string& cell) { return cell.empty(); }) == 0)
        filled.emplace_back(i, !holds_times(i));
    }
    int best_rank = 0;
    for (const auto& [a, a_has_words] : filled) {
      for (const auto& [b, b_has_words] : filled) {
        if (a == b || from.value_or(a) != a || to.value_or(b) != b) continue;
        const int rank = (share_names(a, b) ? 2 : 0) + (a_has_words && b_has_words ? 1 : 0);
        if (rank <= best_rank) continue;
        best_rank = rank;
        best = {a, b};
      }
    }
    return best;
  }

  // If no heading tells: the only column of times, or else the only one whose cells have a unit.
  [[nodiscard]] std::optional<std::size_t> only_column_of_times(std::size_t from,
                                                                std::size_t to) const {
    const auto has_unit = [](const std::string& cell) {
      return looks_like_time(cell) && cell.back() == 's';
    };
    std::vector<std::size_t> times, with_units;
    for (std::size_t column = first_; column < rows_.front().cells.size(); ++column) {
      if (column == from || column == to || !holds_times(column)) continue;
      times.push_back(column);
      if (count_cells(column, has_unit) > 0) with_units.push_back(column);
    }
    if (times.size() > 1) times = with_units;
    return times.size() == 1 ? std::optional(times.front()) : std::nullopt;
  }

  // Beside "time_ms", a bare "ping" may number the measurements.
  [[nodiscard]] bool may_be_counter(std::size_t column) const {
    const std::vector<std::string>& head = rows_.front().cells;
    const auto is_other_time = [](const std::string& heading) {
      return unit_in_heading(heading) != 0 && !names_another_quantity(heading);
    };
    return heading_words(head[column]) == std::vector<std::string>{"ping"} &&
           std::ranges::any_of(head, is_other_time) &&
           count_cells(column, [](const std::string& cell) { return cell == "1"; }) > 0;
  }

  std::size_t value_column(std::size_t from, std::size_t to) {
    const TableRow& head = rows_.front();
    std::multimap<int, std::size_t, std::greater<>> ranked;
    for (std::size_t column = first_; column < head.cells.size(); ++column) {
      if (column != from && column != to)
        ranked.emplace(round_trip_rank(head.cells[column]), column);
    }
    if (ranked.empty() || from == to) refuse_form();
    const auto [rank, best] = *ranked.begin();
    if (ranked.size() == 1) return best;
    // Without shared names or headings, the table may be anything but a list of pairs.
    if (rank == 0 && (source_column() || share_names(from, to))) {
      if (const auto only = only_column_of_times(from, to)) return *only;
    }
    if (rank == 0 && !source_column()) refuse_form();
    if (rank == 0 || may_be_counter(best)) {
      refuse({&head, best},
             "cannot tell which column has the round trips; name that column avg_rtt with its "
             "unit, as in avg_rtt_ms, or remove the others");
    }
    if (ranked.count(rank) > 1) rival_ = head.cells[std::next(ranked.begin())->second];
    return best;
  }

  void read_pairs() {
    const TableRow& head = rows_.front();
    const bool has_heading =
        !looks_like_time(head.cell(first_ + 2)) && !looks_like_time(head.cell(first_));
    const auto [from, to] = region_columns(has_heading);
    const std::size_t value = value_column(from, to);
    if (has_heading) column_ = head.cells[value];
    heading_ += column_;
    has_other_columns_ = head.cells.size() > first_ + 3;
    for (std::size_t i = has_heading ? 1 : 0; i < rows_.size(); ++i) {
      const TableRow& row = rows_[i];
      require_width(row, head.cells.size());
      const std::size_t source = region_in({&row, from});
      cells_[{source, region_in({&row, to})}].push_back({&row, value});
    }
  }

  // Some tools fill the unused half of a matrix, or a failed measurement, with zeros.
  [[nodiscard]] bool is_measured(std::size_t from, std::size_t to) const {
    const auto found = cells_.find({from, to});
    return found != cells_.end() && std::ranges::any_of(found->second, [](const Cell& cell) {
             return cell.text().find_first_of("123456789") != std::string::npos;
           });
  }

  // "1,234" can mean two things, so the other cells have to tell.
  bool has_decimal_commas(const Cell& asking) {
    for (auto entry = cells_.begin(); !decimal_commas_ && entry != cells_.end(); ++entry) {
      for (const Cell& cell : entry->second) {
        const std::string number = cell.text() + " ";
        const std::size_t mark = number.find_last_of(".,");
        if (mark == std::string::npos || !is_digit(number.front())) continue;
        const bool may_group = number.find_first_not_of("0123456789", mark + 1) == mark + 4 &&
                               number.front() != '0' && mark <= 3;
        if (!may_group) decimal_commas_ = number[mark] == ',';
      }
    }
    if (!decimal_commas_ && has_semicolons_) decimal_commas_ = true;
    if (!decimal_commas_) {
      refuse(asking, "the comma in " + in_quotes(asking.text()) +
                         " can mark decimals or thousands; save the table with decimal points");
    }
    return *decimal_commas_;
  }

  double nanoseconds_in(const Cell& cell) {
    std::string number = cell.text();
    if (number.find(',') != std::string::npos) {
      std::erase(number, has_decimal_commas(cell) ? '.' : ',');
      std::ranges::replace(number, ',', '.');
    }
    // The summary of ping is "min/avg/max/mdev ms".
    const bool is_summary = std::ranges::count(number, '/') >= 2;
    if (is_summary) number.erase(0, number.find('/') + 1);
    char* end = nullptr;
    const double value = std::strtod(number.c_str(), &end);
    std::string rest = end;
    if (is_summary) rest.erase(0, rest.find_first_not_of("0123456789./"));
    double unit = rest.empty() ? unit_ : unit_in_heading(rest);
    if (rest.empty() && unit == 0) {
      unit = 1e6;
      assumes_unit_ = true;
    }
    if (end == number.c_str() || unit == 0 || heading_words(rest).size() > 1 ||
        !std::isfinite(value) || value < 0 || value * unit > 3600e9) {
      refuse(cell, in_quotes(cell.text()) +
                       " is not a time from 0 to 1 h; write a number such as 72.4 or \"72.4 ms\"");
    }
    return value * unit;
  }

  std::optional<double> mean_of(std::size_t from, std::size_t to) {
    const auto found = cells_.find({from, to});
    if (found == cells_.end()) return std::nullopt;
    double sum = 0;
    int count = 0, zeros = 0;
    for (const Cell& cell : found->second) {
      if (means_no_value(cell.text())) continue;
      const double time = nanoseconds_in(cell);
      sum += time;
      ++(time > 0 ? count : zeros);
    }
    if (count == 0) return zeros == 0 ? std::nullopt : std::optional(0.0);
    skips_zeros_ = skips_zeros_ || zeros > 0;
    averages_ = averages_ || count > 1;
    return sum / count;
  }

  double between(std::size_t from, std::size_t to) {
    const std::optional<double> own = mean_of(from, to);
    if (from == to || own > 0) return own.value_or(0);
    const std::optional<double> back = mean_of(to, from);
    if (own && own == back) return 0;
    auto found = cells_.find({from, to});
    if (back > 0 && (is_triangular_ || (!is_matrix_ && found == cells_.end()))) return *back;
    const std::string missing = fmt::format(
        fmt::runtime(back > 0 ? "no round trip from {} to {}" : "no round trip between {} and {}"),
        in_quotes(names_[from]), in_quotes(names_[to]));
    const std::string remedy = ", or leave one of these regions out of network.placement";
    // A hole in a triangle is on the side that has the other values.
    const auto is_lower = [&](const auto& entry) {
      const auto [row, column] = entry.first;
      return row > column && is_measured(row, column);
    };
    const bool is_other_side =
        is_matrix_ && is_triangular_ && (from > to) != std::ranges::any_of(cells_, is_lower);
    if ((is_other_side || found == cells_.end()) && !(back > 0) && cells_.contains({to, from}))
      found = cells_.find({to, from});
    if (found != cells_.end()) refuse(found->second.front(), missing + "; fill it in" + remedy);
    throw ScenarioError(path_, {}, "table",
                        missing + "; add it and check the spelling of the names" + remedy);
  }

  std::string path_;
  std::vector<TableRow> rows_;
  std::string heading_;    // the titles and the heading of the values, which may name a unit
  std::string column_;     // the heading of the values in a list of pairs
  std::string rival_;      // the heading of a later column that would do as well
  std::size_t first_ = 0;  // the first column that is not empty
  std::vector<std::string> names_;
  std::map<std::string, std::size_t> numbers_;                              // the places in names_
  std::map<std::pair<std::size_t, std::size_t>, std::vector<Cell>> cells_;  // by from and to
  double unit_ = 0;                                                         // in ns; 0: unknown
  std::optional<bool> decimal_commas_;
  bool has_semicolons_ = false, has_other_columns_ = false, skips_zeros_ = false;
  bool is_matrix_ = false, is_triangular_ = false, assumes_unit_ = false, averages_ = false;
};

}  // namespace

Regions read_round_trip_table(const std::string& path, std::string_view content,
                              const std::vector<Value>& wanted, const std::optional<Value>& unit) {
  return RoundTripTable(path, content).regions(wanted, unit);
}

}  // namespace lockstep::sim
