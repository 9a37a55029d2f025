// ServiceMargin: how many voters of the election or of the message log may fail, and whether a
// member has the writes that they have acknowledged.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/store/assessment.hpp"

namespace lockstep::node {

struct ServiceMargin {
  std::uint32_t failures_tolerated = 0;
  std::string problem;  // empty: all voters count
  // False unless all answering voters are known to run the service with the same settings. A
  // rolling restart that switches the service on or off, or changes them, must not wait for it.
  bool is_everywhere = true;
};

// Returns nothing if no voter reports the service, or if the service has no quorums. `store` is the
// health of the system group according to the same reports.
[[nodiscard]] std::optional<ServiceMargin> margin_of_service(ServiceId service,
                                                             const MemberReports& reports,
                                                             const groups::GroupHealth& store);

// Whether some member reports ServiceFacts::durable for the service.
[[nodiscard]] bool acknowledges_writes(ServiceId service, const Assessment& poll);
// Whether a member with these counts has every write that the service acknowledged before the poll
// began. `position` is its ServiceHealth::position, which is all that older versions report.
[[nodiscard]] bool holds_acknowledged_writes(ServiceId service, const Assessment& poll,
                                             const DurableCounts& counts, std::uint64_t position);

}  // namespace lockstep::node
