// Size limits of a write in a sharded cluster, where no single store knows the total size. See
// core/groups/admission.hpp.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "core/kv/outcomes.hpp"

namespace lockstep::kv {

// Bytes as weight_of() counts them: of the store, and of one token.
struct Amount {
  std::uint64_t store = 0, token = 0;
  static constexpr std::string_view name = "amount";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("store", self.store);
    visit("token", self.token);
  }
  friend bool operator==(const Amount&, const Amount&) = default;

  friend Amount operator+(Amount a, Amount b) { return {a.store + b.store, a.token + b.token}; }
  friend Amount min_of(Amount a, Amount b) { return a - (a - b); }
  friend Amount max_of(Amount a, Amount b) { return a + (b - a); }
  // Stops at zero.
  friend Amount operator-(Amount a, Amount b) {
    return {a.store - std::min(a.store, b.store), a.token - std::min(a.token, b.token)};
  }
};

// A write that has a budget makes its token the owner of the keys that it writes.
struct Budget {
  std::uint64_t quota = 0;  // the token's limit for keys in all groups; 0: none
  // The group's leader fills in the rest. `growth` takes the place of Authorized::capacity.
  std::optional<Amount> growth = {};
  std::optional<Why> refusal = {};  // of a write that needs more; none: the write is retried
  static constexpr std::string_view name = "budget";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("quota", self.quota);
    visit("growth", self.growth);
    visit("refusal", self.refusal);
  }
  friend bool operator==(const Budget&, const Budget&) = default;
};

}  // namespace lockstep::kv
