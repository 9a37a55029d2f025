// HealthMonitor: polls all members for their health reports, once a second and on request. On the
// leader of the map group, the monitor also runs the replica controller after each poll.
// The reports include the verdicts of the ContentComparer, which this class runs.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "node/store/assessment.hpp"
#include "node/store/content_comparer.hpp"
#include "node/store/driver.hpp"
#include "node/store/health_reporter.hpp"
#include "node/store/memory_budget.hpp"
#include "node/store/store_contents.hpp"

namespace lockstep::node {

class GroupsService;

class HealthMonitor {
 public:
  // Empty at feature level 1, and while a running member is too old to report its replicas.
  using Health = std::optional<Assessment>;
  using Then = std::function<void(const Health&)>;

  HealthMonitor(net::asio::io_context& io, const Config& config, StoreDriver& driver,
                const ServiceRegistry& services, const Leadership* leadership, MemoryBudget& memory,
                net::Log& log);

  // Calls back later, with the result of a poll that begins after this call.
  void assess(Then then);
  [[nodiscard]] const Health& latest() const { return latest_; }
  // Calls back when the map has a replica policy, or needs none at this level. False: the map group
  // did not answer.
  void ensure_policy(const std::function<void(bool)>& then);
  void end_of_burst() { comparer_.end_of_burst(); }
  void retire() { reporter_.retire(); }
  [[nodiscard]] bool has_map() const;

 private:
  struct Round {
    net::asio::steady_timer deadline;
    std::vector<Then> waiting;
    Instant began;
    MemberReports reports = {};
    std::set<NodeId> awaited = {};
    bool is_assessable = true;
  };

  void schedule(Duration after_last);
  void begin_round();
  void hear(NodeId from, const HealthPoll& poll);
  void end_round(std::uint64_t number);
  void control(const groups::ClusterHealth& health);
  void report_memory(NodeId to);
  void answer(NodeId to, std::uint64_t round);
  [[nodiscard]] MemberReport own_report();
  [[nodiscard]] std::vector<net::PeerStatus> polled_peers() const;
  [[nodiscard]] std::optional<groups::ReplicaPolicy> assumed_policy() const;
  [[nodiscard]] bool has_controller() const;

  const Config& config_;
  StoreDriver& driver_;
  GroupsService& groups_;
  MemoryBudget& memory_;
  HealthReporter reporter_;
  StoreContents store_contents_;
  ContentComparer comparer_;
  net::asio::steady_timer next_round_;
  Instant last_began_, next_begins_;
  std::vector<Then> waiting_;  // for the next round
  std::map<std::uint64_t, Round> rounds_;
  std::uint64_t last_round_;        // begins at random, so that no answer predates a restart
  std::uint64_t latest_round_ = 0;  // gave latest_
  Health latest_;
  // For each peer, the first poll since its latest timely answer.
  std::map<NodeId, Instant> unanswered_since_;
  bool is_controlling_ = false;  // a step is under way
};

}  // namespace lockstep::node
