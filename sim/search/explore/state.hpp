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

}  // namespace lockstep::sim::explore
