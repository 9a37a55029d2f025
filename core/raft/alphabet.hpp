// What a Raft server hears and answers, beside its messages, records and notices.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "core/base/machine.hpp"
#include "core/raft/messages.hpp"
#include "core/raft/notices.hpp"
#include "core/raft/types.hpp"

namespace lockstep::raft {

// heartbeat: a leader appends again, a candidate asks again who has not answered, and a follower
// reports a gap in its log.
enum class Timer : std::uint8_t { election, heartbeat };
constexpr std::string_view name_of(Timer timer) {
  return timer == Timer::election ? "election" : "heartbeat";
}
constexpr std::size_t enumerator_count(Timer) { return 2; }

// Requests.

// Append a command. Answered at once with Proposed, NotLeader or Busy; Proposed does not say
// committed: that is so when an entry of that term is at that index and commit() reached it.
struct Propose {
  std::string command;
  static constexpr std::string_view name = "propose";
  static constexpr void fields(auto& self, auto&& visit) { visit("command", self.command); }
  friend bool operator==(const Propose&, const Propose&) = default;
};
// Asks from which index on this server's state may answer a linearizable read (ReadIndex,
// dissertation, section 6.4). Answered with ReadReady or NotLeader, or never, if the server stops.
struct Read {
  static constexpr std::string_view name = "read";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Read&, const Read&) = default;
};
// Stand for election at once, without a pre-vote; voters grant it although they hear a leader. A
// leader stays leader. Answered at once with CampaignStarted; what came of it, notices tell.
// Where a lease binds it the answer is NotLeader: that leader has to hand over.
struct Campaign {
  static constexpr std::string_view name = "campaign";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Campaign&, const Campaign&) = default;
};
// Hand the leadership over to `to`, or, if that is nobody, to the member that is nearest to the end
// of the log (dissertation, section 3.10). Answered at once with TransferStarted, NotLeader, or
// NobodyToLead. Until the transfer is over, an election timeout at most, proposals are Busy.
struct TransferLeadership {
  NodeId to;
  static constexpr std::string_view name = "transfer_leadership";
  static constexpr void fields(auto& self, auto&& visit) { visit("to", self.to); }
  friend bool operator==(const TransferLeadership&, const TransferLeadership&) = default;
};
// Add voters, remove voters, or both in one step. Who is not a member learns first, and votes when
// it has caught up; then the old voters and the new ones decide together until that is committed.
// The opposite takes back what still waits. Answered at once with ChangeBegun, ChangeRefused or
// NotLeader; what came of it, the configuration tells.
struct ChangeMembers {
  std::vector<NodeId> add, remove;
  std::vector<Contact> contacts;  // of members, those added among them, that are reached elsewhere
  bool learners = false;          // who is added stays a learner, until it is added without this
  bool cancel = false;            // first take back what waits, with the learners that were to vote
  static constexpr std::string_view name = "change_members";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("add", self.add);
    visit("remove", self.remove);
    visit("contacts", self.contacts);
    visit("learners", self.learners);
    visit("cancel", self.cancel);
  }
  friend bool operator==(const ChangeMembers&, const ChangeMembers&) = default;
};
// Until the log names the members, these are they. For a server that was started without a list:
// whoever sends this vouches that no older list or log of this cluster is forgotten.
struct ListMembers {
  std::vector<NodeId> members;
  static constexpr std::string_view name = "list_members";
  static constexpr void fields(auto& self, auto&& visit) { visit("members", self.members); }
  friend bool operator==(const ListMembers&, const ListMembers&) = default;
};
// From here on the log names the members, with their folders: those of the list that the leader was
// started with. Refused until it has heard all of them.
struct NameMembers {
  ClusterId cluster;
  std::vector<Contact> contacts;
  static constexpr std::string_view name = "name_members";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("cluster", self.cluster);
    visit("contacts", self.contacts);
  }
  friend bool operator==(const NameMembers&, const NameMembers&) = default;
};
// Write a snapshot although none is due, or go on with the one that is begun. Whoever sends this
// vouches that the disk has room for it, until Sampled says anything again. Answered at once.
struct TakeSnapshot {
  static constexpr std::string_view name = "take_snapshot";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const TakeSnapshot&, const TakeSnapshot&) = default;
};
// The step that Raft::wants_consent() told of may be taken. Void where the next step is another one
// by now. Answered at once.
struct Consent {
  LogIndex after;              // of the configuration that is left
  std::vector<Member> voters;  // of the next one
  static constexpr std::string_view name = "consent";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("after", self.after);
    visit("voters", self.voters);
  }
  friend bool operator==(const Consent&, const Consent&) = default;
};
// The cluster goes on at this level; whoever sends this vouches that every member knows it. A level
// never falls. Answered at once.
struct RaiseLevel {
  std::uint32_t level = newest_level;
  NameMembers naming = {};  // where the log does not name the members yet
  static constexpr std::string_view name = "raise_level";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("level", self.level);
    visit("naming", self.naming);
  }
  friend bool operator==(const RaiseLevel&, const RaiseLevel&) = default;
};

using Request = std::variant<Propose, Read, Campaign, TransferLeadership, ChangeMembers,
                             ListMembers, NameMembers, TakeSnapshot, Consent, RaiseLevel>;

// Replies.

struct Proposed {
  LogIndex index;
  Term term;
  static constexpr std::string_view name = "proposed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("index", self.index);
    visit("term", self.term);
  }
  friend bool operator==(const Proposed&, const Proposed&) = default;
};
// A state that has applied everything up to `index` may answer the read.
struct ReadReady {
  LogIndex index;
  static constexpr std::string_view name = "read_ready";
  static constexpr void fields(auto& self, auto&& visit) { visit("index", self.index); }
  friend bool operator==(const ReadReady&, const ReadReady&) = default;
};
struct NotLeader {
  NodeId leader;  // where to try next; nobody if unknown
  static constexpr std::string_view name = "not_leader";
  static constexpr void fields(auto& self, auto&& visit) { visit("leader", self.leader); }
  friend bool operator==(const NotLeader&, const NotLeader&) = default;
};
// Too many bytes are uncommitted (Config::max_uncommitted_bytes), the leader's disk is full, a
// transfer is under way, or the log outruns the snapshot that is being written. Nothing was
// appended.
struct Busy {
  static constexpr std::string_view name = "busy";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Busy&, const Busy&) = default;
};
struct CampaignStarted {
  static constexpr std::string_view name = "campaign_started";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const CampaignStarted&, const CampaignStarted&) = default;
};
struct TransferStarted {
  NodeId to;
  static constexpr std::string_view name = "transfer_started";
  static constexpr void fields(auto& self, auto&& visit) { visit("to", self.to); }
  friend bool operator==(const TransferStarted&, const TransferStarted&) = default;
};
// The one it was to be handed to is no other member, or no other member was heard for an election
// timeout. The leader stays.
struct NobodyToLead {
  static constexpr std::string_view name = "nobody_to_lead";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const NobodyToLead&, const NobodyToLead&) = default;
};
struct ChangeBegun {
  LogIndex index;  // of the configuration that says so; to TakeSnapshot, the commit index
  static constexpr std::string_view name = "change_begun";
  static constexpr void fields(auto& self, auto&& visit) { visit("index", self.index); }
  friend bool operator==(const ChangeBegun&, const ChangeBegun&) = default;
};
enum class NoChange : std::uint8_t {
  nobody_left,      // no voter would be left
  unnamed,          // the members of this cluster are known by their nodes alone
  another_pending,  // one change at a time, and the leader has to have committed something first
  no_majority,      // of those who would vote too few are there
  named,            // the log names its members already
  older_member,     // one answers in the words of a version that knows no folders
  no_list           // what was given is no list with this server in it, or it has another one
};
constexpr std::string_view name_of(NoChange reason) {
  switch (reason) {
    case NoChange::nobody_left: return "nobody_left";
    case NoChange::unnamed: return "unnamed";
    case NoChange::another_pending: return "another_pending";
    case NoChange::no_majority: return "no_majority";
    case NoChange::named: return "named";
    case NoChange::older_member: return "older_member";
    case NoChange::no_list: return "no_list";
  }
  return "?";
}
constexpr std::size_t enumerator_count(NoChange) { return 7; }
struct ChangeRefused {
  NoChange reason{};
  static constexpr std::string_view name = "change_refused";
  static constexpr void fields(auto& self, auto&& visit) { visit("reason", self.reason); }
  friend bool operator==(const ChangeRefused&, const ChangeRefused&) = default;
};
using Reply = std::variant<Proposed, ReadReady, NotLeader, Busy, CampaignStarted, TransferStarted,
                           NobodyToLead, ChangeBegun, ChangeRefused>;

struct Alphabet {
  using Message = raft::Message;
  using Request = raft::Request;
  using Reply = raft::Reply;
  using Record = raft::Record;
  using Timer = raft::Timer;
  using Notice = raft::Notice;
};

}  // namespace lockstep::raft
