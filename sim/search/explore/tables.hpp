// Containers for the values that a search numbers and remembers.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <memory>
#include <new>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace lockstep::sim::explore {

using Id = std::uint32_t;

[[nodiscard]] constexpr std::uint64_t pair_key(Id first, Id second) {
  return std::uint64_t{first} << 32 | second;
}

// Values by number. Nothing ever moves, so other threads may read while one thread adds.
template <class T>
class Numbered {
 public:
  T& add() {
    if (size_ == chunk_size * max_chunks) throw std::bad_alloc();
    if (size_ % chunk_size == 0) chunks_[size_ / chunk_size] = std::make_unique<T[]>(chunk_size);
    return (*this)[size_++];
  }
  [[nodiscard]] T& operator[](Id id) const { return chunks_[id / chunk_size][id % chunk_size]; }
  [[nodiscard]] Id size() const { return size_; }

 private:
  static constexpr Id chunk_size = 1 << 11, max_chunks = 1 << 16;
  std::vector<std::unique_ptr<T[]>> chunks_{max_chunks};
  Id size_ = 0;
};

// Gives equal strings the same number, from 0.
class Interned {
 public:
  Id number(std::string text) {
    const auto [entry, added] = numbers_.try_emplace(std::move(text), Id(texts_.size()));
    if (added) texts_.push_back(&entry->first);
    return entry->second;
  }
  [[nodiscard]] const std::string& operator[](Id id) const { return *texts_[id]; }
  [[nodiscard]] Id size() const { return Id(texts_.size()); }

 private:
  std::unordered_map<std::string, Id> numbers_;
  std::vector<const std::string*> texts_;
};

// Gives equal rows of numbers the same number, from 0. All rows have the same length.
class InternedRows {
 public:
  Id number(std::span<const Id> row) {
    width_ = row.size();
    if (2 * std::size_t{size_} >= slots_.size()) grow();
    Id& slot = slot_of(row);
    if (slot != none) return slot;
    rows_.insert(rows_.end(), row.begin(), row.end());
    return slot = size_++;
  }
  // Valid until the next call of number().
  [[nodiscard]] std::span<const Id> operator[](Id id) const {
    return {&rows_[id * width_], width_};
  }

 private:
  static constexpr Id none = UINT32_MAX;

  static std::size_t hash_of(std::span<const Id> row) {
    std::uint64_t hash = 0;
    for (const Id id : row) hash = (hash + id + 1) * 0x9E3779B97F4A7C15u;
    return hash >> 32;
  }
  Id& slot_of(std::span<const Id> row) {
    for (std::size_t i = hash_of(row);; ++i) {
      Id& slot = slots_[i & (slots_.size() - 1)];
      if (slot == none || std::equal(row.begin(), row.end(), (*this)[slot].begin())) return slot;
    }
  }
  void grow() {
    slots_ = std::vector<Id>(std::max<std::size_t>(16, 2 * slots_.size()), none);
    for (Id id = 0; id < size_; ++id) slot_of((*this)[id]) = id;
  }

  std::vector<Id> rows_, slots_;
  std::size_t width_ = 0;
  Id size_ = 0;
};

// One thread's cache in front of a table that needs a lock. It starts small, so that it stays in
// the processor's caches, and is emptied whenever it fills up at its largest size.
template <class T>
class Cache {
 public:
  const T& get(std::uint64_t key, const auto& compute) {
    if (const T* const known = find(key)) [[likely]]
      return *known;
    const T& value = *compute();
    put(key, value);
    return value;
  }
  [[nodiscard]] const T* find(std::uint64_t key) const { return entries_[place_of(key)].value; }
  void prefetch(std::uint64_t key) const { __builtin_prefetch(&entries_[home_of(key)]); }
  // REQUIRES: the cache does not have the key.
  [[gnu::noinline]] void put(std::uint64_t key, const T& value) {
    if (2 * count_ >= entries_.size()) make_room();
    entries_[place_of(key)] = {key, &value};
    ++count_;
  }

 private:
  static constexpr std::size_t min_size = 1 << 8, max_size = 1 << 18;
  struct Entry {
    std::uint64_t key = 0;
    const T* value = nullptr;
  };

  [[nodiscard]] std::size_t home_of(std::uint64_t key) const {
    return key * 0x9E3779B97F4A7C15u >> shift_;
  }
  [[nodiscard]] std::size_t place_of(std::uint64_t key) const {
    std::size_t i = home_of(key);
    while (entries_[i].key != key && entries_[i].value != nullptr)
      i = (i + 1) & (entries_.size() - 1);
    return i;
  }
  void make_room() {
    if (entries_.size() == max_size) {
      std::ranges::fill(entries_, Entry());
      count_ = 0;
      return;
    }
    const auto old = std::exchange(entries_, std::vector<Entry>(4 * entries_.size()));
    shift_ -= 2;
    for (const Entry& entry : old) {
      if (entry.value != nullptr) entries_[place_of(entry.key)] = entry;
    }
  }

  std::vector<Entry> entries_{min_size};
  std::size_t count_ = 0;
  int shift_ = 64 - std::countr_zero(min_size);
};

}  // namespace lockstep::sim::explore
