// MemoryBudget: one limit for the data that all services of a node keep in memory
// (docs/reference/memory.md).
//
// The member that takes a request applies the limit. The others must store whatever it accepts, so
// members report their budgets and usage to each other, and the least favourable figures count.
// Those of a learner count only while it holds a replica of a group.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "core/groups/shard_map.hpp"
#include "node/services/registry.hpp"
#include "node/store/guarded_size.hpp"

namespace lockstep::node {

struct MemoryReport {
  std::uint64_t budget = UINT64_MAX;
  std::uint64_t keys = 0, messages = 0, guarded = 0, files = 0;
  raft::LogIndex applied = {};  // of the store
  [[nodiscard]] std::uint64_t used() const { return keys + messages + guarded + files; }
  static constexpr std::string_view name = "memory_report";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("budget", self.budget);
    visit("keys", self.keys);
    visit("messages", self.messages);
    visit("guarded", self.guarded);
    visit("files", self.files);
    visit("applied", self.applied);
  }
};

class MemoryBudget {
 public:
  // `is_closed`: whether the cluster requires authentication.
  MemoryBudget(const Config& config, StoreDriver& driver, const ServiceRegistry& services,
               std::function<bool()> is_closed, net::Log& log);

  // Call this regularly. It works once a second.
  void tick(Instant now);
  [[nodiscard]] MemoryReport own_report() const;
  void hear(Instant now, NodeId from, const MemoryReport& report);
  // An empty map, which means that it is not known, changes nothing.
  void note_replicas(const groups::ShardMap& map);

  // The size up to which keys and leases may grow now, for kv::Authorized::capacity.
  [[nodiscard]] std::uint64_t store_capacity() const;
  // These return the reason for HTTP 507, or an empty string.
  [[nodiscard]] std::string refusal(std::uint64_t bytes) const;
  [[nodiscard]] std::string refusal_of_post(std::uint64_t text_bytes) const;
  [[nodiscard]] std::string admit(const kv::Guard& write);

  // The warning for the health report, or an empty string.
  [[nodiscard]] std::string problem() const;
  void add_metrics(Exposition& out) const;

 private:
  struct Peer {
    MemoryReport report;
    Instant heard;
  };

  void check_retention(std::uint64_t budget);
  [[nodiscard]] bool only_learns(NodeId member) const;
  void combine_peers(Instant now);
  void shorten_log();
  [[nodiscard]] bool is_sharded() const;
  [[nodiscard]] MemoryUse use_of(MemoryKind kind) const;
  [[nodiscard]] std::uint64_t own_keys() const;
  [[nodiscard]] MemoryReport own_without_keys() const;
  [[nodiscard]] MemoryReport without_keys() const;
  [[nodiscard]] MemoryReport combined() const;
  [[nodiscard]] std::uint64_t message_share() const;
  [[nodiscard]] std::string describe(const MemoryReport& usage, std::string_view state) const;

  const Config& config_;
  StoreDriver& driver_;
  const ServiceRegistry& services_;
  const std::function<bool()> is_closed_;
  net::Log& log_;
  const std::uint64_t safe_budget_;  // for this member's memory
  const std::uint64_t budget_;
  const std::uint64_t store_limit_;
  GuardedSize guarded_;
  std::map<NodeId, Peer> peers_;
  std::set<NodeId> replica_hosts_;
  MemoryReport of_peers_;  // the smallest budget, including this member's, and the largest figures
  NodeId smallest_;        // has that budget
  Instant next_tick_;
  bool has_warned_ = false, has_warned_of_retention_ = false;
};

}  // namespace lockstep::node
