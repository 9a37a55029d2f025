// Outbox: the frames of one queue, in order, in one piece of memory.
//
// Bounded: what goes above the bound pushes the oldest out. Nothing is allocated for a message but
// what the buffer grows by.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace lockstep::net {

class Outbox {
 public:
  explicit Outbox(std::size_t bound) : bound_(bound) {}

  // Returns how many messages it cost, this one included where it is above the bound by itself.
  std::size_t push(std::string_view message);

  // Moves frames from the front to the end of `out`: at least one, and otherwise no more than
  // `about` bytes. The memory of an empty `out` may be used again. Returns how many.
  std::size_t take(std::string& out, std::size_t about);

  void clear() { frames_.clear(), begin_ = count_ = 0; }

  [[nodiscard]] bool empty() const { return begin_ == frames_.size(); }
  [[nodiscard]] std::size_t bytes() const { return frames_.size() - begin_; }
  [[nodiscard]] std::size_t front_size() const;  // of the oldest frame; REQUIRES: !empty()

 private:
  void tidy();

  std::size_t bound_;
  std::string frames_;
  std::size_t begin_ = 0;  // of the oldest frame
  std::size_t count_ = 0;
};

}  // namespace lockstep::net
