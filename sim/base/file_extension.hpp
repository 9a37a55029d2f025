// Extensions of file names, whose letter case does not matter.
#pragma once

#include <algorithm>
#include <string_view>

namespace lockstep::sim {

// `extension` is in lower case and includes its point, as in ".json" or ".tar.zst".
[[nodiscard]] constexpr bool has_extension(std::string_view name, std::string_view extension) {
  const auto matches = [](char wanted, char found) {
    return wanted == ('A' <= found && found <= 'Z' ? found - 'A' + 'a' : found);
  };
  return name.size() >= extension.size() &&
         std::equal(extension.rbegin(), extension.rend(), name.rbegin(), matches);
}

}  // namespace lockstep::sim
