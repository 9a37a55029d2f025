#include "node/membership/consent.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace lockstep::node {
namespace {

using Said = std::map<NodeId, const ReconfigurationVote*>;  // by those who run one machine

// A joint roster cannot be taken back, so all this is asked before it.
std::string unreadiness(ServiceId service, const Roster& roster, const Seats& next,
                        const ReconfigurationVotes& all, const Said& said) {
  for (const Seat& seat : next) {
    if (is_among(roster.voters, seat) || said.contains(seat.node)) continue;
    if (!all.contains(seat.node))
      return fmt::format("member {} has not answered yet", seat.node.value());
    return fmt::format("member {0} runs no {1}; start it with the {1}.* keys of the others",
                       seat.node.value(), name_of(service));
  }
  for (const auto& [node, opinion] : said) {
    if (!opinion->lacks.empty())
      return fmt::format("at member {}: {}", node.value(), opinion->lacks);
  }
  const auto& [first, its] = *said.begin();
  for (const auto& [node, opinion] : said) {
    if (service == ServiceId::election &&
        (opinion->settings ^ its->settings) == copies_values_safely)
      return fmt::format(
          "members {} and {} run different releases, and below level 3 the older one can lose "
          "guarded values in a change of members; upgrade every member first",
          first.value(), node.value());
    if (opinion->settings != its->settings)
      return fmt::format("members {} and {} differ in {}; give both the same", first.value(),
                         node.value(), kind_of(service).shared);
  }
  return "";
}

std::string obstacle_of(ServiceId service, const Roster& roster, const Seats& next,
                        const ReconfigurationVotes& all) {
  Said said;
  for (const auto& [node, opinions] : all) {
    for (const ReconfigurationVote& opinion : opinions) {
      if (opinion.service == service) said[node] = &opinion;
    }
  }
  const Seats& old = roster.is_joint() ? roster.outgoing : roster.voters;
  const auto may_run_it = [&](const Seat& seat) {
    return said.contains(seat.node) || !all.contains(seat.node);
  };
  if (static_cast<std::size_t>(std::count_if(old.begin(), old.end(), may_run_it)) <= old.size() / 2)
    return "";
  if (said.empty()) return "a majority of the voters has not answered yet";
  if (!roster.is_joint()) {
    if (std::string why = unreadiness(service, roster, next, all, said); !why.empty()) return why;
  }
  if (std::any_of(said.begin(), said.end(), [](const auto& one) { return one.second->consents; }))
    return "";
  for (const auto& [node, opinion] : said) {
    if (service == ServiceId::election && !opinion->lacks.empty())
      return fmt::format("at member {}: {}", node.value(), opinion->lacks);
  }
  if (service == ServiceId::election)
    return "the election needs a quorum of the old voters and of the new, and a dead leader's "
           "lease to run out; see lockstepctl election status";
  return "the messages are being copied to the new voters, which needs a majority of both the old "
         "and the new voters; see lockstepctl messages status";
}

// The map's leader speaks for all of them.
std::string obstacle_of_groups(const ReconfigurationVotes& all) {
  std::string why;
  for (const auto& [node, opinions] : all) {
    for (const ReconfigurationVote& opinion : opinions) {
      if (opinion.service != ServiceId::groups) continue;
      if (opinion.consents) return "";
      if (!opinion.lacks.empty()) return opinion.lacks;
      why = "the group map has no leader; start a majority of its members";
    }
  }
  return why;
}

}  // namespace

void require_vote_of_groups(std::vector<ReconfigurationVote>& votes) {
  const auto is_of_groups = [](const auto& vote) { return vote.service == ServiceId::groups; };
  if (std::none_of(votes.begin(), votes.end(), is_of_groups))
    votes.push_back({ServiceId::groups, false, 0, ""});
}

std::string obstacle_to_step(const Roster& roster, const Seats& next,
                             const ReconfigurationVotes& opinions) {
  std::string why = obstacle_of(ServiceId::election, roster, next, opinions);
  if (why.empty()) why = obstacle_of(ServiceId::messages, roster, next, opinions);
  return why.empty() ? obstacle_of_groups(opinions) : why;
}

}  // namespace lockstep::node
