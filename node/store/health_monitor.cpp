#include "node/store/health_monitor.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/groups/replica_controller.hpp"
#include "net/true_random.hpp"
#include "node/store/groups_service.hpp"

namespace lockstep::node {
namespace {

constexpr Duration health_interval = seconds(1);
constexpr Duration health_interval_in_change = milliseconds(200);
// Anybody may ask for a poll, so requests share one.
constexpr Duration shortest_health_interval = milliseconds(50);

}  // namespace

HealthMonitor::HealthMonitor(net::asio::io_context& io, const Config& config, StoreDriver& driver,
                             GroupsService& groups)
    : config_(config),
      driver_(driver),
      groups_(groups),
      next_round_(io),
      last_began_(net::now()),
      last_round_(net::true_random() / 2) {
  driver_.on_health([this](NodeId from, const HealthPoll& poll) { hear(from, poll); });
  schedule(health_interval_in_change);
}

// After a restart, only the data directory shows a conversion until the log is applied again.
bool HealthMonitor::has_map() const {
  return groups_.is_founded() || has_groups(driver_.raft().configuration().cluster) ||
         driver_.replica().store().handover().has_begun();
}

bool HealthMonitor::has_controller() const {
  return groups_.runs() && groups_.machine().level() >= raft::redundancy_level;
}

void HealthMonitor::assess(Then then) {
  waiting_.push_back(std::move(then));
  schedule(shortest_health_interval);
}

// Never postpones a round.
void HealthMonitor::schedule(Duration after_last) {
  const Instant due = last_began_ + after_last;
  if (next_begins_ != Instant() && next_begins_ <= due) return;
  next_begins_ = due;
  next_round_.expires_after(std::chrono::nanoseconds((due - net::now()).ns()));
  next_round_.async_wait([this](const net::ErrorCode& error) {
    if (!error) begin_round();
  });
}

void HealthMonitor::begin_round() {
  last_began_ = net::now();
  next_begins_ = {};
  schedule(health_interval);
  const std::uint64_t number = ++last_round_;
  Round fresh{net::asio::steady_timer(next_round_.get_executor()), std::exchange(waiting_, {})};
  Round& round = rounds_.emplace(number, std::move(fresh)).first->second;
  const raft::Raft& raft = driver_.raft();
  round.is_assessable = raft.configured_at() != raft::LogIndex();
  round.reports[config_.id] = own_report();
  for (const net::PeerStatus& peer : driver_.transport().status()) {
    const auto& learners = raft.configuration().learners;
    const auto is_peer = [&](const Seat& seat) { return seat.node == peer.id; };
    // An unsharded cluster may have hundreds of learners, and depends on none of them.
    if (!peer.connected || (!has_map() && std::any_of(learners.begin(), learners.end(), is_peer)))
      continue;
    const std::uint32_t level = std::max(raft.level(), driver_.membership().level_of(peer.id));
    if (level < raft::redundancy_level) round.is_assessable = false;
    round.awaited.insert(peer.id);
  }
  if (!round.is_assessable || round.awaited.empty()) return end_round(number);
  for (const NodeId peer : round.awaited) driver_.send(peer, HealthPoll{number, std::nullopt});
  round.deadline.expires_after(std::chrono::nanoseconds(raft.config().election_timeout_high.ns()));
  round.deadline.async_wait([this, number](const net::ErrorCode& error) {
    if (!error) end_round(number);
  });
}

groups::HealthReport HealthMonitor::own_report() const {
  groups::HealthReport report = groups::health_report_of(
      net::now(), driver_.raft(), groups_.runs() ? &groups_.machine() : nullptr);
  report.is_writable = !is_retired_ && !driver_.is_full();
  report.is_coordinator = config_.groups.is_coordinator;
  return report;
}

void HealthMonitor::hear(NodeId from, const HealthPoll& poll) {
  if (!poll.report) {
    std::string encoded;
    wire::encode(own_report(), encoded);
    return driver_.send(from, HealthPoll{poll.round, std::move(encoded)});
  }
  const auto round = rounds_.find(poll.round);
  if (round == rounds_.end() || round->second.awaited.erase(from) == 0) return;
  // A member with an unreadable report counts as failed.
  if (auto report = wire::decode<groups::HealthReport>(*poll.report))
    round->second.reports[from] = *std::move(report);
  if (round->second.awaited.empty()) end_round(poll.round);
}

std::optional<groups::ReplicaPolicy> HealthMonitor::assumed_policy() const {
  if (!has_map()) return std::nullopt;
  groups::ReplicaPolicy policy{config_.groups.replicas};
  if (groups_.is_founded()) policy = initial_policy(config_.groups, groups_.founding());
  // Until the upgrade is finished, nothing adds voters to the map group.
  if (!has_controller()) policy.manual.insert(groups::map_group, policy.replicas);
  return policy;
}

void HealthMonitor::end_round(std::uint64_t number) {
  const auto round = rounds_.extract(number);
  if (!round) return;
  // If a later round has overtaken this one, its result is the better answer.
  if (number > latest_round_) {
    latest_round_ = number;
    latest_.reset();
    if (round.mapped().is_assessable)
      latest_ = groups::assess_health(round.mapped().reports, assumed_policy());
    if (latest_ && has_controller()) control(*latest_);
  }
  for (const Then& then : round.mapped().waiting) then(latest_);
}

void HealthMonitor::control(const groups::ClusterHealth& health) {
  const groups::Replica* const map = groups_.machine().replica(groups::map_group);
  if (map == nullptr || !map->leads() || is_controlling_) return;
  if (health.system().target != health.system().voters) schedule(health_interval_in_change);
  const auto finished = [this](const auto& /*shown_by_the_next_poll*/) {
    is_controlling_ = false;
    schedule(health_interval_in_change);
  };
  if (!health.policy.is_set()) {
    is_controlling_ = true;
    return ensure_policy(finished);
  }
  // Moving shards change the map's number all the time, but do not outdate the plan.
  const groups::State& state = map->state();
  if (state.map().groups != health.map.groups || state.policy() != health.policy)
    return schedule(health_interval_in_change);
  if (auto step = groups::plan_replicas(health)) {
    is_controlling_ = true;
    step->expected = state.map().number;
    groups_.ask(*std::move(step), finished);
  }
}

void HealthMonitor::ensure_policy(const std::function<void(bool)>& then) {
  if (!has_controller() || (latest_ && latest_->policy.is_set())) return then(true);
  const groups::ReplicaPolicy policy = initial_policy(config_.groups, groups_.founding());
  groups_.ask(
      groups::ChangeMap{groups::SetReplicas{policy.replicas, true, policy.manual}},
      [then](groups::Reply&& reply) { then(std::holds_alternative<groups::MapChanged>(reply)); });
}

}  // namespace lockstep::node
