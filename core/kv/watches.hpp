// Watches: who follows which keys at one server, and how far each was told.
//
// Promises each watch every change of its span after its revision, once and in order, or the word
// that it is too old. A watch is a place in the feed and holds no changes, so one that is not read
// costs nothing. A change costs a look-up for each length of prefix that is watched.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/kv/feed.hpp"

namespace lockstep::kv {

using WatchId = Strong<struct WatchIdTag>;

class Watches {
 public:
  // It is due: next() is to be asked until it has nothing. REQUIRES: the id is not there.
  void add(WatchId id, Span span, Revision after);
  // REQUIRES, here and below: it is there.
  void remove(WatchId id);
  [[nodiscard]] std::size_t size() const { return watches_.size(); }
  // Up to which it has been told everything.
  [[nodiscard]] Revision position(WatchId id) const;

  // The store has got this far. Those that become due.
  [[nodiscard]] std::vector<WatchId> notice(const Feed& feed, Revision applied);

  enum class Next : std::uint8_t { changes, nothing, too_old };
  // `changes`: its own of the next revision that has any; valid until the feed changes.
  [[nodiscard]] Next next(WatchId id, const Feed& feed, std::vector<const Change*>& changes);

  friend bool operator==(const Watches&, const Watches&) = default;

 private:
  struct Watch {
    Span span;
    Revision after;
    bool is_due = true;  // otherwise nothing of its own lies between `after` and noticed_
    friend bool operator==(const Watch&, const Watch&) = default;
  };
  // Those of one span.
  struct Group {
    std::size_t size = 0;
    std::set<WatchId> idle;
    friend bool operator==(const Group&, const Group&) = default;
  };
  using Groups = std::map<std::string, Group, std::less<>>;

  [[nodiscard]] Groups& groups_for(const Span& span) { return span.is_prefix ? prefixes_ : keys_; }
  void wake(Group& group, Revision quiet_upto, std::vector<WatchId>& due);

  std::map<WatchId, Watch> watches_;
  Groups keys_, prefixes_;
  std::map<std::size_t, std::size_t> lengths_;  // how many watches have a prefix of each
  Revision noticed_;
};

}  // namespace lockstep::kv
