// Pool: things waiting on the agenda, by slot. Addresses are stable while a slot is held; freed
// slots are used again, the newest first, so a long run touches little memory.
#pragma once

#include <cstddef>
#include <memory>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/world/fabric/agenda.hpp"

namespace lockstep::sim {

// Becomes what `make` returns where that is to lie: each move of nested variants costs two visits.
template <class Make>
struct MadeInPlace {
  explicit MadeInPlace(Make how) : make(how) {}
  operator std::invoke_result_t<Make>() const { return make(); }
  Make make;
};

// Not constexpr: g++ zeroes the whole of a variant that is constructed from constants.
inline std::in_place_index_t<0> first_alternative() { return std::in_place_index<0>; }

template <class T>
class Pool {
 public:
  [[nodiscard]] Slot take() {
    if (left_ == 0) [[unlikely]]
      grow();
    return free_[--left_];
  }
  [[nodiscard]] T& operator[](Slot slot) { return chunks_[slot / chunk][slot % chunk]; }
  void release(Slot slot) { free_[left_++] = slot; }
  // The slots that are taken.
  [[nodiscard, gnu::cold]] std::vector<Slot> held() const {
    std::vector<char> is_free(free_.size());
    for (std::size_t i = 0; i < left_; ++i) is_free[free_[i]] = 1;
    std::vector<Slot> slots;
    for (Slot slot = 0; slot < is_free.size(); ++slot) {
      if (is_free[slot] == 0) slots.push_back(slot);
    }
    return slots;
  }

 private:
  [[gnu::noinline]] void grow() {
    chunks_.push_back(std::make_unique<T[]>(chunk));
    free_.resize(chunks_.size() * chunk);
    for (; left_ < chunk; ++left_) free_[left_] = static_cast<Slot>(free_.size() - 1 - left_);
  }

  static constexpr std::size_t chunk = 128;
  std::vector<std::unique_ptr<T[]>> chunks_;
  std::vector<Slot> free_;  // has room for all, so that a release never allocates
  std::size_t left_ = 0;    // so many of them are free
};

}  // namespace lockstep::sim
