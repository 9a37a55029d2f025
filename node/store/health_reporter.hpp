// HealthReporter: makes this member's health report. It remembers the last few seconds, to tell
// what is stuck from what is merely busy.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <utility>

#include "node/services/leadership.hpp"
#include "node/services/registry.hpp"
#include "node/store/assessment.hpp"
#include "node/store/driver.hpp"

namespace lockstep::node {

class HealthReporter {
 public:
  // `leadership` is null if the member runs no election.
  HealthReporter(const Config& config, StoreDriver& driver, const ServiceRegistry& services,
                 const Leadership* leadership);

  // Call this at least once a second. The caller adds the links and the lowest figure.
  [[nodiscard]] MemberReport report(Instant now);
  // This member is shutting down, so the others must not count on it.
  void retire() { is_retired_ = true; }

 private:
  // The recent values of a number that grows.
  class History {
   public:
    void note(Instant now, std::uint64_t value, Duration keep);
    // The latest value that was noted no later than `then`.
    [[nodiscard]] std::optional<std::uint64_t> at(Instant then) const;

   private:
    std::deque<std::pair<Instant, std::uint64_t>> samples_;
  };
  struct ServiceMemory {
    History positions;
    NodeId leader;  // the latest that was known
    Instant led_at;
  };

  void judge_followers(Instant now, const raft::Raft& raft, History& commits,
                       groups::LeaderReport& report) const;
  [[nodiscard]] ServiceHealth health_of(Instant now, const Service& service);

  const Config& config_;
  StoreDriver& driver_;
  const ServiceRegistry& services_;
  const Leadership* leadership_;
  const Duration timeout_;
  std::map<groups::GroupId, History> commits_;  // of the groups that this member leads
  std::map<ServiceId, ServiceMemory> memories_;
  bool is_retired_ = false;
};

}  // namespace lockstep::node
