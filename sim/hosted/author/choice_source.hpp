// Lets a state machine make choices of which `lockstep explore` tries every option.
#pragma once

#include <iterator>

#include "sim/hosted/choices.hpp"

namespace lockstep {

// Outside of a search, each choice is uniformly random and follows from the seed.
class ChoiceSource {
 public:
  explicit ChoiceSource(std::uint64_t seed) : random_(seed) {}

  // Returns a number from 0 to count - 1. REQUIRES: count > 0.
  std::uint32_t below(std::uint32_t count) { return hosted::ChoiceScope::choose(count, random_); }
  // Returns a copy of one item. REQUIRES: the container is not empty.
  auto pick(const auto& items) {
    return *std::next(std::begin(items), below(static_cast<std::uint32_t>(std::size(items))));
  }

  // Every option is possible whatever the seed, so the seed must not keep two states apart.
  friend bool operator==(const ChoiceSource&, const ChoiceSource&) { return true; }

 private:
  Random random_;
};

}  // namespace lockstep
