#include "node/harness/protocols/raft/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/raft/notices.hpp"
#include "node/harness/json_parts.hpp"
#include "node/harness/node_process.hpp"
#include "node/harness/protocols/raft/elections.hpp"
#include "node/harness/protocols/raft/initial_log.hpp"
#include "sim/protocols/raft/clients.hpp"
#include "sim/protocols/raft/format.hpp"

namespace lockstep::processes {

Settings RaftProtocol::settings() const {
  const sim::StoreConfig config = sim::server_config(scenario_);
  const kv::Config usual;
  Settings settings;
  const auto flag = [&](const char* key, bool value, bool by_default) {
    if (value != by_default) settings.emplace_back(key, value ? "true" : "false");
  };
  const auto count = [&](const char* key, std::uint64_t value, std::uint64_t by_default) {
    if (value != by_default) settings.emplace_back(key, std::to_string(value));
  };
  const raft::Config& raft = config.raft;
  settings.emplace_back("raft.election_timeout",
                        fmt::format("{}..{}", to_text(raft.election_timeout_low),
                                    to_text(raft.election_timeout_high)));
  settings.emplace_back("raft.heartbeat", to_text(raft.heartbeat));
  flag("raft.pre_vote", raft.pre_vote, usual.raft.pre_vote);
  flag("raft.sticky", raft.sticky, usual.raft.sticky);
  flag("raft.check_quorum", raft.check_quorum, usual.raft.check_quorum);
  flag("raft.check_disk", raft.check_disk, usual.raft.check_disk);
  flag("raft.dynamic_quorum", raft.dynamic_quorum, false);
  if (config.reads != usual.reads) settings.emplace_back("raft.reads", name_of(config.reads));
  flag("raft.sessions", config.sessions, usual.sessions);
  count("raft.max_entries_per_message", raft.max_entries_per_message,
        usual.raft.max_entries_per_message);
  count("raft.max_bytes_per_message", raft.max_bytes_per_message, usual.raft.max_bytes_per_message);
  count("raft.max_entries_in_flight", raft.max_entries_in_flight, usual.raft.max_entries_in_flight);
  count("raft.max_bytes_in_flight", raft.max_bytes_in_flight, usual.raft.max_bytes_in_flight);
  count("raft.max_uncommitted_bytes", raft.max_uncommitted_bytes, usual.raft.max_uncommitted_bytes);
  count("raft.members", config.members, 0);  // no key of a real node: it is refused as such
  return settings;
}

std::vector<Obstacle> RaftProtocol::obstacles() const {
  return verbs_beyond(scenario_, {"campaign", "transfer_leadership"});
}

const Names& RaftProtocol::rules() const {
  static const Names names{"linearizability", "election safety", "state machine safety"};
  return names;
}

const Names& RaftProtocol::unknowable() const {
  static const Names names{"vote_refused",         "pre_vote_refused", "append_rejected",
                           "duplicate_suppressed", "records_lost",     "snapshot_installed"};
  return names;
}

Settings RaftProtocol::prepare(const Home& home) const {
  const auto durable = sim::raft_setup(scenario_).durable;
  if (const auto& record = durable[home.place])
    write_initial_log(home.data, home.cluster, NodeId(home.place + 1), *record);
  return {};
}

NodeStatus RaftProtocol::read_status(std::uint32_t node, const nlohmann::json& status, Instant at) {
  Member& member = members_.at(node);
  member = {};
  member.role = text_in(status, "role");
  member.term = number_in(status, "term");
  member.leader = number_in(status, "leader");
  const auto log = status.find("log");
  if (log != status.end() && log->is_object()) {
    member.last = number_in(*log, "last");
    member.commit = number_in(*log, "commit");
  }
  committed_ = std::max(committed_, member.commit);
  return {at, member.role, member.term};
}

NodeEvent RaftProtocol::read_event(const nlohmann::json& event) const {
  NodeEvent read;
  read.number = number_in(event, "number");
  read.term = number_in(event, "term");
  read.kind = text_in(event, "kind");
  read.text = text_in(event, "text");
  if (event.contains("fields")) {
    read.reason = text_in(event["fields"], "reason");
  } else if (const std::size_t value = read.text.rfind('='); read.kind == raft::SteppedDown::name) {
    // An earlier version reports only "stepped_down{term=1 reason=transferred}".
    read.reason = read.text.substr(value + 1, read.text.size() - value - 2);
  }
  return read;
}

bool RaftProtocol::order(NodeProcess& node, const std::string& verb) {
  const bool transfers = verb.starts_with("transfer_leadership");
  if (!transfers && verb != "campaign") return false;
  std::string target = transfers ? "/v1/admin/transfer" : "/v1/admin/campaign";
  if (const auto blank = verb.find(' '); blank != std::string::npos)
    target += "?to=" + verb.substr(blank + 1);
  node.command(target, "", [](bool) {});
  return true;
}

bool RaftProtocol::agreed(const std::vector<sim::EndpointSet>& groups) const {
  for (const auto& group : groups) {
    if (2 * group.size() <= members_.size()) continue;
    for (const auto n : group) {
      const Member& leader = members_[n];
      if (leader.role != "leader" || leader.commit == 0 || leader.commit != leader.last) continue;
      if (std::all_of(group.begin(), group.end(), [&](std::uint32_t other) {
            return members_[other].leader == n + 1 && members_[other].term == leader.term;
          }))
        return true;
    }
  }
  return false;
}

bool RaftProtocol::serves(const std::vector<sim::EndpointSet>& groups,
                          const sim::Links& links) const {
  for (std::uint32_t n = 0; n < members_.size(); ++n) {
    if (members_[n].role != "leader") continue;
    const std::size_t reached = sim::reached_by(n, groups, &links).size();
    if (2 * reached > members_.size()) return true;
  }
  return false;
}

void RaftProtocol::complete_figures(Instant /*ended*/, const sim::ServiceTimeline& timeline,
                                    sim::Outcome& outcome) const {
  if (timeline.down_since()) sim::set_figure("stable_leader_ms", std::nan(""), outcome);
}

std::optional<Instant> RaftProtocol::leader_since(
    const std::vector<sim::TracedFault>& faults) const {
  return read_raft_elections(events_, faults, scenario_.nodes).leader_since;
}

void RaftProtocol::read_node(NodeProcess& node, std::function<void()> done) {
  logs_.read(node, node.place(), std::move(done));
}

Conclusion RaftProtocol::conclude(const std::vector<sim::TracedFault>& faults, Instant ended) {
  RaftElections seen = read_raft_elections(events_, faults, scenario_.nodes);
  Conclusion conclusion;
  conclusion.witnesses = std::move(seen.witnesses);
  if (clients_.not_leader) conclusion.witnesses.insert("not_leader_answered");
  if (clients_.requests > clients_.operations) conclusion.witnesses.insert("client_retried");
  conclusion.violations = std::move(seen.violations);
  for (const auto& text : logs_.differences())
    conclusion.violations.push_back({"state machine safety", text, nobody, ended});
  if (const std::string gap = logs_.gap(); !gap.empty()) {
    conclusion.unjudged.skipped("state machine safety", gap,
                                "let the nodes recover before the run ends");
  }
  add_raft_figures(seen, committed_, conclusion.figures);
  conclusion.steps = std::move(seen.steps);
  return conclusion;
}

}  // namespace lockstep::processes
