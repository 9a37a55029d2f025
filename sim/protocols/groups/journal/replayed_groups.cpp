#include "sim/protocols/groups/journal/replayed_groups.hpp"

#include <fmt/core.h>

#include <utility>

#include "sim/world/replayed.hpp"

namespace lockstep::sim {
namespace {

auto votes_by_group(const Effects<groups::Alphabet>& effects) {
  std::map<groups::GroupId, std::vector<std::pair<raft::Term, NodeId>>> votes;
  for (const auto& effect : effects) {
    const auto* send = std::get_if<Send<groups::Message>>(&effect);
    const auto* parcel = send != nullptr ? std::get_if<groups::Parcel>(&send->message) : nullptr;
    if (parcel == nullptr) continue;
    for (const groups::GroupMessage& one : parcel->messages) {
      if (const auto* vote = raft::answer_in<raft::VoteGranted>(one.message))
        votes[one.group].emplace_back(vote->term, send->to);
    }
  }
  return votes;
}

}  // namespace

bool ReplayedGroups::decode(std::string_view event) {
  marker_ = journal::groups_marker_of(event).value();
  event.remove_prefix(1);
  const bool starts = marker_ == journal::GroupsMarker::start;
  setup_ = starts ? journal::take_groups_setup(event) : std::nullopt;
  if (is_omitted()) return event.empty();
  return starts == setup_.has_value() && wire::decode_into(event, event_) &&
         starts == std::holds_alternative<Started<groups::Record>>(event_);
}

bool ReplayedGroups::can_step(NodeId node) const {
  return setup_ || (!is_omitted() && members_.contains(node));
}

std::uint64_t ReplayedGroups::step(NodeId node, Instant now) {
  if (setup_) members_.emplace(node, Member{{node, setup_->config, setup_->seed}});
  effects_.clear();
  members_.at(node).machine.step(now, event_, effects_);
  return journal::digest_of(effects_);
}

std::vector<Violation> ReplayedGroups::check_step(const TracedStep& step, raft::ClusterId cluster) {
  Member& member = members_.at(step.node);
  auto votes = votes_by_group(effects_);
  std::vector<Violation> violations;
  for (const groups::GroupId group : member.machine.groups()) {
    const groups::Replica& replica = *member.machine.replica(group);
    const raft::Raft& raft = replica.raft();
    StoreInvariants& invariants = invariants_[group];
    if (std::exchange(member.replicas[group], raft.folder()) != raft.folder())
      invariants.started(step.node, raft.folder());
    const StoreInvariants::View view{cluster,       raft.term(), replica.leads(),
                                     raft.commit(), &raft.log(), std::move(votes[group])};
    for (Violation& found : invariants.stepped(step.at, step.node, view)) {
      const std::string label = member.machine.router().label_of(group);
      found.text += " in group " + (label.empty() ? fmt::format("#{}", group.value()) : label);
      violations.push_back(std::move(found));
    }
  }
  return violations;
}

void ReplayedGroups::trace_input(TracedStep& step) const {
  if (!is_omitted()) trace_event(step, event_);
}

void ReplayedGroups::trace_effects(TracedStep& step) const {
  trace_replayed_effects<groups::Alphabet>(effects_, step);
}

std::string ReplayedGroups::state_text(NodeId node) const {
  const auto member = members_.find(node);
  if (member == members_.end()) return {};
  const groups::Node& machine = member->second.machine;
  return fmt::format(" groups={} led={}", machine.groups().size(), machine.groups_led());
}

}  // namespace lockstep::sim
