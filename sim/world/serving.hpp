// When a cluster serves. A protocol says so in one hook, Watch::service(). The simulator and the
// harness of real nodes record the answers in a timeline, from which recovery, failover, vacancy
// and the time without a leader are derived.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/base/time.hpp"
#include "sim/world/faults/links.hpp"

namespace lockstep::sim {

class Bursts;
struct Outcome;

struct ServiceState {
  bool has_leader = false;  // a running node leads, and reaches its quorum
  bool serves = false;      // the cluster can do its work, for example because its leader may act
  bool is_planned = false;  // no failure is the reason that a leader is missing
  std::uint64_t elections = 0;  // those that the nodes' roles do not show
  bool may_act = false;         // a running leader has a lease, even if it is cut off
};

// `groups` has the running nodes, by who reaches whom. Paused nodes do not run.
//
// The running nodes that exchange messages directly with `node`, including that node.
[[nodiscard]] EndpointSet reached_by(std::uint32_t node, const std::vector<EndpointSet>& groups,
                                     const Links* links);
// The links with a cut wherever a burst loses every message. None if there is no such burst.
[[nodiscard]] std::optional<Links> with_total_losses(const Links& links, const Bursts& bursts);
[[nodiscard]] std::size_t largest_group_size(const std::vector<EndpointSet>& groups);

// For a protocol whose quorums are unknown: it serves while any node runs, and a leader counts if
// no group is larger than its own.
[[nodiscard]] ServiceState service_without_quorum(const std::vector<EndpointSet>& groups,
                                                  const auto& leads) {
  ServiceState state{.serves = !groups.empty()};
  const std::size_t largest = largest_group_size(groups);
  for (const EndpointSet& group : groups) {
    if (group.size() < largest) continue;
    for (const std::uint32_t node : group) state.has_leader = state.has_leader || leads(node);
  }
  return state;
}

// The intervals of a run in which a condition did not hold. The first one begins with the run.
class Outages {
 public:
  void note(Instant now, bool holds, bool is_planned = false);
  // Ends the open interval, which then counts only towards the total.
  void dismiss(Instant now);

  [[nodiscard]] bool has_held() const { return has_held_; }
  [[nodiscard]] std::optional<Instant> open_since() const { return since_; }
  // Includes the first interval and an open one.
  [[nodiscard]] Duration total(Instant end) const;
  // Of the intervals after the first one. A planned interval counts only while it is open.
  [[nodiscard]] std::optional<Duration> longest(Instant end) const;

 private:
  std::optional<Instant> since_ = Instant();
  bool has_held_ = false, is_planned_ = false;
  Duration total_;
  std::optional<Duration> longest_;
};

class ServiceTimeline {
 public:
  void note(Instant now, const ServiceState& state);
  // The start of the current outage, if there is one.
  [[nodiscard]] std::optional<Instant> down_since() const { return unserved_.open_since(); }
  [[nodiscard]] bool has_leader() const { return !leaderless_.open_since(); }

  // Adds `failover_ms` and `leaderless_ms`.
  void add_leader_figures(Instant end, Outcome& outcome) const;
  // Raises `longest_vacancy_ms` to the longest time in which no running leader could act.
  void set_longest_vacancy(Instant end, Outcome& outcome) const;

 private:
  Outages leaderless_, unserved_, vacant_;
  std::uint64_t elections_ = 0;  // when there last was a leader
};

// Sets the value of a figure that the outcome has already.
void set_figure(std::string_view name, double value, Outcome& outcome);
// Makes a figure that is the longest of some intervals include one that is still open, and marks it
// as a lower bound.
void count_open_interval(std::string_view name, Duration length, Outcome& outcome);

}  // namespace lockstep::sim
