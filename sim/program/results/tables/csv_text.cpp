#include "sim/program/results/tables/csv_text.hpp"

#include <algorithm>
#include <utility>

#include "core/text/csv_cell.hpp"

namespace lockstep::sim {

std::string csv_field(const std::string& text) { return text::csv_cell(text); }

std::vector<std::string> csv_fields(const std::string& line) {
  std::vector<std::string> fields(1);
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (quoted && line[i] == '"' && i + 1 < line.size() && line[i + 1] == '"') {
      fields.back() += line[i++];
    } else if (line[i] == '"') {
      quoted = !quoted;
    } else if (line[i] == ',' && !quoted) {
      fields.emplace_back();
    } else {
      fields.back() += line[i];
    }
  }
  for (std::string& field : fields) field = text::csv_cell_text(std::move(field));
  return fields;
}

std::vector<std::string> csv_lines(const std::string& table) {
  std::vector<std::string> lines;
  for (std::size_t at = 0; at < table.size();) {
    const std::size_t end = std::min(table.find('\n', at), table.size());
    const bool carriage = end > at && table[end - 1] == '\r';
    lines.push_back(table.substr(at, end - at - carriage));
    at = end + 1;
  }
  return lines;
}

}  // namespace lockstep::sim
