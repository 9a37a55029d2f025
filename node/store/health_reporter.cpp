#include "node/store/health_reporter.hpp"

#include <algorithm>

#include "node/store/groups_service.hpp"

namespace lockstep::node {

void HealthReporter::History::note(Instant now, std::uint64_t value, Duration keep) {
  if (samples_.empty() || now >= samples_.back().first + milliseconds(250))
    samples_.emplace_back(now, value);
  while (samples_.size() > 1 && samples_[1].first + keep <= now) samples_.pop_front();
}

std::optional<std::uint64_t> HealthReporter::History::at(Instant then) const {
  for (auto sample = samples_.rbegin(); sample != samples_.rend(); ++sample) {
    if (sample->first <= then) return sample->second;
  }
  return std::nullopt;
}

HealthReporter::HealthReporter(const Config& config, StoreDriver& driver,
                               const ServiceRegistry& services, const Leadership* leadership)
    : config_(config),
      driver_(driver),
      services_(services),
      leadership_(leadership),
      timeout_(stall_timeout(config.kv.raft)) {}

MemberReport HealthReporter::report(Instant now) {
  const GroupsService& hosted = *services_.find<GroupsService>();
  const groups::Node* const node = hosted.runs() ? &hosted.machine() : nullptr;
  MemberReport report{groups::health_report_of(now, driver_.raft(), node), HealthDetails{}};
  HealthDetails& details = *report.details;
  details.disk =
      driver_.is_full() ? "its disk is full; free some space" : driver_.disk_monitor().problem(now);
  report.replicas.is_writable = !is_retired_ && details.disk.empty();
  report.replicas.is_coordinator = config_.groups.is_coordinator;

  auto earlier = std::exchange(commits_, {});
  for (auto& [id, replica] : report.replicas.replicas) {
    const raft::Raft& raft =
        id == groups::system_group ? driver_.raft() : node->replica(id)->raft();
    // A moment without a processor does not leave a follower behind.
    replica.follows = raft.leader() != nobody && !raft.is_left_behind(now - timeout_);
    if (replica.leader)
      judge_followers(now, raft, commits_[id] = std::move(earlier[id]), *replica.leader);
  }
  for (const auto& service : services_.services()) {
    details.services.push_back(health_of(now, *service));
    report.facts[service->service()] = service->facts();
  }
  return report;
}

// The size of a follower's lag says little: a stuck follower lacks few entries in a quiet cluster,
// and a working one lacks many under load. The age of the lag decides where it is known.
void HealthReporter::judge_followers(Instant now, const raft::Raft& raft, History& commits,
                                     groups::LeaderReport& report) const {
  commits.note(now, raft.commit().value(), timeout_ * 2);
  const auto recent = commits.at(now - timeout_), overdue = commits.at(now - timeout_ * 2);
  Seats counted;
  for (std::size_t place = 0; place < report.members.size(); ++place) {
    const raft::Progress& progress = raft.progress()[place];
    const NodeId node = report.members[place];
    const Seat seat{node, node == raft.self() ? raft.folder() : progress.folder};
    const bool is_near =
        is_among(report.caught_up, seat) && progress.match.value() >= overdue.value_or(0);
    const bool keeps_up = groups::is_among(report.heard, node) && recent &&
                          progress.sending != raft::Sending::snapshot &&
                          progress.match.value() >= *recent;
    if (node == raft.self() || is_near || keeps_up) counted.push_back(seat);
  }
  report.caught_up = std::move(counted);
}

ServiceHealth HealthReporter::health_of(Instant now, const Service& service) {
  ServiceHealth health = service.health();
  // An elected leader cannot write until the store has granted its token.
  if (health.service == ServiceId::election && health.leader == config_.id &&
      leadership::store_guards(driver_.raft()) && !leadership_->fence())
    health.leader = nobody;
  ServiceMemory& memory = memories_[health.service];
  memory.positions.note(now, health.position, timeout_ * 2);
  health.earlier_position = memory.positions.at(now - timeout_ * 2).value_or(0);
  // An orderly change of leader is not a problem.
  if (health.leader != nobody) {
    memory.leader = health.leader;
    memory.led_at = now;
  } else if (now < memory.led_at + timeout_) {
    health.leader = memory.leader;
  }
  return health;
}

}  // namespace lockstep::node
