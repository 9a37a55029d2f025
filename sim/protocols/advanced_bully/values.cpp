#include "sim/protocols/advanced_bully/values.hpp"

#include <algorithm>

#include "core/base/digest.hpp"
#include "core/text/to_text.hpp"
#include "sim/base/member_name.hpp"
#include "sim/protocols/advanced_bully/certified.hpp"
#include "sim/protocols/advanced_bully/format.hpp"
#include "sim/world/rosters.hpp"

namespace lockstep::sim {
namespace {

const fencing::Action* value_in(const advanced_bully::Record& record) {
  const auto* retained = std::get_if<advanced_bully::Retained>(&record);
  if (retained == nullptr) return std::get_if<fencing::Action>(&record);
  return retained->action.token.none() ? nullptr : &retained->action;
}

void raise_to(fencing::Token& highest, const fencing::Token& token) {
  highest = std::max(highest, token);
}

std::string value_text(const std::string& key, const fencing::Token& token) {
  return "the value of '" + key + "' with " + to_text(token);
}

}  // namespace

GuardedValueRules::GuardedValueRules(const Scenario& scenario)
    : promised_(promised_table(scenario)), count_(scenario.nodes) {}

void GuardedValueRules::started(NodeId node, const std::vector<advanced_bully::Record>& durable,
                                std::uint32_t wiped) {
  const Seat seat = seat_of(node, wiped, count_);
  nodes_[node] = {seat, {}, {}, {}};
  for (const advanced_bully::Record& record : durable) {
    if (const auto* value = value_in(record)) raise_to(durable_[seat][value->key], value->token);
  }
}

void GuardedValueRules::stepped(Instant now, Instant told,
                                const advanced_bully::AdvancedBully& machine,
                                const Event<Alphabet>& event, const Effects<Alphabet>& effects,
                                std::vector<Violation>& found) {
  // The quorums of these modes need not intersect.
  if (promised_.mode == quorum::Mode::none || promised_.mode == quorum::Mode::degraded) return;
  const NodeId node = machine.self();
  const auto report = [&](const char* rule, const std::string& text) {
    if (!text.empty() && reported_.insert(rule).second) found.push_back({rule, text, node, now});
  };
  Node& state = nodes_[node];
  if (const auto* synced = std::get_if<Persisted>(&event)) {
    auto& writes = state.unsynced;
    for (; !writes.empty() && writes.front().record <= synced->upto; writes.pop_front())
      raise_to(durable_[state.seat][writes.front().key], writes.front().token);
  }
  const Roster& roster = machine.roster();
  for (const auto& effect : effects) {
    if (const auto* persist = std::get_if<Persist<advanced_bully::Record>>(&effect)) {
      for (const auto& record : persist->records)
        report("configuration safety", flaw_of_record(node, record));
    }
    const auto* answer = std::get_if<Answer<advanced_bully::Reply>>(&effect);
    const auto* done =
        answer == nullptr ? nullptr : std::get_if<advanced_bully::Guarded>(&answer->reply);
    if (done == nullptr || faulty_.contains(node)) continue;
    if (!quorum_has(roster.voters, state.latest_key, done->token)) {
      report("said before durable", member_name(node) + " acknowledges " +
                                        value_text(state.latest_key, done->token) +
                                        " before a quorum has stored it");
    }
    raise_to(acknowledged_[roster.number][state.latest_key], done->token);
    if (roster.number < changed_.number) report("configuration safety", flaw_of_change());
  }
  if (roster.is_joint() && roster.follows(changed_) && machine.consents(told, roster.voters)) {
    changed_ = roster;
    report("configuration safety", flaw_of_change());
  }
}

std::string GuardedValueRules::flaw_of_record(NodeId node, const advanced_bully::Record& record) {
  Node& state = nodes_[node];
  ++state.written;
  if (const auto* struck = std::get_if<advanced_bully::Struck>(&record))
    faulty_.insert(struck->evidence.voter);
  const fencing::Action* const value = value_in(record);
  if (value == nullptr) return "";
  state.unsynced.push_back({state.written, value->key, value->token});
  Digest digest;
  fold(digest, *value);
  if (std::holds_alternative<fencing::Action>(record)) {
    state.latest_key = value->key;
    genuine_.insert(digest.value());
  }
  if (genuine_.contains(digest.value()) || faulty_.contains(node)) return "";
  return member_name(node) + " copies " + value_text(value->key, value->token) +
         ", which no leader wrote";
}

std::string GuardedValueRules::flaw_of_change() const {
  for (const auto& [under, tokens] : acknowledged_) {
    for (const auto& [key, token] : tokens) {
      if (under < changed_.number && !quorum_has(changed_.voters, key, token))
        return "a change of members may end, but no quorum of the new voters has " +
               value_text(key, token) + ", which was acknowledged, or a newer one";
    }
  }
  return "";
}

bool GuardedValueRules::quorum_has(const Seats& voters, const std::string& key,
                                   const fencing::Token& token) const {
  std::set<NodeId> holders;
  for (const Seat& seat : voters) {
    const auto disk =
        durable_.find(seat.folder == FolderId() ? seat_of(seat.node, 0, count_) : seat);
    if (faulty_.contains(seat.node) ||
        (disk != durable_.end() && disk->second.contains(key) && token <= disk->second.at(key)))
      holders.insert(seat.node);
  }
  return electorate(table_for(promised_, voters), {}).elects(holders);
}

}  // namespace lockstep::sim
