#include "sim/search/twins/natural.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::sim {

Natural::Natural(std::uint64_t value) {
  for (; value > 0; value /= radix) limbs_.push_back(value % radix);
}

Natural Natural::parse(std::string_view digits) {
  Natural number;
  while (!digits.empty()) {
    const std::size_t size = std::min(limb_digits, digits.size());
    number.limbs_.push_back(std::stoull(std::string(digits.substr(digits.size() - size))));
    digits.remove_suffix(size);
  }
  number.trim();
  return number;
}

std::string Natural::text() const {
  std::string digits;
  for (std::size_t i = limbs_.size(); i-- > 0;)
    digits += fmt::format("{:0{}}", limbs_[i], digits.empty() ? 1 : limb_digits);
  return digits.empty() ? "0" : digits;
}

std::uint64_t Natural::saturated() const {
  if (limbs_.size() > 2 && Natural(UINT64_MAX) < *this) return UINT64_MAX;
  return (limb(2) * radix + limb(1)) * radix + limb(0);
}

Natural Natural::operator+(const Natural& other) const {
  Natural sum;
  std::uint64_t carry = 0;
  for (std::size_t i = 0; i < std::max(limbs_.size(), other.limbs_.size()) || carry > 0; ++i) {
    carry += limb(i) + other.limb(i);
    sum.limbs_.push_back(carry % radix);
    carry /= radix;
  }
  return sum;
}

Natural Natural::operator*(const Natural& other) const {
  Natural product;
  product.limbs_.resize(limbs_.size() + other.limbs_.size());
  for (std::size_t i = 0; i < limbs_.size(); ++i) {
    std::uint64_t carry = 0;
    for (std::size_t j = 0; j <= other.limbs_.size(); ++j) {
      carry += product.limbs_[i + j] + limbs_[i] * other.limb(j);
      product.limbs_[i + j] = carry % radix;
      carry /= radix;
    }
  }
  product.trim();
  return product;
}

Natural Natural::power(std::size_t exponent) const {
  Natural result = 1;
  for (; exponent > 0; --exponent) result = result * *this;
  return result;
}

Natural& Natural::operator-=(const Natural& other) {
  check(!(*this < other), "a natural number is not negative");
  std::uint64_t borrow = 0;
  for (std::size_t i = 0; i < limbs_.size(); ++i) {
    const std::uint64_t taken = other.limb(i) + borrow;
    borrow = limbs_[i] < taken ? 1 : 0;
    limbs_[i] += borrow * radix - taken;
  }
  trim();
  return *this;
}

// Long division. The estimate of a digit from the leading limbs is too small by at most 2.
Natural Natural::divide(const Natural& divisor) {
  __extension__ using Wide = unsigned __int128;
  const std::size_t size = divisor.limbs_.size();
  check(size > 0, "a divisor is not 0");
  const auto leading = [size](const Natural& number) {
    return (Wide{number.limb(size)} * radix + number.limb(size - 1)) * radix +
           (size > 1 ? number.limb(size - 2) : 0);
  };
  Natural rest;
  for (std::size_t i = limbs_.size(); i-- > 0;) {
    rest.limbs_.insert(rest.limbs_.begin(), limbs_[i]);
    rest.trim();
    limbs_[i] = static_cast<std::uint64_t>(leading(rest) / (leading(divisor) + 1));
    rest -= Natural(limbs_[i]) * divisor;
    for (; !(rest < divisor); ++limbs_[i]) rest -= divisor;
  }
  trim();
  return rest;
}

bool Natural::operator<(const Natural& other) const {
  if (limbs_.size() != other.limbs_.size()) return limbs_.size() < other.limbs_.size();
  return std::lexicographical_compare(limbs_.rbegin(), limbs_.rend(), other.limbs_.rbegin(),
                                      other.limbs_.rend());
}

void Natural::trim() {
  while (!limbs_.empty() && limbs_.back() == 0) limbs_.pop_back();
}

}  // namespace lockstep::sim
