// The fencing token that a write shows.
#pragma once

#include <string>
#include <string_view>

#include "core/fencing/action.hpp"

namespace lockstep::kv {

// A token, and who gave it out. Those of different issuers have nothing to do with one another.
struct Fence {
  std::string issuer;
  fencing::Token token;
  static constexpr std::string_view name = "fence";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("issuer", self.issuer);
    visit("token", self.token);
  }
  friend bool operator==(const Fence&, const Fence&) = default;
};

}  // namespace lockstep::kv
