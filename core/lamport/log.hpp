// Log: what one node holds: of every stream what was not dropped yet, without a gap, and the
// messages it shows, in the order of their stamps, each message once.
//
// If two entries of one message are shown, the smaller stamp stays: whoever knew of either stamp
// has a clock above the smaller one, so the order still extends happened-before. Which stamp stays
// depends on nothing else, so that equal sets of entries make equal orders.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "core/lamport/stamp.hpp"

namespace lockstep::lamport {

class Log {
 public:
  // What an entry counts for beside its text.
  static constexpr std::uint64_t entry_bytes = 64;

  // With empty streams 1..members; others come with their first entries.
  explicit Log(std::uint32_t members = 0);

  // Of one stream; accepted, the part of that which is durable, and the part of that which is gone.
  [[nodiscard]] Number last(NodeId node) const {
    const Stream* const stream = streams_.find(node);
    return stream == nullptr ? Number() : stream->last();
  }
  [[nodiscard]] Number durable(NodeId node) const { return count_of(durable_, node); }
  [[nodiscard]] Number dropped(NodeId node) const {
    const Stream* const stream = streams_.find(node);
    return stream == nullptr ? Number() : stream->dropped;
  }
  // The same of all streams.
  [[nodiscard]] Counts accepted() const;
  [[nodiscard]] const Counts& durable() const { return durable_; }
  [[nodiscard]] Counts dropped() const;
  [[nodiscard]] std::vector<Number> lasts() const;  // in the order of the streams
  // REQUIRES: dropped(node) < number <= last(node).
  [[nodiscard]] const Entry& at(NodeId node, Number number) const {
    const Stream& stream = *streams_.find(node);
    return stream.entries[number.value() - stream.dropped.value() - 1];
  }
  [[nodiscard]] std::size_t size() const;                       // entries accepted and not dropped
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }  // of those
  [[nodiscard]] const Entry* oldest() const;  // of those, by stamp; null: there is none
  [[nodiscard]] Stamp highest() const { return highest_; }  // accepted

  // Where a message stands: the smallest stamp that is shown, else one that was accepted.
  struct Place {
    Stamp stamp;
    Number number;
    bool shown = false;
    friend bool operator==(const Place&, const Place&) = default;
  };
  [[nodiscard]] const Place* find(const Origin& origin) const;

  // REQUIRES: the next one of its node: numbered last + 1, with a later stamp than that.
  void accept(Entry entry);
  // REQUIRES: durable(node) < number <= last(node).
  void settle(NodeId node, Number number) { durable_[node] = number; }
  // Entries up to this one are gone, or will never come; they count as durable.
  void drop(NodeId node, Number upto);

  // What showing an entry did: the stamp that is shown, and the one that is not, if there are two.
  struct Outcome {
    Stamp kept;
    std::optional<Stamp> dropped;
  };
  // REQUIRES: durable, and shown once.
  Outcome show(NodeId node, Number number);
  // Undoes show(), and returns whether the entry was shown. REQUIRES: as for at().
  bool hide(NodeId node, Number number);
  // By stamp; the number among those of the stamp's node.
  [[nodiscard]] const std::map<Stamp, Number>& order() const { return order_; }

  // The latest stamp of a message that retention has dropped, here or before it got here.
  [[nodiscard]] Stamp horizon() const { return horizon_; }
  void raise_horizon(Stamp stamp) { horizon_ = std::max(horizon_, stamp); }
  // Whether a reader that has reached this stamp has lost messages to retention.
  [[nodiscard]] bool has_dropped_after(Stamp stamp) const;
  // The latest stamp that is shown, or was before it was dropped.
  [[nodiscard]] Stamp last_shown() const {
    return order_.empty() ? horizon_ : std::max(horizon_, order_.rbegin()->first);
  }

  friend bool operator==(const Log&, const Log&) = default;

 private:
  struct Stream {
    Number dropped;
    std::deque<Entry> entries;  // numbered on from there
    [[nodiscard]] Number last() const { return Number(dropped.value() + entries.size()); }
    friend bool operator==(const Stream&, const Stream&) = default;
  };

  FlatMap<NodeId, Stream> streams_;
  Counts durable_;
  std::uint64_t bytes_ = 0;
  std::map<Origin, Place> places_;
  std::map<Stamp, Number> order_;
  Stamp highest_;
  Stamp horizon_;
};

}  // namespace lockstep::lamport
