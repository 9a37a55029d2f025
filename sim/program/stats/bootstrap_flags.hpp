// The flags --seed and --resamples, which `stats` and `report` share.
#pragma once

#include <fmt/core.h>

#include <string>
#include <vector>

namespace lockstep::sim {

// For a command whose output has no confidence interval. `given` has the names of its flags.
inline void warn_of_bootstrap_flags(const std::vector<std::string>& given, const char* why) {
  for (const std::string& flag : given) {
    if (flag == "--seed" || flag == "--resamples")
      fmt::print(stderr, "lockstep: warning: {} has no effect, because {}; leave it out\n", flag,
                 why);
  }
}

}  // namespace lockstep::sim
