// Agenda: the event queue, ordered by time and then by order of insertion. The slot identifies the
// event.
//
// Most events are messages and disk syncs, which are due soon and are added almost in order. They
// go into a sorted array. All other events, such as timers, go into a 4-ary heap. The split affects
// only the speed, never the order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/base/check.hpp"
#include "core/base/time.hpp"

namespace lockstep::sim {

using Slot = std::uint32_t;

class Agenda {
 public:
  struct Due {
    Instant at;
    std::uint64_t order = 0;
    Slot slot = 0;
  };

  [[nodiscard]] bool empty() const { return first_ == end_; }
  [[nodiscard]] std::size_t size() const { return end_ - first_ + heap_.size(); }
  [[nodiscard]] const Due& next() const { return sorted_[first_]; }
  // The order that what is added next will have.
  [[nodiscard]] std::uint64_t next_order() const { return order_; }

  void add(Instant at, Slot slot);
  // All events, in no particular order.
  [[nodiscard]] std::vector<Due> pending() const;

  [[gnu::always_inline]] Due pop() {
    check(!empty(), "something is on the agenda");
    // Field by field: a wider load would have to wait for the stores of a recent add().
    const Due due{next().at, next().order, next().slot};
    ++first_;
    now_ = due.at;
    if (!heap_.empty() && (first_ == end_ || before(heap_.front(), next()))) promote_from_heap();
    return due;
  }

 private:
  static bool before(const Due& a, const Due& b) {
    return a.at != b.at ? a.at < b.at : a.order < b.order;
  }
  void make_room_and_add(Instant at, Slot slot);
  void push_heap(Instant at, Slot slot);
  void promote_from_heap();

  std::vector<Due> sorted_;  // in use from first_ to end_; always holds the next event
  std::size_t first_ = 0, end_ = 0;
  std::vector<Due> heap_;
  std::uint64_t order_ = 0;
  Instant now_;  // of the latest pop()
};

}  // namespace lockstep::sim
