#include "node/harness/protocols/advanced_bully/protocol.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "node/harness/clock.hpp"
#include "node/harness/json_parts.hpp"
#include "node/harness/node_process.hpp"
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/protocols/advanced_bully/hospital.hpp"
#include "sim/protocols/advanced_bully/rules.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::processes {
namespace {

// Longer than the longest coordinator_timeout of a profile, within which an action ends.
constexpr Duration acts_within = seconds(8);
constexpr Duration shows_within = milliseconds(500);
constexpr const char* bed = "/v1/guarded/bed";

std::string vitals_body(Ratio cpu, Ratio memory) {
  const auto share = [](Ratio ratio) {
    return static_cast<double>(std::uint64_t{ratio.numerator} * 1000 / ratio.denominator) / 1000;
  };
  return fmt::format(R"({{"cpu":{:.3f},"memory":{:.3f},"load":0,"disk_latency_ms":0}})", share(cpu),
                     share(memory));
}

std::vector<Obstacle> obstacles_in(const sim::Scenario& scenario) {
  std::vector<Obstacle> found =
      verbs_beyond(scenario, {"start_election", "hand_over", "act", "vote_twice", "hospital"});
  if (sim::advanced_bully_settings(scenario).older_lease != Duration())
    found.push_back({"config.older_lease", "real nodes always run the current version"});
  if (const auto members = sim::roster_settings(scenario).members;
      members != 0 && members != scenario.nodes)
    found.push_back({"config.members", "every real node must be a member"});
  return found;
}

}  // namespace

AdvancedBullyProtocol::AdvancedBullyProtocol(const sim::Scenario& scenario)
    : scenario_(scenario),
      obstacles_(obstacles_in(scenario)),
      config_(sim::advanced_bully_settings(scenario)),
      everybody_(sim::electorate(sim::promised_table(scenario), {})),
      certified_(config_.mode == quorum::Mode::byzantine || config_.mode == quorum::Mode::majority),
      members_(scenario.nodes),
      trails_(scenario.nodes),
      tokens_(certified_) {
  for (const sim::Fault& fault : scenario.faults)
    acts_ = acts_ || sim::key_of(fault.action) == "act";
  for (Member& member : members_) member.vitals = vitals_body({1, 10}, {3, 10});
  for (const auto& [node, hospital] : sim::first_hospitals(scenario))
    members_.at(node.value() - 1).hospital = sim::hospital_json(hospital);
}

void AdvancedBullyProtocol::started(std::uint32_t node) {
  Member& member = members_.at(node);
  member.asking = false;
  member.floor = std::max(member.floor, trails_.newest_epoch(node));
}

void AdvancedBullyProtocol::configure(NodeProcess& node, std::function<void(bool)> done) {
  Member& member = members_.at(node.place());
  auto body = nlohmann::json::parse(member.vitals);
  body.update(nlohmann::json::parse(member.hospital));
  node.command("/v1/admin/vitals", body.dump(), [&member, done = std::move(done)](bool taken) {
    if (taken) member.hospital = "{}";
    done(taken);
  });
}

void AdvancedBullyProtocol::stopped(std::uint32_t node) {
  Member& member = members_.at(node);
  const Member usual;
  member.role = usual.role;
  member.leader = member.epoch = 0;
  member.may_act = false;
  member.leads_since.reset();
}

NodeStatus AdvancedBullyProtocol::read_status(std::uint32_t node, const nlohmann::json& status,
                                              Instant at) {
  Member& member = members_.at(node);
  const std::uint64_t newest = number_in(status, "newest");
  if (newest < member.floor)
    violations_.push_back({"epoch goes back",
                           fmt::format("n{} is in epoch {} after a restart, and was in {}",
                                       node + 1, newest, member.floor),
                           NodeId(node + 1), at});
  member.floor = std::min(member.floor, newest);  // once is enough

  const std::string role = text_in(status, "role");
  const std::uint64_t epoch = number_in(status, "epoch");
  const bool leads = role == "coordinator";
  if (leads) coordinators_.seen(node, epoch, at);
  if (!leads) member.leads_since.reset();
  if (leads && (member.role != role || member.epoch != epoch)) member.leads_since = at;
  if (member.role != role) roles_.push_back({at, node, newest, seen_role, role});
  member.role = role;
  member.epoch = epoch;
  member.leader = number_in(status, "leader");
  const auto may_act = status.find("may_act"), struck = status.find("struck");
  member.may_act = may_act != status.end() && *may_act == true;
  struck_ = struck_ || (struck != status.end() && !struck->empty());
  return {at, role, newest};
}

// Each kind of event is about one node, by a name of its own.
NodeEvent AdvancedBullyProtocol::read_event(const nlohmann::json& event) const {
  NodeEvent read;
  read.number = number_in(event, "sequence");
  read.kind = text_in(event, "kind");
  read.text = text_in(event, "text");
  const auto fields = event.find("fields");
  if (fields == event.end() || !fields->is_object()) return read;
  read.term = std::max(number_in(*fields, "epoch"), token_in(*fields).epoch.value());
  for (const char* name :
       {"by", "winner", "after", "node", "leader", "culprit", "candidate", "holder"})
    read.about = std::max(read.about, number_in(*fields, name));
  return read;
}

std::unique_ptr<Client> AdvancedBullyProtocol::client(const ClientSetting& setting) {
  return std::make_unique<GuardedClient>(scenario_, setting, tokens_);
}

bool AdvancedBullyProtocol::order(NodeProcess& node, const std::string& verb) {
  if (verb == "act") {
    act(node);
  } else if (verb == "start_election") {
    node.command("/v1/election/start", "", [](bool) {});
  } else if (verb == "vote_twice") {
    node.command("/v1/admin/vote_twice", "", [](bool) {});
  } else if (const auto hospital = sim::hospital_in(verb)) {
    node.command("/v1/admin/vitals", sim::hospital_json(*hospital), [](bool) {});
  } else if (verb == "hand_over") {
    node.command("/v1/admin/hand_over", "", [this](bool yes) { resigned_ = resigned_ || yes; });
  } else {
    return false;
  }
  return true;
}

void AdvancedBullyProtocol::act(NodeProcess& node) {
  node.post(bed, "taken", acts_within,
            [this, &node, asked = node.now()](const net::HttpResult& result) {
              if (result.status != 200) return;
              const auto answer = nlohmann::json::parse(result.body, nullptr, false);
              if (answer.is_object()) tokens_.answered(asked, node.now(), token_in(answer));
            });
}

bool AdvancedBullyProtocol::measure(NodeProcess& node, const sim::Measure& found) {
  std::string& vitals = members_.at(node.place()).vitals;
  vitals = vitals_body(found.cpu, found.memory);
  node.command("/v1/admin/vitals", vitals, [](bool) {});
  return true;
}

void AdvancedBullyProtocol::ask_more(NodeProcess& node) {
  Member& member = members_.at(node.place());
  if (!acts_ || std::exchange(member.asking, true)) return;
  node.fetch(bed, shows_within, [this, &node, &member](const net::HttpResult& result) {
    member.asking = false;
    const auto* const header = result.header("x-fencing-token");
    const auto token = header == nullptr ? std::nullopt : token_of(*header);
    if (result.status == 200 && token) tokens_.kept(node.now(), node.place(), *token);
  });
}

bool AdvancedBullyProtocol::agreed(const std::vector<sim::EndpointSet>& groups) const {
  std::vector<sim::ElectionGroup> elections;
  for (const auto& set : groups) {
    sim::ElectionGroup& group = elections.emplace_back();
    std::set<NodeId> ids;
    for (const auto n : set) {
      const Member& member = members_[n];
      group.members.push_back(
          {NodeId(n + 1), NodeId(static_cast<std::uint32_t>(member.leader)), member.may_act});
      ids.insert(NodeId(n + 1));
    }
    group.elects = everybody_.elects(ids);
    if (group.elects && std::any_of(set.begin(), set.end(), [&](std::uint32_t n) {
          return members_[n].epoch != members_[set.front()].epoch;
        }))
      return false;
  }
  return sim::AdvancedBullyRules::settled(elections);
}

// Once a node is banned, the quorum is smaller than the table says. The lease decides then.
bool AdvancedBullyProtocol::serves(const std::vector<sim::EndpointSet>& groups,
                                   const sim::Links& links) const {
  for (std::uint32_t n = 0; n < members_.size(); ++n) {
    if (!members_[n].may_act) continue;
    std::set<NodeId> reached;
    for (const auto other : sim::reached_by(n, groups, &links)) reached.emplace(other + 1);
    if (!reached.empty() && (struck_ || everybody_.elects(reached))) return true;
  }
  return false;
}

bool AdvancedBullyProtocol::may_act(const std::vector<sim::EndpointSet>& groups) const {
  return std::ranges::any_of(groups, [&](const sim::EndpointSet& group) {
    return std::ranges::any_of(group, [&](std::uint32_t n) { return members_[n].may_act; });
  });
}

void AdvancedBullyProtocol::complete_figures(Instant ended, const sim::ServiceTimeline& timeline,
                                             sim::Outcome& outcome) const {
  timeline.set_longest_vacancy(ended, outcome);
}

std::optional<Instant> AdvancedBullyProtocol::leader_since(
    const std::vector<sim::TracedFault>&) const {
  std::optional<Instant> since;
  for (const Member& member : members_) {
    if (!member.leads_since) continue;
    if (since) return std::nullopt;
    since = member.leads_since;
  }
  return since;
}

void AdvancedBullyProtocol::read_disk(const Home& home, const Clock& clock, Instant ended) {
  trails_.look_at(home.place, home.data + "/audit.db", ended,
                  [&](const std::string& json, Instant at) {
                    NodeEvent event = read_event(nlohmann::json::parse(json));
                    event.at = clock.instant_of(at);
                    return event;
                  });
}

Conclusion AdvancedBullyProtocol::conclude(const std::vector<sim::TracedFault>& faults, Instant) {
  std::vector<NodeEvent> events = trails_.all();
  events.insert(events.end(), roles_.begin(), roles_.end());
  std::stable_sort(events.begin(), events.end(),
                   [](const auto& a, const auto& b) { return a.at < b.at; });
  Conclusion found =
      read_bully_elections(std::move(events), faults, static_cast<std::uint32_t>(members_.size()),
                           certified_ ? ElectedBy::quorum : ElectedBy::anybody);
  if (coordinators_.two_at_once()) found.witnesses.insert("two_coordinators");
  if (resigned_) found.witnesses.insert("handed_over");
  if (struck_) found.witnesses.insert("offender_struck");
  if (tokens_.any()) found.witnesses.insert("action_taken");
  found.figures.emplace_back("longest_vacancy_ms", std::nan(""));  // see complete_figures()
  found.figures.emplace_back("actions_answered", static_cast<double>(tokens_.answers()));
  for (const std::string& name : unmeasured()) found.figures.emplace_back(name, std::nan(""));
  for (const auto& more : {violations_, trails_.violations(), tokens_.violations()})
    found.violations.insert(found.violations.end(), more.begin(), more.end());
  return found;
}

}  // namespace lockstep::processes
