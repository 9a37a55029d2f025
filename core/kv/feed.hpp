// Feed: the latest changes of a server's store, for those who watch.
//
// Promises every change above its horizon, in the order of the log. It is no part of the
// replicated state: the horizon rises when the changes outgrow their bytes, and to a snapshot that
// replaces the store.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>

#include "core/kv/operation.hpp"

namespace lockstep::kv {

class Feed {
 public:
  using Changes = std::deque<Change>;

  explicit Feed(std::uint64_t bytes) : limit_(bytes) {}

  // REQUIRES: revisions do not fall.
  void add(Change change);
  // What happened up to there is not known.
  void begin_after(Revision revision);
  // Hands each change over, oldest first, and is as a new one then.
  void drain(const auto& take) {
    for (Change& change : changes_) take(std::move(change));
    begin_after({});
  }

  [[nodiscard]] Revision horizon() const { return horizon_; }
  [[nodiscard]] Changes::const_iterator after(Revision revision) const;
  [[nodiscard]] Changes::const_iterator end() const { return changes_.end(); }
  // About a page of them, and never a part of a revision. `applied`: how far the store is.
  [[nodiscard]] Result follow(const Follow& asked, Revision applied) const;

  friend bool operator==(const Feed&, const Feed&) = default;

 private:
  Changes changes_;
  Revision horizon_;
  std::uint64_t bytes_ = 0, limit_;
};

}  // namespace lockstep::kv
