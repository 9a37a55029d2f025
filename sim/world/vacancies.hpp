// Which nodes take themselves for the leader. That alone does not make them lead, so the metrics of
// a run come from its ServiceTimeline.
#pragma once

#include <cmath>
#include <vector>

#include "sim/world/serving.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::sim {

class Vacancies {
 public:
  explicit Vacancies(std::uint32_t nodes) : leads_(nodes) {}

  // Returns whether this is news.
  bool note(Instant now, std::uint32_t node, bool leads) {
    if (leads_[node] == leads) return false;
    leads_[node] = leads;
    leaders_ += leads ? 1 : -1;
    promotions_ += leads ? 1 : 0;
    unclaimed_.note(now, leaders_ > 0);
    return true;
  }
  [[nodiscard]] bool leads(std::uint32_t node) const { return leads_[node]; }
  [[nodiscard]] std::uint64_t promotions() const { return promotions_; }

  // For programs written against a release.
  void add_figures(Instant end, Figures& figures) const {
    const auto longest = unclaimed_.longest(end);
    figures.emplace_back("failover_ms", longest ? longest->milliseconds() : std::nan(""));
    figures.emplace_back("leaderless_ms", unclaimed_.total(end).milliseconds());
  }

 private:
  std::vector<bool> leads_;
  int leaders_ = 0;
  std::uint64_t promotions_ = 0;
  Outages unclaimed_;
};

}  // namespace lockstep::sim
