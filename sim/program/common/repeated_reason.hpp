// Keeps the output from giving one reason twice: for the verdict, and for the checks.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "sim/world/check_list.hpp"

namespace lockstep::sim {

// Whether `reason` is about a check that no run judged, and one of the lines is the warning about
// that check. Such a warning also names all checks concerned.
inline bool is_repeated_by_warning(const std::string& reason, const CheckList& checks,
                                   const std::vector<std::string>& lines) {
  return std::ranges::any_of(checks.entries(), [&](const auto& named) {
    const CheckList::Entry& entry = named.second;
    if (entry.judged > 0 || entry.waived || !reason.starts_with(entry.reason) ||
        !reason.ends_with(entry.remedy))
      return false;
    return std::ranges::count(lines, checks.warning_about(named.first)) > 0;
  });
}

}  // namespace lockstep::sim
