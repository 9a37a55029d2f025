#include "sim/base/stats/table.hpp"

#include <algorithm>
#include <utility>

#include "core/text/csv_cell.hpp"
#include "core/text/saved_text.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view spaces = " \t";

std::string in_line(std::size_t line, const std::string& what) {
  return "line " + std::to_string(line) + ": " + what;
}

std::string trimmed_field(std::string field) {
  const std::size_t last = field.find_last_not_of(" \t\r\n");
  field.erase(last == std::string::npos ? 0 : last + 1);
  return field.erase(0, std::min(field.find_first_not_of(" \t\r\n"), field.size()));
}

// Where the quoted part that begins at `at` ends, behind its last quote; npos: nowhere.
std::size_t quote_end(std::string_view text, std::size_t at) {
  while ((at = text.find('"', at + 1)) != std::string_view::npos) {
    if (at + 1 == text.size() || text[at + 1] != '"') return at + 1;
    ++at;
  }
  return at;
}

// A quote opens a quoted part only where a field begins.
std::vector<std::string> split_fields(std::string_view row, char separator) {
  std::vector<std::string> fields;
  for (std::size_t at = 0;; ++at) {
    std::string field;
    const std::size_t begin = std::min(row.find_first_not_of(' ', at), row.size());
    if (begin < row.size() && row[begin] == '"') {
      at = std::min(quote_end(row, begin), row.size());
      for (std::size_t i = begin + 1; i + 1 < at; ++i) {
        field += row[i];
        if (row[i] == '"') ++i;
      }
    }
    const std::size_t end = std::min(row.find(separator, at), row.size());
    field += row.substr(at, end - at);
    fields.push_back(text::csv_cell_text(trimmed_field(std::move(field))));
    at = end;
    if (at == row.size()) return fields;
  }
}

// "#" alone may be the name of a column.
bool is_remark(std::string_view row) {
  return row.starts_with('#') && row.size() > 1 && row.find_first_of(",;\t\"") != 1;
}

bool says_separator(std::string_view row) {
  return row.size() == 5 && (row.starts_with("sep=") || row.starts_with("SEP="));
}

}  // namespace

Table::Table(std::string_view bytes) {
  text::Utf8 saved = text::to_utf8(bytes);
  if (!saved.flaw.empty()) throw TableRefused(in_line(saved.line, std::string(saved.flaw)));
  if (saved.text.find('\0') != std::string::npos)
    throw TableRefused("is not a text table; save it as CSV");
  text_ = std::move(saved.text);
  find_rows();
  rows_.erase(rows_.begin(), std::find_if(rows_.begin(), rows_.end(), [&](const Row& row) {
                return !is_remark(text_of(row));
              }));
  const std::string separators = take_separators();
  const std::string nothing = " \t\"" + separators;
  std::erase_if(rows_, [&](const Row& row) {
    return text_of(row).find_first_not_of(nothing) == std::string::npos;
  });
  if (rows_.empty()) return;
  find_header(separators);
  if (!table_layout::starts_with_units(top(separator_))) return;
  note_skipped(rows_.front(), "a row of units");
  rows_.erase(rows_.begin());
}

// A line may end in \n, \r\n or \r; an end in quotes belongs to its field.
void Table::find_rows() {
  std::size_t line = 1, from = 0, row_line = 1;
  bool field_begins = true;
  const auto close = [&](std::size_t at) {
    if (text_.find_first_not_of(spaces, from) < at) rows_.push_back({from, at - from, row_line});
  };
  for (std::size_t at = 0; at < text_.size(); ++at) {
    const char c = text_[at];
    if (c == '"' && field_begins) {
      const std::size_t end = quote_end(text_, at);
      if (end == std::string::npos)
        throw TableRefused(in_line(line,
                                   "a quote is opened and never closed; close it, or run it "
                                   "again"));
      line += static_cast<std::size_t>(std::count(text_.begin() + static_cast<std::ptrdiff_t>(at),
                                                  text_.begin() + static_cast<std::ptrdiff_t>(end),
                                                  '\n'));
      at = end - 1;
      field_begins = false;
    } else if (c == '\n' || c == '\r') {
      close(at);
      if (c == '\r' && at + 1 < text_.size() && text_[at + 1] == '\n') ++at;
      from = at + 1;
      row_line = ++line;
      field_begins = true;
    } else if (c != ' ') {
      field_begins = c == ',' || c == ';' || c == '\t';
    }
  }
  close(text_.size());
}

// The possible separators: the usual ones, unless a first line names one as Excel does.
std::string Table::take_separators() {
  if (rows_.empty() || !says_separator(text_of(rows_.front()))) return ",;\t";
  const char named = text_of(rows_.front()).back();
  rows_.erase(rows_.begin());
  return {named};
}

// Chooses the separator that gives the header the most columns.
void Table::find_header(std::string_view separators) {
  std::size_t titles = 0;
  for (const char candidate : separators) {
    const auto rows = top(candidate);
    const std::size_t above = table_layout::count_titles(rows);
    if (rows[above].cells.size() <= header_.size()) continue;
    header_ = rows[above].cells;
    separator_ = candidate;
    titles = above;
  }
  for (std::size_t i = 0; i < titles; ++i) note_skipped(rows_[i], "a title above the header");
  rows_.erase(rows_.begin(), rows_.begin() + static_cast<std::ptrdiff_t>(titles) + 1);
}

std::vector<table_layout::Row> Table::top(char separator) const {
  std::vector<table_layout::Row> rows;
  for (std::size_t i = 0; i < std::min(rows_.size(), table_layout::top_rows); ++i)
    rows.push_back({rows_[i].line, split_fields(text_of(rows_[i]), separator)});
  return rows;
}

void Table::note_skipped(const Row& row, const std::string& what) {
  notes_.push_back(in_line(row.line, "skipped " + what));
}

void Table::skip_summaries() {
  std::map<std::size_t, std::string> labels;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    const std::string_view row = text_of(rows_[i]);
    // A sweep's rows start with a number, and need not be split twice.
    if (const auto end = row.find_first_not_of("0123456789");
        end != 0 && end == row.find(separator_))
      continue;
    std::string label = table_layout::summary_label(split_fields(row, separator_));
    if (!label.empty()) labels.emplace(i, std::move(label));
  }
  const auto found = table_layout::find_summaries(labels, rows_.size());
  if (!found.doubtful.empty())
    notes_.push_back(in_line(line(found.doubtful.front()),
                             "several rows are labelled as totals and are counted as data; delete "
                             "them if they are sums"));
  for (const std::size_t i : found.skipped) {
    note_skipped(rows_[i], "a summary row");
    rows_[i].length = 0;
  }
  std::erase_if(rows_, [](const Row& row) { return row.length == 0; });
}

Table::Texts Table::fields(std::size_t row) const {
  Texts fields = split_fields(text_of(rows_[row]), separator_);
  while (fields.size() > header_.size() && fields.back().empty()) fields.pop_back();
  if (fields.size() != header_.size())
    throw TableRefused(in_line(
        rows_[row].line, std::to_string(fields.size()) + " fields, expected " +
                             std::to_string(header_.size()) + "; fix the line, or run it again"));
  return fields;
}

}  // namespace lockstep::sim
