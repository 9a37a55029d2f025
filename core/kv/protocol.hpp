// What clients and servers of the store say to one another.
//
// Exactly once (Ongaro's dissertation, section 6.3; RIFL: Lee and others, 2015): a client opens a
// session and numbers its operations in it. A retry keeps its number, so a server that applied it
// before answers from memory. With each request the client says below which number it has all its
// answers; those are forgotten.
#pragma once

#include <string_view>
#include <variant>

#include "core/base/strong.hpp"
#include "core/kv/ids.hpp"
#include "core/kv/operation.hpp"
#include "core/raft/alphabet.hpp"
#include "core/wire/instantiate.hpp"

namespace lockstep::kv {

inline constexpr Duration usual_session_idle = seconds(3600);

// Requests.

struct ClientRequest {
  SessionId session;
  Serial serial;
  Serial acknowledged_below;  // <= serial; the client will never again ask for one below it
  Operation operation;
  static constexpr std::string_view name = "client_request";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("session", self.session);
    visit("serial", self.serial);
    visit("acknowledged_below", self.acknowledged_below);
    visit("operation", self.operation);
  }
  friend bool operator==(const ClientRequest&, const ClientRequest&) = default;
};
// A retry may open a second session; the one that nobody uses goes first when there are too many.
struct OpenSession {
  static constexpr std::string_view name = "open_session";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const OpenSession&, const OpenSession&) = default;
};
// An operator asks this server to stand for election at once. A leader stays leader.
struct Campaign {
  static constexpr std::string_view name = "campaign";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const Campaign&, const Campaign&) = default;
};
// An operator asks the leader to hand its office over to `to`, or, if that is nobody, to whom it
// finds fittest (raft::TransferLeadership).
struct TransferLeadership {
  NodeId to;
  static constexpr std::string_view name = "transfer_leadership";
  static constexpr void fields(auto& self, auto&& visit) { visit("to", self.to); }
  friend bool operator==(const TransferLeadership&, const TransferLeadership&) = default;
};
// An operator names those who shall be the voters of the cluster (raft::ChangeMembers).
using raft::ChangeMembers;
using raft::Consent;
using raft::ListMembers;
using raft::NameMembers;
using raft::RaiseLevel;
using raft::TakeSnapshot;
// Asks a leader up to where a state has to be applied to be as new as this request:
// raft::ReadReady.
struct AskReadIndex {
  static constexpr std::string_view name = "ask_read_index";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const AskReadIndex&, const AskReadIndex&) = default;
};
// The next part of a server's state as it was when part 0 was asked for; each is told once. Busy:
// `after` is not applied yet, or another backup is read. Stale: this one was given up, since a
// snapshot replaced the state or nobody asked for backup_patience.
struct ReadBackup {
  std::uint64_t backup = 0;  // the asker's name for it
  std::uint64_t part = 0;
  raft::LogIndex after;
  static constexpr std::string_view name = "read_backup";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("backup", self.backup);
    visit("part", self.part);
    visit("after", self.after);
  }
  friend bool operator==(const ReadBackup&, const ReadBackup&) = default;
};
inline constexpr Duration backup_patience = seconds(10);
// The steps by which a store hands its keys over to groups (handover.hpp), from level 5 on. Each is
// an entry of the log, may be repeated, and is answered with Completed when it is applied.
struct BeginHandover {
  std::string bootstrap;  // describes the groups; not empty
  static constexpr std::string_view name = "begin_handover";
  static constexpr void fields(auto& self, auto&& visit) { visit("bootstrap", self.bootstrap); }
  friend bool operator==(const BeginHandover&, const BeginHandover&) = default;
};
struct FreezeKeys {
  static constexpr std::string_view name = "freeze_keys";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const FreezeKeys&, const FreezeKeys&) = default;
};
// Deletes some of the frozen keys.
struct DropKeys {
  static constexpr std::string_view name = "drop_keys";
  static constexpr void fields(auto& /*self*/, auto&& /*visit*/) {}
  friend bool operator==(const DropKeys&, const DropKeys&) = default;
};
struct HandoverStep {
  std::variant<BeginHandover, FreezeKeys, DropKeys> step;
  static constexpr std::string_view name = "handover_step";
  static constexpr void fields(auto& self, auto&& visit) { visit("step", self.step); }
  friend bool operator==(const HandoverStep&, const HandoverStep&) = default;
};

using Request = std::variant<ClientRequest, OpenSession, Campaign, TransferLeadership,
                             ChangeMembers, ListMembers, NameMembers, TakeSnapshot, AskReadIndex,
                             ReadBackup, Consent, RaiseLevel, HandoverStep>;

// A leader's entry, at level 2: the log's time goes on. It carries the limits, so that it does the
// same on every server, whatever each is configured with.
struct Tick {
  Duration elapsed;                // on this leader's clock, since the last one (tick_clock.hpp)
  Duration session_idle;           // sessions that were not used for so long end; 0: none does
  std::uint64_t answer_bytes = 0;  // kept answers beyond it are forgotten
  static constexpr std::string_view name = "tick";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("elapsed", self.elapsed);
    visit("session_idle", self.session_idle);
    visit("answer_bytes", self.answer_bytes);
  }
  friend bool operator==(const Tick&, const Tick&) = default;
};

// A leader's entry, once the cluster is at raft::revisions_level: keys have revisions from here on.
struct BeginRevisions {
  static constexpr std::string_view name = "begin_revisions";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const BeginRevisions&, const BeginRevisions&) = default;
};

// A leader's entry at raft::bound_leases_level. From here on, a lease that a transaction grants is
// bound (leases.hpp). The entry also begins revisions, if they have not begun.
struct BeginBoundLeases {
  static constexpr std::string_view name = "begin_bound_leases";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const BeginBoundLeases&, const BeginBoundLeases&) = default;
};

// A leader's entry at raft::redundancy_level. From here on, the size limits subtract the bound
// leases that a write ends. The entry also does what BeginBoundLeases does.
struct BeginLeaseRefunds {
  static constexpr std::string_view name = "begin_lease_refunds";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const BeginLeaseRefunds&, const BeginLeaseRefunds&) = default;
};

// What the log holds. The first two are at their places in Request, so such a request is its own
// command.
using Command = std::variant<ClientRequest, OpenSession, Tick, BeginRevisions, BeginBoundLeases,
                             HandoverStep, BeginLeaseRefunds>;

// Replies. Each echoes the serial it answers; 0 where the request has none.

struct Completed {
  Serial serial;
  Result result;
  static constexpr std::string_view name = "completed";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("serial", self.serial);
    visit("result", self.result);
  }
  friend bool operator==(const Completed&, const Completed&) = default;
};
struct SessionOpened {
  SessionId session;
  static constexpr std::string_view name = "session_opened";
  static constexpr void fields(auto& self, auto&& visit) { visit("session", self.session); }
  friend bool operator==(const SessionOpened&, const SessionOpened&) = default;
};
// Not proposed here.
struct NotLeader {
  Serial serial;
  NodeId leader;  // where to try next; nobody if unknown
  static constexpr std::string_view name = "not_leader";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("serial", self.serial);
    visit("leader", self.leader);
  }
  friend bool operator==(const NotLeader&, const NotLeader&) = default;
};
// Not proposed: too much is uncommitted, or the leader is handing its office over.
struct Busy {
  Serial serial;
  static constexpr std::string_view name = "busy";
  static constexpr void fields(auto& self, auto&& visit) { visit("serial", self.serial); }
  friend bool operator==(const Busy&, const Busy&) = default;
};
// Not applied now: the client said that it needs no answer to this serial any more. Whether it was
// applied before is forgotten.
struct Stale {
  Serial serial;
  static constexpr std::string_view name = "stale";
  static constexpr void fields(auto& self, auto&& visit) { visit("serial", self.serial); }
  friend bool operator==(const Stale&, const Stale&) = default;
};
// Not applied now: the session is not there (any more). What was applied in it is forgotten.
struct SessionExpired {
  Serial serial;
  SessionId session;
  static constexpr std::string_view name = "session_expired";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("serial", self.serial);
    visit("session", self.session);
  }
  friend bool operator==(const SessionExpired&, const SessionExpired&) = default;
};
// Proposed, but the server lost its leadership first: it may yet be applied, or never.
struct LeadershipLost {
  Serial serial;
  static constexpr std::string_view name = "leadership_lost";
  static constexpr void fields(auto& self, auto&& visit) { visit("serial", self.serial); }
  friend bool operator==(const LeadershipLost&, const LeadershipLost&) = default;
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
struct NobodyToLead {
  static constexpr std::string_view name = "nobody_to_lead";
  static constexpr void fields(auto&, auto&&) {}
  friend bool operator==(const NobodyToLead&, const NobodyToLead&) = default;
};
// Not proposed, or nothing changed: the value is, or would become, larger than servers can hand to
// one another.
struct TooLarge {
  Serial serial;
  static constexpr std::string_view name = "too_large";
  static constexpr void fields(auto& self, auto&& visit) { visit("serial", self.serial); }
  friend bool operator==(const TooLarge&, const TooLarge&) = default;
};
struct BackupPart {
  raft::LogIndex index;  // of the last entry in the state
  raft::Term term;       // of the server when the backup began
  Bytes state;           // as in a part of a snapshot; empty: all was told
  static constexpr std::string_view name = "backup_part";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("index", self.index);
    visit("term", self.term);
    visit("state", self.state);
  }
  friend bool operator==(const BackupPart&, const BackupPart&) = default;
};
using raft::ChangeBegun;
using raft::ChangeRefused;
using raft::ReadReady;
// On the wire an alternative is its place here: add at the end only, and say it to who knows it.
using Reply = std::variant<Completed, SessionOpened, NotLeader, Busy, Stale, SessionExpired,
                           LeadershipLost, CampaignStarted, TransferStarted, NobodyToLead, TooLarge,
                           ChangeBegun, ChangeRefused, ReadReady, BackupPart>;

}  // namespace lockstep::kv

LOCKSTEP_DECLARE_SERIALISATION(lockstep::kv::Request);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::kv::Command);
LOCKSTEP_DECLARE_SERIALISATION(lockstep::kv::Reply);
LOCKSTEP_DECLARE_DIGEST(lockstep::kv::Request);
LOCKSTEP_DECLARE_DIGEST(lockstep::kv::Reply);
