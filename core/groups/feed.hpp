// Feed: the latest changes of one replica's keys, in the order of their revisions. No part of the
// replicated state.
//
// Unlike a kv::Feed it takes changes out of order, as transactions over groups and ranges that
// arrive bring them, and it has a horizon for each range.
#pragma once

#include <cstdint>
#include <deque>
#include <string_view>
#include <vector>

#include "core/groups/keys.hpp"
#include "core/kv/feed.hpp"

namespace lockstep::groups {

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

[[nodiscard]] std::uint64_t size_of(const kv::Change& change);
// To about a page, and never within a revision.
void shorten(kv::Followed& followed);

class Feed {
 public:
  explicit Feed(std::uint64_t bytes) : limit_(bytes) {}

  // For a store to write one entry's changes to. take_in() says what a deletion among them was.
  [[nodiscard]] kv::Feed* inlet() { return &inlet_; }
  void take_in(kv::Happened deletion = kv::Happened::erase);
  // What happened up to there is not known.
  void begin_after(kv::Revision revision);

  // Followed, or Refused as too_old.
  [[nodiscard]] kv::Result follow(const KeyRange& range, kv::Revision after,
                                  kv::Revision upto) const;
  // The newest, of so many bytes at most.
  [[nodiscard]] History history_of(const KeyRange& range, std::uint64_t bytes) const;
  // In place of what it had of the range.
  void inherit(const KeyRange& range, const History& history);

  friend bool operator==(const Feed&, const Feed&) = default;

 private:
  [[nodiscard]] kv::Revision horizon_of(const KeyRange& range) const;
  void forget_oldest();

  kv::Feed inlet_{~std::uint64_t{0}};
  std::deque<kv::Change> changes_;
  kv::Revision newest_;  // none of them is above it
  Intervals<kv::Revision> horizons_;
  std::uint64_t bytes_ = 0, limit_;
};

}  // namespace lockstep::groups
