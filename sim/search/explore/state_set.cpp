#include "sim/search/explore/state_set.hpp"

#include <algorithm>
#include <cstring>
#include <thread>

namespace lockstep::sim::explore {

void StateSet::Shard::lock() {
  while (busy.test_and_set(std::memory_order_acquire)) std::this_thread::yield();
}

void StateSet::Shard::grow() {
  std::vector<Slot> larger(std::max<std::size_t>(16, 2 * slots.size()));
  const std::size_t last = larger.size() - 1;
  for (const Slot& slot : slots) {
    if (slot.state == no_state) continue;
    std::size_t i = slot.hash & last;
    while (larger[i].state != no_state) i = (i + 1) & last;
    larger[i] = slot;
  }
  slots = std::move(larger);
  address = reinterpret_cast<std::uintptr_t>(slots.data());
  mask = last;
}

std::uint64_t StateSet::hash(std::string_view bytes) const {
  const std::uint64_t value = std::hash<std::string_view>()(bytes);
  const Shard& shard = shards_[value >> 56];
  __builtin_prefetch(reinterpret_cast<void*>(shard.address + (value & shard.mask) * sizeof(Slot)));
  return value;
}

StateRef StateSet::insert(std::string_view state, std::uint64_t hash, StateRef parent,
                          Arena& arena) {
  Shard& shard = shards_[hash >> 56];
  const std::lock_guard lock(shard);
  if (4 * shard.count >= 3 * shard.slots.size()) shard.grow();
  const auto low = static_cast<std::uint32_t>(hash);
  const std::size_t last = shard.slots.size() - 1;
  std::size_t i = low & last;
  for (; shard.slots[i].state != no_state; i = (i + 1) & last) {
    if (shard.slots[i].hash == low && bytes(shard.slots[i].state) == state) return no_state;
  }
  shard.slots[i] = {low, store(state, parent, arena)};
  ++shard.count;
  return shard.slots[i].state;
}

StateRef StateSet::store(std::string_view state, StateRef parent, Arena& arena) {
  const std::size_t words = 1 + (state.size() + 7) / 8;
  if (words > arena.words_left) {
    const std::uint32_t chunk = next_chunk_++;
    if (chunk >= max_chunks || words > chunk_words) throw std::bad_alloc();
    chunks_[chunk] = std::make_unique_for_overwrite<std::uint64_t[]>(chunk_words);
    arena = {chunk * chunk_words, chunk_words};
  }
  std::uint64_t* const stored = record(arena.next);
  stored[0] = pair_key(parent, static_cast<Id>(state.size()));
  std::memcpy(stored + 1, state.data(), state.size());
  arena.words_left -= words;
  return std::exchange(arena.next, arena.next + static_cast<StateRef>(words));
}

std::string_view StateSet::bytes(StateRef state) const {
  const std::uint64_t* const stored = record(state);
  return {reinterpret_cast<const char*>(stored + 1), static_cast<std::uint32_t>(*stored)};
}

}  // namespace lockstep::sim::explore
