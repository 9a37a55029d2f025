// The states that a search has reached, each with the state that first led to it. States are
// stored and compared in full, so a hash collision never hides one. Any thread may insert.
#pragma once

#include <array>
#include <atomic>
#include <mutex>
#include <optional>
#include <string_view>

#include "sim/search/explore/pages.hpp"
#include "sim/search/explore/tables.hpp"

namespace lockstep::sim::explore {

using StateRef = std::uint32_t;  // a position in the set's memory, in words of 8 bytes
inline constexpr StateRef no_state = 0;

class StateSet {
 public:
  // The part of the set's memory that one thread is filling.
  struct Arena {
    StateRef next = 0;
    std::size_t words_left = 0;
  };

  // For any number of threads.
  StateSet() : StateSet(max_shards) {}
  // With one thread, the set needs no locks.
  explicit StateSet(unsigned threads);

  // Also starts to load the slot that insert() will need.
  [[nodiscard]] std::uint64_t hash(std::string_view bytes) const;
  // Starts to load the stored state that insert() will compare. Call it some time after hash().
  void prefetch_match(std::uint64_t hash) const;
  // Returns no_state if the state is known. Throws std::bad_alloc beyond 32 GiB of states.
  StateRef insert(std::string_view bytes, std::uint64_t hash, StateRef parent, Arena& arena);

  [[nodiscard]] std::string_view bytes(StateRef state) const;
  [[nodiscard]] StateRef parent(StateRef state) const { return StateRef(*record(state) >> 32); }

 private:
  static constexpr std::uint32_t chunk_words = 1 << 18, max_chunks = 1 << 14, max_shards = 256;
  struct Slot {
    std::uint32_t hash = 0;
    StateRef state = no_state;
  };
  // A hash table with linear probing.
  struct alignas(64) Shard {
    std::atomic_flag busy;
    std::size_t count = 0;
    std::size_t size = 0;  // of the slots
    Pages<Slot> slots;
    std::atomic<std::uintptr_t> address = 0, mask = 0;  // of the slots, for prefetching

    void lock();
    void unlock() { busy.clear(std::memory_order_release); }
    void grow();
  };

  [[nodiscard]] std::size_t shard_of(std::uint64_t hash) const { return hash >> shard_shift_; }
  // One word with the parent and the size, followed by the bytes.
  [[nodiscard]] std::uint64_t* record(StateRef state) const {
    return &chunks_[state / chunk_words][state % chunk_words];
  }
  StateRef store(std::string_view bytes, StateRef parent, Arena& arena);

  bool is_shared_;
  std::vector<Shard> shards_;
  int shard_shift_;
  std::vector<Pages<std::uint64_t>> chunks_{max_chunks};
  std::atomic<std::uint32_t> next_chunk_ = 1;  // chunk 0 would contain no_state
};

}  // namespace lockstep::sim::explore
