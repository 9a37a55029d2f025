// Dependencies: which transaction must come before which, and a cycle among them if there is one.
//
// Real time is in it from the start, as a chain of the committed transactions' answers: each leads
// to the next answer and to what was sent before that one, which takes two edges a transaction
// where "answered before sent" has one for each pair.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/protocols/store/check/journal.hpp"

namespace lockstep::sim::store {

// The later one overwrites what the earlier wrote, reads what it wrote, overwrites what it read.
enum class Dependency : std::uint8_t { ww, wr, rw, real_time };

class Dependencies {
 public:
  // They outlive it, and are known by their places.
  explicit Dependencies(std::span<const Call* const> calls);

  // Nothing where both are the same.
  void add(std::size_t earlier, std::size_t later, Dependency why);
  [[nodiscard]] std::uint64_t added() const { return added_; }

  struct Cycle {
    std::string text;  // "A -rw-> B -real time-> A"
    Instant at;        // when the last of them was sent
  };
  [[nodiscard]] std::optional<Cycle> cycle() const;

 private:
  struct Edge {
    std::size_t to;
    Dependency why;
  };

  [[nodiscard]] std::optional<std::size_t> call_on_a_cycle() const;

  std::span<const Call* const> calls_;
  std::vector<std::vector<Edge>> edges_;  // from the calls, and behind them from the answers
  std::uint64_t added_ = 0;
};

}  // namespace lockstep::sim::store
