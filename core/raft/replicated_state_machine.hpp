// ReplicatedStateMachine: the part of a replica that does not depend on what is replicated. It
// applies committed commands to a `State`, installs snapshots, and tracks the writes and ReadIndex
// reads that wait for Raft (dissertation, chapters 5 and 6).
//
// The derived class steps `raft_` and defines the commands and replies. A `Writer` identifies the
// client of a write, and a `Reader` holds a read with its client.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/checkpoint_access.hpp"
#include "core/base/in_place.hpp"
#include "core/raft/raft.hpp"
#include "core/wire/codec.hpp"

namespace lockstep::raft {

template <class State, class Writer, class Reader>
class ReplicatedStateMachine {
 public:
  [[nodiscard]] const Raft& raft() const { return raft_; }
  [[nodiscard]] bool leads() const { return raft_.role() == RoleName::leader; }
  [[nodiscard]] LogIndex applied() const { return applied_; }
  // The state after the entry at applied().
  [[nodiscard]] const State& state() const { return state_; }

  bool operator==(const ReplicatedStateMachine&) const = default;

 protected:
  ReplicatedStateMachine(Raft raft, State state)
      : raft_(std::move(raft)), state_(std::move(state)) {}

  // Returns the index of the new entry, or nothing if Raft is busy. REQUIRES: leads().
  std::optional<LogIndex> propose(Instant now, const auto& command, Raft::Out& out) {
    Propose proposal;
    wire::encode(command, proposal.command);
    const LogIndex before = raft_.log().last_index();
    raft_.request(now, RequestId{}, std::move(proposal), out);
    return before < raft_.log().last_index() ? std::optional(before.next()) : std::nullopt;
  }

  // A writer that already waits for this entry is answered only once.
  void wait_for(LogIndex index, const Writer& writer) {
    const Write write{index, raft_.log().term_at(index), writer};
    if (writes_.empty() || writes_.back().index < index) return writes_.push_back(write);
    const auto is_before = [](const Write& a, const Write& b) { return a.index < b.index; };
    const auto [first, end] = std::equal_range(writes_.begin(), writes_.end(), write, is_before);
    if (std::find(first, end, write) == end) writes_.insert(end, write);
  }

  // `apply` takes an encoded command and returns an optional reply. `answer` takes a writer and
  // that reply, which it may move from. The reply is empty if another entry replaced the write.
  void apply_committed(const auto& apply, const auto& answer) {
    auto waiting = writes_.begin();
    const auto is_waiting = [&] { return waiting != writes_.end() && waiting->index == applied_; };
    while (applied_ < raft_.commit()) {
      const Entry& entry = raft_.log().entry(++applied_);
      auto reply = entry.kind == EntryKind::command ? apply(entry.command.view()) : std::nullopt;
      while (is_waiting()) {
        const Write& write = *waiting++;
        if (write.term != entry.term) reply.reset();
        auto copy = is_waiting() ? reply : std::nullopt;
        answer(write.writer, copy ? copy : reply);
      }
    }
    writes_.erase(writes_.begin(), waiting);
  }

  // Returns true once if the leadership of `writes_term_` is lost, after failing all writers.
  bool fail_writes_if_deposed(const auto& fail) {
    if (writes_term_ == Term{} || (leads() && raft_.term() == writes_term_)) return false;
    for (const Write& write : std::exchange(writes_, {})) fail(write.writer);
    writes_term_ = Term{};
    return true;
  }

  void begin_read(Instant now, const auto& make_reader, Raft::Out& out) {
    reads_.emplace_hint(reads_.end(), ++last_read_, InPlace(make_reader));
    raft_.request(now, last_read_, Read{}, out);
  }
  // Returns the map node of the read that Raft has answered under this id, or an empty node.
  [[nodiscard]] auto take_read(RequestId id) { return reads_.extract(id); }

  // Returns true if a snapshot has replaced the state. `restore` adds a part to a state.
  bool install_snapshot(const auto& make_empty, const auto& restore) {
    return raft_.has_arrived() && install_arrived(make_empty, restore);
  }

  // Also discards what is left of abandoned snapshots. See Raft::wants_snapshot().
  bool begin_snapshot_if_due(Instant now, std::uint64_t least_bytes, Raft::Out& out) {
    if (!raft_.receives_snapshot()) incoming_.reset();
    if (raft_.writes_snapshot()) return false;
    if (scans_) state_.end_scan();
    scans_ = raft_.wants_snapshot(now, least_bytes);
    if (!scans_) return false;
    state_.begin_scan();
    raft_.begin_snapshot(now, out);
    return true;
  }

  Raft raft_;
  State state_;
  LogIndex applied_;
  Term writes_term_;  // set by the derived class when it accepts a write as leader; 0: none

 private:
  friend CheckpointAccess;

  struct Write {
    LogIndex index;
    Term term;
    Writer writer;
    friend bool operator==(const Write&, const Write&) = default;
  };

  [[gnu::cold]] bool install_arrived(const auto& make_empty, const auto& restore) {
    Raft::Arrived arrived = raft_.take_arrived();
    if (arrived.begins) incoming_.emplace(make_empty());
    // Each part is freed at once: at start-up, the parts together are as large as the state.
    for (Bytes& part : arrived.parts)
      check(restore(incoming_.value(), std::exchange(part, {}).view()), "a snapshot holds a state");
    if (!arrived.ends) return false;
    state_ = std::exchange(incoming_, std::nullopt).value();
    applied_ = arrived.index;
    return true;
  }

  std::vector<Write> writes_;  // indices ascend
  std::map<RequestId, Reader> reads_;
  RequestId last_read_;
  std::optional<State> incoming_;  // from a snapshot that is still incomplete
  bool scans_ = false;             // between State::begin_scan() and end_scan()
};

}  // namespace lockstep::raft
