// Vacancies: for how long nobody took itself for the leader, measured alike in every protocol.
#pragma once

#include <algorithm>
#include <cmath>
#include <optional>
#include <vector>

#include "sim/world/verdict.hpp"

namespace lockstep::sim {

class Vacancies {
 public:
  explicit Vacancies(std::uint32_t nodes) : leads_(nodes) {}

  void note(Instant now, std::uint32_t node, bool leads) {
    if (leads_[node] == leads) return;
    leads_[node] = leads;
    if (!leads && --leaders_ == 0) lost_ = now;
    if (!leads || leaders_++ > 0) return;
    sum_ = sum_ + (now - lost_.value_or(Instant()));
    if (lost_) longest_ = std::max(longest_.value_or(Duration()), now - *lost_);
  }

  void add_figures(Instant end, Figures& figures) const {
    const Duration open = leaders_ > 0 ? Duration() : end - lost_.value_or(Instant());
    figures.emplace_back("failover_ms", longest_ ? longest_->milliseconds() : std::nan(""));
    figures.emplace_back("leaderless_ms", (sum_ + open).milliseconds());
  }

 private:
  std::vector<bool> leads_;
  std::uint32_t leaders_ = 0;
  std::optional<Instant> lost_;  // when the last leader went
  std::optional<Duration> longest_;
  Duration sum_;
};

}  // namespace lockstep::sim
