#include "core/raft/config.hpp"

#include <algorithm>

namespace lockstep::raft {

std::string flaw_in(const Config& config) {
  if (config.election_timeout_low <= Duration(0)) return "the election timeout must be above 0";
  if (config.election_timeout_high < config.election_timeout_low)
    return "the election timeout's upper end must not be below its lower end";
  if (config.heartbeat <= Duration(0)) return "the heartbeat interval must be above 0";
  if (config.heartbeat >= config.election_timeout_low)
    return "the heartbeat interval must be below the election timeout";
  if (config.max_entries_per_message == 0) return "max_entries_per_message must be above 0";
  if (config.max_entries_in_flight == 0) return "max_entries_in_flight must be above 0";
  if (config.max_bytes_in_flight == 0) return "max_bytes_in_flight must be above 0";
  if (config.lease_margin_percent >= 100) return "lease_margin_percent must be below 100";
  return {};
}

Duration patience_for_votes(const Config& config) {
  return std::max(config.heartbeat, config.election_timeout_low / 3);
}

}  // namespace lockstep::raft
