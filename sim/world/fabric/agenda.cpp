#include "sim/world/fabric/agenda.hpp"

#include <algorithm>
#include <cstring>

namespace lockstep::sim {
namespace {

constexpr std::size_t heap_arity = 4;
// An event goes into the heap if it is further ahead, or if it would overtake more events.
constexpr Duration sorted_horizon = milliseconds(20);
constexpr std::size_t most_overtaken = 32;

}  // namespace

void Agenda::add(Instant at, Slot slot) {
  if (first_ == 0 || end_ == sorted_.size()) [[unlikely]]
    return make_room_and_add(at, slot);
  if (empty() || at < next().at) {
    sorted_[--first_] = {at, order_++, slot};
    return;
  }
  if (at - now_ > sorted_horizon ||
      (end_ - first_ > most_overtaken && at < sorted_[end_ - most_overtaken].at))
    return push_heap(at, slot);
  Due* hole = &sorted_[end_++];
  for (; at < hole[-1].at; --hole) *hole = hole[-1];
  *hole = {at, order_++, slot};
}

std::vector<Agenda::Due> Agenda::pending() const {
  std::vector<Due> all = heap_;
  all.insert(all.end(), sorted_.data() + first_, sorted_.data() + end_);
  return all;
}

[[gnu::noinline]] void Agenda::make_room_and_add(Instant at, Slot slot) {
  const std::size_t count = end_ - first_, margin = count / 4 + 8;
  sorted_.resize(std::max(sorted_.size(), 2 * count + 128));
  std::memmove(sorted_.data() + margin, sorted_.data() + first_, count * sizeof(Due));
  first_ = margin;
  end_ = margin + count;
  add(at, slot);
}

[[gnu::noinline]] void Agenda::push_heap(Instant at, Slot slot) {
  std::size_t hole = heap_.size();
  heap_.emplace_back();
  while (hole > 0) {
    const std::size_t parent = (hole - 1) / heap_arity;
    if (heap_[parent].at <= at) break;
    heap_[hole] = heap_[parent];
    hole = parent;
  }
  heap_[hole] = {at, order_++, slot};
}

// Moves the top of the heap into the place that pop() has vacated.
void Agenda::promote_from_heap() {
  sorted_[--first_] = heap_.front();
  const Due last = heap_.back();
  const std::size_t size = heap_.size() - 1;
  std::size_t hole = 0;
  for (std::size_t first = 1; first < size; first = hole * heap_arity + 1) {
    const std::size_t end = std::min(first + heap_arity, size);
    std::size_t least = first;
    for (std::size_t child = first + 1; child < end; ++child) {
      if (before(heap_[child], heap_[least])) least = child;
    }
    if (!before(heap_[least], last)) break;
    heap_[hole] = heap_[least];
    hole = least;
  }
  heap_[hole] = last;
  heap_.pop_back();
}

}  // namespace lockstep::sim
