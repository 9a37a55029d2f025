#include "sim/protocols/groups/watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>

#include "core/groups/founding.hpp"
#include "core/wire/codec.hpp"
#include "sim/protocols/groups/idle_groups.hpp"
#include "sim/protocols/groups/meeting_figures.hpp"
#include "sim/protocols/groups/meeting_rules.hpp"
#include "sim/protocols/groups/meetings.hpp"
#include "sim/protocols/groups/visitors.hpp"
#include "sim/protocols/raft/quorum_reach.hpp"
#include "sim/world/idle_remarks.hpp"
#include "sim/world/random_faults/harms.hpp"
#include "sim/world/verdict.hpp"

namespace lockstep::sim::sharded {
namespace {

// Even, and far above the nodes' own.
constexpr FolderId no_replica{std::uint64_t{1} << 62};

bool are_equal(const groups::State& a, const groups::State& b) {
  const kv::Store& one = a.shards().store();
  const kv::Store& other = b.shards().store();
  return a.head() == b.head() && a.policy() == b.policy() && one.data() == other.data() &&
         std::all_of(one.data().begin(), one.data().end(), [&](const auto& row) {
           return one.stamps().of(row.first) == other.stamps().of(row.first);
         });
}

Cluster<groups::Node> as_nodes(const Cluster<Member>& cluster) {
  return {{cluster.machines.begin(), cluster.machines.end()}, cluster.groups, cluster.links};
}

}  // namespace

Watch::Watch(const Scenario& scenario, const Plan& plan)
    : scenario_(scenario),
      has_visitors_(plan.setup.watchers > 0 || plan.setup.leases),
      limits_(plan.node.limits),
      model_(plan.model),
      waiting_(scenario.nodes),
      durable_(scenario.nodes) {
  for (const auto& one : plan.map.groups) add_twin(one.first);
  late_changes_ = std::ranges::count_if(plan.setup.changes, [&](const PlannedChange& change) {
    return change.at > Instant() + scenario.duration;
  });
  if (!plan.setup.system) return;
  system_.emplace(plan, rules_.findings(), ledger_);
  has_maintenance_ = plan.setup.system->maintenance;
  has_health_deadline_ = plan.setup.system->healthy_within.has_value();
}

void Watch::add_twin(GroupId group) {
  twins_.emplace(group, Twin{RaftRules(scenario_.nodes), groups::State(group, limits_)});
}

void Watch::started(Instant now, NodeId node, const std::vector<groups::Record>& durable) {
  waiting_[node.value() - 1].clear();
  durable_[node.value() - 1] = {};
  const auto kept = groups::by_group(durable);
  for (auto& [id, twin] : twins_) {
    if (const groups::Kept* const own = kept.find(id)) {
      twin.rules.started(now, node, own->records, own->folder);
      twin.members[node] = {own->folder};
    } else if (twin.members.erase(node)) {
      twin.rules.started(now, node, {}, no_replica);
    }
  }
  changed_ = true;
}

void Watch::crashed(Instant /*now*/, NodeId /*node*/, const groups::Node& /*machine*/) {
  changed_ = true;
}

FlatMap<GroupId, Watch::Deeds> Watch::sort_out(NodeId node, const Event<groups::Alphabet>& event,
                                               const groups::Node::Out& effects) {
  FlatMap<GroupId, Deeds> deeds;
  auto& waiting = waiting_[node.value() - 1];
  if (const auto* down = std::get_if<Persisted>(&event)) {
    for (RecordSeq& durable = durable_[node.value() - 1]; durable < down->upto; ++durable) {
      const auto [group, folder] = waiting.front();
      waiting.pop_front();
      if (folder == FolderId{} || group == groups::system_group) continue;
      Twin& twin = twins_.at(group);
      // A founder starts its replica only when the first record is durable.
      if (twin.members[node].folder == folder)
        twin.rules.told_durable(node, ++twin.members[node].durable);
      deeds[group];
    }
  }
  for (const auto& effect : effects) {
    if (const auto* persist = std::get_if<Persist<groups::Record>>(&effect)) {
      for (const groups::Record& one : persist->records) {
        waiting.emplace_back(one.group, one.folder);
        if (one.group != groups::system_group && !twins_.contains(one.group)) {
          add_twin(one.group);
          twins_.at(one.group).founding = one;
        }
        if (one.folder == FolderId{}) rules_.findings().witnesses.insert("replica_dropped");
        deeds[one.group].persisted.push_back(one.record);
      }
    } else if (const auto* notify = std::get_if<Notify<groups::Notice>>(&effect)) {
      Deeds& done = deeds[notify->notice.group];
      if (const auto* committed = std::get_if<raft::Committed>(&notify->notice.notice))
        done.committed = committed->index;
      if (std::holds_alternative<raft::ConfigurationChanged>(notify->notice.notice))
        done.before_change = done.committed;
      look_at(notify->notice);
    } else if (const auto* send = std::get_if<Send<groups::Message>>(&effect)) {
      const auto* const parcel = std::get_if<groups::Parcel>(&send->message);
      if (parcel == nullptr) continue;
      ++parcels_;
      for (const groups::GroupMessage& one : parcel->messages)
        deeds[one.group].sent.emplace_back(send->to, &one.message);
    }
  }
  return deeds;
}

void Watch::stepped(Instant now, NodeId node, const Member& machine,
                    const Event<groups::Alphabet>& event, const groups::Node::Out& effects) {
  if (system_) system_->stepped(now, *machine.system(), effects);
  stepped(now, node, static_cast<const groups::Node&>(machine), event, effects);
}

void Watch::stepped(Instant now, NodeId node, const groups::Node& machine,
                    const Event<groups::Alphabet>& event, const groups::Node::Out& effects) {
  if (model_ && machine.admission().estimates() > 0) model_->ignore_store_limit();
  auto deeds = sort_out(node, event, effects);
  if (std::holds_alternative<Started<groups::Record>>(event)) {
    for (const GroupId group : machine.groups()) deeds[group];
  }
  for (const auto& [group, done] : deeds) {
    if (const auto* const replica = machine.replica(group))
      look_at(now, node, group, *replica, done);
  }
  order_.stepped(now, node, machine.level(), event, effects);
  ledger_.expect_exact_pages(machine.level() >= groups::one_store_level);
  if (has_visitors_) follow_visitors(now, event, effects);
  take_findings();
}

void Watch::follow_visitors(Instant now, const Event<groups::Alphabet>& event,
                            const groups::Node::Out& effects) {
  if (const auto* requested = std::get_if<Requested<groups::Request>>(&event)) {
    const auto* const asked = std::get_if<kv::ClientRequest>(&requested->request);
    if (asked != nullptr && asked->serial > visitors_serials)
      ledger_.asked(asked->serial, std::get<kv::Authorized>(asked->operation).action);
    if (const auto* awaits = std::get_if<groups::AwaitChanges>(&requested->request))
      ledger_.asked(awaits->serial, awaits->follow);
  }
  for (const auto& effect : effects) {
    const auto* const answer = std::get_if<Answer<groups::Reply>>(&effect);
    const auto* const reply = answer != nullptr ? std::get_if<kv::Reply>(&answer->reply) : nullptr;
    const auto* const done = reply != nullptr ? std::get_if<kv::Completed>(reply) : nullptr;
    if (done != nullptr && done->serial > visitors_serials) ledger_.answered(now, *done);
  }
}

void Watch::look_at(const groups::Notice& notice) {
  if (std::holds_alternative<raft::Committed>(notice.notice)) return;
  changed_ = true;
  auto& witnesses = rules_.findings().witnesses;
  const auto* const down = std::get_if<raft::SteppedDown>(&notice.notice);
  if (down != nullptr && down->reason == raft::StepDown::transferred)
    witnesses.insert("leadership_transferred");
  Twin& twin = twins_.at(notice.group);
  ++service_changes_;
  if (down != nullptr && down->reason == raft::StepDown::transferred) twin.is_handed_over = true;
  if (const auto* const elected = std::get_if<raft::BecameLeader>(&notice.notice)) {
    twin.led_in = std::max(twin.led_in, elected->term);
    twin.is_handed_over = false;
    ++elections_;
  }
  const groups::State& state = twin.state;
  if (std::holds_alternative<raft::BecameLeader>(notice.notice) &&
      !(state.map().moves.empty() && state.shards().tables().arrivals.empty()))
    witnesses.insert("mover_changed");
}

void Watch::look_at(Instant now, NodeId node, GroupId group, const groups::Replica& replica,
                    const Deeds& deeds) {
  const raft::Raft& raft = replica.raft();
  Twin& twin = twins_.at(group);
  if (twin.members[node].folder != raft.folder()) {
    std::vector<raft::Record> records;
    if (twin.founding && twin.founding->folder == raft.folder()) records = {twin.founding->record};
    twin.rules.started(now, node, records, raft.folder());
    twin.members[node] = {raft.folder()};
    rules_.findings().witnesses.insert("replica_made");
  }
  // A node's step may be several of Raft: what is committed behind a change is judged by the new
  // members.
  const raft::LogIndex before = std::exchange(twin.members[node].commit, raft.commit());
  RaftView view{
      raft.term(),           raft.vote(), raft.role(), raft.commit(), raft.log().last_index(),
      raft.log().last_term()};
  if (deeds.before_change && replica.leads()) view.commit = std::max(before, *deeds.before_change);
  twin.rules.stepped(now, node, view, deeds.persisted);
  view.commit = raft.commit();
  twin.rules.stepped(now, node, view, {});
  twin.rules.goes_by(now, node, raft.configured_at());
  for (const auto& [to, message] : deeds.sent) twin.rules.sent(now, node, to, *message);
  if (twin.rules.found()) report(group, twin.rules.take());
  catch_up(now, group, raft);

  Seen& seen = twin.members[node];
  const raft::Term term = raft.log().term_at(raft.commit());
  changed_ = std::exchange(seen.committed_in, term) != term || changed_;
  if (std::exchange(seen.snapshot, raft.snapshot_index()) != raft.snapshot_index())
    seen.is_unchecked = true;
  if (raft.receives_snapshot()) rules_.findings().witnesses.insert("snapshot_installed");
  if (seen.is_unchecked && raft.commit() == twin.applied) {
    seen.is_unchecked = false;
    compare(now, node, group, replica);
  }
}

void Watch::catch_up(Instant now, GroupId group, const raft::Raft& raft) {
  Twin& twin = twins_.at(group);
  // Who is ahead of its log has broken a rule of Raft.
  while (twin.applied < raft.commit() && twin.applied >= raft.log().base()) {
    const raft::Entry& entry = raft.log().entry(++twin.applied);
    const auto logged = entry.kind == raft::EntryKind::command
                            ? groups::decode_entry(entry.command.view())
                            : std::nullopt;
    if (!logged) continue;
    logged_bytes_ += entry.command.size();
    const groups::Call* const call = &logged->call;
    const groups::Outcome outcome = twin.state.apply(twin.applied, *call, logged->floor);
    order_.applied(*call, outcome, twin.state.shards().tables().revision);
    const groups::Shards& shards = twin.state.shards();
    if (group == groups::map_group)
      rules_.mapped(now, twin.state.map());
    else
      rules_.applied(now, {group, shards.tables(), shards.store().data()}, *call);
    if (has_visitors_ && group != groups::map_group) ledger_.applied(now, group, shards, *call);
    if (system_ && group != groups::map_group) system_->applied(now, shards, *call);
    changed_ = changed_ || std::holds_alternative<groups::ChangeMap>(*call);
    service_changes_ += std::holds_alternative<groups::ChangeMap>(*call);
    if (model_) model_->applied(now, twin.state, *call, rules_.findings());
    if (std::holds_alternative<groups::Touch>(*call))
      rules_.findings().witnesses.insert("quiet_group_renewed");
  }
}

void Watch::compare(Instant now, NodeId node, GroupId group, const groups::Replica& replica) {
  const Twin& twin = twins_.at(group);
  if (are_equal(replica.state(), twin.state)) return;
  report(group, {{"state machine safety",
                  fmt::format("the state of n{} after entry {} differs from a replay of the log",
                              node.value(), twin.applied.value()),
                  node, now}});
}

void Watch::report(GroupId group, std::vector<Violation> found) {
  for (Violation& one : found) {
    one.text = fmt::format("in group {}: {}", group.value(), one.text);
    violations_.push_back(std::move(one));
  }
}

void Watch::take_findings() {
  const auto& found = rules_.findings().violations;
  for (; reported_ < found.size(); ++reported_) violations_.push_back(found[reported_]);
}

void Watch::client_stepped(Instant now, NodeId client, const Client::Out& effects) {
  for (const auto& effect : effects) {
    const auto* const told = std::get_if<Notify<Client::Alphabet::Notice>>(&effect);
    if (told != nullptr) store::write_down(journal_, now, client, told->notice);
  }
}

bool Watch::settled(const Cluster<Member>& cluster) const { return settled(as_nodes(cluster)); }

bool Watch::settled(const Cluster<groups::Node>& cluster) const {
  std::set<GroupId> led;
  for (const groups::Node* const node : cluster.machines) {
    if (node == nullptr) continue;
    for (const GroupId group : node->groups()) {
      const raft::Raft& raft = node->replica(group)->raft();
      if (node->replica(group)->leads() && raft.log().term_at(raft.commit()) == raft.term())
        led.insert(group);
    }
  }
  const groups::ShardMap& map = twins_.at(groups::map_group).state.map();
  return led.contains(groups::map_group) &&
         std::all_of(map.groups.begin(), map.groups.end(),
                     [&](const auto& one) { return led.contains(one.first); });
}

ServiceState Watch::service(const Cluster<Member>& cluster) const {
  std::set<GroupId> unled{groups::map_group};
  const groups::ShardMap& map = twins_.at(groups::map_group).state.map();
  for (const auto& [first, owner] : map.shards) unled.insert(owner.group);
  for (const groups::PendingMove& one : map.moves) unled.insert({one.move.from, one.move.to});
  for (std::uint32_t n = 0; n < cluster.machines.size(); ++n) {
    const groups::Node* const node = cluster.machines[n];
    if (node == nullptr) continue;
    const EndpointSet reached = reached_by(n, cluster.groups, cluster.links);
    for (const GroupId group : node->groups()) {
      const groups::Replica& replica = *node->replica(group);
      if (replica.leads() && replica.raft().term() >= twins_.at(group).led_in &&
          has_raft_quorum(replica.raft().configuration(), reached))
        unled.erase(group);
    }
  }
  const auto is_planned = [&](GroupId group) {
    const auto twin = twins_.find(group);
    return twin == twins_.end() || twin->second.is_handed_over ||
           twin->second.led_in == raft::Term();
  };
  return {unled.empty(), unled.empty(), std::ranges::all_of(unled, is_planned), elections_};
}

void Watch::complete_figures(Instant end, const ServiceTimeline& /*timeline*/,
                             Outcome& outcome) const {
  add_meeting_figures(scenario_.workload, journal_.calls(), end, outcome.figures);
  if (const auto since = rules_.oldest_open_move())
    count_open_interval("longest_move_ms", end - *since, outcome);
  if (const auto since = rules_.oldest_open_pause())
    count_open_interval("longest_pause_ms", end - *since, outcome);
}

void Watch::finished(Instant now, const Cluster<Member>& cluster) {
  finished(now, as_nodes(cluster));
}

// The cluster does not show bad disks and one-way links. If such a fault names a role, any node may
// have it.
static std::set<NodeId> lost_nodes(const Scenario& scenario, const Cluster<groups::Node>& cluster) {
  const Harms harms = harms_of(scenario);
  const auto largest = std::ranges::max_element(cluster.groups, {},
                                                [](const EndpointSet& set) { return set.size(); });
  std::set<NodeId> lost;
  for (std::uint32_t n = 0; n < cluster.machines.size(); ++n) {
    const bool is_impaired =
        harms.nodes.contains(n + 1) || ((harms.bad_disks || harms.one_way) && harms.somebody > 0);
    if (is_impaired || largest == cluster.groups.end() || std::ranges::count(*largest, n) == 0)
      lost.insert(NodeId(n + 1));
  }
  return lost;
}

void Watch::finished(Instant now, const Cluster<groups::Node>& cluster) {
  const std::set<NodeId> lost =
      scenario_.expect.recovers_within ? lost_nodes(scenario_, cluster) : std::set<NodeId>();
  for (std::uint32_t n = 0; n < cluster.machines.size(); ++n) {
    const groups::Node* const node = cluster.machines[n];
    if (node == nullptr) continue;
    most_led_ = std::max(most_led_, node->groups_led());
    for (const GroupId group : node->groups()) {
      const groups::Replica& replica = *node->replica(group);
      if (replica.raft().commit() != twins_.at(group).applied) continue;
      compare(now, NodeId(n + 1), group, replica);
      rules_.await_lost_newcomers(group, replica.raft().configuration(), lost);
    }
  }
}

void Watch::judge_clients(Instant now, Instant calm_since,
                          const std::vector<HistoryOperation>& history, const RunOptions& options,
                          Outcome& outcome) {
  const auto& bound = scenario_.expect.recovers_within;
  if (bound && now - calm_since >= *bound) {
    rules_.overdue(now, now - *bound);
    if (system_) system_->overdue(now, now - *bound);
  }
  ledger_.judge();
  check_calls(journal_.calls(), rules_.findings());
  take_findings();
  warn_of_idle_groups(scenario_.workload, twins_.at(groups::map_group).state.map(), history,
                      journal_.calls(), outcome.remarks);
  warn_of_invalid_hours(scenario_.workload, outcome.remarks);
  if (late_changes_ > 0)
    outcome.remarks.add(unused_key,
                        "the run ends at " + to_text(scenario_.duration) + ", before " +
                            std::to_string(late_changes_) +
                            " of setup.changes; lower their 'at', or make the duration longer",
                        "setup.changes");
  std::vector<HistoryOperation> on_registers;
  std::copy_if(
      history.begin(), history.end(), std::back_inserter(on_registers),
      [](const HistoryOperation& one) { return one.verb != "transact" && one.verb != "meet"; });
  judge_history(scenario_.expect, on_registers, now, violations_, outcome, options.search_steps);
}

void Watch::add_witnesses(std::set<std::string>& witnesses) const {
  witnesses.insert(rules_.findings().witnesses.begin(), rules_.findings().witnesses.end());
  witnesses.erase("dependencies_found");
}

void Watch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  const Rules::Counts& counts = rules_.counts();
  const auto of_moves = [&](Duration time) {
    return counts.moves > 0 ? time.milliseconds() : std::nan("");
  };
  figures.emplace_back("moves", static_cast<double>(counts.moves));
  figures.emplace_back("longest_move_ms", of_moves(counts.longest_move));
  figures.emplace_back("longest_pause_ms", of_moves(counts.longest_pause));
  figures.emplace_back("transactions", static_cast<double>(counts.transactions));
  figures.emplace_back("aborts", static_cast<double>(counts.aborts));
  figures.emplace_back("most_groups_led", most_led_);
  figures.emplace_back("parcels", static_cast<double>(parcels_));
  figures.emplace_back("logged_bytes", static_cast<double>(logged_bytes_));
}

void Watch::list_checks(CheckList& checks) const {
  if (has_maintenance_ && !has_health_deadline_) {
    checks.skipped("never healthy", "the scenario sets no deadline",
                   "set setup.system.healthy_within");
  }
}

void Watch::add_signs(PremiseSigns& signs) const {
  for (const auto& [group, twin] : twins_) twin.rules.add_signs(signs);
  signs += rules_.findings().signs;
  signs.add("maintenance", has_maintenance_);
}

}  // namespace lockstep::sim::sharded
