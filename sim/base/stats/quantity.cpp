#include "sim/base/stats/quantity.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "core/text/parse_number.hpp"

namespace lockstep::sim {
namespace {

constexpr std::string_view blanks = " \t\r\n";

std::string_view without_blanks(std::string_view text) {
  const std::size_t from = text.find_first_not_of(blanks);
  if (from == std::string_view::npos) return {};
  return text.substr(from, text.find_last_not_of(blanks) - from + 1);
}

// Words that other programs write where there is no value.
bool says_nothing(std::string_view text) {
  std::string word(text);
  std::transform(word.begin(), word.end(), word.begin(),
                 [](char c) { return 'A' <= c && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  constexpr std::array words{"", "nan", "na", "n/a", "#n/a", "null"};
  return std::find(words.begin(), words.end(), word) != words.end();
}

// All of the text; never infinite.
std::optional<double> plain_number(std::string_view text) {
  if (text.size() > 1 && text.front() == '+' && text[1] != '-') text.remove_prefix(1);
  const auto value = text::parse_number<double>(text);
  return value && std::isfinite(*value) ? value : std::nullopt;
}

std::optional<double> unit_scale(std::string_view unit) {
  constexpr std::array<std::pair<std::string_view, double>, 11> units{{{"ns", 1e-6},
                                                                       {"us", 1e-3},
                                                                       {"\u00b5s", 1e-3},
                                                                       {"\u03bcs", 1e-3},
                                                                       {"ms", 1},
                                                                       {"s", 1e3},
                                                                       {"min", 6e4},
                                                                       {"h", 3.6e6},
                                                                       {"%", 0.01},
                                                                       {"/s", 1},
                                                                       {"/min", 1.0 / 60}}};
  for (const auto& [name, scale] : units) {
    if (name == unit) return scale;
  }
  return std::nullopt;
}

std::optional<double> with_unit(std::string_view text) {
  if (text.starts_with("constant ")) text.remove_prefix(9);
  const std::size_t end = text.find_first_not_of("+-.0123456789");
  if (end == std::string_view::npos || end == 0) return std::nullopt;
  const auto number = plain_number(text.substr(0, end));
  const std::string_view unit = without_blanks(text.substr(end));
  if (!number) return std::nullopt;
  if (unit.starts_with('/') && unit.size() > 1) {  // "1/4", or a rate
    const auto divisor = plain_number(unit.substr(1));
    if (divisor) return *divisor > 0 ? std::optional(*number / *divisor) : std::nullopt;
  }
  const auto scale = unit_scale(unit);
  return scale ? std::optional(*number * *scale) : std::nullopt;
}

}  // namespace

Quantity quantity_of(std::string_view cell, bool decimal_comma) {
  std::string text(without_blanks(cell));
  if (says_nothing(text)) return {Quantity::Kind::blank, 0};
  const bool one_comma = std::count(text.begin(), text.end(), ',') == 1;
  if (decimal_comma && one_comma && text.find('.') == std::string::npos) text[text.find(',')] = '.';
  auto number = plain_number(text);
  if (!number) number = with_unit(text);
  return number ? Quantity{Quantity::Kind::number, *number} : Quantity{};
}

bool has_odd_marks(std::string_view cell) {
  std::string_view text = without_blanks(cell);
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  constexpr std::string_view digits = "0123456789";
  const std::size_t first = text.find(',');
  if (first == std::string_view::npos || text.find_first_not_of("0123456789,. ") != text.npos ||
      digits.find(text.front()) == digits.npos || digits.find(text.back()) == digits.npos)
    return false;
  // Several commas are a list unless each has its thousands.
  for (std::size_t at = first, next = 0; (next = text.find(',', at + 1)) != text.npos; at = next)
    if (next - at != 4) return false;
  return true;
}

}  // namespace lockstep::sim
