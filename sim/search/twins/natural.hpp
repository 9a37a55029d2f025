// A natural number of any size, with the few operations that numbering scenarios needs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lockstep::sim {

class Natural {
 public:
  Natural(std::uint64_t value = 0);
  // REQUIRES: only decimal digits.
  [[nodiscard]] static Natural parse(std::string_view digits);

  [[nodiscard]] std::string text() const;
  // UINT64_MAX if the number is larger.
  [[nodiscard]] std::uint64_t saturated() const;

  [[nodiscard]] Natural operator+(const Natural& other) const;
  [[nodiscard]] Natural operator*(const Natural& other) const;
  [[nodiscard]] Natural power(std::size_t exponent) const;
  // REQUIRES: `other` is not larger.
  Natural& operator-=(const Natural& other);
  // Keeps the quotient, and returns the remainder. REQUIRES: a divisor above 0.
  Natural divide(const Natural& divisor);
  [[nodiscard]] bool operator<(const Natural& other) const;

 private:
  static constexpr std::size_t limb_digits = 9;
  static constexpr std::uint64_t radix = 1'000'000'000;

  [[nodiscard]] std::uint64_t limb(std::size_t i) const {
    return i < limbs_.size() ? limbs_[i] : 0;
  }
  void trim();

  std::vector<std::uint64_t> limbs_;  // each below the radix, the lowest first; the last is not 0
};

}  // namespace lockstep::sim
