// Assessment: how many more members may fail without stopping the writes of any service.
//
// core/groups/cluster_health.hpp counts the replicas of the Raft groups. This file adds the disks,
// the links and the other services. Any member may have the newest log after a failure, and must
// then reach a quorum itself. The figure is therefore computed once for each member, from the
// members that it reaches, and the lowest result counts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/groups/cluster_health.hpp"
#include "node/services/service_health.hpp"
#include "node/store/content_verdicts.hpp"

namespace lockstep::node {

struct MemberFigure {
  NodeId member;
  std::uint32_t failures_tolerated = 0;
  static constexpr std::string_view name = "member_figure";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("member", self.member);
    visit("failures_tolerated", self.failures_tolerated);
  }
  friend bool operator==(const MemberFigure&, const MemberFigure&) = default;
};

struct HealthDetails {
  std::string disk = {};               // the problem with the member's disk; empty: none
  std::vector<NodeId> unreached = {};  // peers that do not answer its polls in time
  std::vector<ServiceHealth> services = {};
  // From the member's latest assessment, for members that cannot ask `lowest->member` themselves.
  std::optional<MemberFigure> lowest = {};
  static constexpr std::string_view name = "health_details";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("disk", self.disk);
    visit("unreached", self.unreached);
    visit("services", self.services);
    visit("lowest", self.lowest);
  }
  friend bool operator==(const HealthDetails&, const HealthDetails&) = default;
};

struct MemberReport {
  groups::HealthReport replicas;
  std::optional<HealthDetails> details;  // none: the member runs an older version
  // These travel after the report, to members that ask for them. Older versions have neither.
  FlatMap<ServiceId, ServiceFacts> facts = {};
  std::vector<PartVerdicts> verdicts = {};
  static constexpr std::string_view name = "member_report";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("replicas", self.replicas);
    visit("details", self.details);
  }
  friend bool operator==(const MemberReport&, const MemberReport&) = default;
};
using MemberReports = FlatMap<NodeId, MemberReport>;

// `failures_tolerated` and `problems` cover all services and all members' views.
struct Assessment : groups::ClusterHealth {
  FlatMap<std::string, std::uint32_t> by_service;  // "store", and each service that has quorums
  FlatMap<std::string, ContentSummary> contents;   // by contents_name()
  std::string obstacle_to_restart;                 // empty: a member may be restarted
  std::vector<NodeId> unwritable;                  // have answered, but cannot write
  // The groups as seen by each member that does not reach all members that have answered.
  FlatMap<NodeId, groups::ClusterHealth> views;
  std::optional<MemberFigure> lowest;  // of those members
  MemberReports reports;               // from which all of this follows
};

// `initial` as for groups::assess_health().
[[nodiscard]] Assessment assess_cluster(const MemberReports& reports,
                                        const std::optional<groups::ReplicaPolicy>& initial);

// As groups::group_endangered_by() and groups::group_endangered_by_removal(), in every view.
struct Endangered {
  std::string label;
  std::vector<NodeId> missing;  // its voters that do not count
};
[[nodiscard]] std::optional<Endangered> endangered_by(const Assessment& health,
                                                      const groups::Wish& wish);
[[nodiscard]] std::optional<Endangered> endangered_by_removal(const Assessment& health,
                                                              const std::vector<NodeId>& leaving,
                                                              const std::vector<NodeId>& joining);

}  // namespace lockstep::node
