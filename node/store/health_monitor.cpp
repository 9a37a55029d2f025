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
// A busy member may answer later than an election timeout now and then.
constexpr Duration shortest_poll_timeout = seconds(1);
// Polls overtake queued entries, so that a busy link does not look cut.
constexpr std::size_t largest_express_report = 4096;
// Set in the number of a round: the asker understands a MemberReport. An older member echoes the
// number with a groups::HealthReport, and never sets this bit itself.
constexpr std::uint64_t wants_details = std::uint64_t{1} << 63;
// Likewise: the asker understands a report that is followed by its facts and verdicts.
constexpr std::uint64_t wants_facts = std::uint64_t{1} << 62;
// Carries a MemoryReport. An older member ignores it as the answer to a round that it never began.
constexpr std::uint64_t memory_round = 0;
// Likewise for a ContentMessage.
constexpr std::uint64_t contents_round = 1;

ContentComparer::Sources sources_of(const StoreContents& store, const ServiceRegistry& services) {
  ContentComparer::Sources sources{{std::nullopt, &store}};
  for (const auto& service : services.services()) {
    if (const ReplicatedContents* const contents = service->contents())
      sources[service->service()] = contents;
  }
  return sources;
}

ContentComparer::Network comparer_network(StoreDriver& driver) {
  const auto reached = [&driver] {
    std::set<NodeId> peers;
    for (const net::PeerStatus& peer : driver.transport().status()) {
      const auto level = std::max(driver.raft().level(), driver.membership().level_of(peer.id));
      if (peer.connected && level >= raft::redundancy_level) peers.insert(peer.id);
    }
    return peers;
  };
  return {reached, [&driver](NodeId to, std::string message) {
            driver.send(to, HealthPoll{contents_round, std::move(message)});
          }};
}

std::optional<MemberReport> decode_report(std::string_view bytes) {
  MemberReport full;
  wire::Reader reader(bytes);
  reader.get(full);
  reader.get(full.facts);
  reader.get(full.verdicts);
  if (reader.complete()) return full;
  if (auto report = wire::decode<MemberReport>(bytes)) return report;
  if (auto older = wire::decode<groups::HealthReport>(bytes))
    return MemberReport{*std::move(older), std::nullopt};
  return std::nullopt;
}

}  // namespace

HealthMonitor::HealthMonitor(net::asio::io_context& io, const Config& config, StoreDriver& driver,
                             const ServiceRegistry& services, const Leadership* leadership,
                             MemoryBudget& memory, net::Log& log)
    : config_(config),
      driver_(driver),
      groups_(*services.find<GroupsService>()),
      memory_(memory),
      reporter_(config, driver, services, leadership),
      store_contents_(driver.replica()),
      comparer_(io, config.id, sources_of(store_contents_, services), comparer_network(driver),
                log),
      next_round_(io),
      last_began_(net::now()),
      last_round_(wants_details | wants_facts | (net::true_random() / 8)) {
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
  if (latest_) memory_.note_replicas(latest_->map);
  memory_.tick(last_began_);
  const std::uint64_t number = ++last_round_;
  Round fresh{net::asio::steady_timer(next_round_.get_executor()), std::exchange(waiting_, {}),
              last_began_};
  Round& round = rounds_.emplace(number, std::move(fresh)).first->second;
  const raft::Raft& raft = driver_.raft();
  round.is_assessable = raft.configured_at() != raft::LogIndex();
  round.reports[config_.id] = own_report();
  for (const net::PeerStatus& peer : polled_peers()) {
    if (!peer.connected) continue;
    const std::uint32_t level = std::max(raft.level(), driver_.membership().level_of(peer.id));
    if (level < raft::redundancy_level) round.is_assessable = false;
    round.awaited.insert(peer.id);
  }
  if (!round.is_assessable || round.awaited.empty()) return end_round(number);
  for (const NodeId peer : round.awaited) {
    unanswered_since_.emplace(peer, round.began);
    report_memory(peer);
    driver_.send(peer, HealthPoll{number, std::nullopt}, net::Channel::express);
  }
  const Duration timeout = std::max(raft.config().election_timeout_high, shortest_poll_timeout);
  round.deadline.expires_after(std::chrono::nanoseconds(timeout.ns()));
  round.deadline.async_wait([this, number](const net::ErrorCode& error) {
    if (!error) end_round(number);
  });
}

// An unsharded cluster may have hundreds of learners, and depends on none of them.
std::vector<net::PeerStatus> HealthMonitor::polled_peers() const {
  std::vector<net::PeerStatus> peers = driver_.transport().status();
  if (has_map()) return peers;
  const auto& learners = driver_.raft().configuration().learners;
  std::erase_if(peers, [&](const net::PeerStatus& peer) {
    return std::any_of(learners.begin(), learners.end(),
                       [&](const Seat& seat) { return seat.node == peer.id; });
  });
  return peers;
}

MemberReport HealthMonitor::own_report() {
  const Instant now = net::now();
  MemberReport report = reporter_.report(now);
  for (const net::PeerStatus& peer : polled_peers()) {
    const auto asked = unanswered_since_.find(peer.id);
    const bool is_silent =
        asked != unanswered_since_.end() && now >= asked->second + stall_timeout(config_.kv.raft);
    if (!peer.connected || is_silent) report.details->unreached.push_back(peer.id);
  }
  // The released format has problems only per service, and every member runs the last one.
  if (std::string problem = memory_.problem(); !problem.empty())
    report.details->services.back().problems.push_back(std::move(problem));
  report.verdicts = comparer_.verdicts();
  if (latest_) report.details->lowest = latest_->lowest;
  return report;
}

// With both questions and answers, because learners ask but are not asked.
void HealthMonitor::report_memory(NodeId to) {
  std::string encoded;
  wire::encode(memory_.own_report(), encoded);
  driver_.send(to, HealthPoll{memory_round, std::move(encoded)}, net::Channel::express);
}

void HealthMonitor::answer(NodeId to, std::uint64_t round) {
  report_memory(to);
  const MemberReport report = own_report();
  std::string encoded;
  if ((round & wants_details) != 0)
    wire::encode(report, encoded);
  else
    wire::encode(report.replicas, encoded);
  if ((round & wants_details) != 0 && (round & wants_facts) != 0) {
    wire::encode(report.facts, encoded);
    wire::encode(report.verdicts, encoded);
  }
  const auto channel =
      encoded.size() <= largest_express_report ? net::Channel::express : net::Channel::reliable;
  driver_.send(to, HealthPoll{round, std::move(encoded)}, channel);
}

void HealthMonitor::hear(NodeId from, const HealthPoll& poll) {
  if (!poll.report) return answer(from, poll.round);
  if (poll.round == contents_round) return comparer_.hear(from, *poll.report);
  if (poll.round == memory_round) {
    if (const auto report = wire::decode<MemoryReport>(*poll.report))
      memory_.hear(net::now(), from, *report);
    return;
  }
  const auto round = rounds_.find(poll.round);
  if (round == rounds_.end() || round->second.awaited.erase(from) == 0) return;
  // No leader can be elected over a link that is always slower than this.
  if (net::now() <= round->second.began + config_.kv.raft.election_timeout_high)
    unanswered_since_.erase(from);
  // A member with an unreadable report counts as failed.
  if (auto report = decode_report(*poll.report)) round->second.reports[from] = *std::move(report);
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
      latest_ = assess_cluster(round.mapped().reports, assumed_policy());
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
