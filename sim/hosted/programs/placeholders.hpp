// Expands {name}, {port}, {all:…} and the like, and splits command lines into words.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "sim/hosted/programs/settings.hpp"

namespace lockstep::sim::programs {

// The message says what is wrong and what to do, but not where.
struct BadText : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The paths that placeholders stand for, as a program sees them.
struct Places {
  std::string folder, scenario, package;
};

// Other text in braces stays as it is. For a client, {port} is that of n1. These throw BadText.
[[nodiscard]] std::string expand(std::string_view text, const Settings& settings, NodeId self,
                                 const Places& places = {});
[[nodiscard]] std::vector<std::string> expand(const CommandLine& line, const Settings& settings,
                                              NodeId self, const Places& places);

}  // namespace lockstep::sim::programs
