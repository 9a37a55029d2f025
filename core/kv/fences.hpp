// Fences: which fencing tokens are good, as the log has granted them.
//
// Promises that after a grant no earlier token of that issuer is good, for any key, and that a
// token that was never given out is not good and changes nothing. No token is given out twice.
// Refuses to judge who deserves a grant: members are believed, as with every entry.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/flat_map.hpp"
#include "core/kv/operation.hpp"

namespace lockstep::kv {

// Tokens from `first` to `newest` are good. Both are of one epoch.
struct Granted {
  NodeId holder;
  fencing::Token first, newest;
  static constexpr std::string_view name = "granted";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("holder", self.holder);
    visit("first", self.first);
    visit("newest", self.newest);
  }
  friend bool operator==(const Granted&, const Granted&) = default;
};

class Fences {
 public:
  // Issued, or FencedOut where a later epoch was granted. A holder that asks again gets the same.
  Result grant(const Grant& asked);
  [[nodiscard]] std::optional<FencedOut> refusal(const Fence& fence) const;
  // The next token of that issuer's grant. REQUIRES: there is one.
  fencing::Token issue(const std::string& issuer);
  // Of nobody where there is none.
  [[nodiscard]] Granted granted(const std::string& issuer) const;

  // For a cluster that is founded anew, whose issuers may count their epochs from 1 again: no grant
  // holds, and tokens are numbered from here on.
  void begin_anew(std::uint64_t least_number);

  static constexpr std::string_view name = "fences";
  static constexpr void fields(auto& self, auto&& visit) {
    visit("grants", self.grants_);
    visit("least_number", self.least_number_);
  }
  friend bool operator==(const Fences&, const Fences&) = default;

 private:
  FlatMap<std::string, Granted> grants_;
  std::uint64_t least_number_ = 1;
};

}  // namespace lockstep::kv
