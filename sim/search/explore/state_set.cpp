#include "sim/search/explore/state_set.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <thread>

namespace lockstep::sim::explore {
namespace {

// A small search touches only a part of its first chunks, and huge pages would waste the rest.
constexpr std::uint32_t small_chunks = 4;

std::uint64_t word_at(const char* bytes) {
  std::uint64_t word = 0;
  std::memcpy(&word, bytes, sizeof word);
  return word;
}

std::uint64_t mixed(std::uint64_t hash, std::uint64_t word) {
  hash = (hash ^ word) * 0x9E3779B97F4A7C15u;
  return hash ^ hash >> 32;
}

std::uint64_t hash_of_bytes(std::string_view bytes) {
  std::uint64_t hash = bytes.size() * 0xBF58476D1CE4E5B9u, last = 0;
  if (bytes.size() < 8) {
    for (const char byte : bytes) last = last << 8 | static_cast<std::uint8_t>(byte);
  } else {
    for (std::size_t i = 0; i + 8 < bytes.size(); i += 8) hash = mixed(hash, word_at(&bytes[i]));
    last = word_at(&bytes[bytes.size() - 8]);
  }
  return mixed(mixed(hash, last), 0);
}

// A call of memcmp takes longer for a few words.
bool are_equal(std::string_view a, std::string_view b) {
  if (a.size() != b.size() || a.size() < 8) return a == b;
  std::uint64_t difference = word_at(&a[a.size() - 8]) ^ word_at(&b[a.size() - 8]);
  for (std::size_t i = 0; i + 8 < a.size(); i += 8) difference |= word_at(&a[i]) ^ word_at(&b[i]);
  return difference == 0;
}

}  // namespace

// Few shards reach the size of a huge page sooner. Many shards keep threads apart.
StateSet::StateSet(unsigned threads)
    : is_shared_(threads > 1),
      shards_(is_shared_ ? std::bit_ceil(std::min(16 * threads, max_shards)) : 4),
      shard_shift_(64 - std::countr_zero(shards_.size())) {}

void StateSet::Shard::lock() {
  while (busy.test_and_set(std::memory_order_acquire)) std::this_thread::yield();
}

[[gnu::noinline]] void StateSet::Shard::grow() {
  const std::size_t last = std::max<std::size_t>(512, 2 * size) - 1;
  Pages<Slot> larger = make_pages<Slot>(last + 1, true);
  // A page that is read before it is written would be faulted in twice.
  std::fill_n(larger.get(), last + 1, Slot());
  for (const Slot& slot : std::span(slots.get(), size)) {
    if (slot.state == no_state) continue;
    std::size_t i = slot.hash & last;
    while (larger[i].state != no_state) i = (i + 1) & last;
    larger[i] = slot;
  }
  slots = std::move(larger);
  size = last + 1;
  address = reinterpret_cast<std::uintptr_t>(slots.get());
  mask = last;
}

std::uint64_t StateSet::hash(std::string_view bytes) const {
  const std::uint64_t value = hash_of_bytes(bytes);
  const Shard& shard = shards_[shard_of(value)];
  __builtin_prefetch(reinterpret_cast<void*>(shard.address + (value & shard.mask) * sizeof(Slot)));
  return value;
}

void StateSet::prefetch_match(std::uint64_t hash) const {
  if (is_shared_) return;  // another thread may be replacing the slots
  const Shard& shard = shards_[shard_of(hash)];
  if (shard.size == 0) return;
  const std::size_t last = shard.size - 1;
  for (std::size_t i = hash & last; shard.slots[i].state != no_state; i = (i + 1) & last) {
    if (shard.slots[i].hash != static_cast<std::uint32_t>(hash)) continue;
    const std::uint64_t* const stored = record(shard.slots[i].state);
    __builtin_prefetch(stored);
    return __builtin_prefetch(reinterpret_cast<const char*>(stored) + 31);
  }
}

StateRef StateSet::insert(std::string_view state, std::uint64_t hash, StateRef parent,
                          Arena& arena) {
  Shard& shard = shards_[shard_of(hash)];
  std::unique_lock lock(shard, std::defer_lock);
  if (is_shared_) lock.lock();
  if (4 * shard.count >= 3 * shard.size) shard.grow();
  const auto low = static_cast<std::uint32_t>(hash);
  const std::size_t last = shard.size - 1;
  std::size_t i = low & last;
  for (; shard.slots[i].state != no_state; i = (i + 1) & last) {
    if (shard.slots[i].hash == low && are_equal(bytes(shard.slots[i].state), state))
      return no_state;
  }
  shard.slots[i] = {low, store(state, parent, arena)};
  ++shard.count;
  return shard.slots[i].state;
}

[[gnu::noinline]] StateRef StateSet::store(std::string_view state, StateRef parent, Arena& arena) {
  const std::size_t words = 1 + (state.size() + 7) / 8;
  if (words > arena.words_left) {
    const std::uint32_t chunk = next_chunk_++;
    if (chunk >= max_chunks || words > chunk_words) throw std::bad_alloc();
    chunks_[chunk] = make_pages<std::uint64_t>(chunk_words, chunk > small_chunks);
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
