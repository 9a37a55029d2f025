// What samples prove about two members' contents, and what the verdicts of all members add up to.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/flat_map.hpp"
#include "core/base/time.hpp"
#include "core/groups/cluster_health.hpp"
#include "node/services/contents.hpp"
#include "node/services/kinds.hpp"

namespace lockstep::node {

enum class ContentVerdict : std::uint8_t { none, equal, different };
constexpr std::size_t enumerator_count(ContentVerdict /*any*/) { return 3; }
constexpr std::string_view name_of(ContentVerdict verdict) {
  constexpr std::string_view names[] = {"none", "equal", "different"};
  return names[static_cast<std::size_t>(verdict)];
}

// Judges a peer's sample by two of this member's, all of one range. At equal positions the items
// must be equal. Otherwise, an item that is here both before and after the peer's position was here
// at that position too, and the peer must have it. The peer's own questions find its extra items.
[[nodiscard]] ContentVerdict judge_samples(ContentSample before, ContentSample theirs,
                                           ContentSample after);

struct ContentId {
  std::optional<ServiceId> service;  // none: the store
  std::uint64_t part = 0;
  static constexpr std::string_view name = "content_id";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("service", self.service);
    visit("part", self.part);
  }
  friend auto operator<=>(const ContentId&, const ContentId&) = default;
};
// "store", "groups" or "messages".
[[nodiscard]] std::string_view contents_name(const ContentId& id);

struct PeerVerdict {
  NodeId peer;
  ContentVerdict verdict = ContentVerdict::none;
  std::uint64_t age_seconds = 0;  // since the pass that gave it began
  static constexpr std::string_view name = "peer_verdict";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("peer", self.peer);
    visit("verdict", self.verdict);
    visit("age_seconds", self.age_seconds);
  }
  friend bool operator==(const PeerVerdict&, const PeerVerdict&) = default;
};

// One member's verdicts on one part.
struct PartVerdicts {
  ContentId id;
  std::vector<NodeId> voters;
  std::vector<PeerVerdict> peers = {};
  static constexpr std::string_view name = "part_verdicts";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("id", self.id);
    visit("voters", self.voters);
    visit("peers", self.peers);
  }
  friend bool operator==(const PartVerdicts&, const PartVerdicts&) = default;
};

// `equal` needs a verdict of each voter on every other copy of every part.
enum class ContentState : std::uint8_t { not_compared, partly_compared, equal, different };
inline constexpr std::string_view content_state_names[] = {"not_compared", "partly_compared",
                                                           "equal", "different"};

struct ContentSummary {
  ContentState state = ContentState::not_compared;
  // Those that differ from most voters, and both sides of a difference that no majority decides.
  std::vector<NodeId> differing = {};
  std::optional<std::uint64_t> age_seconds = {};  // of the oldest verdict; none: there is none
};

struct ContentHealth {
  FlatMap<std::string, ContentSummary> by_name;  // by contents_name()
  std::vector<std::string> problems;
};

// `cluster` supplies the groups and their labels.
[[nodiscard]] ContentHealth summarise_contents(
    const FlatMap<NodeId, std::vector<PartVerdicts>>& reports,
    const groups::ClusterHealth& cluster);

}  // namespace lockstep::node
