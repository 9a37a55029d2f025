// The settings in the <config> of a SimGrid platform file that concern the times of messages.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace lockstep::sim {

struct PlatformConfig {
  double latency_factor = 1, bandwidth_factor = 1;
  std::vector<std::string> warnings = {};  // one for each setting that Lockstep does not apply
};

// Nothing if the file is no text. SimGrid also accepts platforms that are programs, and reports
// what is wrong with any other file.
[[nodiscard]] std::optional<std::string> platform_text(const std::string& file);
[[nodiscard]] PlatformConfig read_platform_config(const std::string& file);

}  // namespace lockstep::sim
