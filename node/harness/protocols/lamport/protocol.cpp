#include "node/harness/protocols/lamport/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/harness/json_parts.hpp"
#include "node/harness/node_process.hpp"
#include "sim/protocols/lamport/format.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::processes {

LamportProtocol::LamportProtocol(const sim::Scenario& scenario)
    : scenario_(scenario), config_(sim::lamport_settings(scenario)), members_(scenario.nodes) {}

Settings LamportProtocol::settings() const {
  const bully::Config& bully = config_.election;
  Settings settings{{"messages.mode", std::string(name_of(config_.mode))},
                    {"messages.sync", to_text(config_.sync)},
                    {"messages.patience", to_text(config_.patience)},
                    {"messages.heartbeat", to_text(bully.heartbeat)},
                    {"messages.heartbeat_timeout", to_text(bully.heartbeat_timeout)},
                    {"messages.answer_timeout", to_text(bully.answer_timeout)},
                    {"messages.coordinator_timeout", to_text(bully.coordinator_timeout)}};
  // The store beside it names the members, and has to elect across these distances, too.
  if (scenario_.network.regions) settings.emplace_back("raft.election_timeout", "1 s..2 s");
  return settings;
}

std::vector<Obstacle> LamportProtocol::obstacles() const {
  std::vector<Obstacle> found = verbs_beyond(scenario_, {});
  const lamport::Config usual;
  const sim::RosterSettings roster = sim::roster_settings(scenario_);
  const std::pair<const char*, bool> changed[] = {
      {"members", roster.named && roster.members > 0},
      {"start_with_highest", config_.election.start_with_highest},
      {"block", config_.block != usual.block},
      {"max_waiting", config_.max_waiting != usual.max_waiting},
      {"max_entries", config_.max_entries != usual.max_entries},
      {"max_in_flight", config_.max_in_flight != usual.max_in_flight},
      {"max_bytes_in_flight", config_.max_bytes_in_flight != usual.max_bytes_in_flight}};
  for (const auto& [key, is] : changed) {
    if (is) found.push_back({std::string("config.") + key, "lockstepd has no such key"});
  }
  return found;
}

const Names& LamportProtocol::rules() const {
  static const Names names{"message lost", "message twice", "logs differ", "happened-before"};
  return names;
}

const Names& LamportProtocol::unknowable() const {
  static const Names names{"logs_merged", "delivery_waited", "records_lost"};
  return names;
}

NodeStatus LamportProtocol::read_status(std::uint32_t node, const nlohmann::json& status,
                                        Instant at) {
  Member& member = members_.at(node);
  const auto log = status.value("log", nlohmann::json());
  member.leader = number_in(status, "leader");
  member.shown = number_in(log, "messages");
  member.heard = at;
  longest_log_ = std::max(longest_log_, member.shown);
  const auto count = [&](std::uint64_t Counts::*which, std::uint64_t said) {
    counts_.*which += said - std::exchange(member.counts.*which, said);
  };
  count(&Counts::elections, number_in(status, "elections"));
  count(&Counts::violations, number_in(status, "violations"));
  count(&Counts::out_of_order, number_in(status, "out_of_order"));
  count(&Counts::gaps, number_in(status.value("gaps", nlohmann::json()), "asked"));
  if (const std::string role = text_in(status, "role"); role != member.role)
    take_role(node, role, at);
  // It led before and after the other one was seen to.
  for (const Member& other : members_) {
    if (member.role == "coordinator" && other.role == member.role && member.since < other.heard &&
        other.heard < at && &other != &member)
      seen_.witnesses.insert("two_coordinators");
  }
  return {at, member.role, 0};
}

void LamportProtocol::take_role(std::uint32_t node, const std::string& role, Instant at) {
  members_[node].role = role;
  members_[node].since = at;
  if (!seen_.steps.empty()) at = std::max(at, seen_.steps.back().at);
  seen_.steps.push_back(
      step_of({at, node, 0, "became_" + role, "is " + role}, role, seen_.steps.size() + 1));
  if (role != "coordinator") return;
  changes_ += last_coordinator_.value_or(node) != node;
  last_coordinator_ = node;
}

NodeEvent LamportProtocol::read_event(const nlohmann::json& event) const {
  NodeEvent read;
  read.number = number_in(event, "number");
  return read;
}

sim::FieldOf LamportProtocol::fields() const {
  return [this](std::uint32_t node, const std::string& field) {
    const Member& member = members_.at(node);
    if (field == "role") return member.role;
    if (field == "leader")
      return sim::nodes_field({NodeId(static_cast<std::uint32_t>(member.leader))});
    return std::to_string(field == "commit" ? member.shown : 0);  // there are no terms
  };
}

bool LamportProtocol::agreed(const std::vector<sim::EndpointSet>& groups) const {
  if (config_.mode == lamport::Mode::multicast) return true;
  return std::all_of(groups.begin(), groups.end(), [&](const sim::EndpointSet& group) {
    const auto has_no_leader = [&](std::uint32_t n) { return members_[n].leader == 0; };
    if (group.size() <= members_.size() / 2 &&
        std::all_of(group.begin(), group.end(), has_no_leader))
      return true;
    return std::any_of(group.begin(), group.end(), [&](std::uint32_t leader) {
      return std::all_of(group.begin(), group.end(),
                         [&](std::uint32_t n) { return members_[n].leader == leader + 1; });
    });
  });
}

bool LamportProtocol::serves(const std::vector<sim::EndpointSet>& groups,
                             const sim::Links& links) const {
  const bool is_multicast = config_.mode == lamport::Mode::multicast;
  const std::size_t needed = is_multicast ? members_.size() : members_.size() / 2 + 1;
  for (std::uint32_t n = 0; n < members_.size(); ++n) {
    if ((is_multicast || members_[n].leader == n + 1) &&
        sim::reached_by(n, groups, &links).size() >= needed)
      return true;
  }
  return false;
}

std::optional<Instant> LamportProtocol::leader_since(const std::vector<sim::TracedFault>&) const {
  const auto leads = [](const Member& member) { return member.role == "coordinator"; };
  if (std::count_if(members_.begin(), members_.end(), leads) != 1) return std::nullopt;
  return std::find_if(members_.begin(), members_.end(), leads)->since;
}

void LamportProtocol::ends(const std::vector<sim::EndpointSet>& groups, Instant calm_since) {
  groups_ = groups;
  calm_since_ = calm_since;
}

void LamportProtocol::read_node(NodeProcess& node, std::function<void()> done) {
  if (!scenario_.network.regions) return read_log(node, std::move(done));
  node.get("/v1/status", seconds(2), [this, &node, done](const nlohmann::json& status) {
    for (const auto& peer : status.contains("members") ? status["members"] : nlohmann::json()) {
      if (peer.value("round_trip_ms", 0.0) <= 0) continue;
      seen_.figures.emplace_back(
          fmt::format("round_trip_n{}_n{}_ms", node.place() + 1, number_in(peer, "id")),
          peer.value("round_trip_ms", 0.0));
    }
    read_log(node, done);
  });
}

void LamportProtocol::read_log(NodeProcess& node, std::function<void()> done) {
  node::ShownLog& log = logs_[node.place()];
  node.get(log.next_page(), seconds(2), [this, &node, &log, done](const nlohmann::json& page) {
    if (!log.add_page(page) || log.whole) return done();
    read_log(node, done);
  });
}

// As in the simulator, logs have to be equal only in what has had a quiet time to spread.
void LamportProtocol::judge_logs(const sim::EndpointSet& group, Instant ended) {
  std::vector<node::ShownLog> logs;
  for (const std::uint32_t n : group) {
    logs.push_back(std::move(logs_[n]));
    if (logs.back().whole) continue;
    return seen_.violations.push_back(
        {"internal check", fmt::format("n{} did not return its log", n + 1), NodeId(n + 1), ended});
  }
  const auto judge = [&](const char* rule, std::uint64_t messages, const char* what) {
    seen_.unjudged.remove(rule);
    if (messages == 0) return;
    seen_.violations.push_back(
        {rule, fmt::format("{} acknowledged messages {}", messages, what), nobody, ended});
  };
  const node::LogFlaws flaws = node::flaws_in(logs, posts_.receipts);
  judge("message twice", flaws.twice, "appear twice");
  judge("happened-before", flaws.out_of_order, "appear before their causes, or out of order");
  const bool all_needed = config_.mode == lamport::Mode::multicast;
  if (group.size() < (all_needed ? members_.size() : members_.size() / 2 + 1)) return;
  const Instant spread = ended - sim::lamport_patience(config_);
  if (!all_needed || calm_since_ <= spread)
    judge("message lost", flaws.lost, "appear in no node's log");
  if (calm_since_ > spread) return;
  const auto& times = posts_.acknowledged;
  const auto old = std::upper_bound(times.begin(), times.end(), spread) - times.begin();
  judge("logs differ",
        node::flaws_in(logs, {posts_.receipts.data(), static_cast<std::size_t>(old)}).differ,
        "differ between nodes that can reach each other");
}

Conclusion LamportProtocol::conclude(const std::vector<sim::TracedFault>&, Instant ended) {
  for (const std::string& rule : rules()) {
    seen_.unjudged.skipped(rule, "the logs were not compared after the last fault",
                           "let the nodes recover before the run ends");
  }
  for (const sim::EndpointSet& group : groups_) judge_logs(group, ended);
  const std::pair<bool, const char*> witnesses[] = {
      {changes_ > 0, "coordinator_changed"},
      {counts_.out_of_order > 0, "causality_violation"},
      {counts_.violations > 0, "fresh_message_late"},
      {counts_.gaps > 0, "gap_asked_for"},
      {posts_.attempts > posts_.posts, "client_retried"}};
  for (const auto& [was, name] : witnesses) {
    if (was) seen_.witnesses.insert(name);
  }
  const std::pair<const char*, std::uint64_t> counts[] = {
      {"elections", counts_.elections},
      {"coordinator_changes", changes_},
      {"messages_in_longest_log", longest_log_},
      {"causality_violations", counts_.violations},
      {"gaps_asked_for", counts_.gaps}};
  for (const auto& [name, count] : counts)
    seen_.figures.emplace_back(name, static_cast<double>(count));
  return std::move(seen_);
}

}  // namespace lockstep::processes
