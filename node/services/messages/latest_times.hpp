// LatestTimes: how long the latest thousand posts took, exactly: a histogram's buckets are too wide
// for figures that people compare.
#pragma once

#include <algorithm>
#include <deque>
#include <numeric>
#include <utility>
#include <vector>

#include "core/base/time.hpp"

namespace lockstep::node {

class LatestTimes {
 public:
  static constexpr std::size_t kept = 1000;
  struct Figures {  // 0 where there is no post
    double mean_ms = 0, p50_ms = 0, p95_ms = 0, p99_ms = 0;
  };

  void add(Instant ended, Duration took) {
    if (posts_.size() == kept) posts_.pop_front();
    posts_.emplace_back(ended, took);
  }
  // Of those that ended then or later; quantiles by the nearest rank.
  [[nodiscard]] Figures since(Instant from) const {
    std::vector<double> ms;
    for (const auto& [ended, took] : posts_) {
      if (from <= ended) ms.push_back(took.milliseconds());
    }
    if (ms.empty()) return {};
    std::sort(ms.begin(), ms.end());
    const auto below = [&](std::size_t percent) { return ms[(ms.size() * percent - 1) / 100]; };
    return {std::accumulate(ms.begin(), ms.end(), 0.0) / static_cast<double>(ms.size()), below(50),
            below(95), below(99)};
  }

 private:
  std::deque<std::pair<Instant, Duration>> posts_;
};

}  // namespace lockstep::node
