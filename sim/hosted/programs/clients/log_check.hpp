// Presents the sends and polls of a history to the checker of Maelstrom's workload `kafka`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/hosted/programs/clients/carrier.hpp"

namespace lockstep::sim::programs {

// The rules that only logs have.
[[nodiscard]] std::vector<std::string> rules_of_logs();

// Where the next poll continues. REQUIRES: the poll has succeeded.
[[nodiscard]] std::int64_t offset_after(const HistoryOperation& poll);

// In both functions, the final polls begin at the position `first_final`. They need not show the
// send that follows them.

// For each key, the highest offset that was acknowledged or polled.
[[nodiscard]] std::map<std::string, std::int64_t> last_offsets(
    std::span<const HistoryOperation> history, std::size_t first_final);

struct LogFindings {
  std::vector<Violation> violations;
  bool is_read_to_end = false;  // by each node that has answered a final poll
};
[[nodiscard]] LogFindings check_log(const ClientContext& context,
                                    std::span<const HistoryOperation> history,
                                    std::size_t first_final);

}  // namespace lockstep::sim::programs
