// Fencing tokens in HTTP headers: "9.2", or with its issuer "election:9.2".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/kv/operation.hpp"

namespace lockstep::node {

// Nothing: that is none.
[[nodiscard]] std::optional<kv::Fence> fence_in(std::string_view header);
[[nodiscard]] std::string token_text(const fencing::Token& token);

// A write under that token; anything else as it is.
[[nodiscard]] kv::Operation fenced(kv::Operation operation, const kv::Fence& fence);

}  // namespace lockstep::node
