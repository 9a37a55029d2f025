// What an operator or a scenario may choose about the replicated store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/kv/store.hpp"
#include "core/raft/config.hpp"

namespace lockstep::kv {

// How a leader answers a get.
enum class Reads : std::uint8_t {
  read_index,  // after a majority confirmed its leadership (dissertation, section 6.4)
  local,       // at once, from what it applied. Unsafe: another may lead by then.
  lease  // at once while no other can be elected, as far as clocks keep time (raft::Config::leases)
};
constexpr std::string_view name_of(Reads reads) {
  return reads == Reads::read_index ? "read_index" : reads == Reads::local ? "local" : "lease";
}
constexpr std::size_t enumerator_count(Reads) { return 3; }

struct Config {
  raft::Config raft;
  Reads reads = Reads::read_index;
  bool sessions = true;                            // false is unsafe: retries are applied again
  std::uint32_t max_sessions = Limits{}.sessions;  // > 0, the same on every server
  // A leader refuses a write that would leave a larger one. What is in the log is applied, whatever
  // it leaves.
  std::uint64_t max_value_bytes = largest_value;
  // Written together with what waits, which should not wait much longer for it. A part is larger
  // for a larger value, and up to 64 times while the log grows faster than the snapshot.
  std::uint64_t snapshot_part_bytes = 64 * 1024;
  // Where the log names the members: what this server puts into a Tick when it leads.
  Duration session_idle = usual_session_idle;
  std::uint64_t max_answer_bytes = 64 * 1024 * 1024;
  std::uint64_t watch_bytes = 16 * 1024 * 1024;  // of the latest changes, kept for watches
  // A follower applies what an append commits at the event after the Persisted of its entries, so
  // that the leader does not wait for that. For a driver that then says Persisted once more.
  bool acknowledges_first = false;
  friend bool operator==(const Config&, const Config&) = default;
};

}  // namespace lockstep::kv
