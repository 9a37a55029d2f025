#include "core/groups/health_report.hpp"

#include <algorithm>

#include "core/groups/node.hpp"

namespace lockstep::groups {
namespace {

bool has_committed_in_term(const raft::Raft& raft) {
  return raft.log().term_at(raft.commit()) == raft.term();
}

// Under load, a distant follower always lacks the latest entries.
bool is_within_window(const raft::Raft& raft, const raft::Progress& progress) {
  if (progress.match >= raft.commit()) return true;
  if (progress.sending == raft::Sending::snapshot || progress.match == raft::LogIndex{})
    return false;
  const raft::LogIndex from = std::max(progress.match, raft.log().base());
  return raft.commit().value() - progress.match.value() <= raft.config().max_entries_in_flight &&
         raft.log().bytes_between(from, raft.commit()) <= raft.config().max_bytes_in_flight;
}

LeaderReport leader_report_of(Instant now, const raft::Raft& raft) {
  const raft::Configuration& newest = raft.configuration();
  const Roster committed = raft.roster();
  LeaderReport report{{}, newest.wanted, raft.members(), {}, {}};
  for (const Seats* voters :
       {&newest.voters, &newest.outgoing, &committed.voters, &committed.outgoing}) {
    if (!voters->empty() && std::count(report.quorums.begin(), report.quorums.end(), *voters) == 0)
      report.quorums.push_back(*voters);
  }
  for (std::size_t place = 0; place < report.members.size(); ++place) {
    const raft::Progress& progress = raft.progress()[place];
    const NodeId node = report.members[place];
    const bool is_self = node == raft.self();
    if (!is_self && now >= progress.heard + raft.config().election_timeout_high) continue;
    report.heard.push_back(node);
    if (is_self || is_within_window(raft, progress))
      report.caught_up.push_back({node, is_self ? raft.folder() : progress.folder});
  }
  return report;
}

ReplicaReport replica_report_of(Instant now, const raft::Raft& raft) {
  ReplicaReport report{raft.folder(), raft.term(),
                       raft.leader() != nobody && !raft.is_left_behind(now)};
  if (raft.role() == raft::RoleName::leader && has_committed_in_term(raft))
    report.leader = leader_report_of(now, raft);
  return report;
}

}  // namespace

HealthReport health_report_of(Instant now, const raft::Raft& system, const Node* node) {
  HealthReport report;
  report.replicas[system_group] = replica_report_of(now, system);
  if (node == nullptr) return report;
  report.runs_groups = true;
  for (const GroupId group : node->groups())
    report.replicas[group] = replica_report_of(now, node->replica(group)->raft());
  if (const Replica* const own = node->replica(map_group); own != nullptr && own->leads()) {
    report.map.number = own->state().map().number;
    report.map.groups = own->state().map().groups;
    report.policy = own->state().policy();
  }
  return report;
}

bool is_up_to_date(Instant now, const raft::Raft& raft) {
  // A follower that lacks any committed entry would be left behind after another timeout.
  return raft.leader() != nobody && has_committed_in_term(raft) &&
         !raft.is_left_behind(now + raft.config().election_timeout_high);
}

bool replaces_lost_replica(const raft::Raft& raft) {
  const Roster roster = raft.roster();
  const auto is_lost = [&](const Seat& seat) {
    return seat.node == raft.self() && seat.folder != raft.folder();
  };
  return roster.names_folders() &&
         (std::any_of(roster.voters.begin(), roster.voters.end(), is_lost) ||
          std::any_of(roster.outgoing.begin(), roster.outgoing.end(), is_lost));
}

}  // namespace lockstep::groups
