// ClientNetwork: what messages between clients and nodes meet. It is made here, not in the nodes:
// latency is drawn for every message, and a message crosses a cut neither when it leaves nor when
// it arrives.
#pragma once

#include <cstdint>
#include <functional>

#include "core/base/random.hpp"
#include "node/harness/clock.hpp"
#include "node/harness/distances.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/faults/links.hpp"

namespace lockstep::processes {

class ClientNetwork {
 public:
  ClientNetwork(const sim::Scenario& scenario, const sim::Links& links, Clock& clock);

  void calm();  // loss and duplication are over
  // From one endpoint to another one, by place.
  void carry(std::uint32_t from, std::uint32_t to, std::function<void()> arrive);

  [[nodiscard]] std::uint64_t lost() const { return lost_; }
  [[nodiscard]] std::uint64_t doubled() const { return doubled_; }

 private:
  void copy(std::uint32_t from, std::uint32_t to, const std::function<void()>& arrive);

  const sim::Links& links_;
  Clock& clock_;
  Random random_;
  sim::Latency latency_;
  Distances distances_;
  Ratio loss_, duplicate_;
  std::uint64_t lost_ = 0, doubled_ = 0;
};

}  // namespace lockstep::processes
