// Texts without regard to case, in every script (The Unicode Standard, section 3.13).
#pragma once

#include <string>
#include <string_view>

namespace lockstep::flood {

// Equal for two texts that differ in case alone. Accents stay, nothing is normalised, and bytes
// that are no UTF-8 are left as they are.
[[nodiscard]] std::string case_folded(std::string_view text);

}  // namespace lockstep::flood
