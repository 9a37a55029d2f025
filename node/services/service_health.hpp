// ServiceHealth: what one member reports about a service that it runs. node/store/assessment.hpp
// combines the reports of all members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/flat_map.hpp"
#include "core/base/roster.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::node {

// A write needs voters whose weights add up to the threshold.
struct WriteQuorum {
  FlatMap<Seat, std::uint64_t> weights;
  std::uint64_t threshold = 0;
  static constexpr std::string_view name = "write_quorum";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("weights", self.weights);
    visit("threshold", self.threshold);
  }
  friend bool operator==(const WriteQuorum&, const WriteQuorum&) = default;
};

struct ServiceHealth {
  ServiceId service{};
  // Problems of this member alone. Each says what is wrong and what to do.
  std::vector<std::string> problems = {};

  // The rest is for services whose writes need several members.
  std::string mode = {};  // the same on all voters; empty: the service has no quorums
  RosterNumber roster = {};
  std::vector<WriteQuorum> quorums = {};  // of that roster; two while the voters change
  bool has_joined = true;
  bool needs_leader = false;
  NodeId leader = {};
  // How much of the service's data is durable here. Members that have caught up have equal values.
  std::uint64_t position = 0;
  // The position of a few seconds ago, which the others must have reached. Set by the monitor.
  std::uint64_t earlier_position = 0;

  static constexpr std::string_view name = "service_health";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("service", self.service);
    visit("problems", self.problems);
    visit("mode", self.mode);
    visit("roster", self.roster);
    visit("quorums", self.quorums);
    visit("has_joined", self.has_joined);
    visit("needs_leader", self.needs_leader);
    visit("leader", self.leader);
    visit("position", self.position);
    visit("earlier_position", self.earlier_position);
  }
  friend bool operator==(const ServiceHealth&, const ServiceHealth&) = default;
};

// Counters of a service's durable data, which only grow. A member has all that another has if none
// of its counters is lower. A missing counter is 0.
using DurableCounts = FlatMap<std::uint64_t, std::uint64_t>;

// What members compare about a service. No field has a default, so each service has to decide.
struct ServiceFacts {
  // A digest of the settings that the voters of one roster must share. Nothing: only the mode.
  std::optional<std::uint64_t> settings;
  // Nothing: the service acknowledges no writes that a backup holds apart from the store's.
  std::optional<DurableCounts> durable;
  static constexpr std::string_view name = "service_facts";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("settings", self.settings);
    visit("durable", self.durable);
  }
  friend bool operator==(const ServiceFacts&, const ServiceFacts&) = default;
};

}  // namespace lockstep::node
