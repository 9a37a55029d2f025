#include "sim/world/workload/key_choice.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <numeric>
#include <vector>

namespace lockstep::sim {
namespace {

Workload zipfian_workload(std::uint32_t keys, Ratio exponent) {
  Workload workload;
  workload.keys = keys;
  workload.zipf = exponent;
  return workload;
}

// Pearson's statistic for the chosen keys against k^-exponent, in standard deviations above its
// mean. Neighbouring keys are pooled until 200 of them are expected.
double deviation_from_zipf(const Workload& workload, double exponent) {
  constexpr int choices = 100'000;
  Random random(7);
  std::vector<double> seen(workload.keys + 1);
  for (int i = 0; i < choices; ++i) ++seen.at(choose_key(workload, random));
  REQUIRE(seen[0] == 0);
  double total = 0;
  for (std::uint32_t key = 1; key <= workload.keys; ++key) total += std::pow(key, -exponent);
  double statistic = 0;
  double pools = 0;
  double expected = 0;
  double observed = 0;
  for (std::uint32_t key = 1; key <= workload.keys; ++key) {
    expected += choices * std::pow(key, -exponent) / total;
    observed += seen[key];
    if (expected < 200 && key < workload.keys) continue;
    statistic += (observed - expected) * (observed - expected) / expected;
    pools += 1;
    expected = observed = 0;
  }
  return (statistic - pools) / std::sqrt(2 * pools);
}

TEST_CASE("Zipfian keys have the frequencies of the formula, up to the largest number of keys") {
  for (const std::uint32_t keys : {1U, 2U, 7U, 8U, 1000U, 1'000'000U}) {
    for (const std::uint32_t hundredths : {0U, 50U, 99U, 100U, 400U}) {
      CAPTURE(keys);
      CAPTURE(hundredths);
      const Workload workload = zipfian_workload(keys, {hundredths * 10'000, 1'000'000});
      CHECK(deviation_from_zipf(workload, hundredths / 100.0) < 4);
    }
  }
}

TEST_CASE("the test of Zipfian frequencies notices an exponent that is wrong by 0.04") {
  CHECK(deviation_from_zipf(zipfian_workload(1000, {99, 100}), 0.95) > 10);
}

TEST_CASE("YCSB's hottest key of 1000 gets 3.9 % of the operations, and its ten hottest 12.5 %") {
  constexpr int choices = 400'000;
  Workload workload;
  workload.keys = 1000;
  workload.ycsb_keys = true;
  Random random(7);
  std::vector<double> shares(workload.keys);
  for (int i = 0; i < choices; ++i) shares.at(choose_key(workload, random) - 1) += 1.0 / choices;
  std::sort(shares.rbegin(), shares.rend());
  // Rank r has the share r^-0.99 / zeta(10^10), and the unpopular ranks add 0.08 % to each key.
  constexpr double zeta = 26.469, background = 0.0008;
  CHECK(std::abs(shares[0] - (1 / zeta + background)) < 0.001);
  CHECK(std::abs(shares[1] - (std::pow(2, -0.99) / zeta + background)) < 0.001);
  CHECK(std::abs(std::accumulate(shares.begin(), shares.begin() + 10, 0.0) - 0.125) < 0.005);
  CHECK(shares.back() > 0.0004);
}

TEST_CASE("every build chooses the same Zipfian keys") {
  const Workload workload = zipfian_workload(1'000'000, {99, 100});
  Random random(1);
  std::vector<std::uint32_t> keys(6);
  std::generate(keys.begin(), keys.end(), [&] { return choose_key(workload, random); });
  CHECK(keys == std::vector<std::uint32_t>{24910, 434, 2, 437543, 141617, 1});
}

}  // namespace
}  // namespace lockstep::sim
