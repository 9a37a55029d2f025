// ReconfigurationVote: what a machine beside the store says to the next step of a change of
// members.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "node/services/kinds.hpp"

namespace lockstep::node {

// XORed into the election's settings while a change of members has to copy guarded values under a
// Byzantine quorum. Releases that can lose such a value do not do this, so the store's leader finds
// different settings and refuses the change, whichever release it runs.
inline constexpr std::uint64_t copies_values_safely = 1;

struct ReconfigurationVote {
  ServiceId service{};
  bool consents = false;       // for all members (core/base/roster.hpp)
  std::uint64_t settings = 0;  // a digest of what the next voters must have alike
  std::string lacks;           // here, to go by them, and what to do; empty: nothing
  static constexpr std::string_view name = "opinion";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("guest", self.service);
    visit("consents", self.consents);
    visit("settings", self.settings);
    visit("lacks", self.lacks);
  }
  friend bool operator==(const ReconfigurationVote&, const ReconfigurationVote&) = default;
};

}  // namespace lockstep::node
