// Who the members of a cluster are, as an entry of its log says it (Raft, section 6; dissertation,
// chapter 4).
//
// A member is a node together with the folder that holds its log. Who lost the folder forgot its
// votes and what it acknowledged: under the old id it is another member, that learns, and counts
// once an entry names it.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/roster.hpp"
#include "core/base/strong.hpp"
#include "core/raft/types.hpp"

namespace lockstep::raft {

using lockstep::FolderId;
using Member = Seat;

// Drawn when the log first names members: two clusters may have the same name and addresses.
using ClusterId = Strong<struct ClusterIdTag>;

// What the members agreed to understand. 1 is a log that names nobody; at 2 it holds
// configurations; at 3 fencing tokens as well; at 4 revisions, and all that is built on them. A
// server refuses a log above the newest level it knows, and skips nothing.
inline constexpr std::uint32_t naming_level = 2, fencing_level = 3, revisions_level = 4;
// Level 5 adds bound leases, which end with their last key (core/kv/leases.hpp).
inline constexpr std::uint32_t bound_leases_level = 5;
inline constexpr std::uint32_t occurrences_level = 5;  // extended commands of the agenda
// Level 6 adds the desired number of replicas, and the commands that a member of level 5 would
// apply differently.
inline constexpr std::uint32_t redundancy_level = 6;
// Level 7 adds packed entries and patches to the transactions of groups (core/groups/calls.hpp).
inline constexpr std::uint32_t packed_entries_level = 7;
inline constexpr std::uint32_t newest_level = packed_entries_level;

// Where a member is reached, in words of those who send the messages; Raft reads none of them.
struct Contact {
  NodeId node;
  std::string at;
  std::string key = {};  // by which they know a learner; gone once it votes
  static constexpr std::string_view name = "contact";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("node", self.node);
    visit("at", self.at);
    visit("key", self.key);
  }
  friend bool operator==(const Contact&, const Contact&) = default;
};

// Each list sorted, and no node twice in one.
struct Configuration {
  std::vector<Member> voters;    // a majority of these decides …
  std::vector<Member> outgoing;  // … and one of these, while the voters change (joint consensus)
  std::vector<Member> learners;  // are sent the log, and decide nothing
  // Who shall be the voters as soon as they have caught up; empty: nobody waits.
  std::vector<NodeId> wanted;
  std::vector<Contact> contacts;
  ClusterId cluster;  // the same for the life of the log
  std::uint32_t level = naming_level;
  bool taken_back = false;  // the voters that were wanted last never came to be

  [[nodiscard]] bool is_joint() const { return !outgoing.empty(); }
  [[nodiscard]] bool counts(const Member& member) const;  // among voters or outgoing
  [[nodiscard]] bool names(NodeId node) const;            // in any list
  // These instead of those of the same nodes, and none of a node that it does not name. An empty
  // key leaves the one that is there.
  void learn(const std::vector<Contact>& news);

  static constexpr std::string_view name = "configuration";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("voters", self.voters);
    visit("outgoing", self.outgoing);
    visit("learners", self.learners);
    visit("wanted", self.wanted);
    visit("contacts", self.contacts);
    visit("cluster", self.cluster);
    visit("level", self.level);
    visit("taken_back", self.taken_back);
  }
  friend bool operator==(const Configuration&, const Configuration&) = default;
};

// Of members without folders. REQUIRES: sorted, without doubles.
[[nodiscard]] Configuration configuration_of(const std::vector<NodeId>& voters);

// Why no log can hold it; empty when one can.
[[nodiscard]] std::string flaw_in(const Configuration& configuration);

[[nodiscard]] Entry entry_of(Term term, const Configuration& configuration);
// Nothing where the entry holds none, or one with a flaw. REQUIRES: it is of that kind.
[[nodiscard]] std::optional<Configuration> configuration_in(const Entry& entry);

// What the log of a new cluster begins with. Nobody leads term 1, so that all logs that begin with
// it agree. REQUIRES: no flaw in it.
[[nodiscard]] Record founding_record(const Configuration& first);

}  // namespace lockstep::raft
