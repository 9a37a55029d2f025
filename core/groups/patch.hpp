// Patches: a string written as literal bytes and as copies from a base, or from its own beginning
// (Ziv and Lempel, 1977). With an empty base, a patch is the compressed string.
//
// The format is stored in logs and cannot change. It is the size of the base, and then steps. A
// step of `n` literal bytes is the number 2n and those bytes. A copy of `n` bytes is the number
// 2n + 1 and the distance back to their beginning, in the base followed by the result so far. All
// numbers are varints (core/wire/codec.hpp).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace lockstep::groups {

// Of a base and of a result. It bounds the time that a step spends on one patch.
inline constexpr std::size_t largest_patched = std::size_t{256} * 1024;

// Returns nothing if either string is too large, or if the patch would not be shorter than
// `wanted`.
[[nodiscard]] std::optional<std::string> make_patch(std::string_view base, std::string_view wanted);
// Returns nothing if the bytes are not a patch for a base of this size.
[[nodiscard]] std::optional<std::string> apply_patch(std::string_view base, std::string_view patch);

}  // namespace lockstep::groups
