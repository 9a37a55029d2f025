// SurvivingServices: what `recover` takes from all data directories for the services beside the
// store.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/epoch.hpp"
#include "node/cmd/lockstepctl/merged_messages.hpp"

namespace lockstep::ctl {

// Each is empty if no survivor has run that service.
struct SurvivingServices {
  std::optional<Epoch> epoch;  // the election's highest
  std::optional<MergedMessages> messages;
};

// `chosen` is the one of `folders` that becomes the new cluster. Throws Stop.
[[nodiscard]] SurvivingServices read_services(const std::string& chosen,
                                              const std::vector<std::string>& folders);

}  // namespace lockstep::ctl
