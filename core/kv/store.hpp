// The replicated store: keys and values with their revisions, leases and access tokens, guarded
// values, fencing tokens, and the sessions of clients.
//
// Promises that equal commands in equal order give equal stores and answers, and that an operation
// of a session takes effect at most once, however often it is applied. What bounds memory is part
// of the state and decided by the log alone: of too many sessions the one used longest ago goes,
// and later requests in it are refused; of too many unacknowledged answers in a session the oldest
// goes, as if it were acknowledged. A Tick ends idle sessions, and takes the oldest answers of the
// sessions that keep most until the rest is within its limit. A session in which an action is
// asked belongs to that token: to another one it is as if it were not there.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/base/compiled_once.hpp"
#include "core/base/flat_map.hpp"
#include "core/kv/feed.hpp"
#include "core/kv/guarded.hpp"
#include "core/kv/handover.hpp"
#include "core/kv/leases.hpp"
#include "core/kv/protocol.hpp"
#include "core/kv/saved.hpp"
#include "core/kv/scan.hpp"
#include "core/kv/stamps.hpp"
#include "core/kv/tokens.hpp"
#include "core/kv/versions.hpp"
#include "core/raft/types.hpp"

namespace lockstep::kv {

// The distance from the oldest unanswered serial within which a client keeps its operations, so
// that none of its answers is ever one too many.
inline constexpr std::uint32_t widest_window = 1024;

struct Limits {
  std::uint32_t sessions = 65536;         // > 0
  std::uint32_t answers = widest_window;  // a session, > 0
  // False: serials are ignored and a repeated operation is applied again. Unsafe, for experiments.
  bool deduplicate = true;
  friend bool operator==(const Limits&, const Limits&) = default;
};

class Store {
  friend CheckpointAccess;  // clang 14 crashes if this follows the friend operator==

 public:
  explicit Store(Limits limits = {});
  LOCKSTEP_DECLARE_SPECIAL_MEMBERS(Store);

  // REQUIRES: index grows from call to call, and is the same for the command on every server.
  // `feed` is told what changes, once revisions have begun.
  Reply apply(raft::LogIndex index, const Command& command, Feed* feed = nullptr);

  // For a data group, which has no tokens or sessions. REQUIRES: a well-formed Transaction.
  Result apply_trusted(Revision revision, const Authorized& asked, Feed* feed) {
    return transact({revision, feed}, asked, std::get<Transaction>(asked.action));
  }

  // What apply would answer without changing anything, as far as that is certain: Completed for an
  // operation applied before, Stale below the acknowledged ones.
  [[nodiscard]] std::optional<Reply> known(const ClientRequest& request) const;
  // Whether it may be given the answer to an equal serial that is in the log, and not applied yet.
  [[nodiscard]] bool may_join(const ClientRequest& request) const;
  [[nodiscard]] Result read(std::string_view key) const;
  // These two for whoever asks. REQUIRES: has_revisions(); `now` is the last entry applied.
  [[nodiscard]] Item item(std::string_view key) const;
  [[nodiscard]] Page page(const Range& range, Revision now) const;

  [[nodiscard]] const Data& data() const { return data_; }
  [[nodiscard]] const Fences& fences() const { return fences_; }
  [[nodiscard]] const GuardedValues& guarded() const { return guarded_; }
  [[nodiscard]] bool has_revisions() const { return stamps_.since() != Revision{}; }
  [[nodiscard]] const Stamps& stamps() const { return stamps_; }
  [[nodiscard]] const Leases& leases() const { return leases_; }
  [[nodiscard]] const Tokens& tokens() const { return tokens_; }
  [[nodiscard]] const Handover& handover() const { return handover_; }
  [[nodiscard]] bool has_handed_over(const Operation& operation) const {
    return handover_.is_frozen() && touches_keys(operation);
  }
  // The reply to a write that must not go to the groups, because this store may have applied it.
  [[nodiscard]] std::optional<Reply> answer_before_freeze(const ClientRequest& request) const;
  [[nodiscard]] std::size_t session_count() const { return sessions_.size(); }
  [[nodiscard]] bool has_session(SessionId id) const { return sessions_.contains(id); }
  [[nodiscard]] std::size_t cached_answers(SessionId id) const;
  // Of values that are replaced or removed, for answers that named them.
  [[nodiscard]] std::size_t kept_bytes() const { return versions_.kept_bytes(); }
  // Those, and a share for each answer.
  [[nodiscard]] std::uint64_t answer_bytes() const {
    return kept_bytes() + answers_ * answer_share;
  }
  // The sum of what the ticks said.
  [[nodiscard]] Duration time() const { return time_; }

  // The store as it is now, in parts of about so many bytes that restore() takes in their order;
  // none when all is told. It may go on meanwhile. One scan at a time for each purpose.
  enum Purpose : std::uint8_t { for_snapshot, for_backup };
  void begin_scan(Purpose purpose = for_snapshot);
  [[nodiscard]] std::vector<Saved> next_part(std::size_t bytes, Purpose purpose = for_snapshot);
  void end_scan(Purpose purpose = for_snapshot) {
    scans_[purpose].reset();
    guarded_.end_scan(purpose);
    stamps_.end_scan(purpose);
  }
  void restore(std::vector<Saved>&& part);

  friend bool operator==(const Store&, const Store&);

 private:
  static constexpr std::uint64_t answer_share = 32;

  // The entry that is being applied.
  struct Turn {
    Revision revision;
    Feed* feed = nullptr;
    std::vector<SeenItem>* seen = nullptr;  // what it reads, where its answer is kept
  };
  struct Growth {
    std::uint64_t added = 0, freed = 0;
    std::uint64_t freed_own = 0;  // of that, what was the asker's
  };

  void pass_time(const Turn& turn, const Tick& tick);
  void end_idle_sessions(Duration limit);
  void trim_answers(std::uint64_t limit);
  Reply open(raft::LogIndex index);
  Reply execute(Turn turn, const ClientRequest& request);
  [[nodiscard]] std::optional<Reply> turned_away(const ClientRequest& request) const;
  Reply perform_once(Turn turn, Session& session, const ClientRequest& request);
  Result perform(const Turn& turn, const Operation& operation);
  Result run(const Operation& operation);
  [[nodiscard]] std::optional<Reply> recall(const Session& session, Serial serial) const;
  void remember(Session& session, const ClientRequest& request, const Result& result,
                std::vector<SeenItem>&& seen);
  void acknowledge(Session& session, Serial below);
  using Answers = std::vector<KeptAnswer>;
  void forget(Answers& answers, Answers::iterator end);  // those before `end`
  void change(const std::string& key);                   // is about to happen to its value

  // handover.cpp
  void hand_over(Revision revision, const HandoverStep& asked);
  void save_handover(std::vector<Saved>& pieces) const;

  // store_actions.cpp
  void begin_revisions(Revision since);
  void restore_value(SavedValue&& saved);
  void restore_stamp(const SavedStamp& saved);
  Result act(const Turn& turn, const Authorized& asked);
  Result act_plainly(const Turn& turn, const Operation& operation);
  Result transact(const Turn& turn, const Authorized& asked, const Transaction& wish);
  [[nodiscard]] bool holds(const Condition& condition) const;
  [[nodiscard]] std::optional<FencedOut> fence_refusal(const Fence& fence) const;
  [[nodiscard]] std::optional<Refused> lease_refusal(TokenId by, LeaseId id) const;
  [[nodiscard]] std::optional<Refused> room_refusal(const Authorized& asked,
                                                    const Growth& growth) const;
  [[nodiscard]] std::optional<Refused> steps_refusal(const Authorized& asked,
                                                     const std::vector<Step>& steps,
                                                     Growth growth) const;
  void refund_ending_leases(TokenId by, const std::vector<Step>& steps, Growth& growth) const;
  void write(const Turn& turn, const Step& step, TokenId by, LeaseId lease);
  void erase(const Turn& turn, const std::string& key, Happened how);
  void let_go(const std::string& key, const std::string& value, const Stamp& stamp);
  [[nodiscard]] std::vector<LeaseId> leases_of_keys(const std::vector<Step>& steps) const;
  void end_keyless_leases(const Turn& turn, const std::vector<Step>& steps,
                          const std::vector<LeaseId>& candidates);
  void add_lease(LeaseId id, const Lease& lease);
  void end_lease(const Turn& turn, LeaseId id, Happened how);

  Limits limits_;
  Data data_;
  Versions versions_;
  Fences fences_;
  GuardedValues guarded_;
  FlatMap<SessionId, Session> sessions_;
  FlatMap<SessionId, TokenId> owners_;  // of some of those
  std::uint64_t answers_ = 0;           // in all sessions, and the values that they name
  Stamps stamps_;
  Leases leases_;
  Tokens tokens_;
  Handover handover_;
  Duration time_;
  std::array<std::optional<Scan>, 2> scans_;  // by Purpose
};

}  // namespace lockstep::kv
