#include "core/kv/fences.hpp"

#include <algorithm>

#include "core/base/check.hpp"

namespace lockstep::kv {

Result Fences::grant(const Grant& asked) {
  const Granted before = granted(asked.fence.issuer);
  fencing::Token token = asked.fence.token;
  if (token.epoch < before.newest.epoch || asked.holder == nobody) return FencedOut{before.newest};
  token.number = std::max(token.number, least_number_);
  if (token.epoch == before.newest.epoch) {
    if (asked.holder == before.holder) return Issued{before.first};
    // An election without quorums may have two leaders in one epoch.
    token.number = std::max(token.number, before.newest.number + 1);
  }
  grants_[asked.fence.issuer] = {asked.holder, token, token};
  return Issued{token};
}

std::optional<FencedOut> Fences::refusal(const Fence& fence) const {
  const Granted is = granted(fence.issuer);
  if (is.holder != nobody && is.first <= fence.token && fence.token <= is.newest)
    return std::nullopt;
  return FencedOut{is.newest};
}

fencing::Token Fences::issue(const std::string& issuer) {
  Granted* const is = grants_.find(issuer);
  check(is != nullptr, "a token follows a grant");
  ++is->newest.number;
  return is->newest;
}

Granted Fences::granted(const std::string& issuer) const {
  const Granted* const is = grants_.find(issuer);
  return is == nullptr ? Granted{} : *is;
}

void Fences::begin_anew(std::uint64_t least_number) {
  grants_.clear();
  least_number_ = least_number;
}

}  // namespace lockstep::kv
