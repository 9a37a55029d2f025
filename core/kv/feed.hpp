// Feed: the latest changes of a replica's keys, in the order of their revisions, for watches.
//
// The feed has every change of a key above that key's horizon. A horizon rises when the changes
// outgrow their limit, and when a snapshot replaces the store. A range that arrives from another
// group brings its own horizon, and a snapshot's summary lowers the horizons of keys that were
// idle. The feed is not part of the replicated state.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/checkpoint_access.hpp"
#include "core/kv/change_summary.hpp"
#include "core/kv/key_range.hpp"
#include "core/kv/operation.hpp"

namespace lockstep::kv {

// All that happened to a range above its horizon.
struct History {
  kv::Revision horizon;
  std::vector<kv::Change> changes;
  static constexpr std::string_view name = "history";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("horizon", self.horizon);
    visit("changes", self.changes);
  }
  friend bool operator==(const History&, const History&) = default;
};

[[nodiscard]] KeyRange range_of(const Span& span);
[[nodiscard]] std::uint64_t size_of(const Change& change);
// Cuts the changes at `upto` or after about a page, but never within a revision.
void shorten(Followed& followed);
// Adds the changes of further keys. The result ends where the shorter of the two ends.
void merge(Followed& into, Followed other);

class Feed {
 public:
  using Changes = std::deque<Change>;

  explicit Feed(std::uint64_t bytes) : limit_(bytes) {}

  // The revision may be below earlier ones, as that of a transaction across groups can be.
  void add(Change change);
  // What happened up to there is not known.
  void begin_after(Revision revision);
  // For a snapshot that has begun earlier: the newest deletions that fit into `bytes`.
  [[nodiscard]] SavedDeletions deletions(std::uint64_t bytes) const;
  // REQUIRES: the feed has just begun after the snapshot from which both arguments come.
  void summarise(const SavedDeletions& deletions, const Stamps& stamps);
  // Forgets the oldest changes until no more than `bytes` are left.
  void trim(std::uint64_t bytes);
  // Hands each change over, oldest first, and is as a new one then.
  void drain(const auto& take) {
    for (Change& change : changes_) take(std::move(change));
    begin_after({});
  }

  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
  // The highest horizon of any key, or of the keys in a range.
  [[nodiscard]] Revision horizon() const {
    return inherited_.starts.empty() ? horizon_ : highest_horizon({}, horizon_);
  }
  [[nodiscard]] Revision horizon_of(const KeyRange& range) const;
  // Whether a change of these keys after the position may be missing.
  [[nodiscard]] bool is_too_old(const KeyRange& range, Revision position) const;
  [[nodiscard]] bool is_too_old(const Span& span, Revision position) const {
    return position < horizon() && is_too_old(range_of(span), position);
  }
  [[nodiscard]] Changes::const_iterator after(Revision revision) const;
  [[nodiscard]] Changes::const_iterator end() const { return changes_.end(); }
  // Followed, with about a page of changes and never part of a revision, or Refused as too_old.
  // REQUIRES: no change of those keys is still to come at or below `upto`.
  [[nodiscard]] Result follow(const KeyRange& range, Revision position, Revision upto) const;
  [[nodiscard]] Result follow(const Follow& asked, Revision upto) const {
    return follow(range_of(asked.span), asked.after, upto);
  }

  // The newest changes of a range that fit into `bytes`.
  [[nodiscard]] History history_of(const KeyRange& range, std::uint64_t bytes) const;
  // Replaces everything that the feed knows about the range.
  void inherit(const KeyRange& range, const History& history);

  friend bool operator==(const Feed&, const Feed&) = default;

 private:
  friend CheckpointAccess;

  // `own` is the horizon of the keys that have not arrived from another group.
  [[nodiscard]] Revision highest_horizon(const KeyRange& range, Revision own) const;

  Changes changes_;
  Intervals<std::optional<Revision>> inherited_;  // the horizons of ranges that have arrived
  Revision horizon_;                              // of all other keys
  std::uint64_t bytes_ = 0, limit_;
  std::optional<ChangeSummary> summary_;  // up to horizon_; dropped when a change is forgotten
};

}  // namespace lockstep::kv
