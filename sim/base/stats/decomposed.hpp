// Unicode's normalization form D. Systems differ in whether they store an accent as a part of its
// letter or as a character of its own, and people see no difference.
#pragma once

#include <string>
#include <string_view>

namespace lockstep::sim {

// Equal for canonically equivalent texts. A text that is not UTF-8 is returned unchanged.
[[nodiscard]] std::string decomposed(std::string_view text);

}  // namespace lockstep::sim
