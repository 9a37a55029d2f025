// RateLimiter: how many requests and connections each token has at this member.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>

#include "core/base/time.hpp"
#include "core/kv/token.hpp"

namespace lockstep::node {

class RateLimiter {
 public:
  // For a token without a limit of its own.
  explicit RateLimiter(std::size_t connections) : connections_(connections) {}

  // The connection whose slot that is counts as this token's from here on, for as long as the slot
  // lives. False, and it is nobody's: the token has its connections already.
  [[nodiscard]] bool seat(kv::TokenId id, std::size_t limit, std::shared_ptr<void>& slot);
  // A bucket that holds a second's requests (the generic cell rate algorithm). False: it is empty.
  // A rate of 0 is none.
  [[nodiscard]] bool spend(kv::TokenId id, std::uint32_t rate, Instant now);
  // So many more, whether they are in the bucket or not: later ones wait for them.
  void owe(kv::TokenId id, std::uint32_t rate, std::size_t count);

 private:
  struct Account {
    std::shared_ptr<int> seat = std::make_shared<int>();  // each of its connections has a copy
    Instant paid_until;
  };

  std::size_t connections_;
  std::map<kv::TokenId, Account> accounts_;
};

}  // namespace lockstep::node
