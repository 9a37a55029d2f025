// A state of the whole cluster, as numbers.
#pragma once

#include <array>
#include <string_view>

#include "sim/search/explore/tables.hpp"

namespace lockstep::sim::explore {

struct State {
  // What the path has used so far. `requests` has one bit for each request.
  enum Counter : std::uint8_t { requests, proposals, losses, duplicates, crashes, wipes, restarts };

  Id checker = 0;
  std::array<std::uint32_t, restarts + 1> used{};
  std::vector<Id> nodes;
  // Inputs in flight, sorted. On a FIFO network they are sorted by link, the oldest first.
  std::vector<Id> messages;

  friend bool operator==(const State&, const State&) = default;

  // Appends about one or two bytes for each number.
  void pack(std::string& out) const;
  // REQUIRES: `nodes` has the right size.
  void unpack(std::string_view bytes);
};

// Where a successor may differ from its parent, apart from the checker and the counters.
struct Change {
  std::uint32_t node = 0;
  bool messages = false;
};

// Packs the successors of one state, by copying the bytes of the parts that have not changed.
class SuccessorPacker {
 public:
  // Unpacks `bytes` into `parent`.
  void begin(std::string_view bytes, State& parent);
  // Writes what next.pack() would append, and returns the end. REQUIRES: room(next) bytes at `out`.
  char* pack(const State& next, Change change, char* out) const;
  [[nodiscard]] static std::size_t room(const State& state) {
    return 5 * (2 + state.used.size() + state.nodes.size() + state.messages.size()) + block;
  }

 private:
  static constexpr std::size_t block = 16;  // a copy goes up to this far beyond its end
  char* copy(std::size_t from, std::size_t to, char* out) const;

  std::vector<char> bytes_;
  std::vector<std::uint32_t> starts_;  // of each node, and then of the messages
  std::size_t size_ = 0;
};

}  // namespace lockstep::sim::explore
