// Usage: whose records lie where in a log, in stretches of some size, and how much of its oldest
// part is worth clearing (after Rosenblum and Ousterhout's cleaner, 1992, but oldest first).
//
// A stretch counts as needed by a machine with all its bytes there while any of them is.
#pragma once

#include <cstdint>
#include <deque>

#include "net/storage/format_2.hpp"

namespace lockstep::net::storage {

class Usage {
 public:
  using Firsts = FlatMap<MachineId, std::uint64_t>;  // as in Needed; 1 where it lacks a machine
  struct Stretch {
    struct Share {
      std::uint64_t highest = 0, bytes = 0;  // of its own numbers
    };
    std::uint64_t first = 0, end = 0;  // numbers in the log
    std::uint64_t position = 0, bytes = 0;
    FlatMap<MachineId, Share> shares;
    [[nodiscard]] std::uint64_t needed_bytes(const Firsts& firsts) const;
  };

  Usage(std::uint64_t stretch_bytes, std::uint64_t position)
      : stretch_bytes_(stretch_bytes), position_(position) {}

  void add(const RecordIndex::Frame& frame);  // the next one
  void close() { closed_ = true; }            // the next one begins a stretch
  void pop();                                 // the oldest stretch
  [[nodiscard]] const std::deque<Stretch>& stretches() const { return stretches_; }
  [[nodiscard]] std::uint64_t bytes_of(MachineId machine) const;
  [[nodiscard]] std::uint64_t bytes_beside(MachineId machine) const;  // of all other machines

  // Up to where clearing gains most, if freeing a byte is worth copying `worth`; end 0: nowhere.
  struct Plan {
    std::uint64_t end = 0, copied_bytes = 0;
  };
  [[nodiscard]] Plan plan(const Firsts& firsts, std::int64_t worth) const;

 private:
  std::uint64_t stretch_bytes_, position_;
  bool closed_ = false;
  std::deque<Stretch> stretches_;
  FlatMap<MachineId, std::uint64_t> bytes_;
};

}  // namespace lockstep::net::storage
