#include "node/store/content_verdicts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

namespace lockstep::node {
namespace {

// All members' verdicts on one part.
struct PartCensus {
  std::set<NodeId> voters, reporters;
  std::map<NodeId, std::set<NodeId>> differences;  // in both directions
  bool lacks_verdict = false;
  std::optional<std::uint64_t> age_seconds;

  void add(NodeId member, const PartVerdicts& part) {
    reporters.insert(member);
    voters.insert(part.voters.begin(), part.voters.end());
    for (const PeerVerdict& one : part.peers) {
      if (one.verdict == ContentVerdict::none) {
        lacks_verdict = true;
        continue;
      }
      age_seconds = std::max(age_seconds.value_or(0), one.age_seconds);
      if (one.verdict != ContentVerdict::different) continue;
      differences[member].insert(one.peer);
      differences[one.peer].insert(member);
    }
  }

  [[nodiscard]] bool is_complete() const {
    return age_seconds && !lacks_verdict &&
           std::includes(reporters.begin(), reporters.end(), voters.begin(), voters.end());
  }

  [[nodiscard]] bool is_outvoted(NodeId member) const {
    const std::set<NodeId>& others = differences.at(member);
    const auto against = std::count_if(others.begin(), others.end(),
                                       [this](NodeId other) { return voters.contains(other); });
    return static_cast<std::size_t>(against) > voters.size() / 2;
  }
};

std::string title_of_part(const ContentId& id, const groups::ClusterHealth& cluster) {
  if (!id.service) return "the store";
  if (id.service != ServiceId::groups) return fmt::format("the {}", kind_of(*id.service).title);
  const auto* const group =
      cluster.groups.find(groups::GroupId(static_cast<std::uint32_t>(id.part)));
  return group != nullptr ? "group " + group->label : fmt::format("group #{}", id.part);
}

void name_differing(const PartCensus& part, const std::string& title, std::set<NodeId>& differing,
                    std::vector<std::string>& problems) {
  for (const auto& [member, others] : part.differences) {
    if (part.is_outvoted(member)) {
      differing.insert(member);
      problems.push_back(
          fmt::format("member {}: its contents of {} differ from those of most voters; stop it, "
                      "and start it with an empty data directory",
                      member.value(), title));
      continue;
    }
    for (const NodeId other : others) {
      if (other < member || part.is_outvoted(other)) continue;
      differing.insert({member, other});
      problems.push_back(
          fmt::format("members {} and {}: their contents of {} differ, and no majority has shown "
                      "which is right; let all voters run, and see docs/how-to/recover.md",
                      member.value(), other.value(), title));
    }
  }
}

}  // namespace

ContentVerdict judge_samples(ContentSample before, ContentSample theirs, ContentSample after) {
  if (before.range != theirs.range || after.range != theirs.range ||
      theirs.position < before.position || after.position < theirs.position)
    return ContentVerdict::none;
  for (ContentSample* const sample : {&before, &theirs, &after})
    std::sort(sample->items.begin(), sample->items.end());
  const auto verdict = [](bool agrees) {
    return agrees ? ContentVerdict::equal : ContentVerdict::different;
  };
  if (before.position == theirs.position) return verdict(before.items == theirs.items);
  if (after.position == theirs.position) return verdict(after.items == theirs.items);
  if (before.era != after.era) return ContentVerdict::none;
  std::vector<std::uint64_t> unchanged;
  std::set_intersection(before.items.begin(), before.items.end(), after.items.begin(),
                        after.items.end(), std::back_inserter(unchanged));
  return verdict(
      std::includes(theirs.items.begin(), theirs.items.end(), unchanged.begin(), unchanged.end()));
}

std::string_view contents_name(const ContentId& id) {
  return id.service ? name_of(*id.service) : "store";
}

ContentHealth summarise_contents(const FlatMap<NodeId, std::vector<PartVerdicts>>& reports,
                                 const groups::ClusterHealth& cluster) {
  std::map<ContentId, PartCensus> parts;
  // A group on which nobody reports has not been compared.
  for (const auto& [id, group] : cluster.groups)
    parts[id == groups::system_group ? ContentId{} : ContentId{ServiceId::groups, id.value()}];
  for (const auto& [member, report] : reports) {
    for (const PartVerdicts& part : report) parts[part.id].add(member, part);
  }
  ContentHealth health;
  std::map<std::string, std::set<NodeId>> differing;
  std::set<std::string> incomplete;
  for (const auto& [id, part] : parts) {
    const std::string name(contents_name(id));
    std::optional<std::uint64_t>& age = health.by_name[name].age_seconds;
    age = std::max(age, part.age_seconds);
    if (!part.is_complete()) incomplete.insert(name);
    if (!part.differences.empty())
      name_differing(part, title_of_part(id, cluster), differing[name], health.problems);
  }
  for (auto& [name, summary] : health.by_name) {
    summary.differing.assign(differing[name].begin(), differing[name].end());
    summary.state = !summary.differing.empty()  ? ContentState::different
                    : !summary.age_seconds      ? ContentState::not_compared
                    : incomplete.contains(name) ? ContentState::partly_compared
                                                : ContentState::equal;
  }
  return health;
}

}  // namespace lockstep::node
