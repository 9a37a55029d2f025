// State: what the log of one group comes to, the map or shards, and its snapshots.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "core/groups/cut_source.hpp"
#include "core/groups/replica_policy.hpp"
#include "core/groups/shards.hpp"

namespace lockstep::groups {

// The first part of a snapshot. The others are those of a kv::Store, and the last one is empty or
// holds kv::SavedDeletions.
struct Head {
  Place place;
  ShardMap map;
  Tables tables;
  Shards::SavedTails tails;
  static constexpr std::string_view name = "head";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("place", self.place);
    visit("map", self.map);
    visit("tables", self.tables);
    visit("tails", self.tails);
  }
  friend bool operator==(const Head&, const Head&) = default;
};

// How a replica answers a call.
enum class Way : std::uint8_t {
  any_state,   // whoever is asked looks at what it has
  own_state,   // the leader does
  read_index,  // the leader, at a state as new as the call
  entry        // settled(), or else apply()
};
[[nodiscard]] Way way_of(const Call& call);

class State {
 public:
  State(GroupId self, SessionLimits limits, std::uint64_t feed_bytes = 0)
      : self_(self), shards_(self, limits), feed_(feed_bytes) {}

  // As those of Shards. REQUIRES: the call's way is that of an entry, or, for look(), is not
  // and is not about Raft's members.
  [[nodiscard]] std::optional<Outcome> settled(const Call& call) const;
  [[nodiscard]] Outcome look(const Call& call, std::size_t bytes) const;
  Outcome apply(raft::LogIndex index, const Call& call, kv::Revision floor = {});

  // Nobody until it is founded.
  [[nodiscard]] NodeId seat() const {
    return place_.members.empty() ? nobody : place_.members.front();
  }
  [[nodiscard]] const Place& place() const { return place_; }
  [[nodiscard]] const ShardMap& map() const { return map_; }
  [[nodiscard]] const ReplicaPolicy& policy() const { return policy_; }
  [[nodiscard]] const Shards& shards() const { return shards_; }
  [[nodiscard]] const Feed& feed() const { return feed_; }
  void trim_feed(std::uint64_t bytes) { feed_.trim(bytes); }
  [[nodiscard]] Head head() const { return {place_, map_, shards_.tables(), shards_.tails()}; }

  // The state as it is now, in parts of about so many bytes, while it goes on.
  void begin_scan();
  [[nodiscard]] std::string next_part(std::size_t bytes);
  void end_scan();
  // Takes them in their order. False: it is none of them.
  [[nodiscard]] bool restore(std::string_view part);

  // As those of CutSource.
  [[nodiscard]] Outcome answer_cut(const CutSource::Context& context, const CutCall& call) {
    return cut_.answer(context, call, shards_);
  }
  [[nodiscard]] bool is_paused() const { return cut_.is_paused(); }
  void expire_cut(Instant now) { cut_.expire(now, shards_); }

  friend bool operator==(const State&, const State&) = default;

 private:
  Outcome apply_to_map(raft::LogIndex index, const Call& call);

  GroupId self_;
  Place place_;
  ShardMap map_;
  Shards shards_;
  Feed feed_;
  CutSource cut_;
  std::string untold_head_;  // of the scan
  bool has_head_ = false;    // of what is restored
  ReplicaPolicy policy_;     // of the map group; follows the Head in a snapshot once it is set
};

}  // namespace lockstep::groups
