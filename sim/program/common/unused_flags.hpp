// Notes on the flags that another flag leaves without effect.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <vector>

#include "sim/world/idle_remarks.hpp"

namespace lockstep::sim {

// `given` has the names on the command line. `condition` is a phrase such as "with --json".
inline void note_unused_flags(const std::vector<std::string>& given,
                              std::initializer_list<const char*> flags,
                              const std::string& condition, Remarks& remarks) {
  for (const char* flag : flags) {
    if (std::ranges::count(given, flag) == 0) continue;
    remarks.add(unused_flag, flag + (" has no effect " + condition) + "; omit the flag", flag);
  }
}

}  // namespace lockstep::sim
