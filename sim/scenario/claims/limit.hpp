// Limit: what a number is claimed to be: 3, "<= 60", "!= 0", "100..400 ms", "< 5 %", "none".
//
// A number that is not there, NaN, is admitted by "none" alone; "!= none" admits all others.
#pragma once

#include <cstdint>
#include <string>

namespace lockstep::sim {

class Value;
enum class FigureKind : std::uint8_t;  // sim/scenario/figures.hpp

struct Limit {
  // Where `negated`, the numbers outside of these.
  double low = 0, high = 0;
  bool negated = false;
  bool none = false;
  std::string text;  // as it was written

  [[nodiscard]] bool admits(double number) const;
  // Whether it admits this number and every higher one.
  [[nodiscard]] bool admits_at_least(double number) const;
};

// A time may have any unit, and is in ms without one; a share may be in %.
[[nodiscard]] Limit read_limit(const Value& value, FigureKind kind);
// The same of a part of the text at `place`.
[[nodiscard]] Limit limit_in(const std::string& text, const Value& place, FigureKind kind);

// For a message: "3", "0.25", "none".
[[nodiscard]] std::string figure_text(double number);

}  // namespace lockstep::sim
