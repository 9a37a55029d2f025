#include "sim/protocols/one_leader/watch.hpp"

#include <algorithm>

#include "sim/protocols/one_leader/attacks.hpp"
#include "sim/protocols/sides.hpp"

namespace lockstep::sim::one_leader {
namespace {

template <class M>
Cluster<M> machines_of(const Cluster<Member>& cluster, const Observed<M>& (Member::*side)() const) {
  Cluster<M> part{{}, cluster.groups, cluster.links};
  for (const Member* member : cluster.machines)
    part.machines.push_back(member == nullptr ? nullptr : &(member->*side)().machine);
  return part;
}

std::string offices_of(const Member& member) {
  const std::pair<bool, const char*> offices[] = {
      {member.election().machine.role() == advanced_bully::RoleName::coordinator, "the election"},
      {member.store().machine.raft().role() == raft::RoleName::leader, "the store"},
      {member.messages().machine.leads(), "the message log"}};
  std::string text;
  for (const auto& [leads, name] : offices) {
    if (leads) text += (text.empty() ? "" : ", ") + std::string(name);
  }
  return text;
}

// Without a leader of either nothing is owed: that is a matter of their quorums.
bool sees_leaders_apart(const Member* member) {
  if (member == nullptr) return false;
  const kv::Replica& store = member->store().machine;
  const NodeId elected = member->election().machine.leader(), leader = store.raft().leader();
  if (elected == nobody || leader == nobody || store.raft().level() < raft::fencing_level)
    return false;
  const lamport::Lamport& log = member->messages().machine;
  const bool is_multicast = log.role() == "member";
  return leader != elected ||
         (store.store().guarded().taken_over().ended && !is_multicast && log.leader() != elected);
}

}  // namespace

Duration longest_apart(const Plan& plan) {
  return plan.store.raft.election_timeout_high * (leadership::OneLeader::longest_pause + 10) +
         plan.election.election_timeout + plan.election.lease.length;
}

Watch::Watch(const Scenario& scenario, const Plan& plan)
    : leads_all_(plan.joint.leads_all),
      patience_(longest_apart(plan)),
      store_(scenario, plan.store),
      log_(service_scenario(scenario, "lamport")),
      acts_(scenario, "act_audited", write_owed),
      posts_(scenario, "post", write_owed),
      seen_(scenario.nodes),
      leases_(side_of(scenario, "advanced_bully")),
      availability_(plan, scenario.nodes) {}

void Watch::started(Instant now, NodeId node, const std::vector<Alphabet::Record>& durable,
                    std::uint32_t wiped) {
  using Three = Member::Three::Alphabet;
  const auto records = PairSide<Alphabet, 0>::records(durable);
  seen_[node.value() - 1] = {};
  store_.started(now, node, PairSide<Three, 0>::records(records), wiped);
  log_.started(now, node,
               PairSide<Member::Guests::Alphabet, 1>::records(PairSide<Three, 1>::records(records)),
               wiped);
}

void Watch::stepped(Instant now, NodeId node, const Member& member, const Event<Alphabet>& event,
                    const Effects<Alphabet>& effects) {
  Seen& seen = seen_[node.value() - 1];
  if (const auto* sampled = std::get_if<Sampled>(&event)) seen.is_full = sampled->vitals.disk_full;
  seen.clock = clock_;
  note_lease(now, node, member.election().machine);
  note_roster(member.store().machine.raft());
  const auto& store = member.store();
  const auto& log = member.messages();
  if (std::exchange(seen.store_steps, store.steps) != store.steps)
    store_.stepped(now, node, store.machine, store.heard, store.said);
  if (std::exchange(seen.log_steps, log.steps) != log.steps) {
    log_.stepped(now, node, log.machine, log.heard, log.said);
    note_posts(now, node, log.said);
  }
  if (std::exchange(seen.applied, store.machine.applied()) != store.machine.applied())
    actions_.applied(now, node, seen.applied, store.machine.store());
  for (const auto& effect : effects) {
    const auto* notify = std::get_if<Notify<Alphabet::Notice>>(&effect);
    if (notify != nullptr && notify->notice.index() == 1)
      look_at(now, node, member, std::get<1>(notify->notice));
  }
  if (std::string leads = offices_of(member); leads != seen.leads) {
    // Who comes to lead the store is told by its role.
    if (leads.size() > seen.leads.size() && !leads.ends_with("store"))
      news_ = display_name(node) + " leads " + leads;
    seen.leads = std::move(leads);
  }
  acts_.judge(now, violations());
  posts_.judge(now, violations());
  collect();
}

void Watch::note_lease(Instant now, NodeId node, const advanced_bully::AdvancedBully& election) {
  const auto until = election.lease_until();
  if (!until || !election.may_act(clock_)) return leases_.lacks(now, node);
  lease_passed_ = lease_passed_ || (lease_holder_ != nobody && lease_holder_ != node);
  lease_holder_ = node;
  leases_.holds(now, node, election.epoch(), *until - clock_, violations());
}

// The services need time to follow each step of a membership change.
void Watch::note_roster(const raft::Raft& store) {
  if (store.roster_number() <= roster_.number) return;
  voters_changed_ = voters_changed_ || roster_.is_joint();
  roster_ = store.roster();
  disturbed();
}

void Watch::note_posts(Instant now, NodeId node, const Effects<lamport::Alphabet>& effects) {
  for (const auto& effect : effects) {
    const auto* answer = std::get_if<Answer<lamport::Reply>>(&effect);
    if (answer == nullptr || !std::holds_alternative<lamport::Posted>(answer->reply)) continue;
    posts_.succeeded(now);
    availability_.posted(now, node);
  }
}

void Watch::look_at(Instant now, NodeId node, const Member& member,
                    const JointAlphabet::Notice& notice) {
  if (const auto* begun = std::get_if<ActionBegun>(&notice)) {
    actions_.begun(*begun, leadership::store_guards(member.store().machine.raft()));
  } else if (const auto* done = std::get_if<ActionDone>(&notice)) {
    ++done_;
    acts_.succeeded(now);
    availability_.acted(now);
    actions_.done(now, node, *done);
  } else if (std::holds_alternative<ActionFenced>(notice)) {
    ++fenced_;
    news_ = "the store refuses the token of " + display_name(node);
  } else {
    const auto& read = std::get<ReadAtFollower>(notice);
    follower_reads_ += read.answered ? 1 : 0;
    actions_.read(now, node, read, member.store().machine.applied());
  }
}

void Watch::collect() {
  for (auto* found : {&store_.violations(), &log_.violations()}) {
    violations().insert(violations().end(), found->begin(), found->end());
    found->clear();
  }
}

void Watch::crashed(Instant now, NodeId node, const Member& member) {
  store_.crashed(now, node, member.store().machine);
  leases_.lacks(now, node);
  log_.crashed(now, node, member.messages().machine);
}

void Watch::disturbed() {
  log_.disturbed();
  availability_.disturbed();
  apart_since_.reset();
}

bool Watch::take_change() {
  const bool of_store = store_.take_change();
  return log_.take_change() || of_store;
}

bool Watch::settled(const Cluster<Member>& cluster) const {
  return store_.settled(machines_of(cluster, &Member::store)) &&
         log_.settled(machines_of(cluster, &Member::messages));
}

ServiceState Watch::service(const Cluster<Member>& cluster) const {
  ServiceState state = store_.service(machines_of(cluster, &Member::store));
  state.serves = state.serves && log_.service(machines_of(cluster, &Member::messages)).serves;
  return state;
}

void Watch::judge_availability(Instant now, const Cluster<Member>& cluster) {
  for (const EndpointSet& group : cluster.groups) {
    Seats healthy;
    Seats next;
    for (const auto n : group) {
      if (seen_[n].is_full) continue;
      const raft::Raft& store = cluster.machines[n]->store().machine.raft();
      healthy.push_back({store.self(), store.folder()});
      if (auto change = store.wants_consent(seen_[n].clock)) next = std::move(change->voters);
    }
    std::ranges::sort(healthy);
    availability_.judge(now, roster_, healthy, next, violations());
  }
}

void Watch::judge_quiet(Instant now, const Cluster<Member>& cluster) {
  log_.judge_quiet(now, machines_of(cluster, &Member::messages));
  collect();
  judge_availability(now, cluster);
  const std::vector<NodeId> members = roster_.nodes();
  const auto apart = std::ranges::find_if(cluster.machines, [&](const Member* member) {
    return sees_leaders_apart(member) &&
           std::ranges::binary_search(members, member->election().machine.self());
  });
  if (!leads_all_ || apart == cluster.machines.end()) return apart_since_.reset();
  if (!apart_since_) apart_since_ = now;
  if (now < *apart_since_ + patience_) return;
  const Member& member = **apart;
  const raft::Raft& raft = member.store().machine.raft();
  violations().push_back({"leaders apart",
                          "after " + to_text(patience_) + " of quiet " +
                              to_text(member.election().machine.leader()) + " is elected, " +
                              to_text(raft.leader()) + " leads the store and " +
                              to_text(member.messages().machine.leader()) + " the message log",
                          raft.self(), now});
}

void Watch::finished(Instant now, const Cluster<Member>& cluster) {
  store_.finished(now, machines_of(cluster, &Member::store));
  log_.finished(now, machines_of(cluster, &Member::messages));
  collect();
}

void Watch::add_witnesses(std::set<std::string>& witnesses) const {
  store_.add_witnesses(witnesses);
  if (!voters_changed_) witnesses.erase("members_changed");  // an upgrade is a configuration, too
  std::set<std::string> of_log;
  log_.add_witnesses(of_log);
  witnesses.insert(of_log.extract("messages_dropped"));
  if (done_ > 0) witnesses.insert("action_taken");
  if (acts_.has_judged() || posts_.has_judged()) witnesses.insert("progress_despite_fault");
  if (fenced_ > 0) witnesses.insert("token_refused");
  if (follower_reads_ > 0) witnesses.insert("read_at_follower");
  if (actions_.has_taken_over()) witnesses.insert("values_taken_over");
}

void Watch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  store_.add_figures(figures);
  figures.emplace_back("actions_done", static_cast<double>(done_));
  figures.emplace_back("actions_fenced", static_cast<double>(fenced_));
  figures.emplace_back("reads_at_followers", static_cast<double>(follower_reads_));
}

void Watch::list_checks(CheckList& checks) const {
  store_.list_checks(checks);
  log_.list_checks(checks);
  checks.remove("happened-before");  // the log's checker does not see the messages here
  (posts_.is_asked() && !acts_.has_judged() ? posts_ : acts_).list_checks(checks);
  availability_.list_checks(checks);
  if (apart_since_)
    checks.skipped("leaders apart", "the run ends before the deadline", "make it longer");
}

void Watch::add_signs(PremiseSigns& signs) const {
  store_.add_signs(signs);
  log_.add_signs(signs);
  acts_.add_signs(signs);
  posts_.add_signs(signs);
  signs.add("lease_passed", lease_passed_ && leases_.judges());
  signs.add("leads_all", leads_all_ && lease_holder_ != nobody);
  signs.add("steady_writes", availability_.has_load());
  signs.add("change_under_load",
            availability_.has_load() &&
                (voters_changed_ || roster_.is_joint() || availability_.awaits_change()));
}

}  // namespace lockstep::sim::one_leader
