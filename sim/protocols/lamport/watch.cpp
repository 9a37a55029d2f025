#include "sim/protocols/lamport/watch.hpp"

#include <algorithm>
#include <cmath>

#include "sim/protocols/lamport/format.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

// A delivery that took longer was waiting for somebody.
constexpr Duration long_wait = seconds(1);

}  // namespace

LamportWatch::LamportWatch(const Scenario& scenario)
    : rules_(scenario.nodes, scenario.workload.clients, lamport_settings(scenario).mode),
      traffic_(scenario.nodes, lamport_settings(scenario)),
      patience_(lamport_patience(lamport_settings(scenario))),
      named_(roster_settings(scenario).members > 0),
      leads_(scenario.nodes),
      is_full_(scenario.nodes),
      readers_(scenario.nodes),
      is_final_(scenario.nodes),
      begins_mixed_(!roster_settings(scenario).named && rules_.mode() == lamport::Mode::replicated),
      last_shown_(scenario.nodes) {}

void LamportWatch::started(Instant, NodeId node, const std::vector<lamport::Record>& durable,
                           std::uint32_t wiped) {
  const Seat seat = seat_of(node, wiped, static_cast<std::uint32_t>(leads_.size()));
  rules_.started(node, durable, named_ ? seat.folder : FolderId());
  traffic_.started(node);
  readers_[node.value() - 1] = {};
  is_full_[node.value() - 1] = false;
}

void LamportWatch::stepped(Instant now, NodeId node, const lamport::Lamport& machine,
                           const Event<Alphabet>& event, const Effects<Alphabet>& effects) {
  rules_.causes().stepped(node.value() - 1);
  look_at(now, node, event, machine);
  for (const auto& effect : effects) look_at(now, node, effect);
  rules_.step_ends(node);
  traffic_.step_ends(node);
  // The first term withdraws provisional messages that its leader lacked, and stamps them again.
  if (!machine.is_order_provisional() && !is_final_[node.value() - 1]) rules_.forget_shown(node);
  is_final_[node.value() - 1] = !machine.is_order_provisional();
  rules_.judge_shown(now, node, machine.log());
  if (!begins_mixed_ || machine.is_order_final()) read_along(node, machine);
  for (auto& [rule, text] : promises_.take_breaches())
    rules_.broke(rule, std::move(text), node, now);
  const std::size_t shown = machine.log().order().size();
  changed_ = changed_ || std::holds_alternative<TimerFired<lamport::Timer>>(event);
  longest_log_ = std::max(longest_log_, shown);
  out_of_order_ = out_of_order_ || machine.out_of_order() > 0;
  const bool leads = machine.leads();
  if (leads == leads_[node.value() - 1]) return;
  leads_[node.value() - 1] = leads;
  coordinators_ += leads ? 1 : -1;
  ++service_changes_;
  changed_ = true;
  two_ = two_ || coordinators_ > 1;
  if (!leads) return;
  traffic_.forgot(node);
  changes_ += last_coordinator_ != nobody && last_coordinator_ != node;
  last_coordinator_ = node;
  since_ = now;
}

// Reading takes no step of the node, so it does not change the run.
void LamportWatch::read_along(NodeId node, const lamport::Lamport& machine) {
  auto& [after, retained] = readers_[node.value() - 1];
  const lamport::Log& log = machine.log();
  const auto& order = log.order();
  promises_.dropped(log.horizon());
  for (bool more = !order.empty() && after < order.rbegin()->first; more;) {
    const lamport::Messages page = machine.page({{}, after});
    promises_.read(after, page);
    for (const lamport::Entry& entry : page.entries)
      retained.emplace_hint(retained.end(), after = entry.stamp, entry.origin);
    more = page.more;
  }
  if (retained.size() <= order.size()) return;
  // Retention has dropped some. A slow reader, just before the last of them, has to be told.
  const auto oldest = machine.first_after({});
  lamport::Stamp slow;
  std::erase_if(retained, [&](const auto& message) {
    if (order.contains(message.first)) return false;
    if (oldest != order.end()) promises_.outlived(message.second, oldest->first);
    slow = {message.first.time.previous(), nobody};
    return true;
  });
  promises_.read(slow, machine.page({{}, slow, 2}));
}

void LamportWatch::crashed(Instant, NodeId node, const lamport::Lamport&) {
  coordinators_ -= leads_[node.value() - 1];
  leads_[node.value() - 1] = false;
  std::erase_if(unshown_, [&](const auto& waiting) { return waiting.first.node == node; });
  changed_ = true;
}

void LamportWatch::look_at(Instant now, NodeId node, const Event<Alphabet>& event,
                           const lamport::Lamport& machine) {
  if (const auto* received = std::get_if<Received<lamport::Message>>(&event)) {
    const auto told = std::visit([](const auto& any) { return any.time; }, received->message);
    rules_.heard(now, node, told, machine.time());
    traffic_.heard(node, received->from, received->message);
  } else if (const auto* requested = std::get_if<Requested<lamport::Request>>(&event)) {
    if (const auto* roster = std::get_if<Roster>(&requested->request)) {
      rules_.told(now, node, *roster);
      ++service_changes_;
      changed_ = true;
      traffic_.forgot(node);
    }
    if (const auto* post = std::get_if<lamport::Post>(&requested->request)) {
      rules_.heard(now, node, post->time, machine.time());
      asked_[requested->id] = post->origin;
      promises_.posted(post->origin);
    }
  } else if (const auto* durable = std::get_if<Persisted>(&event)) {
    rules_.told_durable(node, durable->upto);
  } else if (const auto* sampled = std::get_if<Sampled>(&event)) {
    is_full_[node.value() - 1] = sampled->vitals.disk_full;
  }
}

void LamportWatch::look_at(Instant now, NodeId node, const Effect<Alphabet>& effect) {
  if (const auto* send = std::get_if<Send<lamport::Message>>(&effect)) {
    const auto time = std::visit([](const auto& any) { return any.time; }, send->message);
    rules_.said(now, node, time, send->message);
    if (auto excess = traffic_.sent(node, send->to, send->message))
      rules_.broke("bytes sent", *std::move(excess), node, now);
  } else if (const auto* answer = std::get_if<Answer<lamport::Reply>>(&effect)) {
    rules_.said(now, node, std::visit([](const auto& any) { return any.time; }, answer->reply));
    const auto asked = asked_.find(answer->id);
    if (asked == asked_.end()) return;
    if (const auto* posted = std::get_if<lamport::Posted>(&answer->reply)) {
      has_acknowledged_ = true;
      rules_.acknowledged(now, node, asked->second);
      if (!begins_mixed_) promises_.acknowledged(asked->second, posted->stamp);
    }
    asked_.erase(asked);
  } else if (const auto* persist = std::get_if<Persist<lamport::Record>>(&effect)) {
    for (const auto& record : persist->records) rules_.persisted(now, node, record);
  } else if (const auto* notify = std::get_if<Notify<lamport::Notice>>(&effect)) {
    look_at(now, node, notify->notice);
  }
}

void LamportWatch::look_at(Instant now, NodeId node, const lamport::Notice& notice) {
  if (const auto* word = std::get_if<bully::Notice>(&notice)) {
    elections_ += std::holds_alternative<bully::ElectionStarted>(*word);
  } else if (const auto* stamped = std::get_if<lamport::Stamped>(&notice)) {
    ++stamps_;
    rules_.stamped(now, node, stamped->stamp);
    promises_.stamped(stamped->origin, stamped->stamp);
    unshown_.emplace(stamped->stamp, now);
  } else if (const auto* shown = std::get_if<lamport::Shown>(&notice)) {
    has_shown_ = true;
    rules_.shown(now, node, shown->stamp);
    last_shown_[node.value() - 1] = now;
    const bool is_own = lamport::node_of(shown->stamp.node) == node;
    const auto waiting = is_own ? unshown_.find(shown->stamp) : unshown_.end();
    if (waiting == unshown_.end()) return;
    longest_wait_ = std::max(longest_wait_, now - waiting->second);
    unshown_.erase(waiting);
  } else {
    causality_ += std::holds_alternative<lamport::CausalityViolation>(notice);
    merged_ += std::holds_alternative<lamport::Merged>(notice);
    gaps_ += std::holds_alternative<lamport::AskedForGap>(notice);
  }
}

bool LamportWatch::settled(const Cluster<lamport::Lamport>& cluster) const {
  return std::all_of(cluster.groups.begin(), cluster.groups.end(), [&](EndpointSet group) {
    std::erase_if(group, [&](auto n) { return !rules_.takes_part(NodeId(n + 1)); });
    if (group.empty()) return true;
    const auto one = cluster.machines[*group.begin()]->leader();
    const bool elects = cluster.machines[*group.begin()]->role() != "member";
    std::vector<NodeId> nodes;
    for (const auto n : group) nodes.emplace_back(n + 1);
    const bool in_group = !elects || (one == nobody && !rules_.is_majority(nodes)) ||
                          std::find(group.begin(), group.end(), one.value() - 1) != group.end();
    return in_group && std::all_of(group.begin(), group.end(),
                                   [&](auto n) { return cluster.machines[n]->leader() == one; });
  });
}

ServiceState LamportWatch::service(const Cluster<lamport::Lamport>& cluster) const {
  const bool is_multicast = rules_.mode() == lamport::Mode::multicast;
  for (std::uint32_t n = 0; n < cluster.machines.size(); ++n) {
    if (cluster.machines[n] == nullptr || !(is_multicast || leads_[n])) continue;
    std::vector<NodeId> reached;
    for (const auto other : reached_by(n, cluster.groups, cluster.links))
      reached.emplace_back(other + 1);
    if (is_multicast ? rules_.are_all_voters(reached) : rules_.is_majority(reached))
      return {.has_leader = !is_multicast, .serves = true};
  }
  return {};
}

// A stamp that its node never shows may have been replaced. It still waits if the node has shown
// nothing since. In replicated mode, a post that was acknowledged is in the log.
void LamportWatch::complete_figures(Instant end, const ServiceTimeline& timeline,
                                    Outcome& outcome) const {
  constexpr const char* name = "longest_wait_ms";
  if (longest_log_ == 0) set_figure(name, std::nan(""), outcome);
  for (const auto& [stamp, since] : unshown_) {
    if (rules_.mode() == lamport::Mode::replicated && rules_.is_acknowledged(stamp)) continue;
    const bool is_overdue = timeline.down_since() || end - since > longest_wait_ * 2;
    if (is_overdue && last_shown_.at(lamport::node_of(stamp.node).value() - 1) < since)
      count_open_interval(name, end - since, outcome);
  }
}

std::vector<LamportRules::Group> LamportWatch::groups_of(
    const Cluster<lamport::Lamport>& cluster) const {
  std::vector<LamportRules::Group> groups;
  for (const EndpointSet& set : cluster.groups) {
    auto& group = groups.emplace_back();
    for (const auto n : set) {
      if (rules_.takes_part(NodeId(n + 1)) && !is_full_[n])
        group.logs.emplace_back(NodeId(n + 1), &cluster.machines[n]->log());
    }
  }
  return groups;
}

void LamportWatch::judge_quiet(Instant now, const Cluster<lamport::Lamport>& cluster) {
  rules_.judge_quiet(now, groups_of(cluster), patience_);
}

void LamportWatch::finished(Instant now, const Cluster<lamport::Lamport>& cluster) {
  rules_.judge_end(now, groups_of(cluster));
}

void LamportWatch::add_witnesses(std::set<std::string>& witnesses) const {
  const std::pair<bool, const char*> seen[] = {{changes_ > 0, "coordinator_changed"},
                                               {two_, "two_coordinators"},
                                               {out_of_order_, "causality_violation"},
                                               {causality_ > 0, "fresh_message_late"},
                                               {merged_ > 0, "logs_merged"},
                                               {gaps_ > 0, "gap_asked_for"},
                                               {rules_.has_dropped(), "messages_dropped"},
                                               {longest_wait_ > long_wait, "delivery_waited"}};
  for (const auto& [was, name] : seen) {
    if (was) witnesses.insert(name);
  }
}

void LamportWatch::add_figures(std::vector<std::pair<std::string, double>>& figures) const {
  const std::pair<const char*, std::uint64_t> counts[] = {{"elections", elections_},
                                                          {"coordinator_changes", changes_},
                                                          {"messages_stamped", stamps_},
                                                          {"messages_in_longest_log", longest_log_},
                                                          {"causality_violations", causality_},
                                                          {"stamps_merged", merged_},
                                                          {"gaps_asked_for", gaps_}};
  for (const auto& [name, count] : counts) figures.emplace_back(name, static_cast<double>(count));
  figures.emplace_back("longest_wait_ms", longest_wait_.milliseconds());
}

// The first two repeat metrics of `lamport`, which a search and `one_leader` do not have.
void LamportWatch::add_signs(PremiseSigns& signs) const {
  signs.add("messages_stamped", stamps_ > 0);
  signs.add("messages_in_longest_log", longest_log_ > 0);
  signs.add("post_acknowledged", has_acknowledged_);
  signs.add("multicast_delivered", has_shown_ && rules_.mode() == lamport::Mode::multicast);
}

void LamportWatch::list_checks(CheckList& checks) const {
  if (begins_mixed_) {
    for (const char* rule : {"real-time order", "dropped too early"})
      checks.waived(rule, "config.named");
  }
  if (rules_.has_compared()) {
    for (const char* rule : {"logs differ", "message twice"}) {
      const auto listed = checks.entries().find(rule);
      if (listed != checks.entries().end() && !listed->second.waived) checks.judged(rule);
    }
    return;
  }
  // Only the comparison of the logs shows that an acknowledged message is missing.
  CheckList::Entry gap = {.reason = "the logs were never compared after the last fault",
                          .remedy = "reconnect all nodes, and make the run longer"};
  const auto listed = checks.entries().find("logs differ");
  if (listed != checks.entries().end() && listed->second.judged == 0) gap = listed->second;
  for (const char* rule : {"logs differ", "message twice", "message lost"})
    checks.skipped(rule, gap.reason, gap.remedy);
}

}  // namespace lockstep::sim
