#include "sim/scenario/claims/limit.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <limits>

#include "sim/scenario/figures.hpp"
#include "sim/scenario/reader.hpp"
#include "sim/scenario/units.hpp"

namespace lockstep::sim {
namespace {

constexpr double endless = std::numeric_limits<double>::infinity();

std::string unit_in(const std::string& text) {
  return text.substr(text.find_last_of("0123456789") + 1);
}

// NaN where it is none of this kind.
double quantity_in(std::string text, FigureKind kind) {
  const std::string unit = unit_in(text);
  if (kind == FigureKind::share && unit == "%") text.replace(text.size() - 1, 1, "e-2");
  if (kind == FigureKind::rate && unit == "/s") text.resize(text.size() - unit.size());
  if (const auto time = parse_duration(text); time && unit_of(kind) == "ms")
    return time->milliseconds();
  if (const auto size = parse_size(text); size && kind == FigureKind::bytes)
    return static_cast<double>(*size);
  double number = endless;
  const char* const end = text.data() + text.size();
  const bool whole = std::from_chars(text.data(), end, number).ptr == end;
  return whole && std::isfinite(number) ? number : std::nan("");
}

}  // namespace

bool Limit::admits(double number) const {
  if (none) return std::isnan(number) != negated;
  return !std::isnan(number) && (low <= number && number <= high) != negated;
}

bool Limit::admits_at_least(double number) const {
  return admits(number) && (none || (negated ? number > high : high == endless));
}

Limit read_limit(const Value& value, FigureKind kind) {
  return limit_in(value.json().is_string() ? value.string() : value.json().dump(), value, kind);
}

Limit limit_in(const std::string& text, const Value& place, FigureKind kind) {
  std::string rest = text;
  std::erase(rest, ' ');
  const std::string sign = rest.substr(0, rest.find_first_not_of("<>=!"));
  rest.erase(0, sign.size());
  const bool below = sign == "<=" || sign == ">", above = sign == ">=" || sign == "<";
  const bool equal = sign.empty() || sign == "=" || sign == "==" || sign == "!=";
  Limit limit{
      .negated = sign == "!=" || sign == "<" || sign == ">", .none = rest == "none", .text = text};
  if (limit.none && equal) return limit;
  limit.low = limit.high = quantity_in(rest, kind);
  if (const std::size_t dots = rest.find(".."); dots != std::string::npos && equal) {
    const std::string low = rest.substr(0, dots), high = rest.substr(dots + 2);
    limit.low = quantity_in(unit_in(low).empty() ? low + unit_in(high) : low, kind);
    limit.high = quantity_in(high, kind);
  }
  if (!(equal || below || above) || std::isnan(limit.low + limit.high))
    place.fail(fmt::format(
        R"({} is not a valid limit for this {}; write one such as 3, "<= 60" or "1..5")",
        in_quotes(text), name_of(kind)));
  if (limit.low > limit.high) place.fail("the low end is above the high end; swap them");
  if (kind == FigureKind::share && limit.high > 1)
    place.fail(R"(a share is at most 1; write 0.05, or "5 %")");
  if (below) limit.low = -endless;
  if (above) limit.high = endless;
  return limit;
}

std::string figure_text(double number) {
  return std::isnan(number) ? "none" : fmt::format("{:.12g}", number);
}

}  // namespace lockstep::sim
