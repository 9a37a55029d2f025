// ServiceMargin: how many voters of the election or of the message log may fail.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/store/assessment.hpp"

namespace lockstep::node {

struct ServiceMargin {
  std::uint32_t failures_tolerated = 0;
  std::string problem;  // empty: all voters count
  // False unless all answering voters are known to run the service in the same mode. A rolling
  // restart that switches the service on or off must not wait for it.
  bool is_everywhere = true;
};

// Returns nothing if no voter reports the service, or if the service has no quorums. `store` is the
// health of the system group according to the same reports.
[[nodiscard]] std::optional<ServiceMargin> margin_of_service(ServiceId service,
                                                             const MemberReports& reports,
                                                             const groups::GroupHealth& store);

}  // namespace lockstep::node
