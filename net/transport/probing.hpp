// Probing: whether datagrams get to one peer, by its answers to probes. Pure.
//
// Needs no timer: it is asked whenever a message is to leave. A way that closes loses what is sent
// on it for `every` and `patience` together, or one message where they are further apart.
#pragma once

#include <cstdint>
#include <optional>

#include "core/base/time.hpp"

namespace lockstep::net {

// A datagram without content has one of these as its plain size, which no message has.
enum class Probe : std::uint32_t { asks = 1, answers = 2 };

class Probing {
 public:
  static constexpr Duration every = milliseconds(250);
  static constexpr Duration patience = seconds(1);  // above any round trip between continents

  // True when a probe is to leave now.
  [[nodiscard]] bool asks(Instant now) {
    if (asked_ && now < *asked_ + every) return false;
    asked_ = now;
    if (!waiting_) waiting_ = now;
    return true;
  }
  void answered() {
    ever_ = true;
    waiting_.reset();
  }
  // Neither, until the first probe is answered or overdue.
  [[nodiscard]] bool is_open(Instant now) const { return ever_ && !is_closed(now); }
  [[nodiscard]] bool is_closed(Instant now) const {
    return waiting_ && *waiting_ + patience <= now;
  }

 private:
  std::optional<Instant> asked_;    // latest
  std::optional<Instant> waiting_;  // since the first probe after the latest answer
  bool ever_ = false;
};

}  // namespace lockstep::net
