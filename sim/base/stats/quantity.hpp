// What a cell of a table says, where a number is wanted; lockstep/_plots/units.py reads the same.
#pragma once

#include <cstdint>
#include <string_view>

namespace lockstep::sim {

struct Quantity {
  enum class Kind : std::uint8_t { number, blank, text };
  Kind kind = Kind::text;
  double value = 0;  // of a number
};

// A number; a duration, in milliseconds; a ratio, a share in % or a rate a second. Blank: nothing,
// or a word for it, as NaN or n/a. A comma is a decimal mark only where `decimal_comma` says so.
[[nodiscard]] Quantity quantity_of(std::string_view cell, bool decimal_comma = false);

// Whether a text is a number but for its commas, which may mean two things, as in "1,234".
[[nodiscard]] bool has_odd_marks(std::string_view cell);

}  // namespace lockstep::sim
