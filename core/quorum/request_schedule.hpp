// The open requests of a Byzantine protocol's client: their timestamps, and when to repeat them.
//
// Each open request has a lane of its own, and the timestamps within a lane increase. To execute a
// request only once, a replica therefore remembers one timestamp and one result for each lane.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/base/congestion_control.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"

namespace lockstep::quorum {

// A timestamp is its lane's number times this constant, plus a counter that starts at 1.
inline constexpr std::uint64_t timestamps_per_lane = 100'000'000'000'000;
inline constexpr std::uint32_t max_lanes = 65'536;

using Lane = std::pair<NodeId, std::uint64_t>;  // the client, and the lane's number

[[nodiscard]] constexpr Lane lane_of(NodeId client, std::uint64_t timestamp) {
  return {client, timestamp / timestamps_per_lane};
}

class RequestSchedule {
 public:
  // The longest wait between two attempts, in attempt timeouts.
  static constexpr std::int64_t max_backoff = 8;

  struct Settings {
    Duration attempt_timeout;    // > 0
    std::uint32_t pipeline = 1;  // > 0; at most max_lanes requests are open in any case
    // Repeating a request that merely waits in a queue adds to the overload. With this setting, the
    // wait doubles with each attempt, is at least twice the latest latency, and starts again as
    // long as only earlier requests are being answered.
    bool backs_off = true;
    bool congestion_control = false;
    // The rest is only for congestion control.
    Duration timeout = {};  // of a request
    Duration max_pause = {};
    std::uint64_t seed = 0;
    friend bool operator==(const Settings&, const Settings&) = default;
  };

  explicit RequestSchedule(const Settings& settings);

  [[nodiscard]] bool has_room(Instant now) const;
  // The end of a pause that congestion control requires before the next request.
  [[nodiscard]] std::optional<Instant> paused_until(Instant now) const;
  // A request with this deadline has waited too long to be opened.
  [[nodiscard]] bool is_too_late(Instant now, Instant deadline) const;
  // Returns the timestamp of a request that is sent now. REQUIRES: has_room(now).
  [[nodiscard]] std::uint64_t open(Instant now, Instant deadline);
  // REQUIRES: the request is open.
  void answered(std::uint64_t timestamp, Instant now);
  // A replica has answered a request that is no longer open.
  void answered_late(Instant now);

  // Closes and returns the requests whose deadline has come.
  [[nodiscard]] std::vector<std::uint64_t> take_expired(Instant now);
  // Returns the requests to send again now. REQUIRES: take_expired(now) has been called.
  [[nodiscard]] std::vector<std::uint64_t> take_retries(Instant now);
  // When to call those two functions next. Nothing if no request is open.
  [[nodiscard]] std::optional<Instant> next_wake_up() const;

  friend bool operator==(const RequestSchedule&, const RequestSchedule&) = default;

 private:
  struct Open {
    std::uint64_t number = 0;  // counts the requests of all lanes
    Instant opened, deadline;
    Instant due = {};  // <= deadline
    std::uint32_t retries = 0;
    friend bool operator==(const Open&, const Open&) = default;
  };

  [[nodiscard]] Duration wait_of(const Open& request) const;
  [[nodiscard]] Instant next_attempt(const Open& request, Instant now) const;
  void plan(std::uint64_t timestamp, Instant at);
  void close(std::uint64_t timestamp, Instant now);
  [[nodiscard]] std::vector<std::uint64_t> due_by(Instant now) const;

  Settings settings_;
  std::map<std::uint64_t, Open> open_;  // by timestamp
  std::set<std::pair<Instant, std::uint64_t>> due_;
  std::set<std::uint64_t> free_;  // the next timestamp of each lane that was used and is free
  std::uint64_t opened_ = 0, newest_answered_ = 0;
  Instant answered_at_;
  Duration latency_;
  std::optional<CongestionControl> congestion_;
};

}  // namespace lockstep::quorum
