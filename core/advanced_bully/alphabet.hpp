// What clients ask of a node, what it answers, what must survive a crash and what it reports.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "core/advanced_bully/messages.hpp"
#include "core/audit/trail.hpp"
#include "core/bully/messages.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::advanced_bully {

// Unless one is running or a leader is heard.
using bully::StartElection;
// Of a leader: resign in favour of the fittest.
struct HandOver {
  static constexpr std::string_view name = "hand_over";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(HandOver, HandOver) = default;
};
// Of a leader: write to the guarded resource.
struct Guard {
  std::string key;
  std::string value;
  static constexpr std::string_view name = "guard";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("key", self.key);
    visit("value", self.value);
  }
  friend bool operator==(const Guard&, const Guard&) = default;
};
struct SetHospital {
  bully::Hospital hospital;
  static constexpr std::string_view name = "set_hospital";
  static constexpr void fields(auto& self, auto&& visit) { visit("hospital", self.hospital); }
  friend bool operator==(const SetHospital&, const SetHospital&) = default;
};
// The wall clock was set, and is so much ahead of the instants that the machine is told, which
// never go back. Votes and the trail are dated by it; nothing else is measured with it.
struct SetClock {
  Duration ahead;
  static constexpr std::string_view name = "set_clock";
  static constexpr void fields(auto& self, auto&& visit) { visit("ahead", self.ahead); }
  friend bool operator==(SetClock, SetClock) = default;
};
// Everybody's, in place of those known: before a roster that names further nodes.
struct SetKeys {
  FlatMap<NodeId, quorum::PublicKey> keys;
  static constexpr std::string_view name = "set_keys";
  static constexpr void fields(auto& self, auto&& visit) { visit("keys", self.keys); }
  friend bool operator==(const SetKeys&, const SetKeys&) = default;
};
// Appends it to this node's trail, in any role. Versions before cluster level 3 cannot read that.
using NoteAction = audit::CriticalAction;
// All members run this version, for good: Config::older_lease is 0 from here on.
struct Upgraded {
  static constexpr std::string_view name = "upgraded";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(Upgraded, Upgraded) = default;
};
// A fault, for drills: it signs votes for two candidates of one epoch, and shows everybody both.
struct VoteTwice {
  static constexpr std::string_view name = "vote_twice";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(VoteTwice, VoteTwice) = default;
};
// Those from SetKeys on are not answered.
using Request = std::variant<StartElection, HandOver, Guard, SetHospital, SetClock, SetKeys, Roster,
                             Checkpoint, NoteAction, Upgraded, VoteTwice>;

struct Done {
  static constexpr std::string_view name = "done";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(Done, Done) = default;
};
struct Guarded {
  fencing::Token token;
  static constexpr std::string_view name = "guarded";
  static constexpr void fields(auto& self, auto&& visit) { visit("token", self.token); }
  friend bool operator==(const Guarded&, const Guarded&) = default;
};
struct NotLeader {
  NodeId leader;  // nobody: not known
  static constexpr std::string_view name = "not_leader";
  static constexpr void fields(auto& self, auto&& visit) { visit("leader", self.leader); }
  friend bool operator==(NotLeader, NotLeader) = default;
};
// A leader without a lease, or with as many actions waiting as it takes.
struct NotNow {
  static constexpr std::string_view name = "not_now";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(NotNow, NotNow) = default;
};
// Too few resources took it; some may have.
struct Doubtful {
  static constexpr std::string_view name = "doubtful";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(Doubtful, Doubtful) = default;
};
using Reply = std::variant<Done, Guarded, NotLeader, NotNow, Doubtful>;

// A vote that was given; no other may be given in its epoch.
struct Voted {
  quorum::Vote vote;
  static constexpr std::string_view name = "voted";
  static constexpr void fields(auto& self, auto&& visit) { visit("vote", self.vote); }
  friend bool operator==(const Voted&, const Voted&) = default;
};
// Who led an epoch; older leaders are not followed any more. As a record it names nobody while
// a lease may hold that this node has granted to another (granting.cpp).
struct Ruled {
  Epoch epoch;
  NodeId leader;
  static constexpr std::string_view name = "ruled";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("epoch", self.epoch);
    visit("leader", self.leader);
  }
  friend bool operator==(Ruled, Ruled) = default;
};
// The evidence against a node that votes no more.
struct Struck {
  quorum::Evidence evidence;
  static constexpr std::string_view name = "struck";
  static constexpr void fields(auto& self, auto&& visit) { visit("evidence", self.evidence); }
  friend bool operator==(const Struck&, const Struck&) = default;
};
// What a node knows of its own reliability; a term that a crash ends has failed.
using bully::History;
// The roster from here on. With other lists, who was struck and what leaders weighed is void.
struct Listed {
  Roster roster;
  Epoch ruled;  // that this node knew of when its lists became these
  static constexpr std::string_view name = "listed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("roster", self.roster);
    visit("ruled", self.ruled);
  }
  friend bool operator==(const Listed&, const Listed&) = default;
};
// An action whose value the resource kept at a checkpoint, or took over. Of a key the highest token
// counts.
struct Retained {
  fencing::Action action;
  static constexpr std::string_view name = "retained";
  static constexpr void fields(auto& self, auto&& visit) { visit("action", self.action); }
  friend bool operator==(const Retained&, const Retained&) = default;
};
// On disk an alternative is its place here: add at the end only.
using Record = std::variant<Voted, Ruled, Struck, fencing::Action, audit::Event, audit::Snapshot,
                            History, Weighed, Listed, Retained, bully::Hospital>;

// As the plain election has them. Electing: stands, and counts votes. Waiting: leaves it to
// somebody fitter. Each timer belongs to one role, so at most one is pending.
using bully::RoleName;
using bully::Timer;

struct Alphabet {
  using Message = advanced_bully::Message;
  using Request = advanced_bully::Request;
  using Reply = advanced_bully::Reply;
  using Record = advanced_bully::Record;
  using Timer = advanced_bully::Timer;
  using Notice = audit::What;  // what is reported is what the trail keeps
};

}  // namespace lockstep::advanced_bully

LOCKSTEP_DECLARE_SERIALISATION(lockstep::advanced_bully::Request);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::advanced_bully::Reply);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::advanced_bully::Record);
LOCKSTEP_DECLARE_DIGEST(lockstep::advanced_bully::Request);
LOCKSTEP_DECLARE_DIGEST(lockstep::advanced_bully::Reply);
LOCKSTEP_DECLARE_DIGEST(lockstep::advanced_bully::Record);
