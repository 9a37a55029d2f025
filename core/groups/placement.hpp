// How a group gets other members. The map says who they shall be; its leader tells the group, whose
// leader changes Raft's voters until they are those; then the map is told.
//
// A node makes a replica when a leader sends it entries, and drops one that is no member any more.
// Each replica has a folder of its own, so one that is made again is somebody else to Raft.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/groups/keys.hpp"

namespace lockstep::groups {

// Pending, and Done when the group's log has these voters, or a later Place.
struct Place {
  GroupId group;
  MapNumber number;             // 0: it has those of its founding
  std::vector<NodeId> members;  // the first one is its seat
  static constexpr std::string_view name = "place";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("number", self.number);
    visit("members", self.members);
  }
  friend bool operator==(const Place&, const Place&) = default;
};
// To the map.
struct Placed {
  GroupId group;
  MapNumber number;
  static constexpr std::string_view name = "placed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("number", self.number);
  }
  friend bool operator==(const Placed&, const Placed&) = default;
};
// A read: Pending while the node is or is to be a member, else Gone.
struct AskPlace {
  GroupId group;
  NodeId node;
  static constexpr std::string_view name = "ask_place";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("node", self.node);
  }
  friend bool operator==(const AskPlace&, const AskPlace&) = default;
};

// For operators: the leader answers with a Report.
struct Survey {
  GroupId group;
  static constexpr std::string_view name = "survey";
  static constexpr void fields(auto& self, auto&& visit) { visit("group", self.group); }
  friend bool operator==(const Survey&, const Survey&) = default;
};
struct Report {
  NodeId leader;
  std::uint64_t term = 0, commit = 0;
  std::vector<NodeId> voters, learners;
  std::uint64_t keys = 0, bytes = 0;  // as kv::weight_of() counts them
  std::uint64_t operations = 0;       // of clients, that this replica was asked while it led
  static constexpr std::string_view name = "report";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("leader", self.leader);
    visit("term", self.term);
    visit("commit", self.commit);
    visit("voters", self.voters);
    visit("learners", self.learners);
    visit("keys", self.keys);
    visit("bytes", self.bytes);
    visit("operations", self.operations);
  }
  friend bool operator==(const Report&, const Report&) = default;
};

}  // namespace lockstep::groups
