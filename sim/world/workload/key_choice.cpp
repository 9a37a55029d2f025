#include "sim/world/workload/key_choice.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>

namespace lockstep::sim {
namespace {

constexpr unsigned most_key_bits = 20;

// 2^-(s * x) in units of 2^-40, for x in units of 2^-32.
std::uint64_t zipf_weight(Ratio s, std::uint64_t x) {
  const std::uint64_t exponent = x * s.numerator / s.denominator;
  const auto fraction = static_cast<std::uint32_t>(exponent);
  const std::uint64_t whole = (exponent >> 32U) + (fraction == 0 ? 0 : 1);
  return whole >= 64 ? 0 : (exp2_fraction_q32(0U - fraction) << 8U) >> whole;
}

// Rejection sampling, which needs no table of the keys. Block b has the keys from 2^b to
// 2^(b+1) - 1. A key is proposed with the weight of the first key of its block, and accepted with
// the ratio of its own weight to that weight. The ratio is at least 2^-s.
std::uint32_t choose_zipfian(std::uint32_t keys, Ratio s, Random& random) {
  check(keys >> most_key_bits == 0 && s.numerator >> 24U == 0, "Zipf's weights fit in 64 bits");
  const auto block_size = [&](std::size_t block) {
    const std::uint64_t first = std::uint64_t{1} << block;
    return std::min<std::uint64_t>(first, keys - first + 1);
  };
  const auto blocks = static_cast<std::size_t>(std::bit_width(keys));
  std::array<std::uint64_t, most_key_bits> weight_up_to{};
  std::uint64_t total = 0;
  for (std::size_t block = 0; block < blocks; ++block) {
    total += block_size(block) * zipf_weight(s, std::uint64_t{block} << 32U);
    weight_up_to[block] = total;
  }
  for (;;) {
    const std::uint64_t position = random.below(total);
    std::size_t block = 0;
    while (position >= weight_up_to[block]) ++block;
    const std::uint64_t key = (std::uint64_t{1} << block) + random.below(block_size(block));
    // log2(key / 2^block), from a number whose highest bit is set.
    const std::uint64_t log2_ratio =
        (std::uint64_t{1} << 32U) - minus_log2_q32(key << (63 - block));
    if (random.below(std::uint64_t{1} << 40U) < zipf_weight(s, log2_ratio))
      return static_cast<std::uint32_t>(key);
  }
}

// A rank below 10^10 with the exponent 0.99, by the approximation that YCSB uses (Gray et al.,
// "Quickly generating billion-record synthetic databases", 1994). Fractions are in units of 2^-63.
std::uint64_t choose_ycsb_rank(Random& random) {
  __extension__ using Wide = unsigned __int128;
  constexpr std::uint64_t ranks = 10'000'000'000, one = std::uint64_t{1} << 63U;
  constexpr std::uint64_t first = 348'459'035'463'699'648;      // 1 / zeta(ranks)
  constexpr std::uint64_t first_two = 523'900'415'327'491'392;  // zeta(2) / zeta(ranks)
  constexpr std::uint64_t eta =
      1'957'199'858'051'963'392;  // (1 - (2 / ranks)^0.01) / (1 - first_two)
  const auto times = [](std::uint64_t a, std::uint64_t b) {
    return static_cast<std::uint64_t>(Wide{a} * b >> 63U);
  };
  const std::uint64_t uniform = random.below(one);
  if (uniform < first_two) return uniform < first ? 0 : 1;
  std::uint64_t base = one - times(eta, one - uniform), power = one;
  for (unsigned exponent = 100; exponent != 0; exponent >>= 1U) {  // 1 / (1 - 0.99)
    if ((exponent & 1U) != 0) power = times(power, base);
    base = times(base, base);
  }
  return times(power, ranks);
}

// YCSB hashes the rank with FNV-1a onto one key more than there are, and rejects that key.
std::uint32_t choose_as_ycsb(std::uint32_t keys, Random& random) {
  for (;;) {
    const std::uint64_t rank = choose_ycsb_rank(random);
    std::uint64_t hash = 0xCBF29CE484222325;
    for (unsigned shift = 0; shift < 64; shift += 8)
      hash = (hash ^ (rank >> shift & 0xFFU)) * 0x100000001B3;
    const std::uint64_t magnitude = hash >> 63U == 0 ? hash : 0 - hash;
    const auto key = static_cast<std::uint32_t>(magnitude % (keys + 1));
    if (key < keys) return key + 1;
  }
}

}  // namespace

std::uint32_t choose_key(const Workload& workload, Random& random) {
  if (workload.ycsb_keys) return choose_as_ycsb(workload.keys, random);
  if (workload.zipf) return choose_zipfian(workload.keys, *workload.zipf, random);
  return 1 + static_cast<std::uint32_t>(random.below(workload.keys));
}

}  // namespace lockstep::sim
