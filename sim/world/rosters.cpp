#include "sim/world/rosters.hpp"

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "sim/scenario/key.hpp"

namespace lockstep::sim {
namespace {

const Seat* seat_in(const Seats& seats, NodeId node) {
  const auto found = std::lower_bound(seats.begin(), seats.end(), Seat{node, {}});
  return found != seats.end() && found->node == node ? &*found : nullptr;
}

}  // namespace

RosterSettings read_roster_settings(Reader& config, std::uint32_t nodes) {
  RosterSettings settings;
  key::read(config, "members", key::Integer{1, nodes, "`nodes`"}, settings.members,
            {"Number of initial members. With this key, the membership can change.", "all nodes"});
  key::read(config, "named", key::boolean, settings.named,
            key::not_in_lockstepd(
                "With `false`, all nodes are members, and their disks are recorded only "
                "after the action `name_members`."));
  if (!settings.named && settings.members != 0 && settings.members != nodes)
    config.fail("named", "all nodes are members until a name_members action; leave 'members' out");
  if (!settings.named) settings.members = nodes;
  key::read(
      config, "consent_every", key::positive_duration, settings.every,
      key::not_in_lockstepd(
          "Interval at which the simulator reports the committed membership to the members."));
  return settings;
}

RosterSettings roster_settings(const Scenario& scenario) {
  const Document document = Document::from_text(scenario.file, scenario.config);
  Reader config(document);
  RosterSettings settings = read_roster_settings(config, scenario.nodes);
  if (settings.members == 0 && has_fault<ChangeMembers>(scenario))
    settings.members = scenario.nodes;
  return settings;
}

MemberWish wish_in(std::string_view verb) {
  MemberWish wish;
  wish.learners = verb.find(" learners") != std::string_view::npos;
  wish.cancel = verb.ends_with(" cancel");
  for (std::size_t at = verb.find_first_of("+-"); at != std::string_view::npos;
       at = verb.find_first_of("+-", at + 1)) {
    std::uint32_t node = 0;
    std::from_chars(verb.data() + at + 1, verb.data() + verb.size(), node);
    (verb[at] == '+' ? wish.add : wish.remove).emplace_back(node);
  }
  return wish;
}

Rosters::Rosters(const RosterSettings& settings, std::uint32_t nodes)
    : all_{roster_of(settings.members)}, wanted_(newest().nodes()) {
  Seats founders;
  for (const NodeId node : wanted_) founders.push_back(seat_of(node, 0, nodes));
  if (settings.named) name(founders);
}

void Rosters::add(Roster roster) {
  roster.number = RosterNumber(all_.size());
  all_.push_back(std::move(roster));
}

void Rosters::name(const Seats& everybody) {
  if (!newest().names_folders()) add({{}, everybody, {}, {}});
}

void Rosters::wish(const MemberWish& wish) {
  Roster next = newest();
  if (!next.names_folders() || next.is_joint()) return;
  std::set<NodeId> voters(wanted_.begin(), wanted_.end());
  std::set<NodeId> learners(next.learners.begin(), next.learners.end());
  if (wish.cancel) {
    for (const NodeId node : std::exchange(voters, {})) learners.erase(node);
    for (const Seat& seat : next.voters) voters.insert(seat.node);
  }
  for (const NodeId node : wish.add) {
    if (!wish.learners) voters.insert(node);
    if (seat_in(next.voters, node) == nullptr) learners.insert(node);
  }
  for (const NodeId node : wish.remove) {
    voters.erase(node);
    learners.erase(node);
  }
  if (voters.empty()) return;
  wanted_.assign(voters.begin(), voters.end());
  next.learners.assign(learners.begin(), learners.end());
  if (next != newest()) add(std::move(next));
}

std::optional<Seats> Rosters::next(const Seats& running) const {
  const Roster& is = newest();
  if (is.is_joint()) return is.voters;
  Seats voters;
  for (const NodeId node : wanted_) {
    const Seat* seat = seat_in(running, node);
    if (seat == nullptr) seat = seat_in(is.voters, node);
    if (seat == nullptr) return std::nullopt;
    voters.push_back(*seat);
  }
  return is.names_folders() && voters != is.voters ? std::optional(voters) : std::nullopt;
}

void Rosters::step(const Seats& voters) {
  Roster next = newest();
  next.outgoing = next.is_joint() ? Seats() : next.voters;
  next.voters = voters;
  std::erase_if(next.learners, [&](NodeId node) { return seat_in(voters, node) != nullptr; });
  add(std::move(next));
}

}  // namespace lockstep::sim
