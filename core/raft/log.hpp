// The log: entries, and how large they are together. Those up to its base are gone, all of them
// committed; it knows the last one's term.
//
// Promises that terms never fall from one entry to the next; refuses (check) to be given anything
// else. Every look-up is O(1), or a binary search over the terms. term_at() and entry() are the
// only places that turn an index into a slot.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/checkpoint_access.hpp"
#include "core/raft/types.hpp"

namespace lockstep::raft {

// What an entry counts for in every limit in bytes: its command and a share of the envelope.
[[nodiscard]] inline std::uint64_t size_in_bytes(const Entry& entry) {
  return entry.command.size() + 16;
}

class Log {
 public:
  Log() = default;
  Log(LogIndex base, Term base_term)
      : base_(base), base_term_(base_term), last_term_(base_term) {}

  [[nodiscard]] LogIndex base() const { return base_; }  // 0: nothing is gone
  [[nodiscard]] LogIndex last_index() const { return LogIndex(base_.value() + entries_.size()); }
  [[nodiscard]] Term last_term() const { return last_term_; }
  [[nodiscard]] bool holds(LogIndex index) const { return index <= last_index(); }
  // REQUIRES: base() <= index, holds(index). The term before the first entry is 0.
  [[nodiscard]] Term term_at(LogIndex index) const;
  // REQUIRES: base() < index, holds(index).
  [[nodiscard]] const Entry& entry(LogIndex index) const;

  // Entries from `first` on, at most `count`. REQUIRES: base() < first <= last_index() + 1.
  [[nodiscard]] std::span<const Entry> slice(LogIndex first, std::size_t count) const;

  // Log matching (Raft, section 5.3): equal term at equal index means equal prefixes. What is gone
  // is committed, and so the same in every leader's log.
  [[nodiscard]] bool matches(LogIndex index, Term term) const {
    return index < base_ || (holds(index) && term_at(index) == term);
  }
  // How many of `entries`, placed after `prev`, are here already. REQUIRES: holds(prev).
  [[nodiscard]] std::size_t count_agreeing(LogIndex prev, std::span<const Entry> entries) const;
  // The newest entry from the base on, not after `index`, whose term is not above `term`; 0 if
  // there is none.
  [[nodiscard]] LogIndex newest_not_above(LogIndex index, Term term) const;
  // Raft, section 5.4.1: the log with the later last term is more up to date; with equal terms the
  // longer one.
  [[nodiscard]] bool is_at_most(LogIndex index, Term term) const {
    return last_term() != term ? last_term() < term : last_index() <= index;
  }

  // Bytes of the entries in (after, upto]. REQUIRES: base() <= after <= upto, holds(upto).
  [[nodiscard]] std::uint64_t bytes_between(LogIndex after, LogIndex upto) const;
  // How many entries after `after`, at most `count`, are within `bytes` together; one at least.
  // REQUIRES: 0 < count, after + count <= last_index().
  [[nodiscard]] std::size_t count_within(LogIndex after, std::size_t count,
                                         std::uint64_t bytes) const;
  [[nodiscard]] std::uint64_t total_bytes() const { return end_ - gone_; }
  // The newest index not after `index` such that what follows it has `bytes` at least; the base if
  // there is none. REQUIRES: base() <= index, holds(index).
  [[nodiscard]] LogIndex oldest_within(LogIndex index, std::uint64_t bytes) const;

  // REQUIRES: entry.term >= last_term().
  void append(Entry entry);
  // Drops `from` and everything after it. REQUIRES: base() < from <= last_index() + 1.
  void truncate_from(LogIndex from);
  // The entries up to `base` go. REQUIRES: base() <= base, holds(base), they are committed.
  void drop_until(LogIndex base);
  // Their memory goes some at a time, with each call of this: millions at once would silence a
  // server for longer than an election timeout.
  void free_some();
  [[nodiscard]] std::size_t unfreed() const { return dropped_.size(); }

  // What was dropped before the base makes no difference.
  friend bool operator==(const Log& a, const Log& b) {
    return a.base_ == b.base_ && a.base_term_ == b.base_term_ && a.entries_ == b.entries_;
  }

 private:
  friend CheckpointAccess;

  [[nodiscard]] std::size_t slot(LogIndex index) const {  // of an entry
    return static_cast<std::size_t>(index.value() - base_.value() - 1);
  }
  // Bytes of all entries up to and including that one, since the base was the first time.
  [[nodiscard]] std::uint64_t end_of(LogIndex index) const {
    if (index == last_index()) return end_;
    return index == base_ ? gone_ : ends_[slot(index)];
  }

  LogIndex base_;
  Term base_term_;
  std::uint64_t gone_ = 0;  // end_of(base_)
  // Of last_index(). Most questions are about that, and among many logs its entry is in no cache.
  Term last_term_;
  std::uint64_t end_ = 0;
  std::vector<Entry> entries_;
  std::vector<std::uint64_t> ends_;
  std::vector<Entry> dropped_;  // and not freed yet
};

[[gnu::always_inline]] inline Term Log::term_at(LogIndex index) const {
  check(base_ <= index && holds(index), "a term is asked of an entry the log holds");
  if (index == last_index()) return last_term_;
  return index == base_ ? base_term_ : entries_[slot(index)].term;
}

[[gnu::always_inline]] inline const Entry& Log::entry(LogIndex index) const {
  check(base_ < index && holds(index), "an entry asked for is in the log");
  return entries_[slot(index)];
}

[[gnu::always_inline]] inline std::span<const Entry> Log::slice(LogIndex first,
                                                                std::size_t count) const {
  check(base_ < first && first <= last_index().next(), "a slice starts in the log");
  const std::size_t start = slot(first);
  return {entries_.data() + start, std::min(count, entries_.size() - start)};
}

[[gnu::always_inline]] inline std::uint64_t Log::bytes_between(LogIndex after,
                                                               LogIndex upto) const {
  check(base_ <= after && after <= upto && holds(upto), "a stretch of the log lies in the log");
  return end_of(upto) - end_of(after);
}

}  // namespace lockstep::raft
