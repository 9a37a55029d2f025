// What the advanced Bully election needs to be simulated.
#include "core/advanced_bully/advanced_bully.hpp"

#include <cmath>
#include <set>
#include <utility>

#include "core/quorum/ideal_scheme.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/advanced_bully/attacks.hpp"
#include "sim/protocols/advanced_bully/changes.hpp"
#include "sim/protocols/advanced_bully/deeds.hpp"
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/protocols/advanced_bully/hospital.hpp"
#include "sim/protocols/advanced_bully/leases.hpp"
#include "sim/protocols/advanced_bully/news.hpp"
#include "sim/protocols/advanced_bully/picture.hpp"
#include "sim/protocols/advanced_bully/progress.hpp"
#include "sim/protocols/advanced_bully/resources.hpp"
#include "sim/protocols/advanced_bully/rules.hpp"
#include "sim/protocols/advanced_bully/values.hpp"
#include "sim/protocols/write_client.hpp"
#include "sim/world/processor/signatures.hpp"
#include "sim/world/protocol.hpp"
#include "sim/world/roster_operator.hpp"
#include "sim/world/world.hpp"

namespace lockstep::sim {
namespace {

using advanced_bully::AdvancedBully;
using advanced_bully::RoleName;

class ElectionWatch {
 public:
  static constexpr bool judges_quiet = true;
  explicit ElectionWatch(const Scenario& scenario)
      : rules_(scenario.nodes),
        deeds_(advanced_bully_settings(scenario), promised_table(scenario),
               simulated_keyring(scenario, NodeId(1)), scenario.nodes),
        lists_(scenario),
        leases_(scenario),
        values_(scenario),
        progress_(scenario, "act", election_action_owed, LastingFaults::any),
        promised_(promised_table(scenario)),
        hand_over_(longest_hand_over(advanced_bully_settings(scenario))),
        announces_(advanced_bully_settings(scenario).older_lease == Duration()),
        seen_(scenario.nodes),
        news_(scenario.nodes) {
    for (const Fault& fault : scenario.faults) {
      const Corrupts corrupts = spec_of(fault.action).corrupts;
      if (corrupts == Corrupts::word) exempt(target_lists(fault.action).front());
      if (corrupts == Corrupts::disk) deeds_.forgive();
    }
  }

  void started(Instant now, NodeId node, const std::vector<advanced_bully::Record>& durable,
               std::uint32_t wiped = 0) {
    if (lists_.started(node, durable, wiped)) rules_.replaced(node);
    rules_.started(now, node, durable);
    deeds_.started(node, durable);
    resources_.started(node);
    values_.started(node, durable, wiped);
    counted_.reset();
    seen_[node.value() - 1] = {};
  }

  // A traitor that is chosen by its role or at random is known only now.
  void corrupted(NodeId node) {
    exempt({{Target::Kind::node, node}});
    corrupted_.insert(node);
  }

  void clock_tells(Instant told) { told_ = told; }
  void stepped(Instant now, NodeId node, const AdvancedBully& machine,
               const Event<advanced_bully::Alphabet>& event,
               const Effects<advanced_bully::Alphabet>& effects) {
    if (!lists_.has_rosters()) return judge(now, node, machine, event, effects);
    auto heard = event;
    auto done = effects;
    if (auto* received = std::get_if<Received<advanced_bully::Message>>(&heard))
      unseal(received->message);
    for (auto& effect : done) {
      if (auto* send = std::get_if<Send<advanced_bully::Message>>(&effect)) unseal(send->message);
    }
    judge(now, node, machine, heard, done);
  }
  // Of a step whose messages have no seals.
  void judge(Instant now, NodeId node, const AdvancedBully& machine,
             const Event<advanced_bully::Alphabet>& event,
             const Effects<advanced_bully::Alphabet>& effects) {
    lists_.stepped(now, machine, event, effects, rules_.violations());
    if (const auto* durable = std::get_if<Persisted>(&event))
      rules_.told_durable(node, durable->upto);
    const auto resigned_before = resigned_;
    for (const auto& effect : effects) look_at(now, node, effect);
    news_.stepped(told_, machine, effects);
    values_.stepped(now, told_, machine, event, effects, rules_.violations());
    judge_progress(now, machine);
    resources_.stepped(now, told_, node, event, effects, rules_.violations());
    asked_ += resigned_ != resigned_before && is_asked_to_hand_over(event);
    Seen& before = seen_[node.value() - 1];
    const Seen after{machine.role(), machine.leader(), machine.may_act(told_)};
    if (after.acts) {
      signs_.add("lease_held");
      leases_.holds(now, node, machine.epoch(), *machine.lease_until() - told_,
                    rules_.violations());
    } else {
      leases_.lacks(now, node);
    }
    deeds_.stepped(now, told_, node, event, effects,
                   {after.leader, machine.epoch(), after.acts, &machine.ruling(),
                    machine.roster().names_folders() ? &machine.roster() : nullptr});
    for (auto& violation : deeds_.violations()) rules_.violations().push_back(std::move(violation));
    deeds_.violations().clear();
    if (after == before) return;
    service_changes_ +=
        after.acts != before.acts || (!corrupted_.empty() && after.leader != before.leader);
    coordinators_ += static_cast<int>(after.role == RoleName::coordinator) -
                     static_cast<int>(before.role == RoleName::coordinator);
    if (before.role != RoleName::coordinator && after.role == RoleName::coordinator) {
      changes_ += last_ != nobody && last_ != node;
      last_ = node;
      since_ = now;
    }
    two_ = two_ || coordinators_ > 1;
    before = after;
    changed_ = true;
  }

  void crashed(Instant now, NodeId node, const AdvancedBully& machine) {
    lists_.crashed(node);
    leases_.lacks(now, node);
    coordinators_ -= machine.role() == RoleName::coordinator;
    seen_[node.value() - 1] = {};
    changed_ = true;
  }

  [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }
  [[nodiscard]] std::string take_news() { return news_.take(); }
  [[nodiscard]] bool settled(const Cluster<AdvancedBully>& cluster) const {
    return AdvancedBullyRules::settled(groups({}, cluster));
  }
  // The election serves while a running coordinator reaches its quorum and may act. What a
  // traitor believes counts only as far as the others follow it.
  [[nodiscard]] ServiceState service(const Cluster<AdvancedBully>& cluster) const {
    ServiceState state;
    for (std::uint32_t n = 0; n < cluster.machines.size(); ++n) {
      const AdvancedBully* const machine = cluster.machines[n];
      if (machine == nullptr || seen_[n].role != RoleName::coordinator) continue;
      std::set<NodeId> reached;
      const bool is_honest = !corrupted_.contains(machine->self());
      for (const auto other : reached_by(n, cluster.groups, cluster.links)) {
        if (is_honest || seen_[other].leader == machine->self()) reached.emplace(other + 1);
      }
      state.may_act = state.may_act || (is_honest && seen_[n].acts && !reached.empty());
      const auto& ruling = machine->ruling();
      const advanced_bully::Proofs none;
      if (!electorate(promised_, machine->roster(), ruling ? ruling->struck : none).elects(reached))
        continue;
      state.has_leader = true;
      state.serves = state.serves || seen_[n].acts;
    }
    return state;
  }
  [[nodiscard]] std::uint64_t service_changes() const {
    return service_changes_ + lists_.roster().number.value();
  }
  // Whether a wiped disk has cost the quorum depends on the run, so the fuzzer cannot know.
  [[nodiscard]] bool lacks_quorum(const Cluster<AdvancedBully>& cluster) const {
    return std::ranges::none_of(groups({}, cluster), &ElectionGroup::elects);
  }
  static void complete_figures(Instant end, const ServiceTimeline& timeline, Outcome& outcome) {
    timeline.set_longest_vacancy(end, outcome);
  }
  // An orderly hand-over takes an election.
  void judge_quiet(Instant now, const Cluster<AdvancedBully>& cluster) {
    if (resigned_ && now - *resigned_ < hand_over_) return;
    const std::vector<ElectionGroup> all = groups(now, cluster);
    rules_.judge_quiet(now, all);
    note_groups(all);
    for (const ElectionGroup& group : all) judge_copying(now, group, cluster);
  }
  void finished(Instant now, const Cluster<AdvancedBully>& cluster) {
    note_groups(groups(now, cluster));
  }

  [[nodiscard]] std::optional<Instant> leader_since() const {
    return coordinators_ == 1 ? std::optional(since_) : std::nullopt;
  }
  // The latest coordinator, and since when it is one.
  [[nodiscard]] std::optional<std::pair<NodeId, Instant>> elected() const {
    return last_ == nobody ? std::nullopt : std::optional(std::pair(last_, since_));
  }
  void note_quiet(Instant) {}  // followers have nothing to catch up with
  void judge_stragglers(Instant, const Cluster<AdvancedBully>&) {}
  [[nodiscard]] std::vector<Violation>& violations() { return rules_.violations(); }

  void add_witnesses(std::set<std::string>& witnesses) const {
    const std::pair<bool, const char*> seen[] = {
        {changes_ > 0, "coordinator_changed"},
        {two_, "two_coordinators"},
        {failed_ > 0, "quorum_failed"},
        {resigned_.has_value(), "handed_over"},
        {predicted_ > 0, "failure_predicted"},
        {offences_ > 0, "offender_found"},
        {struck_ > 0, "offender_struck"},
        {actions_ > 0, "action_taken"},
        {refused_ > 0, "token_refused"},
        {lists_.has_released(), "records_released"},
        {progress_.has_judged(), "progress_despite_fault"}};
    for (const auto& [was, name] : seen) {
      if (was) witnesses.insert(name);
    }
  }
  void add_figures(std::vector<std::pair<std::string, double>>& figures) const {
    const std::pair<const char*, std::uint64_t> counts[] = {
        {"elections", elections_},          {"coordinator_changes", changes_},
        {"quorums_failed", failed_},        {"failures_predicted", predicted_},
        {"asked_hand_overs", asked_},       {"offences", offences_},
        {"actions_taken", actions_},        {"tokens_refused", refused_},
        {"last_coordinator", last_.value()}};
    for (const auto& [name, count] : counts) figures.emplace_back(name, static_cast<double>(count));
    figures.emplace_back("last_coordinator_ms",
                         last_ == nobody ? std::nan("") : since_.since_start().milliseconds());
    figures.emplace_back("failures_noted", static_cast<double>(down_));
    figures.emplace_back("recoveries_noted", static_cast<double>(back_));
    figures.emplace_back("longest_vacancy_ms", leases_.longest_vacancy().milliseconds());
    figures.emplace_back("election_messages", static_cast<double>(messages_));
  }
  void list_checks(CheckList& checks) const {
    progress_.list_checks(checks);
    if (!leases_.judges()) {
      checks.skipped("leases overlap", "the mode, a clock or a disk allows leases to overlap",
                     "use a mode with a quorum, clocks within the margin, and intact disks");
    }
    if (deeds_.forgives()) {
      checks.skipped("honest node struck", "a node that loses its records may vote twice",
                     "leave out the faults that damage disks");
    }
    if (!lists_.judges_fully()) {
      checks.skipped("configuration safety", "wrong clocks may invalidate the old members' leases",
                     "leave out those faults");
    }
  }
  void add_signs(PremiseSigns& signs) const {
    signs += signs_;
    progress_.add_signs(signs);
    std::vector<std::pair<std::string, double>> figures;  // a search has no metrics of its own
    add_figures(figures);
    signs.add_metrics(figures);
  }

 private:
  struct Seen {
    RoleName role = RoleName::follower;
    NodeId leader;
    bool acts = false;
    friend bool operator==(const Seen&, const Seen&) = default;
  };

  void note_groups(const std::vector<ElectionGroup>& all) {
    for (const ElectionGroup& group : all)
      signs_.add(group.elects ? "group_with_quorum" : "group_without_quorum",
                 !group.members.empty());
  }
  void note_record(NodeId node, const advanced_bully::Record& record) {
    if (const auto* voted = std::get_if<advanced_bully::Voted>(&record)) {
      signs_.add("vote_cast");
      signs_.add("vote_granted", voted->vote.ballot.claim.candidate != node);
    } else if (const auto* action = std::get_if<fencing::Action>(&record)) {
      signs_.add("large_value", action->value.size() >= 1024);
    }
  }
  void exempt(const std::vector<Target>& targets) {
    for (const Target& target : targets) {
      if (target.kind != Target::Kind::node) continue;
      rules_.exempt(target.id);
      deeds_.exempt(target.id);
      lists_.exempt(target.id);
      leases_.exempt(target.id);
      resources_.exempt(target.id);
      values_.exempt(target.id);
      traitors_.insert(target.id);
    }
  }
  // Any quorum of honest old voters has enough witnesses for its values.
  void judge_copying(Instant now, const ElectionGroup& group,
                     const Cluster<AdvancedBully>& cluster) {
    if (!group.elects || !traitors_.empty() || !announces_) return;
    for (const ElectionMember& member : group.members) {
      const AdvancedBully& machine = *cluster.machines[member.node.value() - 1];
      if (!machine.lacks_values() || resources_.is_full(member.node)) continue;
      return rules_.violations().push_back(
          {"recovery", member_name(member.node) + " has not finished copying the guarded values",
           member.node, now});
    }
  }
  // No write is owed while a traitor leads, or while the lasting faults may leave the current
  // voters without a quorum.
  void judge_progress(Instant now, const AdvancedBully& machine) {
    const Roster& roster = lists_.roster();
    if (lists_.has_rosters() && std::exchange(counted_, roster.number) != roster.number)
      has_quorum_ =
          keeps_quorum(roster.voters) && (!roster.is_joint() || keeps_quorum(roster.outgoing));
    if (!has_quorum_ ||
        (traitors_.contains(machine.leader()) && !traitors_.contains(machine.self())))
      progress_.postpone(now);
    progress_.judge(now, rules_.violations());
  }
  [[nodiscard]] bool keeps_quorum(const Seats& seats) const {
    const Electorate list = electorate(table_for(promised_, seats), {});
    const Roster alone{lists_.roster().number, seats, {}, {}};
    std::vector<std::uint64_t> weights;
    for (const auto& [node, weight] : list.weights) {
      if (lists_.has_vote(node, alone)) weights.push_back(weight);
    }
    return weight_without(std::move(weights), progress_.lost()) >= list.threshold;
  }
  static bool is_asked_to_hand_over(const Event<advanced_bully::Alphabet>& event) {
    const auto* received = std::get_if<Received<advanced_bully::Message>>(&event);
    return received != nullptr &&
           std::holds_alternative<advanced_bully::HandOverAsked>(received->message);
  }
  static bool is_about_election(const advanced_bully::Message& message) {
    return !is_worthless_later(message) && !is_bulk(message) &&
           !std::holds_alternative<advanced_bully::ActAccepted>(message) &&
           !std::holds_alternative<advanced_bully::ActRefused>(message) &&
           !std::holds_alternative<advanced_bully::ValuesWanted>(message);
  }
  static Duration longest_hand_over(const advanced_bully::Config& config) {
    return (config.answer_timeout + config.coordinator_timeout) * 2;
  }
  void look_at(Instant now, NodeId node, const Effect<advanced_bully::Alphabet>& effect) {
    if (const auto* persist = std::get_if<Persist<advanced_bully::Record>>(&effect)) {
      for (const auto& record : persist->records) {
        rules_.persisted(now, node, record);
        note_record(node, record);
        actions_ += std::holds_alternative<fencing::Action>(record);
        struck_ += std::holds_alternative<advanced_bully::Struck>(record);
      }
    } else if (const auto* send = std::get_if<Send<advanced_bully::Message>>(&effect)) {
      messages_ += is_about_election(send->message);
      const auto* resigned = std::get_if<advanced_bully::Resigned>(&send->message);
      if (resigned != nullptr && resigned->successor != nobody) resigned_ = now;
    } else if (const auto* notify = std::get_if<Notify<audit::What>>(&effect)) {
      look_at(now, node, notify->notice);
    } else if (const auto* answer = std::get_if<Answer<advanced_bully::Reply>>(&effect)) {
      if (std::holds_alternative<advanced_bully::Guarded>(answer->reply)) progress_.succeeded(now);
    }
  }
  void look_at(Instant now, NodeId node, const audit::What& what) {
    elections_ += std::holds_alternative<audit::ElectionStarted>(what);
    failed_ += std::holds_alternative<audit::QuorumFailed>(what);
    predicted_ += std::holds_alternative<audit::PreemptiveElection>(what);
    offences_ += std::holds_alternative<audit::ByzantineDetected>(what);
    down_ += std::holds_alternative<audit::NodeFailed>(what);
    back_ += std::holds_alternative<audit::NodeRecovered>(what);
    refused_ += std::holds_alternative<audit::TokenRefused>(what);
    if (const auto* won = std::get_if<audit::ElectionWon>(&what))
      rules_.elected(now, node, won->epoch);
  }

  // Whether a group elects is a matter of the weights of all.
  [[nodiscard]] std::vector<ElectionGroup> groups(Instant,
                                                  const Cluster<AdvancedBully>& cluster) const {
    std::vector<ElectionGroup> groups;
    const Roster& roster = lists_.roster();
    const std::vector<NodeId> named = roster.nodes();
    const Electorate everybody = electorate(promised_, roster, {});
    for (const EndpointSet& set : cluster.groups) {
      ElectionGroup& group = groups.emplace_back();
      std::set<NodeId> members, with_room;
      for (const auto n : set) {
        const AdvancedBully& machine = *cluster.machines[n];
        const Seen& seen = seen_[n];
        if (!std::binary_search(named.begin(), named.end(), machine.self()) ||
            roster.follows(machine.roster()))
          continue;
        group.members.push_back({NodeId(n + 1), machine.leader(), seen.acts});
        if (!lists_.has_vote(machine.self(), roster)) continue;
        members.insert(NodeId(n + 1));
        if (!resources_.is_full(NodeId(n + 1))) with_room.insert(NodeId(n + 1));
      }
      group.elects = !members.empty() && everybody.elects(members);
      // A group that needs members with full disks may keep its leader, but need not have one.
      if (group.elects && with_room != members && !everybody.elects(with_room)) groups.pop_back();
    }
    return groups;
  }

  AdvancedBullyRules rules_;
  AdvancedBullyDeeds deeds_;
  AdvancedBullyChanges lists_;
  LeaseWatch leases_;
  GuardedValueRules values_;
  ProgressRule progress_;
  ResourceRules resources_;
  quorum::Table promised_;
  Instant told_;  // by the clock of the node that takes a step
  Duration hand_over_;
  bool announces_;
  std::set<NodeId> traitors_;  // includes those that the scenario names for later
  std::set<NodeId> corrupted_;
  std::optional<RosterNumber> counted_;  // the roster to which has_quorum_ applies
  bool has_quorum_ = true;
  std::vector<Seen> seen_;
  ElectionNews news_;
  PremiseSigns signs_;
  NodeId last_;
  Instant since_;
  int coordinators_ = 0;
  bool changed_ = false, two_ = false;
  std::uint64_t service_changes_ = 0, messages_ = 0;
  std::optional<Instant> resigned_;  // latest
  std::uint64_t elections_ = 0, changes_ = 0, failed_ = 0, predicted_ = 0, asked_ = 0,
                offences_ = 0, struck_ = 0, actions_ = 0, refused_ = 0, down_ = 0, back_ = 0;
};

struct AdvancedBullyProtocol : WithWriteClients {
  using Machine = AdvancedBully;
  using Config = WithRosters<advanced_bully::Config>;
  using Operator = RosterOperator<Machine>;
  using Watch = ElectionWatch;
  static constexpr HookSet hooks = {
      Hook::wiped,           Hook::cluster_operator, Hook::field,      Hook::released,
      Hook::clock_tells,     Hook::elected,          Hook::note_quiet, Hook::needs_room,
      Hook::hears_full_disk, Hook::take_news,        Hook::corrupted,  Hook::client_connections,
      Hook::has_registers};

  static Config config(const Scenario& scenario) {
    return {advanced_bully_settings(scenario), roster_settings(scenario)};
  }
  static Machine make(NodeId node, const Scenario& scenario, const Config& config,
                      std::uint64_t seed, std::uint32_t wiped = 0) {
    auto keyring = simulated_keyring(scenario, node);
    if (config.rosters.members == 0)
      return Machine(std::move(keyring), scenario.nodes, config, seed);
    return Machine(std::move(keyring), seat_of(node, wiped, scenario.nodes).folder, config, seed);
  }
  static std::vector<std::vector<advanced_bully::Record>> initial_records(
      const Scenario& scenario) {
    std::vector<std::vector<advanced_bully::Record>> disks(scenario.nodes);
    for (const auto& [node, hospital] : first_hospitals(scenario))
      disks[node.value() - 1] = {hospital};
    return disks;
  }
  // As node/services/election does it.
  static constexpr bool hears_full_disk = true;
  static bool needs_room(const advanced_bully::Message& message) { return is_bulk(message); }
  static std::optional<advanced_bully::Reply> busy(const advanced_bully::Request& request) {
    if (!std::holds_alternative<advanced_bully::Guard>(request)) return std::nullopt;
    return advanced_bully::NotNow{};
  }
  static RoleView role(const Machine& machine) {
    return {name_of(machine.role()), machine.newest().value(), 0};
  }
  static std::string field(const Machine& machine, const std::string& /*leader*/) {
    return nodes_field({machine.leader()});
  }
  static std::string state_text(const Machine& machine) { return to_text(machine); }
  static constexpr auto picture_facts = election_picture_facts;
  static std::optional<advanced_bully::Request> tell(std::string_view verb) {
    if (verb == "start_election") return advanced_bully::Request(advanced_bully::StartElection{});
    if (verb == "hand_over") return advanced_bully::Request(advanced_bully::HandOver{});
    if (verb == "vote_twice") return advanced_bully::Request(advanced_bully::VoteTwice{});
    if (const auto hospital = hospital_in(verb))
      return advanced_bully::Request(advanced_bully::SetHospital{*hospital});
    if (verb == "checkpoint") return advanced_bully::Request(Checkpoint{});
    if (verb == "act") return advanced_bully::Request(advanced_bully::Guard{"bed", "taken"});
    if (verb == "act_large")
      return advanced_bully::Request(
          advanced_bully::Guard{"scan", std::string(large_action_bytes, 'x')});
    return std::nullopt;
  }
};

}  // namespace

inline namespace built_in {
Protocol advanced_bully_protocol() {
  return simulated_protocol<AdvancedBullyProtocol>(advanced_bully_format(),
                                                   advanced_bully_attacks());
}
}  // namespace built_in

}  // namespace lockstep::sim

LOCKSTEP_REWRITING(template, lockstep::advanced_bully::Message);
