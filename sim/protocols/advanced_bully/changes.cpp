#include "sim/protocols/advanced_bully/changes.hpp"

#include <tuple>
#include <utility>

#include "core/text/to_text.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

bool has_earlier_lists(const Roster& one, const Roster& than) {
  return one.number < than.number && (one.voters != than.voters || one.outgoing != than.outgoing);
}

}  // namespace

AdvancedBullyChanges::AdvancedBullyChanges(const Scenario& scenario)
    : config_(advanced_bully_settings(scenario)),
      named_(roster_settings(scenario).members > 0),
      true_clocks_(!has_fault<ClockFault>(scenario)),
      nodes_(scenario.nodes),
      newest_(roster_of(scenario.nodes)) {
  for (const Fault& fault : scenario.faults)
    checkpoints_ = checkpoints_ || key_of(fault.action) == "checkpoint";
}

bool AdvancedBullyChanges::started(NodeId node, const std::vector<advanced_bully::Record>& durable,
                                   std::uint32_t wiped) {
  Node& state = nodes_[node.value() - 1];
  const FolderId before = std::exchange(state, {}).folder;
  if (named_) state.folder = seat_of(node, wiped, static_cast<std::uint32_t>(nodes_.size())).folder;
  if (checkpoints_) state.records = durable;
  state.found = durable.size();
  if (state.folder != before) grants_.erase(node);
  return state.folder != before;
}

bool AdvancedBullyChanges::has_vote(NodeId node, const Roster& by) const {
  const Seat seat = by.named({node, nodes_[node.value() - 1].folder});
  return is_among(by.voters, seat) || is_among(by.outgoing, seat);
}

void AdvancedBullyChanges::stepped(Instant now, const advanced_bully::AdvancedBully& machine,
                                   const Event<Alphabet>& event, const Effects<Alphabet>& effects,
                                   std::vector<Violation>& found) {
  if (!named_ && !checkpoints_) return;
  const NodeId node = machine.self();
  const auto report = [&](const char* rule, const std::string& text) {
    if (!text.empty()) found.push_back({rule, member_name(node) + " " + text, node, now});
  };
  Node& state = nodes_[node.value() - 1];
  if (machine.roster().follows(state.roster)) state.roster = machine.roster();
  furthest_[node] = std::max(furthest_[node], state.roster.number);
  if (state.roster.follows(newest_)) newest_ = state.roster;
  if (!exempt_.contains(node)) state.lease = machine.lease_until();
  if (const auto* received = std::get_if<Received<advanced_bully::Message>>(&event)) {
    // Whoever is heard once it has moved may have said so.
    const auto grant = grants_[node].find(received->from);
    if (grant != grants_[node].end() && grant->second.under.number < furthest_[received->from])
      grants_[node].erase(grant);
  }
  for (const auto& effect : effects) {
    if (const auto* persist = std::get_if<Persist<advanced_bully::Record>>(&effect);
        persist != nullptr && checkpoints_)
      state.records.insert(state.records.end(), persist->records.begin(), persist->records.end());
    const auto* send = std::get_if<Send<advanced_bully::Message>>(&effect);
    if (send != nullptr && !has_vote(node, state.roster) &&
        (std::holds_alternative<advanced_bully::VoteCast>(send->message) ||
         std::holds_alternative<advanced_bully::HeartbeatAnswer>(send->message)))
      report("configuration safety",
             "takes part in a quorum with a disk that is not in the committed membership");
    const auto* beat =
        send == nullptr ? nullptr : std::get_if<advanced_bully::HeartbeatAnswer>(&send->message);
    if (beat != nullptr && beat->renewal != fencing::Renewal())
      grants_[node][send->to] = {now + config_.lease.length, state.roster};
    if (send != nullptr && std::holds_alternative<advanced_bully::VoteCast>(send->message))
      report("configuration safety", flaw_of_vote(now, node));
    const auto* answer = std::get_if<Answer<advanced_bully::Reply>>(&effect);
    const auto* done =
        answer == nullptr ? nullptr : std::get_if<advanced_bully::Guarded>(&answer->reply);
    if (done != nullptr && !exempt_.contains(node))
      acknowledged_[state.roster.number] =
          std::max(acknowledged_[state.roster.number], done->token);
    const auto* notify = std::get_if<Notify<audit::What>>(&effect);
    if (notify == nullptr || !std::holds_alternative<audit::ElectionWon>(notify->notice)) continue;
    report("configuration safety", flaw_of_election(now, state.roster, machine.epoch()));
    for (const auto& [under, token] : acknowledged_) {
      if (state.roster.is_joint() && !machine.lacks_values() && under < state.roster.number &&
          machine.resource().durable() < token)
        report("configuration safety",
               "is elected by the old and the new membership, but lacks the value written with "
               "token " +
                   to_text(token));
    }
  }
  if (std::exchange(state.released, machine.released()) == machine.released()) return;
  released_ = true;
  const auto* durable = std::get_if<Persisted>(&event);
  if (durable == nullptr || durable->upto < state.released || !starts_alike(node, durable->upto))
    report("released too early",
           "still needs records that it released, before record " + to_text(state.released));
}

std::string AdvancedBullyChanges::flaw_of_election(Instant now, const Roster& roster, Epoch epoch) {
  for (const Node& other : nodes_) {
    if (true_clocks_ && now < other.lease && has_earlier_lists(other.roster, roster))
      return "is elected " + to_text(*other.lease - now) +
             " before a lease from an earlier membership expires";
  }
  // Only a joint roster is never gone by again.
  for (const auto& [other, by] : elections_) {
    if (by.is_joint() && epoch < other && by.number < roster.number)
      return "wins epoch " + to_text(epoch) + ", but an earlier membership reached epoch " +
             to_text(other);
    if (roster.is_joint() && epoch < other && by.number < roster.number &&
        by.voters != roster.voters)
      return "wins epoch " + to_text(epoch) + ", but the old membership reached epoch " +
             to_text(other);
  }
  elections_[epoch] = roster;
  return "";
}

std::string AdvancedBullyChanges::flaw_of_vote(Instant now, NodeId voter) const {
  if (!true_clocks_ || exempt_.contains(voter) || !grants_.contains(voter)) return "";
  for (const auto& [holder, grant] : grants_.at(voter)) {
    if (grant.until <= now || !has_earlier_lists(grant.under, nodes_[voter.value() - 1].roster))
      continue;
    if (exempt_.contains(holder)) continue;  // it may falsely say that it has moved
    const RosterNumber under = grant.under.number;
    const auto is_later = [&](const auto& election) { return under < election.second.number; };
    if (std::none_of(elections_.begin(), elections_.end(), is_later))
      return "votes under another membership " + to_text(grant.until - now) +
             " before the expiry of the lease that it granted to " + member_name(holder);
  }
  return "";
}

bool AdvancedBullyChanges::starts_alike(NodeId node, RecordSeq durable) const {
  const Node& state = nodes_[node.value() - 1];
  const auto from = [&](std::size_t first) {
    const auto at = [&](std::size_t place) {
      return state.records.begin() + static_cast<std::ptrdiff_t>(place);
    };
    advanced_bully::AdvancedBully machine({{}, node, {}, {}}, state.folder, config_, 0);
    Effects<Alphabet> unheard;
    machine.step({},
                 Started<advanced_bully::Record>{{at(first), at(state.found + durable.value())}},
                 unheard);
    return std::tuple(machine.roster(), machine.epoch(), machine.newest(), machine.struck(),
                      machine.weights(), machine.hospital(), machine.resource(),
                      machine.trail().snapshot());
  };
  return from(0) == from(state.found + state.released.value() - 1);
}

}  // namespace lockstep::sim
