// The answer of GET /readyz has a line "[+] NAME: TEXT" for each check that passes, and
// "[-] NAME: TEXT" for each that fails. Programs may rely on the sign and the name.
#pragma once

#include <string>
#include <string_view>

namespace lockstep::node {

// Only for ?restart. It is made after the others have passed, and is then the whole answer.
inline constexpr std::string_view redundancy_check = "redundancy";

// The part of a line before its text.
[[nodiscard]] inline std::string readiness_label(bool passes, std::string_view name) {
  return std::string(passes ? "[+] " : "[-] ").append(name).append(": ");
}

}  // namespace lockstep::node
