#include "core/text/csv_cell.hpp"

#include <algorithm>

namespace lockstep::text {
namespace {

// Skips apostrophes too, so that a text which already looks escaped is read back unchanged.
bool looks_like_formula(std::string_view text) {
  const std::size_t first = text.find_first_not_of("' \t\r\n");
  return first != text.npos && std::string_view("=+-@").find(text[first]) != text.npos;
}

bool is_signed_number(std::string_view text) {
  const auto skip = [&text](std::string_view letters, std::size_t most) {
    const std::size_t count = std::min({text.find_first_not_of(letters), text.size(), most});
    text.remove_prefix(count);
    return count > 0;
  };
  const auto skip_digits = [&] { return skip("0123456789", text.size()); };
  if (!skip("+-", 1)) return false;
  if (text == "inf" || text == "nan") return true;
  const bool has_whole = skip_digits(), has_fraction = skip(".", 1) && skip_digits();
  if (skip("eE", 1)) {
    skip("+-", 1);
    if (!skip_digits()) return false;
  }
  return (has_whole || has_fraction) && text.empty();
}

}  // namespace

std::string csv_cell(std::string_view text) {
  std::string cell = looks_like_formula(text) && !is_signed_number(text) ? "'" : "";
  if (text.find_first_of(",\"\r\n") == text.npos) return cell.append(text);
  for (const char c : text) cell.append(c == '"' ? 2 : 1, c);
  return '"' + cell + '"';
}

std::string csv_cell_text(std::string cell) {
  if (cell.starts_with('\'') && looks_like_formula(cell)) cell.erase(0, 1);
  return cell;
}

}  // namespace lockstep::text
