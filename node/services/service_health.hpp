// ServiceHealth: what one member reports about a service that it runs. node/store/assessment.hpp
// combines the reports of all members.
#pragma once

#include <cstdint>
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

}  // namespace lockstep::node
