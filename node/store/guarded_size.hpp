// GuardedSize: what the election's guarded values count for in the memory budget.
//
// The store does not add them up, so this class counts them again and again, a part at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "core/kv/guarded.hpp"
#include "core/kv/stamps.hpp"

namespace lockstep::node {

class GuardedSize {
 public:
  [[nodiscard]] std::uint64_t bytes() const { return std::max(total_, counted_); }

  // A write through this member counts at once. If it fails, the next count corrects that.
  void change(const std::string& key, std::uint64_t before, std::uint64_t after) {
    total_ = total_ - std::min(total_, before) + after;
    if (key < next_) counted_ = counted_ - std::min(counted_, before) + after;
  }

  // Takes a few milliseconds at most.
  void count_more(const kv::GuardedValues& values) {
    const std::uint64_t enough = counted_ + (std::uint64_t{16} << 20);
    for (int keys = 0; keys < 8192 && counted_ < enough; ++keys) {
      const auto found = values.first_from(next_);
      if (!found) {
        total_ = std::exchange(counted_, 0);
        return next_.clear();
      }
      counted_ += kv::weight_of(found->key, found->kept.value->size());
      next_ = found->key + '\0';
    }
  }

 private:
  std::uint64_t total_ = 0;
  std::uint64_t counted_ = 0;  // of the keys before next_
  std::string next_;
};

}  // namespace lockstep::node
