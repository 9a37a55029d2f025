// Containers for the values that a search numbers and remembers.
#pragma once

#include <cstdint>
#include <memory>
#include <new>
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

// One thread's direct-mapped cache in front of a table that needs a lock.
template <class T>
class Cache {
 public:
  const T& get(std::uint64_t key, const auto& compute) {
    Entry& entry = entries_[key * 0x9E3779B97F4A7C15u >> (64 - bits)];
    if (entry.value == nullptr || entry.key != key) [[unlikely]]
      entry = {key, compute()};
    return *entry.value;
  }

 private:
  static constexpr int bits = 17;
  struct Entry {
    std::uint64_t key = 0;
    const T* value = nullptr;
  };
  std::vector<Entry> entries_{std::size_t{1} << bits};
};

}  // namespace lockstep::sim::explore
