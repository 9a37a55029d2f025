// A server of the replicated store: Raft below, the store above, one Machine.
//
// Promises linearizable operations, each write of a session at most once, unless Config chooses an
// unsafe way. A write is answered when its entry is applied; a get when the state it is read from
// is known to be as new as the get (ReadIndex). On lost leadership every write in the log that
// waits for its commitment is answered LeadershipLost: nobody waits for a server that does not
// know. A write that is asked again while it is in the log waits for the entry that is there. A
// committed command that is not one of ours changes nothing.
//
// What must not be is refused before it enters the log: what is there is applied, so that servers
// of every version, and old logs, give the same store.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/compiled_once.hpp"
#include "core/base/machine.hpp"
#include "core/kv/config.hpp"
#include "core/kv/protocol.hpp"
#include "core/kv/store.hpp"
#include "core/kv/tick_clock.hpp"
#include "core/kv/underway.hpp"
#include "core/raft/replicated_state_machine.hpp"

namespace lockstep::kv {

struct PendingRead {
  RequestId id;
  Serial serial;
  std::optional<Operation> read;  // none: the index is what was asked for
  friend bool operator==(const PendingRead&, const PendingRead&) = default;
};
using PendingWrite = std::pair<RequestId, Serial>;

class Replica : public raft::ReplicatedStateMachine<Store, PendingWrite, PendingRead> {
  friend CheckpointAccess;  // clang 14 crashes if this follows the friend operator==

 public:
  struct Alphabet {
    using Message = raft::Message;
    using Request = kv::Request;
    using Reply = kv::Reply;
    using Record = raft::Record;
    using Timer = raft::Timer;
    using Notice = raft::Notice;
  };
  using Out = Effects<Alphabet>;

  // REQUIRES: members sorted, without doubles, self among them.
  Replica(NodeId self, std::vector<NodeId> members, Config config, std::uint64_t seed);
  // Of a cluster whose log names its members.
  Replica(raft::Member self, Config config, std::uint64_t seed);
  // Goes by the list until the log names its members.
  Replica(raft::Member self, const std::vector<NodeId>& members, Config config, std::uint64_t seed);
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Replica);

  void step(Instant now, const Event<Alphabet>& event, Out& out);

  [[nodiscard]] const Store& store() const { return state_; }
  [[nodiscard]] const Feed& feed() const { return feed_; }
  // What a read comes to in the store as it is here, however old that is. REQUIRES: is_read().
  [[nodiscard]] Result look(const Operation& read) const;
  // Of the backup that is being read; 0: none is.
  [[nodiscard]] std::uint64_t backup_name() const { return backup_ ? backup_->name : 0; }
  [[nodiscard]] RecordSeq released() const { return raft_.released(); }

  friend bool operator==(const Replica&, const Replica&);

 private:
  void ask(Instant now, RequestId id, const Request& request, Out& out);
  // True when a write needs no proposal: it is repeated or refused.
  [[nodiscard]] bool settle(RequestId id, const ClientRequest& request, Out& out);
  void read(Instant now, RequestId id, Serial serial, const Operation& read, Out& out);
  [[nodiscard]] std::optional<Reply> refusal(const ClientRequest& request) const;
  void forward(RequestId asker, Out& out) {
    if (!said_.empty()) forward_effects(asker, out);
  }
  void forward_effects(RequestId asker, Out& out);
  void hear(RequestId asker, RequestId id, const raft::Reply& reply, Out& out);
  bool puts_off_applying(const Event<Alphabet>& event, bool took_entries);
  void restore_snapshot(Instant now);
  void apply(Instant now, Out& out);
  [[nodiscard]] bool leaves_disk_to_writes(Instant now);
  void tend_snapshot(Instant now, Out& out);
  void answer_reads(Out& out);
  void tick(Instant now);
  void begin_writing();
  void hand_over(Instant now, RequestId id, const HandoverStep& step, Out& out);
  [[nodiscard]] Reply reply_to_read(Serial serial, const Operation& read) const;
  void begin_revisions(Instant now, Out& out);
  [[nodiscard]] Reply read_backup(Instant now, const ReadBackup& asked);
  void end_backup();

  Config config_;
  Feed feed_{config_.watch_bytes};
  raft::Term began_revisions_;   // in which it proposed that
  std::uint32_t began_at_level_ = 0;
  bool put_off_ = false;              // applying, by the latest step, which took entries
  Underway underway_;                 // in writes_term_
  TickClock clock_;
  raft::LogIndex grown_to_;  // the end of the log while a snapshot is written, and since when
  Instant grown_at_;
  struct Backup {
    std::uint64_t name = 0, parts = 0;
    raft::LogIndex index;
    raft::Term term;
    Instant asked;
    friend bool operator==(const Backup&, const Backup&) = default;
  };
  std::optional<Backup> backup_;  // that is being read
  std::vector<RequestId> confirmed_;  // reads that wait for this step to apply its entries
  raft::Raft::Out said_;      // Raft's effects of this step; empty between steps
};

}  // namespace lockstep::kv
