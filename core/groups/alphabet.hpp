// What a node of many groups hears, says and writes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/roster.hpp"
#include "core/groups/calls.hpp"
#include "core/raft/alphabet.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::groups {

// Names a call at the node that makes it, over all its attempts and that node's restarts.
using Ticket = Strong<struct TicketTag>;

struct GroupMessage {
  GroupId group;
  raft::Message message;
  static constexpr std::string_view name = "group_message";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("message", self.message);
  }
  friend bool operator==(const GroupMessage&, const GroupMessage&) = default;
};
// What the groups of one node have to say to those of another in one step.
struct Parcel {
  std::vector<GroupMessage> messages;
  static constexpr std::string_view name = "parcel";
  static constexpr void fields(auto& self, auto&& visit) { visit("messages", self.messages); }
  friend bool operator==(const Parcel&, const Parcel&) = default;
};
struct Ask {
  Ticket ticket;
  GroupId group;
  Call word;
  static constexpr std::string_view name = "ask";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ticket", self.ticket);
    visit("group", self.group);
    visit("word", self.word);
  }
  friend bool operator==(const Ask&, const Ask&) = default;
};
struct Told {
  Ticket ticket;
  GroupId group;
  Outcome answer;
  static constexpr std::string_view name = "told";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("ticket", self.ticket);
    visit("group", self.group);
    visit("answer", self.answer);
  }
  friend bool operator==(const Told&, const Told&) = default;
};
// Asks which of these leases have ended, or answers that (lease_expiry.hpp).
struct LeaseInquiry {
  std::vector<kv::LeaseId> leases;
  bool have_ended = false;
  static constexpr std::string_view name = "lease_inquiry";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("leases", self.leases);
    visit("have_ended", self.have_ended);
  }
  friend bool operator==(const LeaseInquiry&, const LeaseInquiry&) = default;
};
// The receiver makes the call on the sender's behalf, and returns the outcome in a Told.
struct Relay {
  Ask ask;
  static constexpr std::string_view name = "relay";
  static constexpr void fields(auto& self, auto&& visit) { visit("ask", self.ask); }
  friend bool operator==(const Relay&, const Relay&) = default;
};
using Message = std::variant<Parcel, Ask, Told, LeaseInquiry, Relay>;

struct Record {
  GroupId group;
  FolderId folder;  // of the replica; 0: it is dropped, with all records of the group before this
  raft::Record record;
  static constexpr std::string_view name = "group_record";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("folder", self.folder);
    visit("record", self.record);
  }
  friend bool operator==(const Record&, const Record&) = default;
};

struct Notice {
  GroupId group;
  raft::Notice notice;
  static constexpr std::string_view name = "group_notice";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("group", self.group);
    visit("notice", self.notice);
  }
  friend bool operator==(const Notice&, const Notice&) = default;
};

enum class Timer : std::uint8_t { alarm };
constexpr std::string_view name_of(Timer /*any*/) { return "alarm"; }
constexpr std::size_t enumerator_count(Timer /*any*/) { return 1; }

// The node is about to end: it hands over every group that it leads. HandedOver, when it leads
// none that another node has, or Config::patience() has passed. After as long they begin to come
// back.
struct HandOver {
  static constexpr std::string_view name = "hand_over";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const HandOver&, const HandOver&) = default;
};
struct HandedOver {
  std::uint32_t left = 0;  // groups that it still leads
  static constexpr std::string_view name = "handed_over";
  static constexpr void fields(auto& self, auto&& visit) { visit("left", self.left); }
  friend bool operator==(const HandedOver&, const HandedOver&) = default;
};
// No group answered within Config::patience(). It may yet take effect.
struct Unanswered {
  static constexpr std::string_view name = "unanswered";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const Unanswered&, const Unanswered&) = default;
};

// The cluster has committed this level, so every member reads its calls. Not answered.
struct ClusterLevel {
  std::uint32_t level = 0;
  static constexpr std::string_view name = "cluster_level";
  static constexpr void fields(auto& self, auto&& visit) { visit("level", self.level); }
  friend bool operator==(const ClusterLevel&, const ClusterLevel&) = default;
};

// The first two as a kv::Client sends them. TakeSnapshot is for all groups here, and a Roster says
// which nodes there are; neither is answered. KeysOf has a kv::Reply.
using Request = std::variant<kv::ClientRequest, kv::OpenSession, ChangeMap, ReadMap, HandOver,
                             raft::TakeSnapshot, Roster, Survey, KeysOf, EndLease, Abort,
                             ClusterLevel, AwaitChanges, Tick, CutCall, AskUsage, TokenScopes>;
using Reply = std::variant<kv::Reply, MapChanged, ShardMap, Done, HandedOver, Unanswered, Report,
                           Ticked, CutReply, Usage>;

struct Alphabet {
  using Message = groups::Message;
  using Request = groups::Request;
  using Reply = groups::Reply;
  using Record = groups::Record;
  using Timer = groups::Timer;
  using Notice = groups::Notice;
};

}  // namespace lockstep::groups

LOCKSTEP_DECLARE_SERIALISATION(lockstep::groups::Message);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::groups::Request);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::groups::Reply);
