// Keeps the output from giving one reason twice: for the verdict, and for the checks.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace lockstep::sim {

// Whether one of the lines is a warning with the cause and the remedy of `reason`, which is
// "CAUSE; REMEDY" or "CAUSE, so EFFECT; REMEDY". Such a warning also names all checks concerned.
inline bool is_repeated_by_warning(const std::string& reason,
                                   const std::vector<std::string>& lines) {
  const std::size_t remedy = reason.find("; ");
  if (remedy == std::string::npos) return false;
  const std::string cause = reason.substr(0, std::min(remedy, reason.find(", so ")));
  return std::ranges::any_of(lines, [&](const std::string& line) {
    return line.starts_with("warning: " + cause + ", so ") && line.ends_with(reason.substr(remedy));
  });
}

}  // namespace lockstep::sim
